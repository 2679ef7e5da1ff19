"""Commands for operating a deployment: ``migrate``, ``topology``, ``check`` and those that write its configuration."""

import asyncio
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer
from rich.console import Console
from rich.markup import escape

if TYPE_CHECKING:
    from shared.service.declaration import Service

commands = typer.Typer()
console = Console()

Administrator = Annotated[
    str | None,
    typer.Option(
        envvar="GONGYUE_DATABASE_ADMINISTRATOR_URL",
        help="Administrator URL of PostgreSQL. If set, creates missing roles and databases and write-protects the history.",
    ),
]


@contextmanager
def _exit_with_password_hint(password_setting: str) -> Iterator[None]:
    """Exit with an error message and a hint about changed passwords if the block raises.

    ``password_setting`` is the name of the setting in ``.env`` that the database or broker server reads only once.
    """
    try:
        yield
    except Exception as error:
        reason = str(error).partition("\n")[0] or type(error).__name__
        sys.exit(
            f"The command failed and can be run again: {reason}\n"
            f"If you have changed {password_setting} in .env, run: sh deploy/docker/new-secrets {password_setting}"
        )


@commands.command()
def migrate(
    administrator: Administrator = None,
    pending: Annotated[
        bool,
        typer.Option(
            "--pending", help="Change nothing, and print the services that need a migration."
        ),
    ] = False,
) -> None:
    """Migrate every service's database to the schema of this release.

    The database URLs are read from environment variables. Stop the APIs and workers first: a database is not changed
    while its service runs, nor if a later release has migrated it. If a migration fails, run the command again:
    completed steps are skipped.
    """
    from deploy.service_definitions import services
    from shared import databases
    from shared.settings import exit_on_invalid_settings

    with exit_on_invalid_settings():
        declared = services()
    if pending:
        _print_pending(declared)
        return

    if administrator is not None:
        with _exit_with_password_hint("POSTGRES_PASSWORD"):
            asyncio.run(databases.make_databases(administrator, declared))

    migrated_names: list[str] = []
    for service in declared:
        try:
            databases.migrate(service, administrator)
        except Exception as error:
            reason = str(error).partition("\n")[0]
            sys.exit(
                f"The migration of {service.name} failed, and nothing in its database has changed: {reason}\n"
                f"Migrated: {', '.join(migrated_names) or 'none'}. You can run the command again: it does only what is missing."
            )

        migrated_names.append(service.name)
        console.print(f"[green]✓[/] {service.name}")


def _print_pending(services: Sequence[Service]) -> None:
    from shared.databases import needs_migration

    for service in services:
        try:
            if asyncio.run(needs_migration(service)):
                typer.echo(service.name)
        except Exception as error:
            reason = str(error).partition("\n")[0] or type(error).__name__
            sys.exit(f"The database of {service.name} cannot be used: {reason}")


@commands.command()
def topology(
    management: Annotated[
        str | None,
        typer.Option(
            envvar="GONGYUE_BROKER_MANAGEMENT_URL",
            help="URL of RabbitMQ's management API. If set, the virtual host and a broker user for each service are also created.",
        ),
    ] = None,
) -> None:
    """Declare the RabbitMQ exchanges, queues and bindings.

    Run this once for each release, as a RabbitMQ user with the configure permission. A new release may need additional
    broker permissions. Run it again if RabbitMQ has lost its data; the services then repeat the lost events.
    """
    from deploy.docker.broker_users import make_broker_users, make_vhost, vhost_of
    from shared.messaging.rabbit import VhostRefused, declare_topology
    from shared.settings import SERVICE_NAMES, SuiteSettings, exit_on_invalid_settings

    with exit_on_invalid_settings():
        suite = SuiteSettings()
        broker = suite.broker()

    with _exit_with_password_hint("RABBITMQ_PASSWORD"):
        if management is not None:
            asyncio.run(make_vhost(management, broker))

        try:
            asyncio.run(declare_topology(broker, SERVICE_NAMES, bound=suite.services))
        except VhostRefused:
            sys.exit(
                f"RabbitMQ has no virtual host {vhost_of(broker)}, or the user in GONGYUE_BROKER_URL may not use it.\n"
                "Create it and grant the permissions, or set GONGYUE_BROKER_MANAGEMENT_URL to have it created."
            )

        if management is not None:
            asyncio.run(make_broker_users(management, vhost_of(broker), SERVICE_NAMES))
    console.print(f"[green]✓[/] queues for {', '.join(SERVICE_NAMES)}")


@commands.command()
def gateway_config(
    folder: Annotated[Path, typer.Argument(help="Directory for nginx.conf and upstreams.conf.")],
) -> None:
    """Write the gateway's configuration for this release.

    The addresses of the components, the resolver and the trusted proxies are read from environment variables.
    """
    from deploy.gateway.configuration import write_configuration
    from deploy.gateway.settings import GatewaySettings, PeerSettings
    from deploy.service_definitions import services
    from shared.settings import exit_on_invalid_settings

    with exit_on_invalid_settings():
        file = write_configuration(folder, services(), PeerSettings(), GatewaySettings())
    console.print(f"[green]✓[/] {escape(str(file))}", soft_wrap=True, highlight=False)


@commands.command()
def make_settings(
    folder: Annotated[Path, typer.Argument(help="Directory with your settings.env.")],
) -> None:
    """Write complete production settings for plain processes, with one file for each component.

    Missing passwords and keys are generated into secrets.env. Existing ones are never replaced. Run this again
    after each change of settings.env, and for each release.
    """
    from deploy.plain.settings_files import write_settings

    names = write_settings(folder)
    console.print(f"[green]✓[/] {', '.join(names)}", soft_wrap=True, highlight=False)


@commands.command()
def make_secrets(
    folder: Annotated[Path, typer.Argument(help="Directory with your settings.env.")],
    release: Annotated[str, typer.Option(help="Name of the Helm release.")] = "gongyue",
) -> None:
    """Print the Kubernetes Secrets for the Helm chart, with complete production settings for each component.

    Missing passwords and keys are generated into secrets.env. Existing ones are never replaced. Pipe the output to
    "kubectl apply --filename -".
    """
    from deploy.kubernetes_secrets import secrets_manifest

    typer.echo(secrets_manifest(folder, release))


@commands.command()
def check(
    management: Annotated[
        str | None,
        typer.Option(
            envvar="GONGYUE_BROKER_MANAGEMENT_URL",
            help="URL of RabbitMQ's management API. If set, the broker users and the queue replicas are also checked.",
        ),
    ] = None,
    gateway: Annotated[
        str | None,
        typer.Option(
            envvar="GONGYUE_GATEWAY_URL",
            help="URL of the gateway. If set, the pages, each service's API and PostgreSQL's disk are also checked.",
        ),
    ] = None,
    # The small server gives its own advice, because it lacks most commands.
    advice: Annotated[bool, typer.Option(hidden=True)] = True,
) -> None:
    """Check the settings, databases, broker, token issuer, mail server and background tasks.

    Exits with status 1 if any check fails. After their first start, that includes stopped services.
    """
    from deploy.checks import running

    results = asyncio.run(running.check(management, gateway, with_advice=advice))
    for name, passed, text in results:
        mark = "[green]✓[/]" if passed else "[red]✗[/]"
        console.print(f"{mark} {name}: {escape(text)}", soft_wrap=True, highlight=False)

    for warning in running.warnings():
        console.print(f"[yellow]![/] warning: {warning}", soft_wrap=True, highlight=False)
    raise typer.Exit(0 if all(passed for _, passed, _ in results) else 1)

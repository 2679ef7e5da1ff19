"""The commands that operators run for a deployment."""

import asyncio
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated

import typer
from rich.console import Console
from rich.markup import escape

commands = typer.Typer()
console = Console()

Administrator = Annotated[
    str | None,
    typer.Option(
        envvar="GONGYUE_DATABASE_ADMINISTRATOR_URL",
        help="Administrator's URL of the PostgreSQL server. Creates missing roles and databases, and protects the recorded history.",
    ),
]


@contextmanager
def _as_administrator(password: str) -> Iterator[None]:
    """End the command if the block fails. ``password``: the setting in ``.env`` that the server reads only once."""
    try:
        yield
    except Exception as error:
        reason = str(error).partition("\n")[0] or type(error).__name__
        sys.exit(
            f"This failed, and can be repeated: {reason}\n"
            f"If you have changed {password} in .env, run: sh deploy/docker/new-secrets {password}"
        )


@commands.command()
def migrate(administrator: Administrator = None) -> None:
    """Migrate the database of every service to the newest revision. Reads the URLs from the environment.

    The services can run meanwhile. If one migration fails, run the command again: it does only what is missing.
    Databases that a later release has migrated stay as they are, and this release can use them.
    """
    from deploy.declared import services
    from deploy.docker import databases
    from shared.settings import ending_if_refused

    with ending_if_refused():
        declared = services()
    if administrator is not None:
        with _as_administrator("POSTGRES_PASSWORD"):
            asyncio.run(databases.make_databases(administrator, declared))
    done: list[str] = []
    for service in declared:
        try:
            is_ours = databases.migrate(service, administrator)
        except Exception as error:
            reason = str(error).partition("\n")[0]
            sys.exit(
                f"The migration of {service.name} failed, and nothing in its database has changed: {reason}\n"
                f"Migrated: {', '.join(done) or 'none'}. You can run the command again: it does only what is missing."
            )
        done.append(service.name)
        found = "" if is_ours else ": a later release has migrated it, so nothing was changed"
        console.print(f"[green]✓[/] {service.name}{found}", soft_wrap=True)


@commands.command(hidden=True)
def require_data() -> None:
    """Fail if a database is empty or cannot be read. ``deploy/docker/upgrade`` calls this before it replaces anything."""
    from deploy.declared import services
    from deploy.docker.databases import why_empty
    from shared.settings import ending_if_refused

    with ending_if_refused():
        declared = services()
    reasons = {service.name: asyncio.run(why_empty(service)) for service in declared}
    if any(reasons.values()):
        sys.exit("\n".join(f"{name}: {reason}" for name, reason in reasons.items() if reason))


@commands.command()
def topology(
    management: Annotated[
        str | None,
        typer.Option(
            envvar="GONGYUE_BROKER_MANAGEMENT_URL",
            help="URL of RabbitMQ's management API. Also creates a broker user for each service.",
        ),
    ] = None,
) -> None:
    """Declare the exchanges and queues on RabbitMQ. Run it once for each release, as a user who may configure.

    A release can need further rights at the broker.
    """
    from deploy.declared import services
    from deploy.docker.broker_users import make_broker_users, vhost_of
    from shared.messaging.rabbit import declare_topology
    from shared.settings import SuiteSettings, ending_if_refused

    with ending_if_refused():
        broker = SuiteSettings().broker()
        names = [service.name for service in services()]
    with _as_administrator("RABBITMQ_PASSWORD"):
        asyncio.run(declare_topology(broker, names))
        if management is not None:
            asyncio.run(make_broker_users(management, vhost_of(broker), names))
    console.print(f"[green]✓[/] queues for {', '.join(names)}")


@commands.command()
def check(
    management: Annotated[
        str | None,
        typer.Option(
            envvar="GONGYUE_BROKER_MANAGEMENT_URL",
            help="URL of RabbitMQ's management API. Also checks the broker users, and the copies of the queues.",
        ),
    ] = None,
    gateway: Annotated[
        str | None,
        typer.Option(envvar="GONGYUE_GATEWAY_URL", help="URL of the gateway. Also opens a page."),
    ] = None,
) -> None:
    """Try out the settings, databases, broker, issuer and mail server, and whether the services that run do what is due.

    The exit status is 1 if anything is wrong.
    """
    from deploy import check

    found = asyncio.run(check.check(management, gateway))
    for name, is_right, text in found:
        mark = "[green]✓[/]" if is_right else "[red]✗[/]"
        console.print(f"{mark} {name}: {escape(text)}", soft_wrap=True, highlight=False)
    raise typer.Exit(0 if all(is_right for _, is_right, _ in found) else 1)

"""The environment of the ``alembic`` command: which database it uses, and how it writes a new revision."""

import asyncio
import re
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from importlib import import_module
from typing import Any, Literal

import sqlalchemy as sa
from alembic import context
from alembic.autogenerate.api import AutogenContext
from alembic.operations import MigrationScript
from alembic.runtime.migration import MigrationInfo
from alembic.util import CommandError

from deploy.dev import DATA
from deploy.postgres.data_folder import PostgresUnavailable
from deploy.postgres.server import EmbeddedPostgres
from shared import databases
from shared.db.migration_runner import MigrationTarget, run
from shared.db.revisions import InvalidRevision, LaterRelease, newest_revision, revision_id
from shared.service.declaration import Service
from shared.settings import SERVICE_NAMES, MigrationSettings, exit_on_invalid_settings


def run_command() -> None:
    """Run Alembic's current command for the service that ``-n`` names."""
    if context.is_offline_mode():
        raise CommandError("--sql is not supported, because some migrations read the database.")
    service = _load_service(context.config.config_ini_section)

    try:
        with _target_of(service) as target:
            run(
                target,
                target_metadata=service.tables,
                render_item=plain_type,
                process_revision_directives=partial(_number_revision, service),
                on_version_apply=_report_step,
            )
    except LaterRelease:
        raise CommandError(
            "The database has a revision that is newer than this code."
            " Restore that migration's file, or reset the example with make dev-fresh."
        ) from None
    except (InvalidRevision, PostgresUnavailable) as error:
        raise CommandError(str(error)) from None


def _load_service(name: str) -> Service:
    if name not in SERVICE_NAMES:
        raise CommandError(f"Name a service with -n: {', '.join(SERVICE_NAMES)}")

    with exit_on_invalid_settings():
        service: Service = getattr(import_module(f"services.{name}.service"), name)()
    return service


@contextmanager
def _target_of(service: Service) -> Iterator[MigrationTarget]:
    """Yield the database in the service's settings, or else that of ``make dev``."""
    administrator = MigrationSettings().database_administrator_url.get_secret_value()

    if "database_url" not in service.settings.model_fields_set:
        if administrator:
            raise CommandError(f"Also set {service.name.upper()}_DATABASE_URL.")
        with _development_database(service.name) as url:
            yield MigrationTarget(url, service.migrations)
    elif administrator and _changes_database():
        asyncio.run(databases.make_databases(administrator, [service]))
        yield databases.migration_target(service, administrator)
    else:
        yield databases.migration_target(service, None)


@contextmanager
def _development_database(name: str) -> Iterator[str]:
    postgres = EmbeddedPostgres(DATA / "postgres")
    postgres.start_or_join()
    try:
        postgres.create_database(name, owner=name)
        yield postgres.url(name, name)
    finally:
        postgres.stop()


def _changes_database() -> bool:
    """Check whether the command moves the database to a revision, unlike ``check`` or ``history``."""
    try:
        context.get_revision_argument()
    except KeyError:
        return False
    return True


def _report_step(step: MigrationInfo, **_: Any) -> None:
    verb = "Applying" if step.is_upgrade else "Reverting"
    context.config.print_stdout(f"{verb} {step.up_revision_id}")


def _number_revision(
    service: Service, _context: Any, _revision: Any, scripts: list[MigrationScript]
) -> None:
    """Give a new revision the next number instead of a random id."""
    options = context.config.cmd_opts
    if options is None or "message" not in options:  # `alembic check` writes no file
        return

    (script,) = scripts
    number = newest_revision(service.migrations) + 1
    script.rev_id = revision_id(number)
    context.script.file_template = f"{number:04}_%(slug)s"

    if options.rev_id not in (None, script.rev_id):
        raise CommandError(f"The next revision id is {script.rev_id}. Leave out --rev-id.")
    if not re.search(r"\w", script.message or ""):
        raise CommandError('Describe the migration, as in: -m "Add a note to reports"')
    if options.autogenerate and all(steps.is_empty() for steps in script.upgrade_ops_list):
        raise CommandError(
            f"The tables of {service.name} have not changed, so no file was written."
        )


def plain_type(kind: str, item: Any, _context: AutogenContext) -> str | Literal[False]:
    """Render our column types as plain SQLAlchemy types, so that changing them does not affect old migrations."""
    is_ours = type(item).__module__.startswith(("shared.", "services."))
    if kind == "type" and is_ours and isinstance(item, sa.TypeDecorator):
        return f"sa.{item.impl!r}"
    return False

"""Runs a service's Alembic migrations. It needs no ``alembic.ini``.

Running services do not import this module, because Alembic is large.
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import sqlalchemy as sa
from alembic import command, context
from alembic.config import Config
from alembic.migration import MigrationContext
from sqlalchemy.exc import DBAPIError

from shared.db.connections import create_engine
from shared.db.errors import DEADLOCK_DETECTED, LOCK_NOT_AVAILABLE, sqlstate_of
from shared.db.revisions import InvalidRevision, is_behind, newest_revision, revision_number

LOCK = 7_271_833
"""The key of the advisory lock that prevents concurrent migrations."""

LOCK_SECONDS = 3
"""How long a migration waits for a table lock. All other queries on that table are blocked while it waits."""

TRIES = 20
PAUSE_SECONDS = 2

MigrationHook = Callable[[sa.Connection], None]


@dataclass(frozen=True)
class MigrationTarget:
    """A database, and the folder with its migrations.

    ``fill`` inserts rows within the migration's transaction. ``protect`` is called before the migration and again at
    the end of its transaction.
    """

    url: str
    migrations: Path
    fill: MigrationHook = lambda _connection: None
    protect: MigrationHook = lambda _connection: None

    def upgrade(self, revision: str = "head") -> None:
        """Upgrade to ``revision``. Raises ``LaterRelease``, and then changes nothing."""
        command.upgrade(_config(self), revision)


def upgrade(url: str, migrations: Path, revision: str = "head") -> None:
    """Upgrade the database at ``url`` as its own user. See ``MigrationTarget.upgrade``."""
    MigrationTarget(url, migrations).upgrade(revision)


def downgrade(url: str, migrations: Path, revision: str) -> None:
    """Downgrade the database at ``url`` to ``revision``."""
    command.downgrade(_config(MigrationTarget(url, migrations)), revision)


def _config(target: MigrationTarget) -> Config:
    config = Config(attributes={"target": target})
    config.set_main_option("script_location", str(target.migrations).replace("%", "%%"))
    return config


def run(target: MigrationTarget | None = None, **options: Any) -> None:
    """Run Alembic's current command in one transaction. Call this from an ``env.py``.

    ``options`` are passed to ``context.configure``. Concurrent calls are serialized. If a table stays locked for too
    long, as during a backup, or another session locks the same tables in another order, this backs off and retries.

    Raises ``LaterRelease`` and ``InvalidRevision``.
    """
    asyncio.run(_run_with_retries(target or context.config.attributes["target"], options))


async def _run_with_retries(target: MigrationTarget, options: dict[str, Any]) -> None:
    for tries_left in reversed(range(TRIES)):
        try:
            await _run_once(target, options)
            return
        except DBAPIError as error:
            is_blocked = sqlstate_of(error) in (LOCK_NOT_AVAILABLE, DEADLOCK_DETECTED)
            if not (is_blocked and tries_left):
                raise
        await asyncio.sleep(PAUSE_SECONDS)


async def _run_once(target: MigrationTarget, options: dict[str, Any]) -> None:
    """Make the history tables append-only (``target.protect``), then migrate the database.

    Each step has its own transaction, which holds the migration lock.
    """
    newest_revision(target.migrations)  # checks the file names
    _check_ids()

    def migrate(connection: sa.Connection) -> None:
        context.configure(connection=connection, **options)
        with context.begin_transaction():
            context.run_migrations()
        target.fill(connection)
        target.protect(connection)

    engine = create_engine(target.url, poolclass=sa.NullPool)
    for step in (target.protect, migrate):
        async with engine.begin() as connection:
            await connection.execute(sa.text(f"SELECT pg_advisory_xact_lock({LOCK})"))
            await connection.execute(sa.text(f"SET LOCAL lock_timeout = '{LOCK_SECONDS}s'"))
            await connection.run_sync(_refuse_later_release, target.migrations)
            await connection.run_sync(step)


def _check_ids() -> None:
    """Check that each revision has the number of its file, and follows a lower number."""
    for script in context.script.walk_revisions():
        name = Path(script.path).name
        number = revision_number(script.revision)

        if not name.startswith(f"{number:04}_"):
            raise InvalidRevision(f"{name} has another revision id: {script.revision}")
        if script.down_revision and revision_number(str(script.down_revision)) >= number:
            raise InvalidRevision(f"{name} needs a higher number than {script.down_revision}")


def _refuse_later_release(connection: sa.Connection, migrations: Path) -> None:
    is_behind(MigrationContext.configure(connection).get_current_revision(), migrations)

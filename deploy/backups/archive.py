"""Creates a consistent backup of all service databases, and restores it.

A backup is a zip archive. It contains each table in PostgreSQL's binary COPY format, the Alembic revision of each
database, and check values that identify the keys the data depends on.
"""

import asyncio
import hashlib
import json
import os
import zlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AsyncExitStack, contextmanager
from errno import EEXIST
from functools import partial
from pathlib import Path
from typing import IO, Any
from zipfile import ZIP_DEFLATED, BadZipFile, ZipFile

import asyncpg
import sqlalchemy as sa

from deploy.backups.backup_file import REVISIONS, BackupFile
from deploy.keys import (
    WEBHOOK_KEYS,
    key_check_values,
    mismatched_key_settings,
    missing_key_settings,
    require_matching_webhook_keys,
)
from shared.databases import make_databases, migrate
from shared.db.connections import connect, send_patiently
from shared.db.database import Database
from shared.db.revisions import newest_revision, revision_number
from shared.kernel.actor import Actor, Role, Subject
from shared.service.declaration import Service
from shared.startup import IS_ADVANCED
from shared.stores.acts import BACKUPS_RESOURCE, record_audit_entry

KEYS = "keys.json"
AFTER_RESTORE = "after_restore"
"""Key in a table's ``info`` dict for SQL that is run after the table has been restored."""
UNFINISHED = ", unfinished"
"""Follows the marker in the first service's database until the whole restore has succeeded."""
LOCK_SECONDS = 30
OPERATOR = Actor(Subject("gongyue", "backup"), frozenset({Role.OPERATOR}))

_TABLES = """
SELECT relname FROM pg_class
WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace AND relname <> 'alembic_version' ORDER BY relname
"""
_REVISION = "SELECT version_num FROM alembic_version"
_STORED_MARKER = "SELECT obj_description(to_regclass('alembic_version'))"
_SEQUENCE_COLUMNS = """
SELECT quote_ident(relname), quote_ident(attname), pg_get_serial_sequence(quote_ident(relname), attname)
FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace AND attnum > 0 AND NOT attisdropped
  AND pg_get_serial_sequence(quote_ident(relname), attname) IS NOT NULL
"""
"""Query for all serial and identity columns, with their sequences."""

_PUBLISH_AGAIN = """
UPDATE outgoing_events SET published_at = NULL
WHERE recorded_at > (SELECT max(recorded_at) FROM outgoing_events) - interval '90 days'
"""
"""Older events are left out, because their consumers may have forgotten them, and would handle them again."""


class NotRestored(SystemExit):
    """Raised when a restore fails. The message gives the reason and tells the operator what to do."""


class NotEmpty(NotRestored):
    """Raised when the target database of a restore already has tables."""

    def __init__(self, service: str) -> None:
        super().__init__(f"The database of {service} is not empty. Restore into new databases.")


async def backup(file: Path, services: Sequence[Service]) -> bool:
    """Write a consistent snapshot of all databases to ``file``.

    Returns True if the test clock has been advanced, in which case the backup cannot be restored in production.

    The services can keep running and are blocked only briefly. A consumer's snapshot must not contain an event that is
    absent from its publisher's snapshot, so all snapshots are taken while the outbox tables are locked.
    """
    with _new_file(file) as raw, ZipFile(raw, "w", ZIP_DEFLATED) as archive:
        async with AsyncExitStack() as stack:
            async with AsyncExitStack() as outbox_locks:
                for service in services:
                    connection = await _connect(service, outbox_locks)
                    await outbox_locks.enter_async_context(connection.transaction())
                    await connection.execute(f"SET lock_timeout = '{LOCK_SECONDS}s'")
                    await connection.execute("LOCK TABLE outgoing_events IN SHARE MODE")

                snapshots = {}
                revisions = {}
                is_advanced = False
                for service in services:
                    connection = await _connect(service, stack)
                    await stack.enter_async_context(
                        connection.transaction(isolation="repeatable_read", readonly=True)
                    )
                    snapshots[service.name] = connection
                    # The transaction's first query fixes its snapshot, so it must run while the locks are held.
                    revisions[service.name] = await connection.fetchval(_REVISION)
                    is_advanced |= await connection.fetchval(IS_ADVANCED.text)

            for name, connection in snapshots.items():
                for (table,) in await connection.fetch(_TABLES):
                    with archive.open(f"{name}/{table}", "w", force_zip64=True) as rows:
                        await connection.copy_from_table(table, output=rows, format="binary")

        await _record_backup(services)
        archive.writestr(KEYS, json.dumps(key_check_values(services)))
        archive.writestr(REVISIONS, json.dumps(revisions))
    return is_advanced


async def _record_backup(services: Sequence[Service]) -> None:
    """Record the backup in the audit log of the membership service.

    The entry shows that a full copy of the data exists. The service exposes its age as a metric.
    """
    for service in services:
        if service.name == "membership":
            url = service.settings.database_url.get_secret_value()
            database = Database(url, zone=service.suite.organ_zone, pool_size=1)
            try:
                async with database.begin() as tx:
                    await record_audit_entry(tx, OPERATOR, "backup", BACKUPS_RESOURCE, None)
            finally:
                await database.close()


def restore(
    file: Path,
    services: Sequence[Service],
    administrator: str | None = None,
    *,
    other_keys: bool = False,
    finish: Callable[[], None] = lambda: None,
) -> list[str]:
    """Restore all databases from ``file`` and migrate them to the current revisions.

    Returns the names of the key settings that still have to be set. Raises ``NotRestored`` on failure.

    Given an ``administrator`` URL, missing databases are created and the history tables are made append-only. With
    ``other_keys``, the configured keys need not match those of the backup. Each database is either restored completely
    or left empty, so running the restore again after a failure fills those that are still empty. ``finish`` runs
    last, and the restore can be run again until that has succeeded.

    Recent events are published again, because the message broker has lost those that were in transit. Consumers
    ignore duplicates.
    """
    with _open_backup(file) as archive:
        revisions = _known_revisions(archive, services)
        key_checks = _key_checks_if_recorded(archive)
        if not other_keys:
            _refuse_other_keys(key_checks, services)

        if administrator is not None:
            asyncio.run(make_databases(administrator, services))

        marker = _backup_marker(archive)
        empty_services = asyncio.run(_empty_services(services, marker))
        restored_names = [service.name for service in services if service not in empty_services]
        # Notifications first, because its rows reveal wrong keys.
        for service in reversed(empty_services):
            fill = partial(
                _restore_rows,
                service,
                archive,
                marker + UNFINISHED if service is services[0] else marker,
                # Without a recorded check value, the keys are tested by decrypting the restored webhook secrets.
                check_webhook_keys=not (other_keys or WEBHOOK_KEYS in key_checks),
            )
            try:
                # Create the schema as it was at the backup, and load the rows. The loop below brings it up to date.
                migrate(service, administrator, revisions[service.name], fill)
            except Exception as error:
                raise NotRestored(
                    f"The restoration of {service.name} failed, and its database is still empty: {error_summary(error)}\n"
                    f"Restored: {', '.join(restored_names) or 'none'}. You can run the command again: it restores only what is missing."
                ) from error
            restored_names.append(service.name)

    for service in services:
        try:
            migrate(service, administrator)
        except Exception as error:
            raise NotRestored(
                f"All databases are restored, but the migration of {service.name} failed: {error_summary(error)}\n"
                "Before people use the suite, run the command again: it does only what is missing."
            ) from error

    finish()
    asyncio.run(_mark_finished(services[0], marker))
    return missing_key_settings(key_checks, services)


async def _mark_finished(service: Service, marker: str) -> None:
    async with AsyncExitStack() as stack:
        connection = await _connect(service, stack)
        await connection.execute(f"COMMENT ON TABLE alembic_version IS '{marker}'")


def _key_checks_if_recorded(archive: ZipFile) -> dict[str, str]:
    """Return the check values of the backup's keys, by setting name.

    Backups of an earlier release have none. Their keys are verified by decrypting the webhook secrets.
    """
    return json.loads(archive.read(KEYS)) if KEYS in archive.namelist() else {}


def _restore_rows(
    service: Service,
    archive: ZipFile,
    backup_marker: str,
    connection: sa.Connection,
    *,
    check_webhook_keys: bool,
) -> None:
    """Load the backup into the empty database of ``service``, and validate the result before the commit."""
    restored_tables = _copy_tables(connection, service, archive, backup_marker)
    for metadata in service.tables:
        for table in metadata.tables.values():
            if table.name in restored_tables and AFTER_RESTORE in table.info:
                connection.exec_driver_sql(table.info[AFTER_RESTORE])

    _refuse_advanced_clock(connection, service)
    if check_webhook_keys:
        require_matching_webhook_keys(connection, service)


async def describe_officers(membership: Service) -> list[str]:
    """Return one line of text per active officer (staff member), with name, account and roles."""
    async with AsyncExitStack() as stack:
        connection = await _connect(membership, stack)
        rows = await connection.fetch(
            "SELECT * FROM officers WHERE cardinality(roles) > 0 OR only_case IS NOT NULL ORDER BY id"
        )
    return [
        f"{row['name']} <{row['account']}>: {', '.join(row['roles'] or [row['only_case']])}"
        for row in rows
    ]


def error_summary(error: BaseException) -> str:
    """Return the first line of an exception's message, or its class name if the message is empty."""
    return str(error).partition("\n")[0] or type(error).__name__


def _copy_tables(
    connection: sa.Connection, service: Service, archive: ZipFile, marker: str
) -> list[str]:
    """Copy the rows of ``service`` from the backup into an empty database, and return the table names.

    Recent outgoing events are queued to be published again.
    """
    archived_tables = {
        path.partition("/")[2] for path in archive.namelist() if path.startswith(f"{service.name}/")
    }
    in_dependency_order = sa.inspect(connection).get_sorted_table_and_fkc_names()
    tables = [table for table, _ in in_dependency_order if table in archived_tables]
    if unknown := archived_tables.difference(tables):
        raise ValueError(
            f"the backup contains tables of another release: {', '.join(sorted(unknown))}"
        )

    for table in reversed(tables):  # a migration may have inserted rows
        connection.exec_driver_sql(f'DELETE FROM "{table}"')  # noqa: S608 - a name from the catalogue

    async def copy_rows(driver: asyncpg.Connection) -> None:
        for table in tables:
            with archive.open(f"{service.name}/{table}") as rows:
                await driver.copy_to_table(table, source=rows, format="binary")

    url = service.settings.database_url.get_secret_value()
    adapter: Any = connection.connection.dbapi_connection
    adapter.run_async(lambda driver: send_patiently(driver, url, copy_rows(driver)))

    for table, column, sequence in connection.exec_driver_sql(_SEQUENCE_COLUMNS).all():
        # COPY leaves the sequence at 1, so new rows would get lower numbers than the restored ones.
        highest = f"SELECT max({column}) FROM {table}"  # noqa: S608 - quoted names
        connection.exec_driver_sql(f"SELECT setval('{sequence}', ({highest}))")

    connection.exec_driver_sql(_PUBLISH_AGAIN)
    # The marker lets a retried restore recognize this database as done.
    connection.exec_driver_sql(f"COMMENT ON TABLE alembic_version IS '{marker}'")
    return tables


@contextmanager
def _open_backup(file: Path) -> Iterator[ZipFile]:
    """Open a backup and verify its checksums. Raises ``NotRestored`` if the file is unusable."""
    try:
        archive = BackupFile(file)
    except BadZipFile:
        raise NotRestored(
            f"{file} is incomplete, or no backup of Gongyue, or contains more than one backup."
        ) from None

    with archive:
        try:
            damaged = archive.testzip()
        except (BadZipFile, EOFError, zlib.error) as error:
            damaged = error_summary(error)
        except RuntimeError:  # also NotImplementedError
            raise NotRestored(
                f"{file} is password-protected or uses unsupported compression. Extract it and repack it as a plain zip file."
            ) from None
        if damaged:
            raise NotRestored(f"{file} is damaged: {damaged}. Use another backup.")
        yield archive


def _known_revisions(archive: ZipFile, services: Sequence[Service]) -> Mapping[str, str]:
    revisions: dict[str, str] = json.loads(archive.read(REVISIONS))
    for service in services:
        if service.name not in revisions:
            raise NotRestored(f"This backup lacks the database of {service.name}.")
        if revision_number(revisions[service.name]) > newest_revision(service.migrations):
            raise NotRestored(
                "This backup is from a newer release of Gongyue. Restore it with that release, or a later one."
            )
    return revisions


def _refuse_other_keys(key_checks: Mapping[str, str], services: Sequence[Service]) -> None:
    if mismatched := mismatched_key_settings(key_checks, services):
        raise NotRestored(
            f"The backup was made with another value of {' and '.join(mismatched)}, so nothing was restored."
            " Set the original value. If it is lost or has been replaced since, add --other-keys."
        )


def _refuse_advanced_clock(connection: sa.Connection, service: Service) -> None:
    if service.suite.environment == "production" and connection.scalar(IS_ADVANCED):
        raise ValueError(
            "the backed-up installation was used with GONGYUE_TEST_CLOCK, so its deadlines would be wrong in production"
        )


def _backup_marker(archive: ZipFile) -> str:
    """Return a text that identifies the backup, so that a retried restore recognizes the databases it has filled."""
    content = [(entry.filename, entry.CRC) for entry in archive.infolist()]
    return f"restored from backup {hashlib.sha256(repr(content).encode()).hexdigest()}"


async def _empty_services(services: Sequence[Service], marker: str) -> list[Service]:
    """Return the services whose databases are still empty.

    Raises ``NotEmpty`` if the restore has been finished, or if a database has tables that were not restored from the
    backup identified by ``marker``.
    """
    empty = []
    is_unfinished = False
    for service in services:
        async with AsyncExitStack() as stack:
            try:
                connection = await _connect(service, stack)
            except (OSError, asyncpg.PostgresError) as error:
                raise NotRestored(
                    f"The database of {service.name} cannot be opened, and nothing has changed: {error_summary(error)}"
                ) from error
            if not await connection.fetch(_TABLES):
                empty.append(service)
            elif (stored := await connection.fetchval(_STORED_MARKER)) == marker + UNFINISHED:
                is_unfinished = True
            elif stored != marker:
                raise NotEmpty(service.name)

    if not (empty or is_unfinished):
        raise NotEmpty(services[0].name)
    return empty


async def _connect(service: Service, stack: AsyncExitStack) -> asyncpg.Connection:
    connection = await connect(service.settings.database_url.get_secret_value())
    stack.push_async_callback(connection.close)
    return connection


@contextmanager
def _new_file(file: Path) -> Iterator[IO[bytes]]:
    """Create ``file`` atomically, readable only by its owner, and yield it for writing.

    The data goes to a ``.part`` file that is renamed on success. Raises ``FileExistsError`` if either file exists.
    """
    draft = file.with_name(f"{file.name}.part")
    _refuse_existing(file, "The file exists already")
    _refuse_existing(
        draft,
        "Another backup is writing this file, or was killed. If no backup is running, delete it",
    )

    with os.fdopen(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as raw:
        try:
            yield raw
            raw.flush()
            os.fsync(raw.fileno())
            _refuse_existing(file, "The file exists already")
            draft.rename(file)
        except BaseException:
            draft.unlink()
            raise


def _refuse_existing(file: Path, reason: str) -> None:
    if file.exists():
        raise FileExistsError(EEXIST, reason, str(file))

"""Checks of a service's database, its backups and the keys to its data."""

from contextlib import AsyncExitStack

from sqlalchemy import text

from deploy.checks.connections import open_database, reader
from deploy.checks.errors import CheckFailed
from deploy.keys import WEBHOOK_KEYS, webhook_secrets_without_key
from services.notifications.encryption import Keyring
from shared.db.connections import connect
from shared.db.revisions import OtherSchema
from shared.http.metrics import Metrics
from shared.service.declaration import Service
from shared.startup import require_usable_database

BACKUP_AGE = "backup_age_seconds"
MAX_BACKUP_AGE_DAYS = 2
MAX_CLOCK_SKEW_SECONDS = 60

_HAS_TABLES = text("SELECT to_regclass('alembic_version') IS NOT NULL")


async def _refuse_transaction_pooling(service: Service) -> None:
    """Fail if connections share their server processes, as behind PgBouncer in transaction mode."""
    url = service.settings.database_url.get_secret_value()
    async with AsyncExitStack() as stack:
        clients = []
        for _ in range(2):
            clients.append(await connect(url, statement_cache_size=0))
            stack.push_async_callback(clients[-1].close)

        backend_pids = []
        for client in (*clients, clients[0], clients[0]):
            async with client.transaction():
                backend_pids.append(await client.fetchval("SELECT pg_backend_pid()"))

    # Without such a pooler, the first client keeps one server process, and the second has another.
    second_client_pid = backend_pids.pop(1)
    if second_client_pid in backend_pids or len(set(backend_pids)) > 1:
        raise CheckFailed(
            "it is behind PgBouncer or another pooler in transaction mode, which is not supported",
            ": set pool_mode = session, or connect to PostgreSQL directly",
        )


async def check_database(service: Service) -> str:
    """Check a service's database: its pooler, schema revision, history protection and clock."""
    try:
        await _refuse_transaction_pooling(service)
    except OSError as error:
        raise CheckFailed(f"it cannot be reached ({error})", ". Does PostgreSQL run?") from None

    async with open_database(service) as database, database.read() as db:
        if not await db.value(_HAS_TABLES):
            raise CheckFailed("it is empty", ": run gongyue migrate")
        try:
            await require_usable_database(service)
        except OtherSchema as error:
            raise CheckFailed(error.finding, f": {error.advice}") from None

        _, unprotected_query = service.all_gauges()["history_unprotected"]
        if await db.value(unprotected_query):
            raise CheckFailed(
                "the service could change its recorded history",
                ": run gongyue migrate with GONGYUE_DATABASE_ADMINISTRATOR_URL",
            )

        seconds_ahead = (await Metrics(service.name, database).gauges())["clock_ahead_seconds"]
        if abs(seconds_ahead) > MAX_CLOCK_SKEW_SECONDS:
            raise CheckFailed(
                f"its clock and that of this machine differ by {abs(seconds_ahead):.0f} seconds:"
                " let both follow a time server"
            )
    return "has the schema of this release, and its history is protected"


async def check_backup_age(service: Service) -> str:
    async with reader(service) as db:
        _, age_query = service.gauges[BACKUP_AGE]
        hours = int(await db.value(age_query)) // 3600
    if hours > 24 * MAX_BACKUP_AGE_DAYS:
        raise CheckFailed(
            f"there was none for {hours // 24} days", ": run gongyue backup every night"
        )
    return f"there was one in the last {hours + 1} hours, or there is nothing to save yet"


async def check_webhook_keys(service: Service, keyring: Keyring) -> str:
    async with reader(service) as db:
        undecryptable, on_former_key = await webhook_secrets_without_key(db, keyring)
    if undecryptable:
        raise CheckFailed(
            f"they open all but {undecryptable} webhook secrets: add the former key to {WEBHOOK_KEYS},"
            " behind the present one and a comma"
        )
    return (
        f"{on_former_key} webhook secrets still need a former key"
        if on_former_key
        else "the first is enough"
    )

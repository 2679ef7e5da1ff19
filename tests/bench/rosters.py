"""The notifications service with a large roster, which is written directly to the database."""

from pydantic import SecretStr
from sqlalchemy import text

from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.db.database import Database
from shared.kernel.actor import Scope, Subject
from shared.service.declaration import Service
from shared.stores.roster.changes import apply_register_changes
from tests.bench.servers import Servers
from tests.support.membership.register import FakeRegister
from tests.support.suite import ISSUER, SUITE

MEMBER = f"mem_{1:032x}"
REPRESENTATIVE = "representative"
SECTOR = "access_service"

_OTHERS = (
    """
    INSERT INTO roster_periods (period_id, entered_version, member_id, opened_on)
    SELECT 'per_' || lpad(to_hex(i), 32, '0'), i, 'mem_' || lpad(to_hex(i), 32, '0'), '2026-01-01'
    FROM generate_series(CAST(:first AS integer), :last) AS i
    """,
    f"""
    INSERT INTO roster_particulars
      (member_id, entered_version, legal_name_zh, legal_name_en, sectors)
    SELECT 'mem_' || lpad(to_hex(i), 32, '0'), i, '示例' || i, 'Unit ' || i, ARRAY['{SECTOR}']
    FROM generate_series(CAST(:first AS integer), :last) AS i
    """,
    "UPDATE roster_state SET watermark = :last WHERE watermark < :first",
)


async def notifications_service(servers: Servers) -> Service:
    """The notifications service with a new, migrated database."""
    migrations = notifications(suite=SUITE).migrations
    url = await servers.migrated("notifications", migrations)
    return notifications(NotificationsSettings(database_url=SecretStr(url)), SUITE)


async def fill_roster(database: Database, members: int) -> str:
    """Fill the roster with ``members`` members. Returns the id of the one that ``REPRESENTATIVE`` may act for."""
    async with database.begin() as tx:
        register = FakeRegister(tx.now)
        member = register.accede(MEMBER, "access_service")
        register.appoint(member, Subject(ISSUER, REPRESENTATIVE), Scope.CIRCULARS)
        await apply_register_changes(tx, register.changes)
        first = register.version + 1
        for statement in _OTHERS:
            await tx.run(text(statement), first=first, last=first + members - 2)
        await tx.run(text("ANALYZE"))
    return member

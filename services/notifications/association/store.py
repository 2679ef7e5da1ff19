"""The names, the seal and the office of the association, at present and at earlier times."""

from dataclasses import asdict
from datetime import datetime

from services.notifications.association.tables import association
from shared.db.transaction import Reader, Transaction
from shared.kernel.association import Association
from shared.kernel.errors import NotFound


async def association_at(db: Reader, at: datetime | None = None) -> Association:
    """The association as it was at an instant, or as it is."""
    row = await db.row(
        """SELECT name_zh, name_en, office_address, telephone, icp_number, seal_sha256
        FROM association WHERE changed_at <= coalesce(CAST(:at AS timestamptz), 'infinity')
        ORDER BY version DESC LIMIT 1""",
        at=at,
    )
    return Association() if row is None else Association(**row._mapping)


async def lock_association(tx: Transaction) -> Association:
    """The association as it is. Other changes wait until the commit, but readers do not."""
    await tx.run("LOCK TABLE association IN SHARE ROW EXCLUSIVE MODE")
    await tx.read_clock()
    return await association_at(tx)


async def add_change(tx: Transaction, changed: Association, seal: bytes | None) -> None:
    """Store what applies from now on. ``seal``: the picture, if it is another one."""
    await tx.add(association, {**asdict(changed), "changed_at": tx.now, "seal": seal})


async def get_seal(db: Reader, sha256: str) -> bytes:
    """A present or former seal. Raises NotFound."""
    seal: bytes | None = await db.value(
        "SELECT seal FROM association WHERE seal_sha256 = :sha256 AND seal IS NOT NULL LIMIT 1",
        sha256=sha256,
    )
    if seal is None:
        raise NotFound
    return seal

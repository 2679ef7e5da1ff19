"""Lists the losses that other databases remember. It shows no contents, because operators must not read cases."""

from collections.abc import AsyncIterator

from deploy.consistency.comparison import Difference
from deploy.consistency.survey import REGISTER, Databases, Survey, register_heads
from shared.contracts.catalog import is_bookkeeping
from shared.db.database import Database

INCOMPLETE = (
    "This list is incomplete: a change that no other service had heard of has left no trace."
    " Nothing that these events have caused is undone. Ask the staff to check their recent work."
)


async def describe_losses(databases: Databases, survey: Survey) -> list[str]:
    """Return a line for each lost event, and for each notice and ballot that cites a lost version of the register."""
    lines = set()
    for found in survey.differences:
        if found.lost:
            lines |= {line async for line in _lost_events(databases[found.consumer], found)}
        lines |= {
            f"too old to send to {found.consumer}: event {number} of {found.publisher} about {found.aggregate_id}"
            for number in found.expired
        }

    of_register = {
        found.aggregate_id
        for found in survey.differences
        if found.publisher == REGISTER and found.lost
    }
    if of_register or survey.wrong_rosters:
        heads = await register_heads(databases[REGISTER])
        if "notifications" in databases:
            lines.update(await _notices(databases["notifications"], heads))
        if "amendments" in databases:
            lines.update(await _ballots(databases["amendments"], heads, of_register))
    return sorted(lines)


async def _lost_events(database: Database, found: Difference) -> AsyncIterator[str]:
    async with database.read() as db:
        rows = await db.rows(
            """
            SELECT sequence, type, event_id, CAST(body AS json) ->> 'time' AS time FROM incoming_events
            WHERE source = :source AND aggregate_id = :id AND sequence = ANY (CAST(:lost AS integer[]))
            """,
            source=found.publisher,
            id=found.aggregate_id,
            lost=found.lost,
        )

    for row in rows:
        if not is_bookkeeping(row.type):
            yield f"{row.time} {row.type} {row.event_id} about {found.aggregate_id}"
    for number in set(found.lost) - {row.sequence for row in rows}:
        yield f"event {number} of {found.publisher} about {found.aggregate_id}, of unknown type and time"


async def _notices(database: Database, heads: dict[int, str]) -> list[str]:
    async with database.read() as db:
        notices = await db.rows(
            "SELECT id, issued_at, register_version, register_head FROM notices"
        )
    return [
        f"notice {notice.id} of {notice.issued_at:%Y-%m-%dT%H:%MZ} cites the lost register version {notice.register_version}"
        for notice in notices
        if heads.get(notice.register_version) != notice.register_head
    ]


async def _ballots(
    database: Database, heads: dict[int, str], lost_aggregates: set[str]
) -> list[str]:
    """A roll has no head. But if its version was lost, so was the event that certified it."""
    async with database.read() as db:
        ballots = await db.rows("""
            SELECT id, CAST(roll ->> 'register_version' AS integer) AS version FROM proposals WHERE roll IS NOT NULL
            """)
    return [
        f"ballot {ballot.id} has a roll of register version {ballot.version}, whose certification is lost"
        for ballot in ballots
        if ballot.version not in heads or ballot.id in lost_aggregates
    ]

"""Lists the losses that other databases remember. It shows no contents, because operators must not read cases."""

from collections.abc import AsyncIterator

from deploy.consistency.comparison import Difference
from deploy.consistency.survey import REGISTER, Databases, Survey, register_heads
from shared.contracts.cases import CancellationDecided
from shared.contracts.catalog import is_bookkeeping
from shared.db.database import Database

INCOMPLETE = (
    "This list is incomplete: a change that no other service had heard of has left no trace."
    " Nothing that these events have caused is undone. Ask the staff to check their recent work."
)


async def describe_losses(databases: Databases, survey: Survey) -> list[str]:
    """Return a line for each event that its publisher no longer has (``lost``) or that is too old to resend.

    Notices and ballots that cite a lost version of the member register get a line too.
    """
    lines = set()
    for difference in survey.differences:
        if difference.lost:
            lines |= {
                line async for line in _lost_events(databases[difference.consumer], difference)
            }
        lines |= {
            f"too old to send to {difference.consumer}: event {number} of {difference.publisher} about {difference.aggregate_id}"
            for number in difference.expired
        }

    lost_register_aggregates = {
        difference.aggregate_id
        for difference in survey.differences
        if difference.publisher == REGISTER and difference.lost
    }
    if lost_register_aggregates or survey.wrong_rosters:
        heads = await register_heads(databases[REGISTER])
        if "notifications" in databases:
            lines.update(await _notices_of_lost_versions(databases["notifications"], heads))
        if "amendments" in databases:
            lines.update(
                await _ballots_of_lost_versions(
                    databases["amendments"], heads, lost_register_aggregates
                )
            )
    return sorted(lines)


async def _lost_events(database: Database, difference: Difference) -> AsyncIterator[str]:
    """Yield a line for each event that its publisher no longer has, with details from the consumer's ``database``."""
    async with database.read() as db:
        rows = await db.rows(
            """
            SELECT sequence, type, event_id, CAST(body AS json) ->> 'time' AS time,
                   CAST(body AS json) #>> '{data,member_id}' AS member_id,
                   CAST(body AS json) #>> '{data,case_id}' AS case_id
            FROM incoming_events
            WHERE source = :source AND aggregate_id = :id AND sequence = ANY (CAST(:lost AS integer[]))
            """,
            source=difference.publisher,
            id=difference.aggregate_id,
            lost=difference.lost,
        )

    for row in rows:
        # Replay requests and lists of sent events are repeated, so losing one is harmless.
        if not is_bookkeeping(row.type):
            yield f"{row.time} {row.type} {row.event_id} about {difference.aggregate_id}"
        if row.type == CancellationDecided.type:
            yield (
                f"{row.time} the decision of case {row.case_id} to expel {row.member_id} is lost, but the"
                " register follows it. Have the same decision entered first: only a ruling on it can undo the expulsion"
            )
    for number in set(difference.lost) - {row.sequence for row in rows}:
        yield f"event {number} of {difference.publisher} about {difference.aggregate_id}, of unknown type and time"


async def _notices_of_lost_versions(database: Database, heads: dict[int, str]) -> list[str]:
    async with database.read() as db:
        notices = await db.rows(
            "SELECT id, issued_at, register_version, register_head FROM notices"
        )
    return [
        f"notice {notice.id} of {notice.issued_at:%Y-%m-%dT%H:%MZ} cites the lost register version {notice.register_version}"
        for notice in notices
        if heads.get(notice.register_version) != notice.register_head
    ]


async def _ballots_of_lost_versions(
    database: Database, heads: dict[int, str], lost_aggregates: set[str]
) -> list[str]:
    """Return a line for each ballot whose roll (voter list) rests on a version that the member register no longer has.

    A roll has no hash chain head to compare. But if its version was lost, so was the event that certified it.
    """
    async with database.read() as db:
        ballots = await db.rows("""
            SELECT id, CAST(roll ->> 'register_version' AS integer) AS version FROM proposals WHERE roll IS NOT NULL
            """)
    # ``heads`` has the hash of each remaining version. ``lost_aggregates`` are the ids whose events the register lost.
    return [
        f"ballot {ballot.id} has a roll of register version {ballot.version}, whose certification is lost"
        for ballot in ballots
        if ballot.version not in heads or ballot.id in lost_aggregates
    ]

"""Invariants of events, and of the services' copies of the register."""

from deploy.trial.suite import SERVICES
from shared.contracts.cases import RegisterChangeRefused
from tests.support.suite_walk.world import World

_FAILED_EVENTS = """
    SELECT type, last_error FROM incoming_events WHERE status <> 'done'
    UNION ALL SELECT 'poison', reason FROM poison_messages
    UNION ALL SELECT type, 'refused' FROM outgoing_events WHERE type = $1
"""
_MANDATE = (
    "member_id, period_id, subject, CAST(scopes AS text), valid_from, valid_until, removed_at"
)
COPIES = {
    "head": ("SELECT version, head FROM register_head", "SELECT watermark, head FROM roster_state"),
    "members": (
        "SELECT id, member_id, opened_on FROM periods WHERE ending_id IS NULL",
        "SELECT period_id, member_id, opened_on FROM roster_periods WHERE left_version IS NULL",
    ),
    "mandates": (f"SELECT {_MANDATE} FROM mandates", f"SELECT {_MANDATE} FROM roster_mandates"),
    "names": (
        """
        SELECT member_id, legal_name_zh FROM particulars JOIN periods USING (member_id)
        WHERE ending_id IS NULL
          AND daterange(valid_from, valid_until) @> CAST(procedure_now() AT TIME ZONE INTERVAL '8h' AS date)
        """,
        """
        SELECT member_id, legal_name_zh FROM roster_particulars JOIN roster_periods USING (member_id)
        WHERE left_version IS NULL AND until_version IS NULL
        """,
    ),
}
"""Pairs of queries, on the register and on a roster, that must return the same rows."""


async def check_events(world: World) -> None:
    for service in SERVICES:
        for event in await world.rows(service, _FAILED_EVENTS, RegisterChangeRefused.type):
            world.report(f"{service} did not handle {event.type}: {event.last_error}")


async def check_rosters(world: World) -> None:
    if not world.has_changed("rosters", (world.register_version, world.periods, world.today)):
        return
    for part, (original, copy) in COPIES.items():
        expected = set(map(tuple, await world.rows("membership", original)))
        for service in ("cases", "amendments", "notifications"):
            if difference := expected ^ set(map(tuple, await world.rows(service, copy))):
                world.report(f"a roster differs in its {part}", service, difference)


async def check_access(world: World) -> None:
    """A member can open cases exactly if it has a representative."""
    for period in world.periods:
        company = world.name_of(period.member_id)
        if period.ending_id is None and period.has_mandate != world.has_access(company):
            world.report("a member's access differs from its mandates", company)


CHECKS = (check_events, check_rosters, check_access)

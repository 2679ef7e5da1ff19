"""Invariants of events, rosters and cancellations."""

from datetime import date, timedelta

from deploy.trial.suite import SERVICES
from shared.contracts.cases import RegisterChangeRefused
from tests.support.cases.docket_invariants import CaseState
from tests.support.postgres import ZONE
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.world import World

APPEAL_PERIOD = timedelta(days=15)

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


async def check_cancelled_periods(world: World) -> None:
    """A period ends by cancellation only under a decision in force.

    After a readmission, the gap stays. A period that was joined to a later one has not ended.
    """
    for period in world.periods:
        if period.kind != "cancelled" or period.is_joined:
            continue
        docket = world.dockets[period.case_id]
        if any((entry.details or {}).get("cancellation") == "readmitted" for entry in docket):
            continue

        about = (period.member_id, period.case_id)
        decision = _cancellation_in_force(docket)
        if decision is None or world.model.first_participants[period.case_id] != [period.member_id]:
            world.report("a period is cancelled without a decision in force", *about)
        elif decision.details.get("effective_on") and _is_stayed(docket, _decided_day(decision)):
            world.report("a stayed cancellation has ended a period", *about)


async def check_due_cancellations(world: World) -> None:
    """A cancellation that is due and not stayed leaves no period running that began before the decision.

    It is moot if that period has ended otherwise. Its day may have moved with the deadline for an appeal.
    """
    for case_id, (accused, *_) in world.model.first_participants.items():
        docket = world.dockets[case_id]
        decision = _cancellation_in_force(docket) if case_id[:3] == "cas" else None
        if decision is None or not any(
            period.ending_id is None and period.recorded_at < decision.entered_at
            for period in world.periods_of(accused)
        ):
            continue

        due_on = _decided_day(decision)
        if due_on > _day_of(decision) + APPEAL_PERIOD:
            query = "SELECT due_on FROM deadlines WHERE matter_id = $1 AND rule = $2"
            (appeal,) = await world.rows("cases", query, case_id, "violation.reconsideration_term")
            due_on = max(due_on, appeal.due_on + timedelta(days=1))
        if due_on <= world.today and not _is_stayed(docket, due_on):
            world.report("a due cancellation has not ended the period", accused, case_id)


def _cancellation_in_force(docket: list[Row]) -> Row | None:
    """Return the ruling since which a cancellation has been the case's measure."""
    imposed = None
    for entry in docket:
        if entry.action in ("decision", "reconsideration"):
            is_cancelled = CaseState.from_entries(docket[: entry.number]).measure == "cancellation"
            imposed = (imposed or entry) if is_cancelled else None
    return imposed


def _is_stayed(docket: list[Row], due_on: date) -> bool:
    """Check whether the respondent has an undecided appeal from before ``due_on``."""
    for entry in reversed(docket):
        if entry.action == "reconsideration":
            break
        is_appeal = entry.action == "reconsideration-request" and entry.capacity == "respondent"
        if is_appeal and _day_of(entry) < due_on:
            return True
    return False


def _decided_day(decision: Row) -> date:
    day = decision.details.get("effective_on")
    return date.fromisoformat(day) if day else _day_of(decision)


def _day_of(entry: Row) -> date:
    return entry.entered_at.astimezone(ZONE).date()


CHECKS = (check_events, check_rosters, check_cancelled_periods, check_due_cancellations)

"""The promise that the register follows the ruling in force, in both directions.

``follow_rulings`` derives from the rules which cancellations are due. The checks compare that with the members' histories.
"""

from datetime import date, timedelta
from typing import Any

from tests.support.cases.docket_invariants import CaseState
from tests.support.postgres import ZONE
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import OBSERVER, Expulsion, World

APPEAL_PERIOD = timedelta(days=15)
TIME_TO_RECORD = timedelta(days=7)
ONE_DAY = timedelta(days=1)


async def follow_rulings(world: World, step: Step) -> None:
    """Apply the appeals and rulings of the last step to the expected cancellations."""
    expulsions = world.model.expulsions
    for entry in world.new_entries:
        if entry.action in ("decision", "reconsideration"):
            await _follow_ruling(world, entry)
        elif entry.action == "reconsideration-request" and entry.capacity == "respondent":
            world.reached["an appeal"] += 1
            _follow_appeal(world, entry)

    # A holiday moves the time to appeal without an entry.
    can_move_any = step.action in ("holiday", "release")
    changed = expulsions if can_move_any else {entry.matter_id for entry in world.new_entries}
    for case_id in expulsions.keys() & changed:
        expulsion = expulsions[case_id]
        if expulsion.ends_on > world.today and not expulsion.is_appealed:
            expulsion.ends_on = await _due_day(world, case_id)

    if step.action == "advance" and world.stack.held:
        for expulsion in expulsions.values():
            expulsion.was_delayed = True


async def _follow_ruling(world: World, ruling: Row) -> None:
    case_id = ruling.matter_id
    expulsion = world.model.expulsions.get(case_id)
    measure = CaseState.from_entries(world.dockets[case_id][: ruling.number]).measure

    if measure != "cancellation":
        if expulsion:
            _lift(world, ruling)
    elif expulsion is None:
        named_day = _date(ruling.details.get("effective_on"))
        (accused,) = world.model.first_participants[case_id]
        world.model.expulsions[case_id] = Expulsion(
            accused, ruling.entered_at, named_day, ends_on=named_day or world.today
        )
    else:
        if expulsion.is_stayed:
            expulsion.ends_on = await _due_day(world, case_id)
            world.reached["an appeal upholds a stayed expulsion"] += 1
        expulsion.is_appealed = False
        expulsion.is_stayed = False


def _lift(world: World, ruling: Row) -> None:
    expulsion = world.model.expulsions.pop(ruling.matter_id)
    if expulsion.is_stayed:
        world.reached["an appeal lifts a stayed expulsion"] += 1
    if ruling.details["cancellation"] != "readmitted":
        return

    world.model.readmissions.append(ruling)
    latest = world.periods_of(expulsion.member_id)[-1]
    if latest.basis == "readmitted" and latest.recorded_at >= ruling.entered_at:
        world.reached["a readmission"] += 1
        if str(latest.opened_on) != ruling.details["readmitted_from"]:
            world.report("a readmission begins on another day than stated", ruling.matter_id)


def _follow_appeal(world: World, appeal: Row) -> None:
    """An appeal stays a cancellation if it arrived before the ending, and is recorded at most seven days after it."""
    expulsion = world.model.expulsions.get(appeal.matter_id)
    if expulsion is None:
        return

    arrived_on = _date(appeal.details.get("received_on")) or world.today
    is_in_time = (
        arrived_on < expulsion.ends_on and world.today <= expulsion.ends_on + TIME_TO_RECORD
    )
    periods = [p for p in world.periods_of(expulsion.member_id) if not p.is_annulled]
    has_rejoined = any(period.case_id == appeal.matter_id for period in periods[:-1])

    expulsion.is_appealed = True
    expulsion.is_stayed = is_in_time and not has_rejoined
    if expulsion.was_delayed:
        expulsion.is_stayed = appeal.details.get("stay") == "granted" and not has_rejoined
    if expulsion.is_stayed and expulsion.ends_on <= world.today:
        world.reached["a letter undoes an expulsion"] += 1


async def _due_day(world: World, case_id: str) -> date:
    """Return the day of a cancellation that has yet to take effect. One set after the time to appeal stays after it."""
    expulsion = world.model.expulsions[case_id]
    day = expulsion.named_day or world.today

    if day > _day_of(expulsion.imposed_at) + APPEAL_PERIOD:
        case = await world.send(OBSERVER, "GET", f"/v1/violation-cases/{case_id}")
        (appeal,) = (d for d in case["deadlines"] if d["rule"] == "violation.reconsideration_term")
        day = max(day, date.fromisoformat(appeal["due_on"]) + ONE_DAY)
    return max(day, world.today)


def is_due(world: World, case_id: str) -> bool:
    """Check whether the case has a cancellation in force whose day has come, and that is not stayed."""
    expulsion = world.model.expulsions.get(case_id)
    return bool(expulsion) and expulsion.ends_on <= world.today and not expulsion.is_stayed


async def check_register(world: World) -> None:
    accused = {ids[0] for id, ids in world.model.first_participants.items() if id[:3] == "cas"}
    for member_id in sorted(accused):
        cases = {
            case_id: is_due(world, case_id)
            for case_id, expulsion in world.model.expulsions.items()
            if expulsion.member_id == member_id
        }
        if not world.has_changed(("register", member_id), (world.periods_of(member_id), cases)):
            continue

        history = await world.find("registrar1", f"/v1/members/{member_id}/history")
        periods = [p for p in history.get("periods", ()) if not p["entered_by_mistake"]]
        _check_cancelled_periods(world, member_id, periods)
        for case_id in cases:
            _check_due_cancellation(world, case_id, periods)
            await _check_case_agrees(world, case_id, periods)


def _check_cancelled_periods(world: World, member_id: str, periods: list[dict[str, Any]]) -> None:
    """Without a due and unstayed cancellation, the company is a member, at the latest from its day of readmission."""
    for period, following in zip(periods, [*periods[1:], None], strict=False):
        case_id = period["ground_case_id"]
        if period["ending"] != "cancelled":
            continue

        readmitted_from = [
            ruling.details["readmitted_from"]
            for ruling in world.model.readmissions
            if ruling.matter_id == case_id
        ]
        if world.model.first_participants[case_id] != [member_id]:
            world.report("a case expels another company", member_id, case_id)
        elif following is None and not is_due(world, case_id):
            world.report("a company is expelled without a due cancellation", member_id, case_id)
        elif following and case_id not in world.model.expulsions:
            member_from = max([period["ended_on"], *readmitted_from])
            if not readmitted_from or following["opened_on"] > member_from:
                world.report("a lifted cancellation leaves a gap", member_id, case_id)


def _check_due_cancellation(world: World, case_id: str, periods: list[dict[str, Any]]) -> None:
    """A due cancellation leaves no period running that began before the ruling. It is moot if that has ended otherwise."""
    expulsion = world.model.expulsions[case_id]
    running = {period["id"] for period in periods if period["ended_on"] is None}
    is_still_member = any(
        period.id in running and period.recorded_at < expulsion.imposed_at
        for period in world.periods
    )
    if is_due(world, case_id) and is_still_member:
        world.report("a due cancellation has not ended the period", expulsion.member_id, case_id)


async def _check_case_agrees(world: World, case_id: str, periods: list[dict[str, Any]]) -> None:
    """The case says what the register has done with its due cancellation."""
    if not is_due(world, case_id):
        return

    path = f"/v1/violation-cases/{case_id}"
    imposed_at = world.model.expulsions[case_id].imposed_at
    numbers = {entry.number for entry in world.dockets[case_id] if entry.entered_at >= imposed_at}
    effects = [
        entry["details"]
        for entry in await world.find_all(OBSERVER, f"{path}/docket")
        if entry["action"] == "effect" and entry["number"] in numbers
    ]

    ended = [period for period in periods if period["ground_case_id"] == case_id]
    if not effects:
        world.report("a case does not say what its cancellation did", case_id)
    elif effects[-1]["outcome"] == "ended" and not ended:
        world.report("a case claims an ending that the register lacks", case_id)


async def check_judges(world: World) -> None:
    """Nobody rules on a case after opening or serving any case in its file."""
    for ruling in world.cases.entries:
        if ruling.action not in ("decision", "reconsideration"):
            continue
        if not world.has_changed(("judge", ruling.matter_id, ruling.number), None):
            continue

        case = await world.send(OBSERVER, "GET", f"/v1/violation-cases/{ruling.matter_id}")
        for case_id in (case["id"], *(id for id in case["reports"] if id[:3] == "cas")):
            if ruling.subject in accusers_in(world, case_id):
                world.report("an officer rules on their own accusation", case["id"], case_id)


def accusers_in(world: World, case_id: str) -> set[str]:
    """Return the subjects of the officers who opened or served a case."""
    docket = world.dockets[case_id]
    return {entry.subject for entry in docket if entry.action in ("opening", "service")}


def _date(text: str | None) -> date | None:
    return date.fromisoformat(text) if text else None


def _day_of(instant) -> date:
    return instant.astimezone(ZONE).date()


FOLLOWERS = (follow_rulings,)
CHECKS = (check_register, check_judges)

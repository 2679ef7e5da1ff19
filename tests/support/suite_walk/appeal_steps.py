"""Steps that the other ones would take too rarely: appeals against a cancellation, and mergers of two cases."""

from datetime import timedelta
from random import Random

from tests.support.cases.walk_bodies import STATEMENT
from tests.support.postgres import ZONE
from tests.support.suite_walk.expulsion_rules import accusers_in
from tests.support.suite_walk.letter_steps import recorder_in
from tests.support.suite_walk.matter_steps import related_cases
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import OFFICERS, Expulsion, World


async def choose_appeal(world: World, random: Random) -> Step | None:
    """Choose an appeal, online or by a letter that may have arrived before today."""
    unappealed = [
        case_id
        for case_id, expulsion in world.model.expulsions.items()
        if _is_time_to_appeal(world, case_id, expulsion)
        and not any(_is_appeal(entry) for entry in world.dockets[case_id])
    ]
    if not unappealed:
        return None

    case_id = random.choice(unappealed)
    name = world.name_of(case_id)
    company = world.name_of(world.respondent_in(case_id))
    expulsion = world.model.expulsions[case_id]
    days_since_ruling = (world.today - expulsion.imposed_at.astimezone(ZONE).date()).days

    if days_since_ruling <= 15 and world.has_access(company) and random.random() < 0.6:
        return Step(company, "cas.reconsideration-request", name, {**STATEMENT, "complete": True})

    received_on = world.day(
        random, random.randint(0, min(days_since_ruling, 15)) - days_since_ruling
    )
    letter = {"action": "reconsideration-request", "received_on": received_on}
    return Step(recorder_in(world, case_id, random), "incoming-letter", name, letter)


def _is_time_to_appeal(world: World, case_id: str, expulsion: Expulsion) -> bool:
    """In every other case, the appeal waits until the membership has ended."""
    waits = int(world.name_of(case_id).removeprefix("cas")) % 2
    if waits and world.today < expulsion.ends_on:
        return False
    return world.today <= expulsion.ends_on + timedelta(days=30)


def _is_appeal(entry) -> bool:
    return entry.action == "reconsideration-request" and entry.capacity == "respondent"


async def choose_joining(world: World, random: Random) -> Step | None:
    """Choose the merger of a case into another whose decider has opened or served it."""
    for case in world.cases.matters.values():
        if case.status not in ("investigation", "hearing"):
            continue
        for other in related_cases(world, case):
            rows = world.participants[world.ids[other[1:]]]
            deciders = {row.holder for row in rows if row.capacity == "decider" and not row.until}
            if deciders & accusers_in(world, case.id):
                body = {**STATEMENT, "case_id": other}
                return Step(random.choice(OFFICERS), "cas.joining", world.name_of(case.id), body)
    return None


WEIGHTS = {choose_appeal: 15, choose_joining: 5}
ACTIONS = {}

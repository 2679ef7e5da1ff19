"""Steps that open inspections, answer them online or by letter, and review the answers."""

from random import Random

from tests.support.cases.walk_bodies import STATEMENT
from tests.support.suite_walk.letter_steps import letter_body
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.step import Refused, Step
from tests.support.suite_walk.world import OBSERVER, OFFICERS, World


def _open_inspections(world: World) -> list[str]:
    return [id for id in world.model.inspected if world.cases.matters[id].status == "open"]


async def choose_inspection(world: World, random: Random) -> Step | None:
    if _open_inspections(world) or len(world.members) < 3:
        return None

    named = {"kind": "members", "members": [f"${c}" for c in random.sample(world.members, 3)]}
    body = {
        "audience": random.choice([{"kind": "all"}, named]),
        "due_on": world.day(random, None, 10),
    }
    return Step(random.choice(OFFICERS), "inspection", body=body)


async def choose_answer(world: World, random: Random) -> Step | None:
    """Choose a member's answer, its letter, or sometimes the end of the inspection."""
    if not (inspections := _open_inspections(world)):
        return None

    name = world.name_of(inspections[0])
    officer = random.choice(OFFICERS)
    if random.random() < 0.2:
        return Step(officer, "ins.closure", name, STATEMENT)

    # A company whose letter was entered in error comes back more often.
    recorded = [
        world.name_of(a.units[0])
        for a in assessments_in(world, inspections[0])
        if not has_answer(world, a)
    ]
    company = random.choice(random.choice([recorded, world.members]) or world.companies)
    if world.has_access(company) and (company in recorded or random.random() < 0.3):
        return Step(company, "self-assessment", name)
    letter = {"member_id": f"${company}", "received_on": world.day(random, 0)}
    return Step(officer, "inspection-letter", name, letter)


async def choose_review(world: World, random: Random) -> Step | None:
    waiting = [
        m for m in world.cases.matters.values() if m.id[:3] == "asm" and m.status == "answered"
    ]
    if not waiting:
        return None

    action = random.choice(["asm.review", "asm.returning"])
    return Step(
        random.choice(OFFICERS), action, world.name_of(random.choice(waiting).id), STATEMENT
    )


def assessments_in(world: World, inspection_id: str) -> list[Row]:
    return [m for m in world.cases.matters.values() if m.source_id == inspection_id]


def has_answer(world: World, assessment: Row) -> bool:
    return any(
        entry.action in ("filing", "answer")
        and (assessment.id, entry.number) not in world.cases.letters_in_error
        for entry in world.dockets[assessment.id]
    )


async def open_inspection(world: World, step: Step) -> None:
    body = {**STATEMENT, "provisions": ["art_13"], **step.body}
    inspection = await world.send(step.actor, "POST", "/v1/inspections", body)
    world.ids[f"inspection{step.number}"] = inspection["id"]

    named = step.body["audience"].get("members")
    world.model.inspected[inspection["id"]] = named and [world.ids[name[1:]] for name in named]


async def submit_assessment(world: World, step: Step) -> None:
    path = world.path(step.target)
    own = [
        a
        for a in assessments_in(world, world.id_of(step.target))
        if a.units[0] == world.id_of(step.actor)
    ]

    try:
        assessment = await world.send(step.actor, "POST", f"{path}/assessments", STATEMENT)
    except Refused as refusal:
        if str(refusal) == "done_before" and not any(has_answer(world, a) for a in own):
            world.report(
                "a letter in error blocks the member's own answer", step.actor, step.target
            )
        raise
    await _note_answer(world, step, assessment["id"], world.ids[step.actor])


async def record_answer(world: World, step: Step) -> None:
    body = await letter_body(world, step)
    assessment = await world.send(
        step.actor, "POST", f"{world.path(step.target)}/incoming-letter", body
    )

    world.model.letters[assessment["id"], assessment["version"]] = body["documents"][0]["id"]
    await _note_answer(world, step, assessment["id"], world.ids[step.body["member_id"][1:]])


async def _note_answer(world: World, step: Step, assessment_id: str, member_id: str) -> None:
    if assessment_id not in world.ids.values():
        world.ids[f"asm{step.number}"] = assessment_id

    unanswered = await world.find_all(OBSERVER, f"{world.path(step.target)}/unanswered")
    if member_id in {member["member_id"] for member in unanswered}:
        world.report("a member that has answered is listed as silent", member_id, step.target)


async def act(world: World, step: Step) -> None:
    action = step.action.partition(".")[2]
    await world.send(step.actor, "POST", f"{world.path(step.target)}/{action}", step.body)


WEIGHTS = {choose_inspection: 1.5, choose_answer: 3, choose_review: 1}
ACTIONS = {
    "inspection": open_inspection,
    "self-assessment": submit_assessment,
    "inspection-letter": record_answer,
    "ins": act,
    "asm": act,
}

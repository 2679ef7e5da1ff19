"""Steps that record a member's letter in a case, and mark letters. Neither is among the ``allowed_actions``."""

from random import Random
from typing import Any

from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import OFFICERS, World


def recorder_in(world: World, case_id: str, random: Random) -> str:
    """Choose an officer who already has a part in the case, because recording an appeal bars one from its review."""
    present = {row.holder.split()[-1] for row in world.participants[case_id] if not row.until}
    return random.choice([name for name in OFFICERS if name in present] or OFFICERS)


async def choose_letter(world: World, random: Random) -> Step | None:
    served = [
        case
        for case in world.cases.matters.values()
        if "respondent" in case.visible_to and case.status != "joined"
    ]
    if not served:
        return None

    case = random.choice(served)
    action = "reconsideration-request" if case.status in ("decided", "published") else "response"
    letter = {"action": action, "received_on": world.day(random, 0, 0, -2)}
    return Step(
        recorder_in(world, case.id, random), "incoming-letter", world.name_of(case.id), letter
    )


async def choose_mark(world: World, random: Random) -> Step | None:
    """Choose an unmarked letter, or sometimes any entry of a member."""
    entries = [
        entry for entry in world.cases.entries if entry.capacity in ("respondent", "inspected")
    ]
    if random.random() < 0.8:
        unmarked = world.model.letters.keys() - world.cases.letters_in_error.keys()
        entries = [entry for entry in entries if (entry.matter_id, entry.number) in unmarked]
    if not entries:
        return None

    entry = random.choice(entries)
    return Step(
        random.choice(OFFICERS),
        "letter-in-error",
        world.name_of(entry.matter_id),
        {"entry": entry.number},
    )


async def letter_body(world: World, step: Step) -> dict[str, Any]:
    """Upload a scan, and return the request body that records it as the letter of this step."""
    content = f"%PDF-1.4 {step.number}".encode()
    headers = {"Content-Type": "application/octet-stream"}
    scan = await world.send(step.actor, "POST", "/v1/documents", content=content, headers=headers)

    documents = [{"id": scan["id"], "title": "来函"}]
    return {**step.body, "text": f"第{step.number}号来函。", "documents": documents}


async def record_letter(world: World, step: Step) -> None:
    body = await letter_body(world, step)
    case = await world.send(step.actor, "POST", f"{world.path(step.target)}/incoming-letter", body)
    world.model.letters[case["id"], case["version"]] = body["documents"][0]["id"]


async def mark_letter(world: World, step: Step) -> None:
    path = world.path(step.target)
    before = await world.send(step.actor, "GET", path)
    after = await world.send(
        step.actor, "POST", f"{path}/letter-in-error", {**step.body, "reason": "SECRET"}
    )

    course = ("status", "deadlines", "waits_until")
    if after["object"] == "violation_case" and any(
        before[field] != after[field] for field in course
    ):
        world.report("a mark changes the course of a case", step.target)


WEIGHTS = {choose_letter: 2, choose_mark: 2}
ACTIONS = {"incoming-letter": record_letter, "letter-in-error": mark_letter}

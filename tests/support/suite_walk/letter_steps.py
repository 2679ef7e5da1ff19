"""Steps that record a member's letter in a case, and mark it. Neither is among the ``allowed_actions``."""

from random import Random

from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import World

CLERK = "case_officer13"
"""Takes no other step, because recording an appeal bars an officer from its review."""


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
    return Step(CLERK, "incoming-letter", world.name_of(case.id), {"action": action})


async def choose_mark(world: World, random: Random) -> Step | None:
    """Choose an unmarked letter, or sometimes any entry of a respondent."""
    entries = [entry for entry in world.cases.entries if entry.capacity == "respondent"]
    if random.random() < 0.8:
        unmarked = world.model.letters.keys() - world.cases.letters_in_error.keys()
        entries = [entry for entry in entries if (entry.matter_id, entry.number) in unmarked]
    if not entries:
        return None

    entry = random.choice(entries)
    return Step(CLERK, "letter-in-error", world.name_of(entry.matter_id), {"entry": entry.number})


async def record_letter(world: World, step: Step) -> None:
    content = f"%PDF-1.4 {step.number}".encode()
    headers = {"Content-Type": "application/octet-stream"}
    scan = await world.send(step.actor, "POST", "/v1/documents", content=content, headers=headers)

    body = {
        **step.body,
        "text": f"第{step.number}号来函。",
        "received_on": str(world.today),
        "documents": [{"id": scan["id"], "title": "来函"}],
    }
    case = await world.send(step.actor, "POST", f"{world.path(step.target)}/incoming-letter", body)
    world.model.letters[case["id"], case["version"]] = scan["id"]


async def mark_letter(world: World, step: Step) -> None:
    path = world.path(step.target)
    before = await world.send(step.actor, "GET", path)
    after = await world.send(
        step.actor, "POST", f"{path}/letter-in-error", {**step.body, "reason": "SECRET"}
    )

    if any(before[field] != after[field] for field in ("status", "deadlines", "waits_until")):
        world.report("a mark changes the course of a case", step.target)


WEIGHTS = {choose_letter: 4, choose_mark: 3}
ACTIONS = {"incoming-letter": record_letter, "letter-in-error": mark_letter}

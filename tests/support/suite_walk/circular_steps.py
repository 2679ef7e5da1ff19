"""Steps that issue and correct circulars."""

from random import Random

from deploy.demo.caller import path_of
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import World


async def choose_circular(world: World, random: Random) -> Step:
    named = {"kind": "members", "members": [f"${c}" for c in random.sample(world.companies, 2)]}
    audience = random.choice([{"kind": "all"}, named])
    body = {"audience": audience, "acknowledge_by": world.day(random, None, 10)}
    body["reply_slip"] = random.choice([None, "姓名"])
    return Step("secretary1", "circular", body=body)


async def choose_correction(world: World, random: Random) -> Step | None:
    if not world.model.addressees:
        return None
    return Step("secretary1", "correct-circular", world.name_of(list(world.model.addressees)[-1]))


async def issue_circular(world: World, step: Step) -> None:
    body = {
        "category": "self_discipline",
        "title": {"zh": f"通知{step.number}"},
        "body": {"zh": "请阅知。"},
        **step.body,
    }
    draft = await world.send(step.actor, "POST", "/v1/circulars", body)
    issue = {"register_version": world.register_version}
    await world.send(step.actor, "POST", f"{path_of(draft)}/issue", issue)

    world.ids[f"circular{step.number}"] = draft["id"]
    audience = step.body["audience"]
    world.model.addressees[draft["id"]] = {
        world.ids[company]
        for company in world.members
        if audience["kind"] == "all" or f"${company}" in audience["members"]
    }


async def correct_circular(world: World, step: Step) -> None:
    original = world.id_of(step.target)
    draft = await world.send(step.actor, "POST", f"/v1/circulars/{original}/correction")
    issue = {"register_version": world.register_version}
    await world.send(step.actor, "POST", f"{path_of(draft)}/issue", issue)


WEIGHTS = {choose_circular: 1.5, choose_correction: 0.5}
ACTIONS = {"circular": issue_circular, "correct-circular": correct_circular}

"""Steps that propose amendments, and take the ``allowed_actions`` of their ballots."""

from random import Random

from tests.support.suite_walk.ballot_rules import entitled_voters
from tests.support.suite_walk.step import Refused, Step
from tests.support.suite_walk.world import World

WEIGHT_OF_STATUS = {"gathering": 0.5, "notice": 0.01, "open": 1, "adopted": 0.2}
ROUTES = {
    "vote": ("PUT", "vote"),
    "support": ("PUT", "supports"),
    "support-retraction": ("DELETE", "supports"),
}
"""The actions that are not a POST to their own name."""


async def choose_proposal(world: World, random: Random) -> Step | None:
    if sum(proposal.status in WEIGHT_OF_STATUS for proposal in world.proposals) >= 2:
        return None
    actor = random.choice(["secretary1", *world.members[:1]])
    provision = random.choice(["art_6", "art_7", "art_8", "art_13"])
    return Step(actor, "propose", body={"id": provision, "in_force_on": world.day(random, None)})


async def choose_action(world: World, random: Random) -> Step | None:
    proposals = [p for p in world.proposals if random.random() < WEIGHT_OF_STATUS.get(p.status, 0)]
    if not proposals:
        return None

    proposal = random.choice(proposals)
    name = world.name_of(proposal.id)
    silent = [c for c in world.members if world.ids[c] not in world.model.votes[proposal.id]]
    if proposal.status in ("notice", "adopted"):
        actors = ["secretary2"]
    elif random.random() < 0.15:
        actors = [*world.companies, "ballot_officer1"]
    else:
        actors = silent
    if not actors:
        return None

    actor = random.choice(actors)
    allowed = (await world.find(actor, world.path(name))).get("allowed_actions")
    if not allowed:
        return None

    action = random.choice(allowed)
    bodies = {
        "vote": {"choice": random.choice([*["for"] * 10, "against", "abstain"])},
        "extension": {"last_day": world.day(random, 32), "reason": "故障。"},
        "promulgation": {"in_force_on": world.day(random, None)},
    }
    return Step(actor, f"ballot.{action}", name, bodies.get(action))


async def propose(world: World, step: Step) -> None:
    (newest,) = await world.rows("amendments", "SELECT max(number) AS number FROM versions")
    body = {
        "base_version": newest.number,
        "changes": [
            {"kind": "replace", "id": step.body["id"], "texts": {"zh": f"新条文{step.number}。"}}
        ],
        "in_force_on": step.body["in_force_on"],
        "title": {"zh": "修改公约"},
        "reasons": {"zh": "更为清楚。"},
    }
    proposal = await world.send(step.actor, "POST", "/v1/proposals", body)
    world.ids[f"ballot{step.number}"] = proposal["id"]


async def act(world: World, step: Step) -> None:
    action = step.action.partition(".")[2]
    method, route = ROUTES.get(action, ("POST", action))
    proposal_id = world.id_of(step.target)
    is_checked = action == "vote" and not world.stack.held
    is_entitled = is_checked and step.actor in await entitled_voters(world, proposal_id)

    try:
        await world.send(step.actor, method, f"{world.path(step.target)}/{route}", step.body)
    except Refused as refusal:
        if is_entitled:
            world.report("an entitled company's vote is refused", step.actor, step.target, refusal)
        raise

    if action == "vote":
        world.model.votes[proposal_id][world.ids[step.actor]] = step.body["choice"]
    elif action == "promulgation":
        world.model.promulgated.append(proposal_id)
        world.stack.forget_cached_texts()


WEIGHTS = {choose_proposal: 2, choose_action: 28}
ACTIONS = {"propose": propose, "ballot": act}

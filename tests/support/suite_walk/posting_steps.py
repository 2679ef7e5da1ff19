"""Steps that leave a respondent without a representative, and mark its papers as posted."""

from random import Random

from tests.support.suite_walk.letter_steps import CLERK
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import World

UNPOSTED = "/v1/violation-cases/unposted"


async def choose_revocation(world: World, random: Random) -> Step | None:
    """Choose a member under investigation, unless one already lacks access: such members take no more steps."""
    investigated = {
        row.holder
        for case in world.cases.matters.values()
        if case.status == "investigation"
        for row in world.participants[case.id]
    }
    companies = [company for company in world.members if world.ids[company] in investigated]
    if not companies or not all(map(world.has_access, world.members)):
        return None
    return Step("registrar1", "revoke", random.choice(companies))


async def choose_posting(world: World, random: Random) -> Step | None:
    papers = await world.find_all(CLERK, UNPOSTED)
    if not papers:
        return None

    paper = random.choice(papers)
    return Step(CLERK, "post-paper", world.name_of(paper["case_id"]), {"entry": paper["number"]})


async def revoke(world: World, step: Step) -> None:
    query = "SELECT id FROM mandates WHERE period_id = $1 AND removed_at IS NULL"
    period = world.periods_of(world.id_of(step.target))[-1]
    for registrar in (step.actor, "registrar99"):
        for mandate in await world.rows("membership", query, period.id):
            path = f"{world.path(step.target)}/representatives/{mandate.id}/revocation"
            await world.send(registrar, "POST", path, {"evidence": "来函"})


async def post_paper(world: World, step: Step) -> None:
    path = world.path(step.target)
    number = step.body["entry"]
    before = await world.send(step.actor, "GET", path)
    body = {"posted_on": str(world.today)}
    await world.send(step.actor, "POST", f"{path}/letters/{number}/posting", body)

    if await world.send(step.actor, "GET", path) != before:
        world.report("a posting changes the case", step.target)
    for paper in await world.find_all(step.actor, UNPOSTED):
        if (paper["case_id"], paper["number"]) == (before["id"], number):
            world.report("a posted paper is still a task", step.target, number)


WEIGHTS = {choose_revocation: 1.5, choose_posting: 4}
ACTIONS = {"revoke": revoke, "post-paper": post_paper}

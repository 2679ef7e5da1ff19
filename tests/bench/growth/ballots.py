"""Builds the data of the amendments service."""

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.bench.growth.office import GrowthClients, Record, do, each
from tests.support.requests.text import INTERPRETATION
from tests.support.scenario import summary_import_body
from tests.support.scenarios.proposals import NOTICE_DAYS, VOTING_DAYS


def proposal_body(version: int, article: int, number: int = 0) -> Record:
    texts = {"zh": f"第{number}种写法。", "en": "Another wording."}
    return {
        "base_version": version,
        "changes": [{"kind": "replace", "id": f"art_{article}", "texts": texts}],
        "title": {"zh": f"修改第{article}条"},
        "reasons": {"zh": "更为清楚。"},
    }


async def _propose(caller: Caller, body: Record) -> Record:
    return await caller.post("/v1/proposals", body, expect=201)


async def _hold_ballot(office: GrowthClients, body: Record, voters: range) -> Record:
    proposal = await _propose(office.officer(Role.SECRETARY, 2), body)
    await office.advance(NOTICE_DAYS)
    await each(
        voters, lambda n: office.member(n).put(f"{path_of(proposal)}/vote", {"choice": "for"})
    )
    return proposal


async def amend(office: GrowthClients) -> None:
    """Import the convention, amend it with the votes of all members, and open a ballot in which a fifth have voted."""
    secretary, members = office.secretary, len(office.units)
    body = await summary_import_body(secretary)
    await secretary.post("/v1/convention/imports", body, expect=201)
    adopted = await _hold_ballot(office, proposal_body(1, 5), range(members))
    await office.advance(VOTING_DAYS)
    await do(secretary, adopted, "promulgation", {})
    is_open = await _hold_ballot(office, proposal_body(2, 6), range(1, members, 5))
    office.sample(is_open, adopted, "/convention/articles/5")


async def propose(office: GrowthClients) -> None:
    """Add proposals that gather support, one of them with many supporters, and drafts and interpretations."""

    async def gather(number: int) -> Record:
        return await _propose(office.member(office.other(number)), proposal_body(2, 8, number))

    async def draft(number: int) -> Record:
        author = office.member(0) if number == 0 else office.secretary
        return await author.post("/v1/proposal-drafts", proposal_body(2, 9, number), expect=201)

    async def interpret(_: int) -> Record:
        return await office.secretary.post("/v1/interpretations", INTERPRETATION, expect=201)

    gathering, *_ = await office.repeat(2, gather)
    await each(
        range(2, len(office.units) // 20),
        lambda index: office.member(index).put(f"{path_of(gathering)}/supports"),
    )
    interpretation, *_ = await office.repeat(1, interpret)
    office.sample(gathering, interpretation, *(await office.repeat(2, draft))[:2])
    article = (await office.public.get("/v1/convention/articles/7"))["provisions"][0]
    misprint = proposal_body(2, 7)
    misprint["changes"][0]["texts"] = {"zh": f"{article['texts']['zh']}。"}
    colleague = office.officer(Role.SECRETARY, 2)
    correction = await colleague.post("/v1/proposal-drafts", misprint, expect=201)
    office.sample(await do(colleague, correction, "correction", expect=202))

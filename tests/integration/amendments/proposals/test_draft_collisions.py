"""A draft lists the unfinished proposals that it would conflict with (Art. 27)."""

from deploy.demo.caller import path_of
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft, an_annex

DRAFTS = "/v1/proposal-drafts"


async def collisions(office: AmendmentsOffice, draft: Json) -> dict[str, str]:
    found = await office.secretary.list_all(f"{path_of(draft)}/collisions")
    return {one["id"]: one["status"] for one in found}


async def assert_submission_moves_the_conflicts_to_the_proposal(
    office: AmendmentsOffice, draft: Json, adopted: Json, ballot: Json
) -> None:
    proposal = await office.secretary.post(f"{path_of(draft)}/submission", expect=201)

    assert await collisions(office, draft) == {}
    assert await collisions(office, proposal) == {adopted["id"]: "adopted", ballot["id"]: "open"}


async def test_a_draft_lists_conflicting_ballots_and_adopted_amendments_until_it_is_submitted(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    changes = [*a_draft("art_5", "甲。")["changes"], *a_draft("art_6", "乙。")["changes"]]
    draft = await office.secretary.post(DRAFTS, a_draft(changes=changes), 201)
    assert await collisions(office, draft) == {}

    adopted = await office.adopt(a_draft("art_5"))
    ballot = await office.open(await office.propose(draft=a_draft("art_6")))
    await office.propose(draft=a_draft("art_7"))  # The draft does not change this article.
    assert await collisions(office, draft) == {adopted["id"]: "adopted", ballot["id"]: "open"}

    await assert_submission_moves_the_conflicts_to_the_proposal(office, draft, adopted, ballot)


async def test_a_draft_conflicts_with_a_proposal_that_changes_the_same_rule(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)

    def with_share(provision: str, denominator: int) -> Json:
        rule = {"key": "annex.adoption", "value": {"numerator": 3, "denominator": denominator}}
        return a_draft(provision, rule_changes=[rule])

    rival = await office.propose(draft=with_share("art_5", 4))
    draft = await office.secretary.post(DRAFTS, with_share("art_6", 5), 201)
    assert list(await collisions(office, draft)) == [rival["id"]]


async def test_two_new_annexes_do_not_conflict(office: AmendmentsOffice) -> None:
    """The draft's annex gets the next free number when it is submitted."""
    await office.members(1)
    draft = await office.secretary.post(DRAFTS, an_annex(), 201)
    await office.propose(draft=an_annex())
    assert await collisions(office, draft) == {}


async def test_an_outdated_draft_is_compared_on_the_latest_text(office: AmendmentsOffice) -> None:
    await office.members(1)
    overtaken = await office.secretary.post(DRAFTS, a_draft("art_5", "甲。"), 201)
    draft = await office.secretary.post(DRAFTS, a_draft("art_6", "乙。"), 201)
    assert (await office.promulgate(await office.adopt())).status_code == 200
    rival = await office.propose(draft=a_draft("art_6", base_version=2))
    assert list(await collisions(office, draft)) == [rival["id"]]
    assert await collisions(office, overtaken) == {}


async def test_the_link_to_a_draft_does_not_reveal_unfinished_proposals(
    office: AmendmentsOffice,
) -> None:
    (unit,) = await office.members(1)
    rival = await office.propose()
    draft = await office.as_member(unit).post(DRAFTS, a_draft(zh="甲。"), 201)
    path = f"{path_of(draft)}/collisions"
    assert [one["id"] for one in await office.as_member(unit).list_all(path)] == [rival["id"]]
    await office.public.get(path, expect=401)
    await office.app.as_("lawyer").get(path, expect=404)

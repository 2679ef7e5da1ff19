"""Adopted amendments take effect automatically, and no officer can choose between conflicting ones (Art. 27, 31)."""

from datetime import date, timedelta

from deploy.demo.caller import path_of
from tests.integration.amendments.office import Json, Office, a_draft
from tests.integration.amendments.proposals.test_proposals import ADOPTION, INITIATIVE
from tests.support.suite import code_of


async def law(office: Office, id: str = "art_5", query: str = "") -> str:
    provisions = (await office.public.get(f"/v1/convention{query}"))["provisions"]
    return str(next(one["texts"]["zh"] for one in provisions if one["id"] == id))


async def pass_to(office: Office, instant: str) -> None:
    await office.at(instant)
    while await office.run_timer("proposals"):
        pass


async def voted(office: Office, *ballots: tuple[Json, int]) -> list[Json]:
    """Open a ballot for each ``(draft, votes)`` pair, cast that many votes in favor, and return the proposals."""
    made = [await office.propose(draft=draft) for draft, _ in ballots]
    for proposal, (_, votes) in zip(made, ballots, strict=True):
        await office.votes(await office.open(proposal), office.current_members()[:votes])
    return made


def in_days(office: Office, days: int) -> str:
    return str(office.register.now.date() + timedelta(days=days))


async def test_the_one_with_more_votes_takes_effect_if_nobody_acts(office: Office) -> None:
    await office.members(3)
    weak, strong = await voted(
        office, (a_draft(zh="弱。"), 2), (a_draft(zh="强。", title={"zh": "多数案"}), 3)
    )
    for one, other in ((weak, strong), (strong, weak)):
        shown = await office.secretary.get(f"{path_of(one)}/collisions")
        assert [item["id"] for item in shown["items"]] == [other["id"]]
    weak = await office.count(weak)
    refused = await office.promulgate(weak)
    assert code_of(refused) == (409, "other_proposal_first")
    assert refused.json()["proposal_id"] == strong["id"]
    agenda = (await office.secretary.get("/v1/amendments-agenda?days=90"))["items"]
    assert {due["title_zh"]: (due["then"], due["waits_for"]) for due in agenda} == {
        "多数案": ("promulgation", None),
        "修改公约（须待“多数案”）": ("overtaking", "other_proposal"),
    }
    await pass_to(office, weak["due_at"])
    assert (await law(office), (await office.read(weak))["status"]) == ("强。", "overtaken")
    version = (await office.public.get("/v1/convention"))["version"]
    last_day = date.fromisoformat(weak["promulgate_by"])
    assert version["in_force_on"] == str(last_day + timedelta(days=1))


async def test_an_amendment_waits_for_an_open_rival_and_no_new_one_opens(office: Office) -> None:
    await office.members(3)
    (first,) = await voted(office, (a_draft(zh="先。"), 3))
    (rival,) = await voted(office, (a_draft(zh="后。"), 2))
    await office.count(first)
    assert code_of(await office.promulgate(first)) == (409, "other_proposal_first")
    third = await office.propose(draft=a_draft(zh="再后。"))
    await pass_to(office, third["due_at"])
    await office.certify(third)
    assert (await office.read(third))["status"] == "notice"
    (told,) = await office.announced("amendments.proposal.postponed.v1")
    assert (told["proposal_id"], told["waits"]) == (third["id"], "ballot")
    await pass_to(office, (await office.read(first))["due_at"])
    assert await law(office) == "先。"
    assert {(await office.read(one))["status"] for one in (rival, third)} == {"overtaken"}


async def test_the_last_day_moves_behind_a_rival_whose_ballot_is_extended(office: Office) -> None:
    await office.members(3)
    first, rival = await voted(office, (a_draft(zh="先。"), 2), (a_draft(zh="后。"), 1))
    async with office.database.begin() as tx:
        await tx.run(
            "UPDATE proposals SET due_at = due_at + interval '60 days' WHERE id = :id",
            id=rival["id"],
        )
    await pass_to(office, (await office.count(first))["due_at"])
    (told,) = await office.announced("amendments.proposal.postponed.v1")
    waiting, rival = await office.read(first), await office.read(rival)
    assert (told["waits"], told["due_on"]) == ("promulgation", waiting["promulgate_by"])
    assert waiting["due_at"] == rival["closes_at"]
    await pass_to(office, waiting["due_at"])
    assert (await law(office), (await office.read(rival))["status"]) == ("先。", "rejected")


async def test_of_three_that_fit_only_in_pairs_the_weakest_ends(office: Office) -> None:
    """Each amendment deletes a different one of three paragraphs. Neither the timer nor a secretary can choose which is
    dropped.
    """
    await office.members(6)
    assert (await office.promulgate(await office.adopt(a_draft(zh="甲。\n乙。\n丙。")))).is_success
    texts = {"乙。\n丙。": 4, "甲。\n丙。": 5, "甲。\n乙。": 6}
    drafts = [(a_draft(zh=zh, base_version=2), votes) for zh, votes in texts.items()]
    weakest = await office.count((await voted(office, *drafts))[0])
    assert code_of(await office.promulgate(weakest)) == (409, "other_proposal_first")
    await pass_to(office, weakest["due_at"])
    assert (await law(office), (await office.read(weakest))["status"]) == ("甲。", "overtaken")


async def test_an_urgent_amendment_begins_before_a_later_one_and_both_count(office: Office) -> None:
    await office.members(1)
    old, day = await law(office, "art_27"), in_days(office, 300)
    far = a_draft(in_force_on=in_days(office, 400))
    assert (
        code_of(await office.secretary.ask("POST", "/v1/proposals", far))[1] == "in_force_too_late"
    )
    rules = [ADOPTION, INITIATIVE]
    draft = a_draft("art_27", f"{old}\n后来。", rule_changes=rules, in_force_on=day)
    later = await office.adopt(draft)
    assert code_of(await office.promulgate(later, in_days(office, 5))) == (409, "back_dated")
    await pass_to(office, later["due_at"])
    draft = a_draft("art_27", f"紧急。\n{old}\n后来。", rule_changes=rules, base_version=2)
    builds_on_it = a_draft("art_27", f"{old}\n改后。", rule_changes=rules, base_version=2)
    (beside,) = await voted(office, (builds_on_it, 1))
    urgent = await office.adopt(draft)
    assert (await office.promulgate(urgent)).json()["convention_version"] == 3
    assert await law(office, "art_27") == f"紧急。\n{old}"
    assert await law(office, "art_27", f"?on={day}") == f"紧急。\n{old}\n后来。"
    assert (await office.read(later))["convention_version"] == 4
    versions = (await office.public.get("/v1/convention/versions"))["items"]
    assert [(v["previous"], v["replaced_by"], v["rulebook_version"]) for v in versions[:3]] == [
        (3, None, versions[3]["rulebook_version"] + 1),
        (1, None, versions[3]["rulebook_version"]),
        (1, 4, versions[3]["rulebook_version"] + 1),
    ]
    history = await office.public.get("/v1/convention/articles/27/history")
    assert [entry["version"]["version"] for entry in history["entries"]] == [1, 3, 4]
    refused = (await office.promulgate(beside)).json()
    assert (refused["code"], refused["earliest_on"]) == ("back_dated", day)
    await pass_to(office, (await office.read(beside))["due_at"])
    assert await law(office, "art_27", f"?on={day}") == f"紧急。\n{old}\n改后。"
    await office.at(f"{day}T12:00:00+08:00")
    await office.run_timer("versions")
    begun = await office.announced("amendments.convention.came_into_force.v1")
    assert [one["version"] for one in begun] == [4, 5]


async def test_what_an_earlier_release_left_unpublished_gets_a_new_term(office: Office) -> None:
    await office.members(1)
    adopted = await office.adopt()
    async with office.database.begin() as tx:
        await tx.run("UPDATE proposals SET due_at = NULL, remind_at = NULL")
    await pass_to(office, f"{in_days(office, 200)}T12:00:00+08:00")
    renewed = await office.read(adopted)
    assert (renewed["status"], renewed["promulgate_by"] >= in_days(office, 30)) == ("adopted", True)
    assert len(await office.announced("amendments.proposal.promulgation_due.v1")) == 1
    await pass_to(office, renewed["due_at"])
    assert await law(office) == "新的条文。"

"""Adopted amendments take effect automatically, and no officer can choose between conflicting ones (Art. 27, 31)."""

from datetime import date, timedelta

import pytest

from deploy.demo.caller import path_of
from tests.support.amendments.convention_changes import ADOPTION_CHANGE, INITIATIVE_CHANGE
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft
from tests.support.suite import status_and_code


async def provision_text(office: AmendmentsOffice, id: str = "art_5", query: str = "") -> str:
    provisions = (await office.public.get(f"/v1/convention{query}"))["provisions"]
    return str(next(one["texts"]["zh"] for one in provisions if one["id"] == id))


async def advance_to(office: AmendmentsOffice, instant: str) -> None:
    await office.at(instant)
    while await office.run_timer("proposals"):
        pass


async def open_and_vote(office: AmendmentsOffice, *ballots: tuple[Json, int]) -> list[Json]:
    """Open a ballot for each ``(draft, votes)`` pair, cast that many votes in favor, and return the proposals."""
    made = [await office.propose(draft=draft) for draft, _ in ballots]
    for proposal, (_, votes) in zip(made, ballots, strict=True):
        await office.votes(await office.open(proposal), office.current_members()[:votes])
    return made


def in_days(office: AmendmentsOffice, days: int) -> str:
    return str(office.register.today + timedelta(days=days))


async def test_conflicting_amendment_with_more_votes_takes_effect_automatically(
    office: AmendmentsOffice,
) -> None:
    await office.members(3)
    weak, strong = await open_and_vote(
        office, (a_draft(zh="弱。"), 2), (a_draft(zh="强。", title={"zh": "多数案"}), 3)
    )
    for one, other in ((weak, strong), (strong, weak)):
        shown = await office.secretary.get(f"{path_of(one)}/collisions")
        assert [item["id"] for item in shown["items"]] == [other["id"]]
    weak = await office.count(weak)
    refused = await office.promulgate(weak)
    assert status_and_code(refused) == (409, "other_proposal_first")
    assert refused.json()["proposal_id"] == strong["id"]
    agenda = (await office.secretary.get("/v1/amendments-agenda?days=90"))["items"]
    assert {due["title_zh"]: (due["then"], due["waits_for"]) for due in agenda} == {
        "多数案": ("promulgation", None),
        "修改公约（须待“多数案”）": ("overtaking", "other_proposal"),
    }
    await advance_to(office, weak["due_at"])
    assert (await provision_text(office), (await office.read(weak))["status"]) == (
        "强。",
        "overtaken",
    )
    version = (await office.public.get("/v1/convention"))["version"]
    last_day = date.fromisoformat(weak["promulgate_by"])
    assert version["in_force_on"] == str(last_day + timedelta(days=1))


async def test_amendment_waits_for_open_conflicting_ballot_and_blocks_new_ones(
    office: AmendmentsOffice,
) -> None:
    await office.members(3)
    (first,) = await open_and_vote(office, (a_draft(zh="先。"), 3))
    (rival,) = await open_and_vote(office, (a_draft(zh="后。"), 2))
    await office.count(first)
    assert status_and_code(await office.promulgate(first)) == (409, "other_proposal_first")
    third = await office.propose(draft=a_draft(zh="再后。"))
    await advance_to(office, third["due_at"])
    await office.certify(third)
    assert (await office.read(third))["status"] == "notice"
    (told,) = await office.announced("amendments.proposal.postponed.v1")
    assert (told["proposal_id"], told["waits"]) == (third["id"], "ballot")
    await advance_to(office, (await office.read(first))["due_at"])
    assert await provision_text(office) == "先。"
    assert {(await office.read(one))["status"] for one in (rival, third)} == {"overtaken"}


async def test_promulgation_is_postponed_when_a_conflicting_ballot_is_extended(
    office: AmendmentsOffice,
) -> None:
    await office.members(3)
    first, rival = await open_and_vote(office, (a_draft(zh="先。"), 2), (a_draft(zh="后。"), 1))
    async with office.database.begin() as tx:
        await tx.run(
            "UPDATE proposals SET due_at = due_at + interval '60 days' WHERE id = :id",
            id=rival["id"],
        )
    await advance_to(office, (await office.count(first))["due_at"])
    (told,) = await office.announced("amendments.proposal.postponed.v1")
    waiting, rival = await office.read(first), await office.read(rival)
    assert (told["waits"], told["due_on"]) == ("promulgation", waiting["promulgate_by"])
    assert waiting["due_at"] == rival["closes_at"]
    await advance_to(office, waiting["due_at"])
    assert (await provision_text(office), (await office.read(rival))["status"]) == (
        "先。",
        "rejected",
    )


@pytest.mark.slow
async def test_amendment_with_fewest_votes_is_dropped_if_only_two_of_three_fit(
    office: AmendmentsOffice,
) -> None:
    """Each amendment deletes a different one of three paragraphs. Neither the timer nor a secretary can choose which is
    dropped.
    """
    await office.members(6)
    assert (await office.promulgate(await office.adopt(a_draft(zh="甲。\n乙。\n丙。")))).is_success
    texts = {"乙。\n丙。": 4, "甲。\n丙。": 5, "甲。\n乙。": 6}
    drafts = [(a_draft(zh=zh, base_version=2), votes) for zh, votes in texts.items()]
    weakest = await office.count((await open_and_vote(office, *drafts))[0])
    assert status_and_code(await office.promulgate(weakest)) == (409, "other_proposal_first")
    await advance_to(office, weakest["due_at"])
    assert (await provision_text(office), (await office.read(weakest))["status"]) == (
        "甲。",
        "overtaken",
    )


async def test_urgent_amendment_takes_effect_before_a_scheduled_one_and_both_apply(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    old, day = await provision_text(office, "art_27"), in_days(office, 300)
    far = a_draft(in_force_on=in_days(office, 400))
    assert (
        status_and_code(await office.secretary.request("POST", "/v1/proposals", far))[1]
        == "in_force_too_late"
    )
    rules = [ADOPTION_CHANGE, INITIATIVE_CHANGE]
    draft = a_draft("art_27", f"{old}\n后来。", rule_changes=rules, in_force_on=day)
    later = await office.adopt(draft)
    assert status_and_code(await office.promulgate(later, in_days(office, 5))) == (
        409,
        "back_dated",
    )
    await advance_to(office, later["due_at"])
    draft = a_draft("art_27", f"紧急。\n{old}\n后来。", rule_changes=rules, base_version=2)
    builds_on_it = a_draft("art_27", f"{old}\n改后。", rule_changes=rules, base_version=2)
    (beside,) = await open_and_vote(office, (builds_on_it, 1))
    urgent = await office.adopt(draft)
    assert (await office.promulgate(urgent)).json()["convention_version"] == 3
    assert await provision_text(office, "art_27") == f"紧急。\n{old}"
    assert await provision_text(office, "art_27", f"?on={day}") == f"紧急。\n{old}\n后来。"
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
    await advance_to(office, (await office.read(beside))["due_at"])
    assert await provision_text(office, "art_27", f"?on={day}") == f"紧急。\n{old}\n改后。"
    await office.at(f"{day}T12:00:00+08:00")
    await office.run_timer("versions")
    begun = await office.announced("amendments.convention.came_into_force.v1")
    assert [one["version"] for one in begun] == [4, 5]


async def test_amendment_left_unpublished_by_an_earlier_release_gets_a_new_deadline(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    adopted = await office.adopt()
    async with office.database.begin() as tx:
        await tx.run("UPDATE proposals SET due_at = NULL, remind_at = NULL")
    await advance_to(office, f"{in_days(office, 200)}T12:00:00+08:00")
    renewed = await office.read(adopted)
    assert (renewed["status"], renewed["promulgate_by"] >= in_days(office, 30)) == ("adopted", True)
    assert len(await office.announced("amendments.proposal.promulgation_due.v1")) == 1
    await advance_to(office, renewed["due_at"])
    assert await provision_text(office) == "新的条文。"


async def test_only_an_officer_gives_a_promulgation_a_document_number(
    office: AmendmentsOffice,
) -> None:
    await office.members(3)
    first = await office.adopt()
    body = {"document_number": "No. 7"}
    numbered = await office.second_secretary.post(f"{path_of(first)}/promulgation", body)
    assert numbered["document_number"] == "No. 7"
    second = await office.adopt(a_draft(zh="再改。", base_version=numbered["convention_version"]))
    refused = await office.second_secretary.post(f"{path_of(second)}/promulgation", body, 409)
    assert (refused["code"], refused["next_number"]) == ("document_number_taken", "No. 8")
    await advance_to(office, second["due_at"])
    automatic = await office.read(second)
    assert (automatic["status"], automatic["document_number"]) == ("promulgated", None)
    found = await office.public.list_all("/v1/proposals?document_number=no7")
    assert [one["id"] for one in found] == [first["id"]]

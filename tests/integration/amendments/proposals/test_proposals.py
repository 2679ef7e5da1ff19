"""Submitting, supporting, withdrawing and promulgating proposals (Art. 27, 29)."""

import asyncio
from datetime import date, datetime, timedelta

import pytest
import pytest_asyncio

from deploy.demo.caller import if_match, path_of
from services.amendments.drafts.store import proposed_annexes
from services.amendments.proposals.store.entries import members_on
from services.amendments.proposals.usecases.proposals import call_supported_ballots
from shared.kernel.actor import Role, Scope, Subject
from shared.kernel.time_limits import OFFICE_OPENING_TIME
from tests.support.amendments.convention_changes import (
    ADOPTION_CHANGE,
    INITIATIVE_CHANGE,
    post_with_approval,
    single_officer_interpretation,
)
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft, an_annex
from tests.support.checks.statements import recorded_statements
from tests.support.suite import ISSUER, status_and_code


async def support(office: AmendmentsOffice, unit: str, proposal: Json) -> Json:
    """Support a proposal as ``unit`` and return the updated proposal."""
    answer = await office.as_member(unit).request(
        "PUT", f"{path_of(proposal)}/supports", expect=200
    )
    shown: Json = answer.json()
    return shown


async def test_the_ballot_is_called_when_a_tenth_of_the_members_support_it(
    office: AmendmentsOffice,
) -> None:
    """No officer has to call it, so the organ cannot delay a members' proposal (Art. 27)."""
    units = await office.members(100)
    proposal = await office.propose(office.as_member(units[0]))
    assert (proposal["status"], proposal["needed"]["needed"]) == ("gathering", 10)
    for unit in units[1:9]:
        assert (await support(office, unit, proposal))["status"] == "gathering"
    await support(office, units[1], proposal)
    called = await support(office, units[9], proposal)
    assert (called["status"], called["supporters"]) == ("notice", 10)
    (announced,) = await office.announced("amendments.proposal.called.v1")
    assert announced["proposed_by"] == "members"


async def test_the_support_of_a_member_that_leaves_no_longer_counts(
    office: AmendmentsOffice,
) -> None:
    """With fewer members, fewer supporters are needed. So a change of the register can also call a ballot."""
    units = await office.members(21)
    proposal = await office.propose(office.as_member(units[0]))
    await support(office, units[1], proposal)
    await office.end_membership(units[1])
    assert (await office.read(proposal))["supporters"] == 1
    called = await support(office, units[2], proposal)
    assert (called["status"], called["needed"]["of"]) == ("notice", 20)
    other = await office.propose(office.as_member(units[0]), a_draft("art_6"))
    for unit in units[3:13]:
        await office.end_membership(unit)
    assert (await office.read(other))["status"] == "notice"


async def test_a_change_of_the_register_calls_each_proposal_by_its_own_support(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(21)
    proposer = office.as_member(units[0])
    submitted = [await office.propose(proposer, a_draft(f"art_{number}")) for number in (5, 6, 7)]
    for supported in (submitted[0], submitted[2]):
        await support(office, units[1], supported)

    await office.end_membership(units[20])

    statuses = [(await office.read(proposal))["status"] for proposal in submitted]
    assert statuses == ["notice", "gathering", "notice"]


async def test_a_change_of_the_register_needs_no_statements_for_each_proposal(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(21)

    counts = []
    for number in (5, 6):
        await office.propose(office.as_member(units[0]), a_draft(f"art_{number}"))
        with recorded_statements(office.database) as statements:
            async with office.database.begin() as tx:
                await call_supported_ballots(tx)
        counts.append(len(statements))

    assert counts[0] == counts[1]


async def test_support_can_be_taken_back_until_the_ballot_is_called(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(30)
    proposal = await office.propose(office.as_member(units[0]))
    await support(office, units[1], proposal)
    path = f"{path_of(proposal)}/supports"
    for status in (200, 409):
        await office.as_member(units[1]).request("DELETE", path, expect=status)
    supporters = (await office.secretary.get(path))["items"]
    assert [supporter["member_id"] for supporter in supporters] == [units[0]]
    await asyncio.gather(*(support(office, unit, proposal) for unit in units[1:3]))
    refused = await office.as_member(units[1]).request("DELETE", path)
    assert status_and_code(refused) == (409, "not_allowed_now")


async def assert_a_withdrawn_proposal_takes_no_support(
    office: AmendmentsOffice, proposal: Json, unit: str
) -> None:
    late_support = await office.as_member(unit).request("PUT", f"{path_of(proposal)}/supports")
    assert status_and_code(late_support) == (409, "not_allowed_now")


async def assert_a_withdrawn_proposal_does_not_also_lapse(
    office: AmendmentsOffice, proposal: Json
) -> None:
    await office.at(proposal["due_at"])
    await office.run_timer("proposals")
    (ended,) = await office.announced("amendments.proposal.ended.v1")
    assert ended["outcome"] == "withdrawn"


async def test_proposal_is_withdrawn_for_good_when_its_last_supporter_withdraws(
    office: AmendmentsOffice,
) -> None:
    author, other, third, *_ = await office.members(30)
    proposal = await office.propose(office.as_member(author))
    await support(office, other, proposal)
    path = f"{path_of(proposal)}/supports"

    for unit, status in ((author, "gathering"), (other, "withdrawn")):
        answer = await office.as_member(unit).request("DELETE", path, expect=200)
        assert answer.json()["status"] == status

    await assert_a_withdrawn_proposal_takes_no_support(office, proposal, third)
    await assert_a_withdrawn_proposal_does_not_also_lapse(office, proposal)


async def test_a_proposal_without_enough_supporters_lapses(office: AmendmentsOffice) -> None:
    units = await office.members(30)
    proposal = await office.propose(office.as_member(units[0]))
    await office.at(proposal["due_at"])
    assert (await office.read(proposal))["status"] == "lapsed"
    late = await office.as_member(units[1]).request("PUT", f"{path_of(proposal)}/supports")
    assert status_and_code(late) == (409, "not_allowed_now")
    assert await office.run_timer("proposals") == 1
    (ended,) = await office.announced("amendments.proposal.ended.v1")
    assert ended["outcome"] == "lapsed"


async def test_the_organ_can_withdraw_only_its_own_proposals(office: AmendmentsOffice) -> None:
    units = await office.members(1)
    own, members = await office.propose(), await office.propose(office.as_member(units[0]))
    path = f"{path_of(members)}/withdrawal"
    assert status_and_code(await office.secretary.request("POST", path)) == (
        403,
        "not_the_organs_proposal",
    )
    withdrawn = await office.secretary.post(f"{path_of(own)}/withdrawal", headers=if_match(own))
    assert withdrawn["status"] == "withdrawn"


async def test_amendments_with_the_same_base_version_can_all_be_promulgated(
    office: AmendmentsOffice,
) -> None:
    """Each amendment changes a different article."""
    units = await office.members(3)
    proposals = [await office.propose(draft=a_draft(f"art_{n}")) for n in (5, 6, 7)]
    for proposal in proposals:
        await office.votes(await office.open(proposal), units)
    adopted = [await office.count(proposal) for proposal in proposals]
    answers = [await office.promulgate(proposal) for proposal in adopted]
    assert [answer.json()["convention_version"] for answer in answers] == [2, 3, 4]
    text = (await office.public.get("/v1/convention"))["provisions"]
    changed = [provision["id"] for provision in text if provision["texts"]["zh"] == "新的条文。"]
    assert changed == ["art_5", "art_6", "art_7"]


@pytest_asyncio.fixture(loop_scope="session")
async def rivals(office: AmendmentsOffice) -> list[Json]:
    """Three proposals that give the same article different wordings."""
    await office.members(2)
    wordings = ("一种写法。", "另一种写法。", "第三种写法。")
    return [await office.propose(draft=a_draft(zh=wording)) for wording in wordings]


async def adopt_both_and_promulgate_the_first(
    office: AmendmentsOffice, first: Json, second: Json
) -> None:
    for proposal in (first, second):
        await office.votes(await office.open(proposal), office.current_members())
    await office.count(first)
    await office.count(second)
    assert (await office.promulgate(first)).status_code == 200


@pytest.mark.slow
async def test_members_see_before_the_vote_which_proposals_change_the_same_article(
    office: AmendmentsOffice, rivals: list[Json]
) -> None:
    first, second, third = rivals
    member = office.as_member(office.current_members()[0])

    collisions = await member.get(f"{path_of(first)}/collisions")

    assert {collision["id"] for collision in collisions["items"]} == {second["id"], third["id"]}


async def test_an_adopted_proposal_cannot_be_promulgated_after_another_one_for_the_same_article(
    office: AmendmentsOffice, rivals: list[Json]
) -> None:
    first, second, _ = rivals

    await adopt_both_and_promulgate_the_first(office, first, second)

    assert (await office.read(second))["status"] == "overtaken"
    assert status_and_code(await office.promulgate(second)) == (409, "not_allowed_now")


@pytest.mark.slow
async def test_a_new_proposal_cannot_be_based_on_a_wording_that_was_replaced(
    office: AmendmentsOffice, rivals: list[Json]
) -> None:
    first, second, _ = rivals
    await adopt_both_and_promulgate_the_first(office, first, second)
    based_on_the_old_wording = a_draft()

    outdated = await office.secretary.request("POST", "/v1/proposals", based_on_the_old_wording)

    assert status_and_code(outdated) == (409, "base_outdated")


async def test_two_amendments_that_insert_under_the_same_number_both_become_law(
    office: AmendmentsOffice,
) -> None:
    """The members adopted both, so none is lost. The second one gets the next number."""
    await office.members(1)
    drafts = [
        a_draft(changes=[{"kind": "insert", "id": "art_5-1", "texts": {"zh": wording}}])
        for wording in ("成员应当公开收费标准。", "成员应当保存交易记录。")
    ]
    ballots = [await office.propose(draft=draft) for draft in drafts]
    for ballot in ballots:
        await office.votes(await office.open(ballot), office.current_members())

    for proposal in [await office.count(ballot) for ballot in ballots]:
        promulgated = await office.promulgate(proposal)
        assert promulgated.status_code == 200, promulgated.text
        assert promulgated.json()["changes"] == proposal["changes"]

    provisions = (await office.public.get("/v1/convention"))["provisions"]
    texts = {provision["id"]: provision["texts"]["zh"] for provision in provisions}
    assert texts["art_5-1"] == "成员应当公开收费标准。"
    assert texts["art_5-2"] == "成员应当保存交易记录。"


async def test_proposing_secretary_cannot_promulgate(office: AmendmentsOffice) -> None:
    await office.members(1)
    adopted = await office.adopt()

    refused = await office.secretary.request("POST", f"{path_of(adopted)}/promulgation", {})

    assert status_and_code(refused) == (403, "proposer_promulgates")


async def test_secretary_cannot_delay_an_amendment_beyond_its_automatic_effective_date(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    adopted = await office.adopt()
    last_day = date.fromisoformat(adopted["promulgate_by"])
    latest, too_late = (str(last_day + timedelta(days=days)) for days in (1, 2))

    refused = await office.promulgate(adopted, too_late)
    promulgated = (await office.promulgate(adopted, latest)).json()

    assert status_and_code(refused) == (422, "in_force_too_late")
    assert promulgated["status"] == "promulgated"
    convention = await office.public.get("/v1/convention")
    assert convention["version"]["version"] == 1
    assert convention["to_come"][0]["in_force_on"] == latest


def in_days(office: AmendmentsOffice, days: int) -> str:
    return str(office.register.today + timedelta(days=days))


async def adopt_without_two_person_rule(office: AmendmentsOffice, draft: Json) -> Json:
    await office.members(1)
    await post_with_approval(office, "/v1/interpretations", single_officer_interpretation())
    return await office.adopt(draft)


@pytest.mark.slow
async def test_without_two_person_rule_secretary_picks_an_effective_date_within_a_year(
    office: AmendmentsOffice,
) -> None:
    adopted = await adopt_without_two_person_rule(office, a_draft())
    day, too_late = in_days(office, 300), in_days(office, 400)

    assert status_and_code(await office.promulgate(adopted, too_late)) == (422, "in_force_too_late")
    assert (await office.promulgate(adopted, day)).json()["status"] == "promulgated"
    assert (await office.public.get("/v1/convention"))["to_come"][0]["in_force_on"] == day


@pytest.mark.slow
async def test_without_two_person_rule_secretary_cannot_delay_a_date_that_the_proposal_names(
    office: AmendmentsOffice,
) -> None:
    named = await adopt_without_two_person_rule(office, a_draft(in_force_on=in_days(office, 100)))

    refused = await office.promulgate(named, in_days(office, 200))

    assert status_and_code(refused) == (422, "in_force_too_late")


async def test_an_amendment_is_promulgated_automatically_after_two_reminders_to_the_secretary(
    office: AmendmentsOffice,
) -> None:
    """One reminder comes ten days before the deadline, one three days before, and none at the deadline itself.

    The deadline for publishing the convention applies by analogy (Art. 26).
    """
    await office.members(1)
    adopted = await office.adopt()

    for days in (10, 3):
        due_at = datetime.fromisoformat(adopted["due_at"])
        await office.at(due_at - timedelta(days=days) + OFFICE_OPENING_TIME)
        assert await office.run_timer("reminders") == 1
        assert await office.run_timer("reminders") == 0
    assert len(await office.announced("amendments.proposal.promulgation_due.v1")) == 2

    await office.at(adopted["due_at"])
    assert await office.run_timer("reminders") == 0
    assert await office.run_timer("proposals") == 1
    assert len(await office.announced("amendments.proposal.promulgation_overdue.v1")) == 1
    assert (await office.read(adopted))["status"] == "promulgated"


async def test_adopted_proposal_still_collides_and_reserves_its_annex_number(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    draft = a_draft(changes=[*a_draft()["changes"], *an_annex()["changes"]])
    late = await office.adopt(draft)
    collisions = await office.secretary.get(f"{path_of(await office.propose())}/collisions")
    assert [item["id"] for item in collisions["items"]] == [late["id"]]
    again = await office.secretary.request("POST", "/v1/proposals", an_annex())
    assert status_and_code(again) == (409, "annex_number_taken")
    async with office.database.begin() as tx:
        assert await proposed_annexes(tx) == ["anx_1"]


async def test_a_proposal_that_changes_an_article_must_list_its_rules(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)

    refused = await office.secretary.request("POST", "/v1/proposals", a_draft("art_27"))

    assert status_and_code(refused) == (422, "changes_not_applicable")
    assert refused.json()["reason"] == "rule not stated"


async def test_an_amended_majority_applies_to_the_next_ballot(office: AmendmentsOffice) -> None:
    """The amendment raises the majority from two thirds to three quarters (Art. 27)."""
    units = await office.members(10)
    draft = a_draft("art_27", rule_changes=[ADOPTION_CHANGE, INITIATIVE_CHANGE])
    (await office.promulgate(await office.adopt(draft))).raise_for_status()

    ballot = await office.open(await office.propose(draft=a_draft("art_6", base_version=2)))
    await office.votes(ballot, units[:7])

    assert ballot["needed"]["needed"] == 8
    assert (await office.count(ballot))["status"] == "rejected"


async def test_one_member_is_enough_to_propose_an_annex(office: AmendmentsOffice) -> None:
    """Two proposals cannot insert an annex with the same number (Art. 29)."""
    units = await office.members(30)
    proposal = await office.propose(office.as_member(units[0]), an_annex())
    assert proposal["status"] == "notice"
    taken = await office.as_member(units[1]).request("POST", "/v1/proposals", an_annex())
    assert status_and_code(taken) == (409, "annex_number_taken")
    second = await office.propose(office.as_member(units[1]), an_annex(2))
    ballot = await office.open(second)
    await office.votes(ballot, units[:20])
    assert (await office.promulgate(await office.count(ballot))).status_code == 200
    text = (await office.public.get("/v1/convention"))["provisions"]
    assert (text[-1]["id"], text[-1]["label"]["zh"]) == ("anx_2", "附件二")


@pytest.mark.slow
async def test_a_withdrawn_proposal_frees_its_annex_number(office: AmendmentsOffice) -> None:
    await office.members(1)
    first = await office.propose(draft=an_annex())
    await office.secretary.post(f"{path_of(first)}/withdrawal", headers=if_match(first))

    again = await office.secretary.request("POST", "/v1/proposals", an_annex())

    assert again.status_code == 201


@pytest.mark.slow
async def test_the_timers_next_deadline_is_never_in_the_past(office: AmendmentsOffice) -> None:
    """The test clock advances from one deadline to the next, even if an earlier one is still unhandled."""
    (timer,) = (timer for timer in office.service.timers if timer.name == "proposals")
    assert timer.next_due is not None
    await office.members(1)
    overdue = await office.propose()
    await office.at(datetime.fromisoformat(overdue["due_at"]) + timedelta(hours=1))
    upcoming = await office.propose(draft=a_draft("art_6"))

    async with office.database.begin() as tx:
        next_due = await timer.next_due(tx)

    assert next_due == datetime.fromisoformat(upcoming["due_at"])


@pytest_asyncio.fixture(loop_scope="session")
async def ballot(office: AmendmentsOffice) -> Json:
    """An open ballot of three members, on a proposal of the first member."""
    proposer, *_ = await office.members(3)
    return await office.open(await office.propose(office.as_member(proposer)))


async def assert_the_public_sees_the_changes_in_both_languages(
    office: AmendmentsOffice, ballot: Json
) -> None:
    (changed,) = (await office.public.get(f"{path_of(ballot)}/redline"))["provisions"]
    assert changed["id"] == "art_5"
    assert changed["label"] == {"zh": "第五条", "en": "Article 5"}
    for language in ("zh", "en"):
        assert any(run["kind"] != "equal" for run in changed[language])


async def test_a_proposal_becomes_public_when_its_ballot_is_counted(
    office: AmendmentsOffice, ballot: Json
) -> None:
    await office.public.get(path_of(ballot), expect=404)
    assert (await office.public.get("/v1/proposals"))["items"] == []

    await office.votes(ballot, office.current_members()[1:2])
    await office.count(ballot)

    shown = await office.public.get(path_of(ballot))
    assert shown["status"] == "rejected"
    assert shown["allowed_actions"] == []
    await assert_the_public_sees_the_changes_in_both_languages(office, ballot)


def assert_the_list_names_the_proposer_and_the_last_voting_day(listed: Json) -> None:
    """``due_at`` is the instant at which the last day, ``due_on``, ends."""
    assert listed["legal_name_zh"]
    assert listed["due_on"] < listed["due_at"]


async def test_the_list_of_proposals_shows_a_member_whether_it_has_voted(
    office: AmendmentsOffice, ballot: Json
) -> None:
    unit = office.current_members()[1]
    member = office.as_member(unit)

    awaiting_vote = await member.get("/v1/proposals?open_to_me=true")
    assert [proposal["id"] for proposal in awaiting_vote["items"]] == [ballot["id"]]

    await office.votes(ballot, [unit])

    assert (await member.get("/v1/proposals?open_to_me=true"))["items"] == []
    (listed,) = (await member.get("/v1/proposals"))["items"]
    assert listed["own_vote"] is not None
    assert_the_list_names_the_proposer_and_the_last_voting_day(listed)


async def test_a_representative_of_two_members_can_only_read_until_one_is_named(
    office: AmendmentsOffice, ballot: Json
) -> None:
    for unit in office.current_members()[:2]:
        office.register.appoint(unit, Subject(ISSUER, "of two members"), Scope.VOTE)
    await office.sync_roster()
    representative = office.app.as_("of two members")

    listed = await representative.get("/v1/proposals")
    shown = await representative.get(path_of(ballot))
    refused = await representative.request("GET", "/v1/proposals?open_to_me=true")

    assert [proposal["id"] for proposal in listed["items"]] == [ballot["id"]]
    assert shown["allowed_actions"] == []
    assert status_and_code(refused) == (422, "member_not_named")


@pytest.mark.parametrize("status", ["open", "notice"])
async def test_proposals_can_be_filtered_by_their_current_status(
    office: AmendmentsOffice, status: str
) -> None:
    await office.members(1)
    opened, called = await office.open(), None
    called = await office.propose(draft=a_draft("art_6"))
    listed = await office.secretary.get(f"/v1/proposals?status={status}")
    expected = {"open": opened, "notice": called}[status]
    assert [item["id"] for item in listed["items"]] == [expected["id"]]
    officer = office.app.as_("another officer", Role.BALLOT_OFFICER)
    assert (await officer.get(path_of(opened)))["allowed_actions"] == ["extension"]


async def test_an_annulled_entry_counts_for_no_threshold(office: AmendmentsOffice) -> None:
    units = await office.members(21)
    office.register.end(units[-1], entered_by_mistake=True)
    await office.sync_roster()
    assert (await office.propose(office.as_member(units[0])))["needed"]["needed"] == 2
    async with office.database.begin() as tx:
        assert await members_on(tx, tx.today) == 20

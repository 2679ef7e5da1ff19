"""Changes without a ballot: misprint corrections, meeting results, objections, and when imports are closed
(Art. 27).
"""

from datetime import date, timedelta
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy import verify_entry
from deploy.demo.caller import path_of
from services.amendments.proposals.schemas.records import EntryRecordOut
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft

CONVENTION = "/v1/convention"
INTERPRETATION = {
    "provision_id": "art_19",
    "text": {"zh": "三十五日。"},
    "reasons": {"zh": "过短。"},
}


async def provision_text(office: AmendmentsOffice, id: str = "art_5") -> str:
    provisions = (await office.public.get(CONVENTION))["provisions"]
    return next(str(provision["texts"]["zh"]) for provision in provisions if provision["id"] == id)


async def today(office: AmendmentsOffice) -> date:
    async with office.database.begin() as tx:
        return tx.today


async def submit_change(office: AmendmentsOffice, draft: Json, **count: Any) -> httpx.Response:
    """Submit a draft for approval as the secretary: as a meeting result if ``count`` is given, else as a misprint
    correction.
    """
    path = path_of(await office.secretary.post("/v1/proposal-drafts", draft, expect=201))
    if not count:
        return await office.secretary.request("POST", f"{path}/correction")
    minutes = {
        "held_on": str(await today(office)),
        "against": 0,
        "abstaining": 0,
        "minutes": "大会",
    }
    return await office.secretary.request("POST", f"{path}/minutes", minutes | count)


async def submit_and_approve(office: AmendmentsOffice, draft: Json, **count: Any) -> Json:
    """Submit a draft like ``submit_change``, approve it as a second secretary, and return the resulting proposal."""
    asked = await submit_change(office, draft, **count)
    assert asked.status_code == 202, asked.text
    agreed = await office.second_secretary.request("POST", f"{path_of(asked.json())}/agreement")
    assert agreed.is_success, agreed.text
    return dict((await office.secretary.get("/v1/proposals"))["items"][0])


async def send_objection(
    office: AmendmentsOffice, unit: str, proposal: Json, method: str = "PUT"
) -> Json:
    answer = await office.as_member(unit).request(method, f"{path_of(proposal)}/objection")
    return dict(answer.json())


async def pass_deadline(office: AmendmentsOffice, proposal: Json) -> Json:
    await office.at((await office.read(proposal))["due_at"])
    await office.run_timer("proposals")
    return await office.read(proposal)


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: AmendmentsOffice) -> str:
    """One of three members."""
    return (await office.members(3))[0]


async def promulgate_misprint(office: AmendmentsOffice) -> None:
    """Adopt and promulgate version 2, in which Art. 5 has 条纹 for 条文."""
    (await office.promulgate(await office.adopt(a_draft(zh="新的条纹。")))).raise_for_status()


async def enter_correction(office: AmendmentsOffice) -> Json:
    """Promulgate a misprint, and return the approved correction, to which members can still object."""
    await promulgate_misprint(office)
    return await submit_and_approve(office, a_draft(zh="新的条文。", base_version=2))


async def record_of(office: AmendmentsOffice, proposal: Json) -> bytes:
    return (await office.public.request("GET", f"{path_of(proposal)}/record")).content


@pytest.mark.usefixtures("unit")
async def test_a_misprint_correction_cannot_change_a_number(office: AmendmentsOffice) -> None:
    await promulgate_misprint(office)

    refused = await submit_change(office, a_draft(zh="三种新的条文。", base_version=2))

    assert refused.json()["code"] == "misprint_in_number"


@pytest.mark.slow
async def test_a_repeated_objection_counts_once(office: AmendmentsOffice, unit: str) -> None:
    correction = await enter_correction(office)
    await send_objection(office, unit, correction)

    repeated = await send_objection(office, unit, correction)

    assert repeated["without_ballot"]["objections"] == 1


@pytest.mark.slow
async def test_a_retracted_or_late_objection_does_not_stop_a_correction(
    office: AmendmentsOffice, unit: str
) -> None:
    correction = await enter_correction(office)

    objected = await send_objection(office, unit, correction)
    retracted = await send_objection(office, unit, correction, "DELETE")
    await office.at(correction["due_at"])
    too_late = await send_objection(office, unit, correction)

    assert objected["allowed_actions"] == ["objection-retraction"]
    assert retracted["allowed_actions"] == ["objection"]
    assert too_late["code"] == "objection_not_possible"
    assert (await pass_deadline(office, correction))["status"] == "promulgated"


async def assert_the_announcement_quotes_both_wordings(office: AmendmentsOffice) -> None:
    (event,) = await office.announced("amendments.proposal.entered.v1")
    assert event["quoted"][0]["zh"] == {"before": "新的条纹。", "after": "新的条文。"}


async def assert_the_record_verifies_as_a_misprint_correction(
    office: AmendmentsOffice, promulgated: Json
) -> None:
    record = await record_of(office, promulgated)
    assert verify_entry.is_entry(record)
    assert EntryRecordOut.model_validate_json(record).entry.meeting is None
    is_valid, lines = verify_entry.run(record, promulgated["seal"])
    assert is_valid
    assert "misprint by two officers" in lines[1]


@pytest.mark.usefixtures("unit")
async def test_an_unopposed_correction_is_announced_and_promulgated_with_a_verifiable_record(
    office: AmendmentsOffice,
) -> None:
    promulgated = await pass_deadline(office, await enter_correction(office))

    await assert_the_announcement_quotes_both_wordings(office)
    assert promulgated["status"] == "promulgated"
    assert await provision_text(office) == "新的条文。"
    await assert_the_record_verifies_as_a_misprint_correction(office, promulgated)


async def test_one_objection_puts_a_correction_to_a_ballot(
    office: AmendmentsOffice, unit: str
) -> None:
    await pass_deadline(office, await enter_correction(office))
    contested = await submit_and_approve(office, a_draft(zh="旧的条文。", base_version=3))

    await send_objection(office, unit, contested)
    ballot = await office.open(contested)

    assert ballot["without_ballot"]["is_contested"]
    assert (await office.count(ballot))["status"] == "rejected"
    assert not verify_entry.is_entry(await record_of(office, ballot))


@pytest.mark.slow
async def test_a_meeting_result_needs_the_majority_of_all_members(office: AmendmentsOffice) -> None:
    await office.members(12)

    refused = (await submit_change(office, a_draft(), consenting=7)).json()

    assert refused["code"] == "majority_missed"
    assert refused["needed"] == 8


@pytest_asyncio.fixture(loop_scope="session")
async def result_of_12(office: AmendmentsOffice) -> Json:
    """A meeting result of 12 members. A tenth of them, rounded up, is two."""
    await office.members(12)
    return await submit_and_approve(office, a_draft("art_6"), consenting=8)


@pytest.mark.slow
async def test_a_tenth_of_the_members_can_demand_a_ballot_on_a_meeting_result(
    office: AmendmentsOffice, result_of_12: Json
) -> None:
    for unit in office.current_members()[:2]:
        await send_objection(office, unit, result_of_12)

    await pass_deadline(office, result_of_12)
    await office.certify(result_of_12)

    assert (await office.read(result_of_12))["status"] == "open"


@pytest.mark.slow
async def test_members_that_join_later_do_not_raise_the_number_of_objections_needed(
    office: AmendmentsOffice, result_of_12: Json
) -> None:
    member, *_ = office.current_members()
    newcomer, *_ = await office.members(12)

    for unit in (member, newcomer):
        objected = await send_objection(office, unit, result_of_12)
        assert objected["without_ballot"]["objections_needed"] == 2


@pytest.mark.slow
async def test_the_ballot_on_a_meeting_result_is_held_among_the_members_at_its_opening(
    office: AmendmentsOffice, result_of_12: Json
) -> None:
    member, leaver, *_ = office.current_members()
    newcomer, *_ = await office.members(12)
    for unit in (member, newcomer):
        await send_objection(office, unit, result_of_12)
    await office.end_membership(leaver)

    ballot = await office.open(result_of_12)

    assert ballot["needed"]["of"] == 23  # 12 members and 12 newcomers, without the leaver


@pytest.mark.slow
async def test_an_objection_to_a_meeting_result_no_longer_counts_after_its_member_leaves(
    office: AmendmentsOffice,
) -> None:
    member, leaver, *_ = await office.members(12)
    meeting_result = await submit_and_approve(office, a_draft("art_5"), consenting=8)
    for unit in (member, leaver):
        objected = await send_objection(office, unit, meeting_result)
        assert objected["without_ballot"]["objections_needed"] == 2

    await office.end_membership(leaver)
    promulgated = await pass_deadline(office, meeting_result)

    assert promulgated["status"] == "promulgated"
    assert promulgated["without_ballot"]["objections"] == 1


@pytest.mark.slow
async def test_a_meeting_result_is_promulgated_with_its_count_and_a_record_in_the_documented_form(
    office: AmendmentsOffice,
) -> None:
    member, *_ = await office.members(12)
    result = await submit_and_approve(office, a_draft(), consenting=8)
    await send_objection(office, member, result)  # too few for a ballot

    promulgated = await pass_deadline(office, result)

    assert promulgated["tally"]["consenting"] == 8
    record = await office.public.get(f"{path_of(promulgated)}/record")
    assert EntryRecordOut.model_validate(record).model_dump(by_alias=True) == record


@pytest.mark.slow
async def test_meeting_rule_change_needs_one_objection_and_objections_get_two_weeks(
    office: AmendmentsOffice,
) -> None:
    await office.members(12)
    rule = {"key": "ballot.notice_term", "value": {"days": 0}}
    entered = await submit_and_approve(
        office, a_draft(changes=[], rule_changes=[rule]), consenting=12
    )
    assert entered["without_ballot"]["objections_needed"] == 1
    assert (await pass_deadline(office, entered))["status"] == "promulgated"
    later = await submit_and_approve(office, a_draft(base_version=2), consenting=12)
    assert later["due_on"] >= str(await today(office) + timedelta(days=14))


async def test_ballot_takes_precedence_over_change_without_ballot_to_same_paragraph(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(3)
    held_on, misprint = str(await today(office)), a_draft(zh=await provision_text(office) + "。")
    ballot = await office.open(await office.propose(draft=a_draft(zh="表决的条文。")))
    assert (await submit_change(office, misprint)).json()["code"] == "misprint_in_ballot"
    entered = await submit_and_approve(office, a_draft(zh="会议的条文。"), consenting=3)
    waiting = await pass_deadline(office, entered)
    assert (waiting["status"], waiting["due_at"]) == ("notice", ballot["due_at"])
    await office.votes(ballot, units[:2])
    assert (await office.promulgate(await office.count(ballot))).is_success
    assert (await office.read(entered))["status"] == "overtaken"
    late = await submit_change(office, a_draft(base_version=2), consenting=3, held_on=held_on)
    assert late.json()["code"] == "meeting_overtaken"


async def test_old_minutes_cannot_override_a_later_meeting_or_ballot(
    office: AmendmentsOffice,
) -> None:
    unit, *_ = await office.members(3)
    old: Json = {"consenting": 3, "held_on": str(await today(office))}
    refused = await submit_and_approve(office, a_draft("art_6"), **old)
    await send_objection(office, unit, refused)
    assert (await office.count(await office.open(refused)))["status"] == "rejected"
    await pass_deadline(office, await submit_and_approve(office, a_draft(), consenting=3))
    for id in ("art_5", "art_6"):
        again = await submit_change(office, a_draft(id, "旧会议的条文。", base_version=2), **old)
        assert again.json().get("code") == "meeting_overtaken"


async def test_a_submitted_change_shows_its_wording_and_needs_another_officers_approval(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    before = await provision_text(office)

    pending = (await submit_change(office, a_draft(zh=f"{before}甲"))).json()
    refused = await office.secretary.request("POST", f"{path_of(pending)}/agreement")

    assert pending["changes"][0]["old"] == before
    assert pending["changes"][0]["new"] == f"{before}甲"
    assert refused.json()["code"] == "entered_by_you"


async def test_approval_is_rejected_if_the_draft_changed_after_submission(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    before = await provision_text(office)
    pending = (await submit_change(office, a_draft(zh=f"{before}甲"))).json()
    await office.secretary.put(f"/v1/{pending['about'][1]}", a_draft(zh=f"{before}乙"))

    refused = await office.second_secretary.request("POST", f"{path_of(pending)}/agreement")

    assert refused.json()["code"] == "changed_since"
    assert not (await office.secretary.get("/v1/proposals"))["items"]


@pytest.mark.slow
async def test_an_interpretation_that_sets_a_rule_allows_a_reimport_and_the_rule_survives_it(
    office: AmendmentsOffice,
) -> None:
    rule = {"key": "inspection.answer_term", "value": {"days": 35}}
    pending = await office.secretary.request(
        "POST", "/v1/interpretations", {**INTERPRETATION, "rule_changes": [rule]}
    )
    await office.second_secretary.request("POST", f"{path_of(pending.json())}/agreement")

    await office.secretary.post(f"{CONVENTION}/imports", convention_import_body(), expect=201)

    entries = (await office.public.get("/v1/rulebook"))["entries"]
    assert next(entry["value"]["days"] for entry in entries if entry["key"] == rule["key"]) == 35


@pytest.mark.slow
async def test_an_interpretation_that_sets_no_rule_blocks_a_reimport(
    office: AmendmentsOffice,
) -> None:
    await office.secretary.post("/v1/interpretations", INTERPRETATION, expect=201)

    refused = (
        await office.secretary.request("POST", f"{CONVENTION}/imports", convention_import_body())
    ).json()

    assert refused["code"] == "convention_in_use"
    assert "misprint" in refused["detail"], "the error must point to correcting a misprint instead"

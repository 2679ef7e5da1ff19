"""A case officer records a member's letter: a statement, a request for reconsideration, or an answer to an inspection."""

from datetime import timedelta

import pytest

from deploy.demo.association import CONDUCT
from services.cases.docket.store.representatives import belongs_to_a_party
from shared.contracts.cases import CancellationStayed, CaseDelayed, MatterStepNamed, MatterUpdated
from shared.kernel.actor import Role
from tests.support.cases import letters
from tests.support.cases.representatives import appoint_representative
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, C, Case
from tests.support.pages.html_form import HtmlForm
from tests.support.staff import set_officer

APPEAL = "reconsideration-request"
OFFICER = ("officer 1", Role.CASE_OFFICER)
RECORDER = 4  # an officer who has no other part in the case
UPHELD = {**STATEMENT, "outcome": "confirmed"}


async def today_in(office):
    async with office.database.begin() as tx:
        return tx.today


async def letter(office, days_ago, by=1, **more):
    scan = await office.officer(by).request("POST", "/v1/documents", content=b"%PDF-scan")
    return {
        "text": "数据来自公开渠道。",
        "documents": [{"id": scan.json()["id"], "title": "来函"}],
        "received_on": str(await today_in(office) - timedelta(days=days_ago)),
        **more,
    }


async def record(case, days_ago, by=1, action="response", expect=200, **more):
    body = await letter(case.office, days_ago, by, action=action, **more)
    return await case.office.officer(by).post(f"{case.path}/incoming-letter", body, expect)


async def served(office):
    case = await Case.open(office)
    await case.serve()
    return case


async def docket(caller, path):
    return (await caller.get(f"{path}/docket"))["items"]


async def assert_the_day_of_receipt_decides_whether_a_letter_is_in_time(case):
    *_, missed, in_time, late = await docket(case.unit, case.path)

    assert (missed["action"], in_time["action"]) == ("missed", "response")
    assert [one["details"]["is_in_time"] for one in (in_time, late)] == [True, False]
    return in_time


def assert_a_letter_is_never_a_complete_response(in_time):
    assert not in_time["details"]["complete"]


async def assert_the_entry_is_the_members_and_only_officers_see_its_recorder(office, case, in_time):
    assert (in_time["member_id"], in_time["subject"]) == (office.units[C], None)
    assert (await docket(office.officer(2), case.path))[-1]["subject"]["sub"] == "officer 1"


async def assert_the_member_gets_the_scan_and_a_notice_of_each_letter(office, in_time, told):
    scan = await office.unit(C).request("GET", f"/v1/documents/{in_time['documents'][0]['id']}")
    assert scan.content == b"%PDF-scan"

    notices = (await office.published_events(MatterUpdated.type))[told:]
    assert [one["recipients"] for one in notices] == [[{"member_id": office.units[C]}]] * 2


async def test_a_recorded_letter_counts_as_the_members_statement_on_the_day_of_receipt(office):
    case = await served(office)
    await office.advance_days(20)  # The response was due after 15 days.
    told = len(await office.published_events(MatterUpdated.type))

    await record(case, days_ago=10)
    await record(case, days_ago=0)

    in_time = await assert_the_day_of_receipt_decides_whether_a_letter_is_in_time(case)
    assert_a_letter_is_never_a_complete_response(in_time)
    await assert_the_entry_is_the_members_and_only_officers_see_its_recorder(office, case, in_time)
    await assert_the_member_gets_the_scan_and_a_notice_of_each_letter(office, in_time, told)


async def test_a_letter_needs_a_scan_a_possible_day_and_a_case_officer(office):
    case = await Case.open(office)
    assert (await record(case, 0, expect=409))["code"] == "not_served"
    await case.serve()
    for days_ago in (1, -1):
        assert (await record(case, days_ago, expect=422))["code"] == "receipt_out_of_range"
    for more in ({"documents": []}, {"complete": True}, {"action": "withdrawal"}):
        await record(case, 0, expect=422, **more)
    own = await letter(office, 0, action="response")
    await office.unit(C).post(f"{case.path}/incoming-letter", own, 403)

    day = await today_in(office) + timedelta(days=9)
    recorded = await record(case, 0, text=f"{day} 提交整改报告")
    assert recorded["watched_days"] == [], "an officer cannot commit the member"
    assert (await case.deadline("response"))[1] == "running"


async def test_recording_does_not_make_an_officer_one_of_the_members_people(office):
    await set_officer(office, "officer 1", Role.CASE_OFFICER)
    case = await served(office)
    await office.advance_days(1)
    await appoint_representative(office, "officer 1")
    await record(case, 0)
    await case.as_officer(1, "note")
    async with office.database.begin() as tx:
        assert not await tx.value(
            f"SELECT {belongs_to_a_party('o')} FROM matters, officers AS o"
            " WHERE matters.id = :id AND o.subject LIKE '% officer 1'",
            id=case.id,
        )


async def decided_40_days_ago(office):
    """Return a case whose time for an appeal is over. A letter received 35 days ago was in time."""
    case = await Case.open(office)
    await case.decide("circular")
    await office.advance_days(40)
    return case


@pytest.mark.slow
async def test_an_appeal_can_be_recorded_once_and_only_if_it_was_received_in_time(office):
    case = await decided_40_days_ago(office)

    assert (await record(case, 0, RECORDER, APPEAL, 409))["code"] == "term_over"
    await record(case, 35, RECORDER, APPEAL)
    assert (await record(case, 35, RECORDER, APPEAL, 409))["code"] == "done_before"


@pytest.mark.slow
async def test_the_recorder_of_an_appeal_is_reported_to_colleagues_and_cannot_review_it(office):
    case = await decided_40_days_ago(office)

    await record(case, 35, RECORDER, APPEAL)

    assert [one["how"] for one in await office.published_events(CaseDelayed.type)] == [
        "appeal_recorded"
    ]
    assert (await case.assign(RECORDER, "reviewer", 403))["code"] == "took_part"


@pytest.mark.slow
async def test_a_recorded_appeal_leaves_the_member_time_to_add_to_it(office):
    case = await decided_40_days_ago(office)
    await record(case, 35, RECORDER, APPEAL)
    await case.assign(3, "reviewer")

    early = await case.as_officer(3, "reconsideration", UPHELD, 409)
    assert early["code"] == "not_heard_yet"

    await case.do(office.unit(C), "response", COMPLETE_RESPONSE)
    await case.as_officer(3, "reconsideration", UPHELD)


async def assert_a_letter_answers_only_for_a_member_that_was_asked(office, path):
    officer, member = office.officer(), {"member_id": office.units[0]}

    other = await letter(office, 0, member_id=office.units[1])
    assert (await officer.post(f"{path}/incoming-letter", other, 409))["code"] == "not_asked"

    answer = await officer.post(f"{path}/incoming-letter", await letter(office, 20, **member))
    assert (await officer.get(f"{path}/unanswered"))["items"] == []
    return answer


async def assert_only_a_later_letter_answers_a_request_for_more(office, path, answer):
    officer, member = office.officer(), {"member_id": office.units[0]}
    own = f"/v1/assessments/{answer['id']}"
    await officer.post(f"{own}/returning", STATEMENT)

    await officer.post(f"{path}/incoming-letter", await letter(office, 1, **member), 422)
    again = await officer.post(f"{path}/incoming-letter", await letter(office, 0, **member))

    assert (again["id"], again["status"]) == (answer["id"], "answered")
    entries = await docket(office.unit(0), own)
    assert [(one["action"], one["details"].get("is_in_time")) for one in entries] == [
        ("filing", True),
        ("returning", None),
        ("answer", True),
    ]


async def assert_a_closed_inspection_accepts_no_letter(office, path):
    officer, member = office.officer(), {"member_id": office.units[0]}

    await officer.post(f"{path}/closure", STATEMENT)

    await officer.post(f"{path}/incoming-letter", await letter(office, 0, **member), 409)


async def test_a_member_can_answer_an_open_inspection_by_letter(office):
    audience = {"kind": "members", "members": [office.units[0]]}
    asked = {**STATEMENT, "provisions": ["art_13"], "audience": audience}
    path = f"/v1/inspections/{(await office.officer().post('/v1/inspections', asked, 201))['id']}"
    await office.advance_days(40)  # past the deadline, which a letter of 20 days ago has met

    answer = await assert_a_letter_answers_only_for_a_member_that_was_asked(office, path)
    await assert_only_a_later_letter_answers_a_request_for_more(office, path, answer)
    await assert_a_closed_inspection_accepts_no_letter(office, path)


async def test_only_the_members_own_deadline_is_announced_to_it_as_missed(office):
    case = await served(office)
    await office.advance_days(120)
    actions = [one["action"] for one in await docket(office.unit(C), case.path)]
    steps = [one["step"] for one in await office.published_events(MatterStepNamed.type)]
    assert (actions.count("missed"), steps.count("missed")) == (2, 1)


async def letter_fields(office, text="不服处理决定。"):
    return {
        "received_on": str(await today_in(office)),
        "text": text,
        "documents": ("来函.pdf", b"%PDF-scan"),
    }


async def letter_form_of_a_reopened_case(office):
    """Reopen a case whose cancellation takes effect in three days, and return the path of its form for letters."""
    case = await served(office)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", {**FINDINGS, "intended": "cancellation"})
    await office.advance_days(20)
    await case.assign(2, "decider")
    day = await today_in(office) + timedelta(days=3)
    expulsion = {**STATEMENT, "measure": "cancellation", "effective_on": str(day)}
    await case.as_officer(2, "decision", expulsion)
    await case.as_officer(1, "reopening")
    return f"{case.path}/incoming-letter"


@pytest.mark.slow
async def test_the_officer_must_choose_whether_a_letter_in_a_reopened_case_is_an_appeal(
    office, pages
):
    path, fields = await letter_form_of_a_reopened_case(office), await letter_fields(office)

    assert (await pages.submit(OFFICER, path, fields)).status_code == 422, "nothing is preselected"


@pytest.mark.slow
async def test_a_letter_in_a_reopened_case_stays_the_cancellation_only_as_an_appeal(office, pages):
    path, fields = await letter_form_of_a_reopened_case(office), await letter_fields(office)

    await pages.complete(OFFICER, path, {**fields, "action": "response"})
    assert await office.published_events(CancellationStayed.type) == []

    await pages.complete(OFFICER, path, {**fields, "action": APPEAL})
    assert len(await office.published_events(CancellationStayed.type)) == 1


@pytest.mark.slow
async def test_the_form_for_letters_offers_no_second_appeal(office, pages):
    path, fields = await letter_form_of_a_reopened_case(office), await letter_fields(office)

    await pages.complete(OFFICER, path, {**fields, "action": APPEAL})

    assert 'name="action"' not in await pages.open(OFFICER, path)


@pytest.mark.slow
async def test_the_form_does_not_offer_an_appeal_that_has_been_used(office, pages):
    case = await Case.open(office)
    await case.decide("circular")
    await case.do(case.unit, APPEAL)
    await office.advance_days(40)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", UPHELD)
    assert "incoming-letter" not in await pages.open(OFFICER, case.path)

    await case.as_officer(1, "reopening")
    assert 'name="action"' not in await pages.open(OFFICER, f"{case.path}/incoming-letter")


async def reported_case(office):
    """Return a served case, and a defence that names its reporter and another member."""
    allegation = {**CONDUCT, "citation": "第十三条"}
    body = {**STATEMENT, "respondent": office.units[C], "allegations": [allegation]}
    report = await office.unit(0).post("/v1/reports", body, 201)
    case = await Case.open(office, source_id=report["id"])
    await case.serve()
    names = "、".join(f"示例{unit[-4:]}公司" for unit in office.units[:2])
    return case, f"{names}也使用这些数据。"


async def test_a_verbatim_letter_can_name_the_reporter_and_looks_like_any_other(office):
    case, defence = await reported_case(office)
    assert (await record(case, 0, expect=422, text=defence))["code"] == "names_secret_unit"

    await record(case, 0)
    await record(case, 0, text=defence, is_verbatim=True)
    *_, ordinary, confirmed = await docket(case.unit, case.path)
    assert confirmed["text"] == defence
    assert confirmed["details"] == ordinary["details"]
    assert confirmed["number"] == ordinary["number"] + 1

    scan = {"id": confirmed["documents"][0]["id"], "title": defence}
    refused = await record(case, 0, expect=422, documents=[scan], is_verbatim=True)
    assert [error["pointer"] for error in refused["errors"]] == ["/documents/0/title"]


@pytest.mark.slow
async def test_the_form_asks_to_confirm_a_letter_instead_of_removing_a_name(office, pages):
    case, defence = await reported_case(office)
    path = f"{case.path}/incoming-letter"
    blank = await pages.open(OFFICER, path)
    assert "Never remove or change a name" in blank
    assert "is_verbatim" not in blank

    refused = await pages.submit(OFFICER, path, await letter_fields(office, defence))
    assert refused.status_code == 422
    assert "Do not remove the name" in refused.text
    assert "in another way" not in refused.text

    confirmed = await pages.send(OFFICER, HtmlForm(refused), {"is_verbatim": True})
    assert defence in (await pages.follow(OFFICER, confirmed)).text


@pytest.mark.slow
async def test_an_appeal_by_post_removes_the_reviewer_whose_ruling_it_attacks(office):
    case = await Case.open(office)
    await case.decide("circular")
    await case.as_officer(2, "reopening")
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await office.advance_days(31)
    await case.assign(3, "reviewer")
    harsher = {**STATEMENT, "outcome": "replaced", "measure": "cancellation"}
    await case.as_officer(3, "reconsideration", harsher)

    await letters.record_letter(case, APPEAL)

    participants = (await office.officer(RECORDER).get(case.path))["participants"]
    assert "reviewer" not in [one["capacity"] for one in participants if not one["until"]]

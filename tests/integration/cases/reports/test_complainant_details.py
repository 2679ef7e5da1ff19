"""A complainant's account, contact details and files do not reach the respondent by mistake (Art. 22)."""

from typing import Any

import pytest

from deploy.demo.association import CONDUCT
from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import ANY_VERSION, STATEMENT, C, Case
from tests.support.pages.html_form import HtmlForm

ACCOUNT = "tang.w@post.example"
MOBILE, HOTLINE = "13800138000", "4001234567"
PDF = b"%PDF-1.7 /Author (Cheng Siyuan)"
OFFICER = ("officer 1", Role.CASE_OFFICER)


@pytest.fixture
def citizen(office: CaseOffice) -> Caller:
    return office.app.as_(ACCOUNT)


def alleging(facts: str) -> list[dict[str, Any]]:
    return [{**CONDUCT, "citation": "第十三条", "facts": facts}]


async def case_from(office: CaseOffice, report: str, facts: str = "发送广告。") -> Case:
    opening = {**STATEMENT, "allegations": [{**CONDUCT, "facts": facts}]}
    opened = await office.officer(5).post(f"{report}/opening", opening, headers=ANY_VERSION)
    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")
    await case.assign(1, "investigator")
    return case


async def attachment(caller: Caller, title: str, content: bytes = PDF) -> dict[str, str]:
    uploaded = await caller.post("/v1/documents", content=content, expect=201)
    return {"id": uploaded["id"], "title": title}


async def test_the_account_is_refused_and_cannot_be_confirmed(office, citizen):
    facts = f"该公司向{ACCOUNT}发送广告。"
    report = await file_report(office, citizen, allegations=alleging(facts))
    case = await case_from(office, report, facts)

    refused = await case.as_officer(1, "service", expect=422)
    assert (refused["code"], refused["names"]) == ("names_secret_unit", [ACCOUNT])
    await case.as_officer(1, "service", {**STATEMENT, "confirmed_disclosures": [ACCOUNT]}, 422)


async def test_a_sender_is_refused_without_the_recorded_title(office):
    sender = {"name": "唐文博先生", "postal_address": "示例街1号"}
    report = await file_report(office, office.officer(), sender=sender)
    case = await case_from(office, report, "该公司多次致电唐文博。")

    assert (await case.as_officer(1, "service", expect=422))["names"] == ["唐文博"]


@pytest.mark.parametrize("place", ["facts", "text", "addition", "postal address"])
async def test_a_phone_number_is_refused_wherever_the_complainant_gave_it(office, citizen, place):
    typed = f"手机{MOBILE}"
    fields = {
        "facts": {"allegations": alleging(typed)},
        "text": {"text": typed},
        "postal address": {
            "sender": {"name": "王芳", "postal_address": f"{typed}\n{'示例街' * 9}"}
        },
    }.get(place, {})
    report = await file_report(
        office, office.officer() if "sender" in fields else citizen, **fields
    )
    if place == "addition":
        await citizen.post(f"{report}/response", {"text": typed})
    case = await case_from(office, report, "向138 0013 8000发送广告。")

    refused = await case.as_officer(1, "service", expect=422)

    assert (refused["reason"], refused["unconfirmed"]) == ("contact_detail", [MOBILE])
    assert [error["pointer"] for error in refused["errors"]] == ["/allegations/0/facts"]


async def test_a_confirmation_covers_only_its_own_detail(office, citizen):
    case = await case_from(office, await file_report(office, citizen, text=f"{HOTLINE}，{MOBILE}"))
    service = {"text": f"{HOTLINE}致电{MOBILE}。", "confirmed_disclosures": [HOTLINE]}

    assert (await case.as_officer(1, "service", service, 422))["unconfirmed"] == [MOBILE]


async def test_a_confirmed_detail_is_served_and_the_docket_does_not_show_the_confirmation(
    office, citizen
):
    case = await case_from(office, await file_report(office, citizen, text=f"{HOTLINE}无人接听"))
    await case.as_officer(1, "service")

    await case.as_officer(1, "service", {"text": HOTLINE, "confirmed_disclosures": [HOTLINE]})

    *_, ordinary, confirmed = (await office.officer(1).get(f"{case.path}/docket"))["items"]
    assert (confirmed["text"], confirmed["details"]) == (HOTLINE, ordinary["details"])


@pytest.mark.slow
async def test_a_result_and_its_correction_need_the_confirmation_too(office, citizen):
    case = await case_from(office, await file_report(office, citizen, text=HOTLINE))
    await case.as_officer(1, "service")
    await case.as_officer(2, "discontinuance")
    result = {"text": {"zh": f"{HOTLINE}可以接通。"}}

    for action in ("publication", "addendum"):
        await case.as_officer(2, action, result, 422)
        await case.as_officer(2, action, {**result, "confirmed_disclosures": [HOTLINE]})


async def test_the_complainant_can_be_asked_about_their_own_details_and_files(office, citizen):
    file = await attachment(citizen, "合同.pdf")
    report = await file_report(office, citizen, text=MOBILE, documents=[file])
    await case_from(office, report)

    question = {"text": f"{ACCOUNT}和{MOBILE}是您的吗？", "documents": [file]}
    await office.officer().post(f"{report}/question", question, expect=200)


async def test_the_details_in_a_self_report_are_no_secret_from_the_member(office):
    case = await case_from(office, await file_report(office, office.unit(C), text=HOTLINE), HOTLINE)

    await case.as_officer(1, "service", expect=200)


async def test_the_reasons_for_joining_cannot_reveal_another_private_complainant(office, citizen):
    case = await case_from(office, await file_report(office, citizen))
    other = await file_report(office, office.unit(0))
    joining = {"text": f"与{ACCOUNT}的投诉相同。", "case_id": case.id}

    await office.officer().post(f"{other}/joining", joining, expect=422, headers=ANY_VERSION)


async def test_the_reason_for_an_erasure_cannot_reveal_a_private_complainant(office, citizen):
    case = await case_from(office, await file_report(office, citizen, text=MOBILE))
    file = await attachment(office.officer(1), "截图")
    await case.as_officer(1, "service", {**STATEMENT, "documents": [file]})

    for secret in (ACCOUNT, MOBILE):
        reason = {"reason": f"应{secret}请求。"}
        await office.officer(1).post(f"/v1/documents/{file['id']}/erasure", reason, expect=422)


async def test_a_renamed_copy_of_a_complainants_file_needs_a_confirmation(office, citizen):
    report = await file_report(office, citizen, documents=[await attachment(citizen, "合同.pdf")])
    case = await case_from(office, report)
    own = await attachment(office.officer(1), "材料一.pdf", b"%PDF-1.7 of the office")
    copy = await attachment(office.officer(1), "材料二.pdf")
    service = {**STATEMENT, "documents": [own, copy]}

    refused = await case.as_officer(1, "service", service, 422)
    assert (refused["reason"], refused["unconfirmed"]) == ("complainant_file", [copy["id"]])

    await case.as_officer(1, "service", {**service, "confirmed_disclosures": [copy["id"]]})
    assert (await case.unit.request("GET", f"/v1/documents/{copy['id']}")).content == PDF


async def test_a_case_from_a_withdrawn_complaint_keeps_the_check(office, citizen):
    report = await file_report(office, citizen)
    await citizen.post(f"{report}/withdrawal", STATEMENT)
    case = await Case.open(office, source_id=report.rpartition("/")[2])
    await case.assign(1, "investigator")

    await case.as_officer(1, "service", {"text": f"据{ACCOUNT}反映。"}, 422)


async def test_the_opening_form_shows_the_complaint_beside_an_empty_field(office, citizen, pages):
    report = await file_report(office, citizen, allegations=alleging("我叫王小明。"))

    form = await pages.open_form(OFFICER, f"{report}/opening")

    assert form.values["allegations-0-facts"] == [""]
    assert form.values["allegations-0-from_on"] == [CONDUCT["from_on"]]
    assert "我叫王小明。" in await pages.text(OFFICER, f"{report}/opening")


@pytest.mark.slow
async def test_the_form_asks_about_each_detail_and_file_only_after_a_refusal(
    office, citizen, pages
):
    file = await attachment(citizen, "合同.pdf")
    case = await case_from(
        office, await file_report(office, citizen, text=HOTLINE, documents=[file])
    )
    blank = await pages.open_form(OFFICER, f"{case.path}/service")
    assert "confirmed_disclosures" not in blank.names

    asked = await pages.send(OFFICER, blank, {"text": HOTLINE, "documents": ("材料二.pdf", PDF)})
    assert f"{HOTLINE} does not reveal the complainant" in asked.text

    asked = await pages.send(OFFICER, HtmlForm(asked), {"confirmed_disclosures": HOTLINE})
    assert "Pass on 材料二.pdf, which is the complainant’s own file" in asked.text

    form = HtmlForm(asked)
    ticked = [*form.values["confirmed_disclosures"], form.values["documents"][0].split()[0]]
    assert (await pages.send(OFFICER, form, {"confirmed_disclosures": ticked})).status_code == 303

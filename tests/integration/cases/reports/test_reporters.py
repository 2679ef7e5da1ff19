"""Communication between the organ and a reporter about a report (Art. 22)."""

from typing import NamedTuple

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import advance_and_list_reminders
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import ANY_VERSION, STATEMENT, C, Case

A, B = range(2)
SENDER = {"name": "王芳", "postal_address": "示例街1号"}


class Exchange(NamedTuple):
    """The paths of a report and of its reporter's evidence, and the case that was opened on the report."""

    report: str
    evidence: str
    case: Case


@pytest_asyncio.fixture(loop_scope="session")
async def exchange(office: CaseOffice) -> Exchange:
    """A reports C, and answers a question with evidence. The organ opens a case and asks again."""
    reporter, officer = office.unit(A), office.officer(1)
    path = await file_report(office, reporter)

    await officer.post(f"{path}/question", {"text": "何时发生？"})
    evidence = await reporter.post("/v1/documents", content=b"%PDF-1.7 log", expect=201)
    answer = {"text": "五月。", "documents": [{"id": evidence["id"], "title": "日志"}]}
    await reporter.post(f"{path}/response", answer)
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await officer.post(f"{path}/opening", opening, headers=ANY_VERSION)
    await officer.post(f"{path}/question", {"text": "还有其他记录吗？"})

    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")
    return Exchange(path, f"/v1/documents/{evidence['id']}", case)


async def test_the_organ_can_question_the_reporter_before_and_after_opening_a_case(
    office: CaseOffice, exchange: Exchange
) -> None:
    docket = (await office.officer(1).get(f"{exchange.report}/docket"))["items"]

    actions = [entry["action"] for entry in docket]
    assert actions == ["filing", "question", "response", "opening", "question"]


async def test_other_members_and_the_authority_cannot_read_a_report_or_its_evidence(
    office: CaseOffice, exchange: Exchange
) -> None:
    for other in (office.unit(B), office.unit(C), office.app.as_("authority", Role.AUTHORITY)):
        assert (await other.request("GET", exchange.report)).status_code == 404
        assert (await other.request("GET", exchange.evidence)).status_code == 404


@pytest.mark.slow
async def test_the_answer_to_the_reporter_cites_the_result(
    office: CaseOffice, exchange: Exchange
) -> None:
    await exchange.case.decide("circular")

    result = await exchange.case.publish()

    last = (await office.unit(A).get(f"{exchange.report}/docket"))["items"][-1]
    assert (last["action"], last["details"]) == (
        "answer",
        {"result": result["number"], "verdict": "breach"}
        | {"provisions": result["provisions"], "measure": "circular"},
    )


async def test_question_is_rejected_if_the_report_has_no_reporter(office: CaseOffice) -> None:
    """An officer has recorded the report from the press, so there is no reporter to ask."""
    path = await file_report(office, office.officer())
    assert (await office.officer().post(f"{path}/response", STATEMENT, expect=403))[
        "code"
    ] == "wrong_capacity"
    refused = await office.officer().post(f"{path}/question", STATEMENT, expect=409)
    assert refused["code"] == "nobody_to_ask"


async def test_a_question_must_not_name_another_reporter(office: CaseOffice) -> None:
    path, other = (
        await file_report(office, office.unit(A)),
        await file_report(office, office.unit(B)),
    )
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await office.officer().post(f"{path}/opening", opening, headers=ANY_VERSION)
    joining = {**STATEMENT, "case_id": opened["case_id"]}
    await office.officer().post(f"{other}/joining", joining, headers=ANY_VERSION)
    named = {"text": f"{office.units[B]}也反映了此事。"}
    refused = await office.officer().post(f"{path}/question", named, expect=422)
    assert refused["code"] == "names_secret_unit"


async def test_result_about_an_abusive_report_cannot_name_the_reported_unit(
    office: CaseOffice,
) -> None:
    report = await file_report(office, office.unit(A))
    case = await Case.open(office, respondent=A, source_id=report.rpartition("/")[2])
    case.unit = office.unit(A)
    await case.decide("circular")
    named = {"text": {"zh": f"滥用举报，举报{office.units[C]}。"}}
    refused = await case.as_officer(5, "publication", named, expect=422)
    assert refused["code"] == "names_secret_unit"
    assert (await case.publish("滥用举报。"))["member_id"] == office.units[A]


async def test_refused_postal_report_has_no_objection_period_and_reminds_until_posted(
    office: CaseOffice,
) -> None:
    officer = office.officer()
    path = await file_report(office, officer, sender=SENDER)
    refused = await officer.post(f"{path}/refusal", STATEMENT, headers=ANY_VERSION)
    assert [term["rule"] for term in refused["deadlines"]] == ["violation.screening_term"]
    assert max(await advance_and_list_reminders(office, 15)) > 7
    for number in (1, 2):
        await officer.post(f"{path}/letters/{number}/posting")
    assert await advance_and_list_reminders(office, 15) == []

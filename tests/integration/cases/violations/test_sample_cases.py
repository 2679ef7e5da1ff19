"""Cases from other self-regulatory bodies, adapted with fictional companies (Art. 22, 23).

The association has only two measures. A correction, audit or refund ordered by another body is modeled as a watched
day.
"""

from datetime import date, timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT, finding
from deploy.demo.caller import Caller
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import advance_and_list_reminders
from tests.support.cases.violation_case import (
    ANY_VERSION,
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)

pytestmark = pytest.mark.slow

RIVAL, OTHER = 0, 1
TWO_CLAUSES = [{**CONDUCT, "provision": "art_9"}, CONDUCT]


async def complaint(office: CaseOffice, by: Caller, about: int = C, **more: Any) -> str:
    """File a report and return its path."""
    cited = [{**CONDUCT, "citation": "第十三条"}]
    body = {**STATEMENT, "respondent": office.units[about], "allegations": cited, **more}
    return f"/v1/reports/{(await by.post('/v1/reports', body, expect=201))['id']}"


async def case_from(office: CaseOffice, report: str, *alleged: Any, about: int = C) -> Case:
    opening = {**STATEMENT, "allegations": alleged or [CONDUCT]}
    opened = await office.officer(5).post(f"{report}/opening", opening, headers=ANY_VERSION)
    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")
    case.unit = office.unit(about)
    return case


async def decide_and_publish(
    case: Case, *found: Any, answer: str = "说明。", **decision: Any
) -> Any:
    """Run the case through to publication, with immediate responses from the company, and return the result."""
    await case.serve()
    await case.do(case.unit, "response", {**COMPLETE_RESPONSE, "text": answer})
    await case.as_officer(1, "findings", {**FINDINGS, "findings": found or [finding(1)]})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    await case.as_officer(2, "decision", {**DECISION, **decision})
    return await case.publish()


def breaches(result: Any) -> list[bool]:
    return [one["is_breach"] for one in result["findings"]]


async def answers(reader: Caller, report: str) -> list[str]:
    docket = await reader.list_all(f"{report}/docket")
    return [entry["details"]["verdict"] for entry in docket if entry["action"] == "answer"]


async def in_days(office: CaseOffice, days: int) -> date:
    async with office.database.begin() as tx:
        return tx.today + timedelta(days=days)


async def to_do(caller: Caller) -> list[str]:
    """Return the last word of each watched day in the caller's agenda."""
    items = (await caller.get("/v1/cases-agenda?mine=true&overdue=true&days=366"))["items"]
    return [due["title_zh"].split()[-1] for due in items if due["rule"] == "watched_day"]


async def review_watched_day(
    case: Case, by: Caller, line: int = 0, *, is_done: bool = True
) -> None:
    id = (await by.get(case.path))["watched_days"][line]["id"]
    await case.do(by, "review", {**STATEMENT, "watched_day": id, "is_done": is_done})


async def test_three_of_eight_claims_in_an_advertisement_mislead(office: CaseOffice) -> None:
    """Two rivals complain about Swift Broadband. The investigator upholds four points, and the decider drops one."""
    reports = [await complaint(office, office.unit(place)) for place in (RIVAL, OTHER)]
    claims = [{**CONDUCT, "facts": f"第{number}项宣传。"} for number in range(1, 9)]
    case = await case_from(office, reports[0], *claims)
    joining = {**STATEMENT, "case_id": case.id}
    await office.officer(5).post(f"{reports[1]}/joining", joining, headers=ANY_VERSION)
    found = [finding(number, breach=number <= 4) for number in range(1, 9)]
    result = await decide_and_publish(case, *found, findings=[finding(2, verified=False)])
    assert breaches(result) == [True, False, True, True, False, False, False, False]
    for place, report in enumerate(reports):
        assert await answers(office.unit(place), report) == ["breach"]


async def test_a_paper_prints_its_correction_late_and_too_small(office: CaseOffice) -> None:
    """The Harbour Post must correct an article. It misses the deadline, and only its second attempt is accepted."""
    case, day = await Case.open(office), await in_days(office, 8)
    await decide_and_publish(case, text=f"报道失实。\n{day} correction")
    assert await to_do(case.unit) == ["correction"]
    await advance_and_list_reminders(office, 9)
    news = await office.published_events("cases.matter.updated.v1")
    assert [event["due_on"] for event in news].count(str(day)) == 3
    assert (await case.unit.get(case.path))["watched_days"][0]["status"] == "overdue"
    for is_good in (False, True):
        await review_watched_day(case, case.unit)
        assert await to_do(case.unit) == ["correction"]
        await review_watched_day(case, office.officer(2), is_done=is_good)
    assert await to_do(case.unit) == []


async def cleared_on_two_clauses(office: CaseOffice) -> tuple[Case, str, Any]:
    """Clear Pine Pharma of a rival's complaint. Return the case, the report's path and the result."""
    report = await complaint(office, office.unit(RIVAL))
    case = await case_from(office, report, *TWO_CLAUSES)
    cleared = await decide_and_publish(
        case, finding(1, breach=False), finding(2, breach=False), measure=None
    )
    return case, report, cleared


async def test_a_complainant_cannot_appeal_against_a_clearance(office: CaseOffice) -> None:
    case, _, _ = await cleared_on_two_clauses(office)
    rival = office.unit(RIVAL)

    await case.do(rival, "reconsideration-request", COMPLETE_RESPONSE, expect=404)


BREACH_OF_THE_SECOND_CLAUSE = {**DECISION, "outcome": "replaced", "findings": [finding(2)]}


async def reopen(case: Case) -> None:
    await case.as_officer(4, "reopening", {"text": "第二项证据被忽略。"})
    await case.assign(3, "reviewer")


async def reverse_the_clearance(case: Case) -> Any:
    """Reopen the case, hear the respondent and find a breach. Return the new result."""
    await reopen(case)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(3, "reconsideration", BREACH_OF_THE_SECOND_CLAUSE)
    return await case.publish(by=3)


async def test_a_clearance_cannot_be_reversed_without_a_new_hearing(office: CaseOffice) -> None:
    case, _, _ = await cleared_on_two_clauses(office)
    await reopen(case)

    refused = await case.as_officer(3, "reconsideration", BREACH_OF_THE_SECOND_CLAUSE, 409)

    assert refused["code"] == "not_heard_yet"


async def test_the_result_names_the_company_and_its_breach_once_a_clearance_is_reversed(
    office: CaseOffice,
) -> None:
    case, _, cleared = await cleared_on_two_clauses(office)
    assert cleared["member_id"] is None
    assert breaches(cleared) == [False, False]

    result = await reverse_the_clearance(case)

    assert result["member_id"] == office.units[C]
    assert breaches(result) == [False, True]


async def test_the_complainant_gets_a_second_answer_when_a_clearance_is_reversed(
    office: CaseOffice,
) -> None:
    case, report, _ = await cleared_on_two_clauses(office)

    await reverse_the_clearance(case)

    assert await answers(office.unit(RIVAL), report) == ["cleared", "breach"]


async def test_three_sites_carry_one_story_and_each_gets_its_own_ruling(office: CaseOffice) -> None:
    """A reader complains about each of them. No site reads the case of another."""
    reader, sites = office.app.as_("a reader"), {2: True, 3: True, 4: False}
    for site, is_breach in sites.items():
        report = await complaint(office, reader, site)
        case = await case_from(office, report, about=site)
        measure = "circular" if is_breach else None
        result = await decide_and_publish(case, finding(1, breach=is_breach), measure=measure)
        assert result["member_id"] == (office.units[site] if is_breach else None)
        assert await answers(reader, report) == ["breach" if is_breach else "cleared"]
    for site in sites:
        assert len(await office.unit(site).list_all("/v1/violation-cases")) == 1


@pytest_asyncio.fixture(loop_scope="session")
async def employee_and_self_report(office: CaseOffice) -> dict[Caller, str]:
    """The paths of two reports about Pine Pharma, by author: first an employee's, then the company's own."""
    employee, company = office.app.as_("chen@home.example"), office.unit(C)
    return {author: await complaint(office, author) for author in (employee, company)}


async def ask_reporter(office: CaseOffice, report: str) -> None:
    await office.officer(5).post(f"{report}/question", {"text": "有书面记录吗？"})


async def respond_with_a_file(author: Caller, report: str) -> None:
    proof = await author.post("/v1/documents", content=report.encode(), expect=201)
    response = {**STATEMENT, "documents": [{"id": proof["id"], "title": "邮件"}]}
    await author.post(f"{report}/response", response)


async def question_and_decide_in_one_case(office: CaseOffice, reports: dict[Caller, str]) -> Case:
    """Ask both reporters a question, join the second report to the case of the first, and publish a breach."""
    for author, report in reports.items():
        await ask_reporter(office, report)
        await respond_with_a_file(author, report)

    first, second = reports.values()
    case = await case_from(office, first)
    joining = {**STATEMENT, "case_id": case.id}
    await office.officer(5).post(f"{second}/joining", joining, headers=ANY_VERSION)
    await decide_and_publish(case)
    return case


async def test_an_employee_and_a_self_reporting_company_can_each_respond_to_a_question(
    office: CaseOffice, employee_and_self_report: dict[Caller, str]
) -> None:
    for author, report in employee_and_self_report.items():
        await ask_reporter(office, report)

        assert (await author.get(report))["next_action"] == "response"
        await respond_with_a_file(author, report)


async def test_an_employee_and_a_self_reporting_company_both_get_the_verdict_of_one_case(
    office: CaseOffice, employee_and_self_report: dict[Caller, str]
) -> None:
    await question_and_decide_in_one_case(office, employee_and_self_report)

    for author, report in employee_and_self_report.items():
        assert await answers(author, report) == ["breach"]


async def test_a_reporting_employee_gets_one_email_each_for_receipt_question_and_verdict(
    office: CaseOffice, employee_and_self_report: dict[Caller, str]
) -> None:
    await question_and_decide_in_one_case(office, employee_and_self_report)

    emails = await office.published_events("cases.matter.reporter_addressed.v1")
    assert [event["email"] for event in emails] == ["chen@home.example"] * 3


async def test_a_self_reporting_company_never_learns_of_its_employees_report_in_the_same_case(
    office: CaseOffice, employee_and_self_report: dict[Caller, str]
) -> None:
    employees_report, _ = employee_and_self_report.values()
    company = office.unit(C)

    case = await question_and_decide_in_one_case(office, employee_and_self_report)

    await company.get(employees_report, expect=404)
    assert "chen@" not in str(await company.list_all(f"{case.path}/docket"))


async def test_a_result_about_a_vexatious_complaint_does_not_name_its_victim(
    office: CaseOffice,
) -> None:
    """Maple Labs complains only to harm a rival, and becomes the respondent itself."""
    report = await complaint(office, office.unit(C), RIVAL)
    await office.officer(5).post(f"{report}/refusal", STATEMENT, headers=ANY_VERSION)
    case = await Case.open(office, source_id=report.rpartition("/")[2])
    assert (await decide_and_publish(case))["member_id"] == office.units[C]
    named = {"text": {"zh": f"恶意举报{office.units[RIVAL]}。"}}
    assert (await case.as_officer(2, "addendum", named, 422))["code"] == "names_secret_unit"


async def test_one_report_leads_to_cases_against_a_firm_and_its_sister(office: CaseOffice) -> None:
    """Both Granite companies promise to improve their controls, and are judged on the same day."""
    rival, day = office.unit(RIVAL), await in_days(office, 180)
    report = await complaint(office, rival)
    first = await case_from(office, report)
    second = await Case.open(office, OTHER, source_id=report.rpartition("/")[2])
    second.unit = office.unit(OTHER)
    results = [await decide_and_publish(case, answer=f"{day} controls") for case in (first, second)]
    assert [one["member_id"] for one in results] == [office.units[C], office.units[OTHER]]
    await review_watched_day(first, office.officer(1))
    assert (await to_do(first.unit), await to_do(second.unit)) == ([], ["controls"])
    await second.unit.get(first.path, expect=404)
    assert await answers(rival, report) == ["breach"]


async def test_withdrawn_complaint_does_not_clear_the_respondent(office: CaseOffice) -> None:
    """Two companies settle. The published result has no findings and names no unit."""
    report = await complaint(office, office.unit(RIVAL))
    case = await case_from(office, report)
    await case.serve()
    await office.unit(RIVAL).post(f"{report}/withdrawal", STATEMENT, headers=ANY_VERSION)
    await case.as_officer(2, "discontinuance", {"text": "双方和解。"})
    result = await case.publish()
    assert (result["verdict"], result["findings"]) == ("discontinued", [])
    assert result["member_id"] is None


async def test_two_audits_stay_on_the_agenda_long_after_the_case(office: CaseOffice) -> None:
    """Northlight Medical is audited twice. It fails the first audit, which is rescheduled."""
    case, officer = await Case.open(office), office.officer(2)
    first, second, again = [await in_days(office, days) for days in (90, 270, 150)]
    await decide_and_publish(case, text=f"接受审计：\n1. {first} spring\n2. {second} autumn")
    await office.execute("UPDATE test_clock SET advance = advance + interval '91 days'")
    id = (await officer.get(case.path))["watched_days"][0]["id"]
    failed = {"watched_day": id, "is_done": True, "text": f"审计未通过。\n{again} summer"}
    await case.do(officer, "review", failed)
    for caller in (case.unit, office.officer(1)):
        assert await to_do(caller) == ["summer", "autumn"]


async def appeal_before_three_experts(office: CaseOffice) -> Case:
    """Kestrel Domains appeals against two findings. The minutes name the panel, and officer 3 signs for it."""
    case = await Case.open(office, allegations=TWO_CLAUSES)
    await decide_and_publish(case, finding(1), finding(2))
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "session", {"text": "专家组：赵明、钱红、孙立。"})
    return case


async def test_an_appeal_can_drop_one_of_two_findings_and_keep_the_measure(
    office: CaseOffice,
) -> None:
    case = await appeal_before_three_experts(office)

    partly = {**STATEMENT, "outcome": "replaced", "findings": [finding(1, breach=False)]}
    await case.as_officer(3, "reconsideration", partly)
    result = await case.publish(by=3)

    assert result["edition"] == 2
    assert breaches(result) == [False, True]
    assert result["measure"] == "circular"


async def test_the_appellant_reads_the_names_of_the_panel_in_the_minutes(
    office: CaseOffice,
) -> None:
    case = await appeal_before_three_experts(office)

    assert "钱红" in str(await case.unit.list_all(f"{case.path}/docket"))


async def settle_51_complaints(office: CaseOffice) -> tuple[list[Caller], list[str]]:
    """Decide 51 complaints in one case, in which Bluebell Mobile promises a refund. Return customers and reports."""
    customers = [office.app.as_(f"customer {number}") for number in range(51)]
    reports = [await complaint(office, customer) for customer in customers]
    case, officer = await case_from(office, reports[0]), office.officer(5)
    for report in reports[1:]:
        await officer.post(
            f"{report}/joining", {**STATEMENT, "case_id": case.id}, headers=ANY_VERSION
        )

    await decide_and_publish(case, answer=f"{await in_days(office, 30)} refund")
    return customers, reports


@pytest.mark.soak
async def test_each_of_51_complainants_in_one_case_gets_the_verdict_but_reads_no_other_complaint(
    office: CaseOffice,
) -> None:
    customers, reports = await settle_51_complaints(office)

    for customer, report in zip(customers, reports, strict=True):
        assert await answers(customer, report) == ["breach"]
    await customers[0].get(reports[1], expect=404)


@pytest.mark.soak
async def test_a_refund_promised_to_51_complainants_is_one_task_of_the_investigator(
    office: CaseOffice,
) -> None:
    await settle_51_complaints(office)

    assert await to_do(office.officer(1)) == ["refund"]

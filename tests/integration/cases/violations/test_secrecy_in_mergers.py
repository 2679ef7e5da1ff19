"""Complainants stay confidential when cases are merged, or a report moves to another case (Art. 22)."""

from typing import Any

from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import ANY_VERSION, STATEMENT, C, Case

REPORTER = 0
ACCOUNT = "tang.w@post.example"


async def served_case(office: CaseOffice, respondent: int = C, source: str | None = None) -> Case:
    more = {"source_id": source.rpartition("/")[2]} if source else {}
    case = await Case.open(office, respondent, **more)
    case.unit = office.unit(respondent)
    await case.serve()
    return case


async def merge(case: Case, *, into: Case, expect: int = 200, **fields: Any) -> Any:
    return await case.as_officer(1, "joining", {**STATEMENT, "case_id": into.id, **fields}, expect)


async def test_the_reasons_cannot_name_a_complainant_of_the_case_that_continues(office):
    continuing = await served_case(
        office, source=await file_report(office, office.app.as_(ACCOUNT))
    )
    duplicate = await served_case(office)

    refused = await merge(duplicate, into=continuing, text=f"与{ACCOUNT}的投诉相同。", expect=422)

    assert refused["names"] == [ACCOUNT]


async def test_reasons_that_the_member_cannot_read_can_name_that_complainant(office):
    continuing = await served_case(
        office, source=await file_report(office, office.app.as_(ACCOUNT))
    )
    unserved = await Case.open(office)

    await merge(unserved, into=continuing, text=f"与{ACCOUNT}的投诉相同。", expect=200)


async def test_the_member_that_reported_a_merged_cases_source_stays_secret(office):
    report = await file_report(office, office.unit(REPORTER))
    await served_case(office, source=report)  # The report belongs to this case's file.
    continuing = await served_case(office)
    await merge(await served_case(office, source=report), into=continuing)

    service = {"text": f"据{office.units[REPORTER]}反映。"}
    refused = await continuing.as_officer(1, "service", service, 422)

    assert refused["names"] == [office.units[REPORTER]]


async def test_a_result_cannot_name_the_victim_of_a_merged_cases_abusive_report(office):
    report = await file_report(office, office.unit(REPORTER))
    continuing = await Case.open(office, REPORTER)
    continuing.unit = office.unit(REPORTER)
    await merge(
        await Case.open(office, REPORTER, source_id=report.rpartition("/")[2]), into=continuing
    )
    await continuing.decide("circular")

    result = {"text": {"zh": f"滥用举报，举报{office.units[C]}。"}}
    refused = await continuing.as_officer(5, "publication", result, 422)

    assert refused["names"] == [office.units[C]]


async def test_a_reporter_stays_secret_in_the_case_that_its_report_has_left(office):
    first, second = await served_case(office), await Case.open(office)
    report = await file_report(office, office.unit(REPORTER))
    joining = {**STATEMENT, "case_id": first.id}
    await office.officer(3).post(f"{report}/joining", joining, headers=ANY_VERSION)
    await office.unit(REPORTER).post(f"{report}/objection", STATEMENT)
    joining = {**STATEMENT, "case_id": second.id}
    await office.officer(2).post(f"{report}/joining", joining, headers=ANY_VERSION)

    service = {"text": f"据{office.units[REPORTER]}反映。"}
    refused = await first.as_officer(1, "service", service, 422)

    assert refused["names"] == [office.units[REPORTER]]

"""What members and complainants learn when a case is merged or reviewed."""

import pytest

from deploy.demo.association import finding
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.submissions import report_in
from tests.support.cases.violation_case import (
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)

pytestmark = pytest.mark.slow

A = 0
CLEARED = {"outcome": "replaced", "measure": "none", "findings": [{**finding(1), "breach": False}]}


async def merged_case_with_report(office: CaseOffice) -> tuple[str, Case, Case]:
    stage = await report_in(office, "opened")
    merged, other = Case(office, stage.file), await Case.open(office)
    await other.serve()
    await merged.as_officer(1, "joining", {**STATEMENT, "case_id": other.id})
    return stage.path, merged, other


async def test_the_members_page_of_a_merged_case_links_to_the_one_that_continues(
    office: CaseOffice, pages: CasePages
) -> None:
    _report, merged, other = await merged_case_with_report(office)

    assert f"/violation-cases/{other.id}" in await pages.open(C, merged.path)


async def test_a_complainant_does_not_learn_which_case_continues(office: CaseOffice) -> None:
    report, _merged, other = await merged_case_with_report(office)

    assert other.id not in str(await office.unit(A).get(report))


async def report_after_appeal(office: CaseOffice, ruling: dict[str, object]) -> str:
    """Publish a reprimand, decide the member's appeal, and return the path of A's report."""
    stage = await report_in(office, "opened")
    case = Case(office, stage.file)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.assign(2, "decider")
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(2, "decision", DECISION)
    await case.publish()

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {**STATEMENT, **ruling})
    return stage.path


@pytest.mark.parametrize(
    ("ruling", "corrections"),
    [
        ({"outcome": "confirmed"}, []),
        ({"outcome": "replaced", "measure": "none"}, [("breach", None)]),
        (CLEARED, [("cleared", None)]),
    ],
)
async def test_the_complainant_learns_at_once_what_a_review_has_lifted(
    office: CaseOffice, ruling, corrections
) -> None:
    report = await report_after_appeal(office, ruling)

    docket = await office.unit(A).list_all(f"{report}/docket")

    answers = [entry["details"] for entry in docket if entry["action"] == "answer"]
    told = [(answer["verdict"], answer.get("measure")) for answer in answers]
    assert told == [("breach", "circular"), *corrections]


async def test_the_complainants_page_names_no_breach_after_a_won_appeal(
    office: CaseOffice, pages: CasePages
) -> None:
    page = await pages.text(A, await report_after_appeal(office, CLEARED))

    assert "found no breach" in page
    assert "broke the convention" not in page

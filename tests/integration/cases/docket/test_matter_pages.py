"""The information and forms that the pages of a matter show to each participant."""

from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT, TEXT
from services.cases.docket.domain.document import MAX_DOCUMENT_BYTES
from shared.kernel.actor import Role
from shared.kernel.ids import short_id
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import (
    ANY_VERSION,
    COMPLETE_RESPONSE,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)
from tests.support.pages.html_form import HtmlForm

pytestmark = pytest.mark.slow

A, B = 0, 1
LATER = "UPDATE test_clock SET advance = advance + interval '%d days'"
AUTHORITY, OFFICER = ("authority", Role.AUTHORITY), ("officer 4", Role.CASE_OFFICER)
MEDIATOR = ("a mediator", Role.MEDIATOR)
CLAIM = "抓取数据"


def a_report(office: CaseOffice) -> dict[str, Any]:
    conduct = {**CONDUCT, "citation": "第十三条"}
    return {"respondent": office.units[C], "text": TEXT, "allegations": [conduct]}


async def test_authority_can_file_a_report_and_read_the_answer(
    office: CaseOffice, pages: CasePages
) -> None:
    await office.unit(A).post("/v1/reports", a_report(office), expect=201)
    authority = office.app.as_(*AUTHORITY)
    filed = await authority.post("/v1/reports", a_report(office), expect=201)
    path = f"/v1/reports/{filed['id']}"
    await office.officer().post(f"{path}/refusal", {"text": "已另行处理。"}, headers=ANY_VERSION)
    page = await pages.open(AUTHORITY, path)
    assert "已另行处理。" in page
    assert '"/en/inbox"' not in page  # The authority has no inbox.
    assert '"/en/inbox"' in await pages.open(OFFICER, path)
    assert [report["id"] for report in await authority.list_all("/v1/reports")] == [filed["id"]]
    assert (await authority.post(f"{path}/objection", STATEMENT))["status"] == "contested"
    await office.app.as_("a colleague", Role.AUTHORITY).get(path, expect=404)


async def open_ended_and_foreign_case(office: CaseOffice) -> list[Case]:
    """Return an open and a discontinued case against C, and a case against another unit."""
    heard, ended, _ = cases = [await Case.open(office, unit) for unit in (C, C, B)]
    await heard.serve()
    await heard.do(heard.unit, "response", COMPLETE_RESPONSE)
    await heard.as_officer(1, "findings", FINDINGS)
    await ended.as_officer(2, "discontinuance")
    return cases


async def shown(pages: CasePages, who: Any, path: str, cases: list[Case]) -> list[bool]:
    """Return for each case whether the page mentions it."""
    page = await pages.open(who, path)
    return [case.id in page for case in cases]


async def test_a_report_shows_the_cases_against_its_respondent_only_to_officers(
    office: CaseOffice, pages: CasePages
) -> None:
    cases = await open_ended_and_foreign_case(office)

    filed = await office.unit(A).post("/v1/reports", a_report(office), expect=201)

    path = f"/v1/reports/{filed['id']}"
    assert await shown(pages, OFFICER, path, cases) == [True, True, False]
    assert await shown(pages, A, path, cases) == [False, False, False]


async def test_a_report_or_case_can_join_only_an_open_case_against_the_same_unit(
    office: CaseOffice, pages: CasePages
) -> None:
    _, ended, _ = cases = await open_ended_and_foreign_case(office)
    filed = await office.unit(A).post("/v1/reports", a_report(office), expect=201)
    path = f"/v1/reports/{filed['id']}"

    assert await shown(pages, OFFICER, f"{path}/joining", cases) == [True, False, False]

    second = await Case.open(office)
    assert await shown(pages, OFFICER, f"{second.path}/joining", cases) == [True, False, False]

    dead_end = {**STATEMENT, "case_id": ended.id}
    await office.officer().post(f"{path}/joining", dead_end, expect=422, headers=ANY_VERSION)


async def test_oversized_upload_is_reported_and_other_form_input_is_preserved(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    path = f"{case.path}/response"
    assert f"Up to {MAX_DOCUMENT_BYTES // 2**20} MB at a time" in await pages.open(C, path)
    files = [("scan.pdf", bytes(MAX_DOCUMENT_BYTES + 1)), ("log.txt", b"1")]
    page = await pages.submit(C, path, {"text": "我方否认。", "documents": files})
    assert "scan.pdf is too large" in page.text
    form = HtmlForm(page)
    assert [one.partition(" ")[2] for one in form.values["documents"] if one] == ["log.txt"]
    assert form.values["text"] == ["我方否认。"]


async def test_extension_request_is_offered_once_per_deadline(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)

    async def is_offered() -> bool:
        return "/extension-request" in await pages.open(C, case.path)

    await case.serve()
    assert await is_offered()

    until = date.fromisoformat((await case.deadline("response"))[0]) + timedelta(days=5)
    asked = {**STATEMENT, "deadline": "violation.response_term", "until": str(until)}
    await case.do(case.unit, "extension-request", asked)
    assert not await is_offered()
    refused = await case.do(case.unit, "extension-request", asked, expect=409)
    assert "once per deadline" in refused["detail"]

    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)  # This starts the deadline of the hearing.
    assert await is_offered()


async def refer_to_mediation(office: CaseOffice, claim: str) -> str:
    """File a dispute of A against B, let both consent to mediation, and return its id."""
    filed = {"parties": [office.units[B]], "text": claim}
    id: str = (await office.unit(A).post("/v1/disputes", filed, expect=201))["id"]
    for place in (A, B):
        await office.unit(place).post(f"/v1/disputes/{id}/mediation-consent")
    return id


async def mediators_pages(pages: CasePages, id: str) -> list[str]:
    paths = (f"/v1/disputes/{id}", "/v1/disputes", "/v1/agenda")
    return [await pages.open(MEDIATOR, path) for path in paths]


async def test_a_mediator_sees_only_the_id_of_an_unassigned_dispute(
    office: CaseOffice, pages: CasePages
) -> None:
    own, id = [await refer_to_mediation(office, claim) for claim in ("拖欠费用", CLAIM)]
    await office.app.as_(*MEDIATOR).post(f"/v1/disputes/{own}/assignment", NO_CONFLICT)

    for page in await mediators_pages(pages, id):
        assert CLAIM not in page
        assert short_id(id) in page
    assert CLAIM in await pages.open(B, "/v1/disputes"), "the parties see the claim"


async def test_a_claim_is_shown_to_the_parties_and_the_assigned_mediator(
    office: CaseOffice, pages: CasePages
) -> None:
    id = await refer_to_mediation(office, CLAIM)

    await office.app.as_(*MEDIATOR).post(f"/v1/disputes/{id}/assignment", NO_CONFLICT)

    for page in await mediators_pages(pages, id):
        assert CLAIM in page
        assert short_id(id) in page
    assert CLAIM in await pages.open(B, "/v1/disputes")


async def test_an_empty_form_marks_the_field_that_is_missing(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.assign(1, "investigator")
    investigator = ("officer 1", Role.CASE_OFFICER)
    page = await pages.submit(investigator, f"{case.path}/service", {"text": " "})
    assert page.status_code == 422
    assert '<a href="#text">Message to the member: Fill in this field.</a>' in page.text
    assert HtmlForm(page).invalid == {"text"}


async def advance_without_timers(office: CaseOffice, days: int) -> None:
    await office.open_papers()
    await office.execute(LATER % days)


async def test_reconsideration_and_objection_are_offered_until_their_deadline(
    office: CaseOffice, pages: CasePages
) -> None:
    """The offer ends even if the timer has not run since the deadline."""
    case = await Case.open(office)
    await case.decide("circular")
    await case.publish()
    filed = await office.unit(A).post("/v1/reports", a_report(office), expect=201)
    report = f"/v1/reports/{filed['id']}"
    await office.officer().post(f"{report}/refusal", STATEMENT, headers=ANY_VERSION)

    remedies = []
    for unit, path, action in ((C, case.path, "reconsideration-request"), (A, report, "objection")):
        terms = (await office.unit(unit).get(path))["deadlines"]
        (last_day,) = (term["due_on"] for term in terms if term["status"] == "running")
        remedies.append((date.fromisoformat(last_day), unit, path, action))

    for last_day, unit, path, action in sorted(remedies):
        async with office.database.begin() as tx:
            left = last_day - tx.today
        await advance_without_timers(office, left.days)
        assert f'/{action}"' in await pages.open(unit, path)

        await advance_without_timers(office, 1)
        assert f'/{action}"' not in await pages.open(unit, path)
        late = await office.unit(unit).post(
            f"{path}/{action}", STATEMENT, expect=409, headers=ANY_VERSION
        )
        assert late["code"] == "term_over"


async def test_reconsideration_is_not_offered_without_a_decision(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    await case.as_officer(2, "discontinuance")
    assert "/reconsideration-request" not in await pages.open(C, case.path)

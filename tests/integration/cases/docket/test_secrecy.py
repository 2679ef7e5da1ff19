"""Officers cannot disclose the name of a reporter, or of a unit without an established breach (Art. 22)."""

from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT, finding
from deploy.demo.caller import Caller
from services.cases.handlers import when_identified
from shared.contracts.membership import MemberAcceded
from shared.stores.roster.changes import apply_register_changes
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import ANY_VERSION, COMPLETE_RESPONSE, STATEMENT, Case

A, B, C = range(3)
INVESTIGATOR, DECIDER = 1, 2


async def assert_rejected(caller: Caller, path: str, body: Any, *pointers: str) -> None:
    """Assert that the request is rejected for naming a confidential unit in the fields ``pointers``."""
    refused = await caller.post(path, body, expect=422, headers=ANY_VERSION)
    assert refused["code"] == "names_secret_unit"
    assert [error["pointer"] for error in refused["errors"]] == list(pointers)


def names_of_the_units(office: CaseOffice) -> list[str]:
    """Return the names of the first reporter, the reporter whose report is joined, and the respondent."""
    return [f"示例{office.units[n][-4:]}公司" for n in (A, B, C)]


async def store_the_first_reporters_credit_code(office: CaseOffice) -> None:
    async with office.database.begin() as tx:
        office.register.change_particulars(office.units[A])
        await apply_register_changes(tx, office.register.changes[-1:])
        (told,) = {r for r in office.service.handlers[MemberAcceded] if r.handle is when_identified}
        await told.handle(tx, office.register.changes[:1])


@pytest_asyncio.fixture(loop_scope="session")
async def opened(office: CaseOffice) -> tuple[Case, str]:
    """A case against C, opened on the report of A, and the path of a report of B that is not yet joined."""
    first, _, _ = names_of_the_units(office)
    await store_the_first_reporters_credit_code(office)
    by_a = await file_report(office, office.unit(A))
    by_b = await file_report(office, office.unit(B))

    opening = {"text": f"{first}的举报成立。", "allegations": [CONDUCT]}
    report = await office.officer(INVESTIGATOR).post(
        f"{by_a}/opening", opening, headers=ANY_VERSION
    )
    return Case(office, f"/v1/violation-cases/{report['case_id']}"), by_b


async def join_naming_its_own_reporter(case: Case, report: str) -> None:
    _, joined, _ = names_of_the_units(case.office)
    joining = {"text": f"{joined}的举报并案。", "case_id": case.id}
    await case.office.officer(INVESTIGATOR).post(f"{report}/joining", joining, headers=ANY_VERSION)


@pytest_asyncio.fixture(loop_scope="session")
async def case(opened: tuple[Case, str]) -> Case:
    """An unserved case with two reporters."""
    case, report = opened
    await join_naming_its_own_reporter(case, report)
    return case


@pytest_asyncio.fixture(loop_scope="session")
async def evidence(office: CaseOffice) -> Any:
    return await office.officer(INVESTIGATOR).post("/v1/documents", content=b"1", expect=201)


async def write_a_note_naming_the_reporters(case: Case, expect: int = 200) -> None:
    first, joined, _ = names_of_the_units(case.office)
    await case.as_officer(INVESTIGATOR, "note", {"text": f"{first}和{joined}举报。"}, expect)


async def prepare_the_service(case: Case) -> None:
    """The docket then names both reporters in a note, which must not block later entries."""
    await write_a_note_naming_the_reporters(case)
    await case.assign(INVESTIGATOR, "investigator")


async def serve_naming_only_the_respondent(case: Case, evidence: Any) -> None:
    _, _, respondent = names_of_the_units(case.office)
    documents = [{"id": evidence["id"], "title": "截图"}]
    await case.as_officer(
        INVESTIGATOR, "service", {"text": f"{respondent}：请答复。", "documents": documents}
    )


@pytest_asyncio.fixture(loop_scope="session")
async def served(case: Case, evidence: Any) -> Case:
    """The case, served with the evidence."""
    await prepare_the_service(case)
    await serve_naming_only_the_respondent(case, evidence)
    return case


async def respond_naming_a_reporter(case: Case, expect: int = 200) -> None:
    first, _, _ = names_of_the_units(case.office)
    await case.do(case.unit, "response", {"text": f"是{first}举报的吧？", "complete": True}, expect)


def findings_of_no_breach(reasons: str) -> dict[str, Any]:
    findings = [{**finding(1, breach=False), "reasons": reasons}]
    return {**STATEMENT, "findings": findings, "intended": None}


async def clear_the_respondent(case: Case) -> None:
    """Decide that there was no breach. The decision names the respondent."""
    _, _, respondent = names_of_the_units(case.office)
    await respond_naming_a_reporter(case)
    await case.as_officer(INVESTIGATOR, "findings", findings_of_no_breach("证据不足。"))
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(DECIDER, "decider")
    await case.as_officer(
        DECIDER, "decision", {"text": f"{respondent}未违反公约。", "measure": None}
    )


async def test_the_joining_of_a_report_cannot_name_another_reporter(
    office: CaseOffice, opened: tuple[Case, str]
) -> None:
    case, report = opened
    first, _, _ = names_of_the_units(office)
    joining = {"text": f"与{first}的举报相同。", "case_id": case.id}

    await assert_rejected(office.officer(INVESTIGATOR), f"{report}/joining", joining, "/text")
    await join_naming_its_own_reporter(case, report)


@pytest.mark.slow
async def test_an_internal_note_may_name_the_reporters(case: Case) -> None:
    await write_a_note_naming_the_reporters(case, expect=200)


async def test_served_allegations_cannot_name_a_reporter(
    office: CaseOffice, case: Case, evidence: Any
) -> None:
    """A member id, and a name with a space in a file's title, also count."""
    first, joined, respondent = names_of_the_units(office)
    await prepare_the_service(case)
    service = {
        "text": f"{respondent}：{first}举报你单位。",
        "allegations": [{**CONDUCT, "facts": f"据{office.units[A]}反映"}],
        "documents": [{"id": evidence["id"], "title": f"{joined[:2]} {joined[2:]}截图"}],
    }
    fields = ("/allegations/0/facts", "/text", "/documents/0/title")

    await assert_rejected(office.officer(INVESTIGATOR), f"{case.path}/service", service, *fields)
    await serve_naming_only_the_respondent(case, evidence)


async def test_the_reason_for_erasing_a_served_file_cannot_name_a_reporter(
    office: CaseOffice, served: Case, evidence: Any
) -> None:
    first, _, _ = names_of_the_units(office)
    credit_code = "91110108 qty458n227"  # the first reporter's, in another spelling
    investigator, erasure = office.officer(INVESTIGATOR), f"/v1/documents/{evidence['id']}/erasure"

    for name in (first, credit_code):
        await assert_rejected(investigator, erasure, {"reason": f"应{name}请求。"}, "/reason")


@pytest.mark.slow
async def test_the_respondent_may_name_a_reporter(served: Case) -> None:
    await respond_naming_a_reporter(served, expect=200)


async def test_findings_cannot_name_a_reporter(office: CaseOffice, served: Case) -> None:
    _, joined, _ = names_of_the_units(office)
    await respond_naming_a_reporter(served)
    named = findings_of_no_breach(f"{joined}的证据不足。")

    await assert_rejected(
        office.officer(INVESTIGATOR), f"{served.path}/findings", named, "/findings/0/reasons"
    )
    await served.as_officer(INVESTIGATOR, "findings", findings_of_no_breach("证据不足。"))


async def test_a_result_and_its_addendum_cannot_name_a_cleared_unit(
    office: CaseOffice, served: Case
) -> None:
    _, _, respondent = names_of_the_units(office)
    await clear_the_respondent(served)
    named = {"text": {"zh": f"{respondent}未违反公约。"}}

    for action in ("publication", "addendum"):
        await assert_rejected(office.officer(DECIDER), f"{served.path}/{action}", named, "/text/zh")
        await served.as_officer(DECIDER, action, {"text": {"zh": "未认定违约。"}})

"""Officers cannot disclose the name of a reporter, or of a unit without an established breach (Art. 22)."""

from typing import Any

from deploy.demo.association import CONDUCT, NO_CONFLICT, TEXT, finding
from deploy.demo.caller import Caller
from services.cases.handlers import when_identified
from shared.contracts.membership import MemberAcceded
from shared.stores.roster.changes import apply_register_changes
from tests.support.cases.office import CaseOffice

A, B, C = range(3)
STATEMENT = {"text": "说明。"}
ANY = {"If-Match": "*"}


async def assert_rejected(caller: Caller, path: str, body: Any, *pointers: str) -> None:
    """Assert that the request is rejected for naming a confidential unit in the fields ``pointers``."""
    refused = await caller.post(path, body, expect=422, headers=ANY)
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


async def assert_a_joining_names_no_other_reporter(
    office: CaseOffice, report_id: str, case_id: str
) -> None:
    first, joined, _ = names_of_the_units(office)
    investigator = office.officer(1)
    join, to_case = f"/v1/reports/{report_id}/joining", {"case_id": case_id}

    await assert_rejected(
        investigator, join, {"text": f"与{first}的举报相同。", **to_case}, "/text"
    )
    await investigator.post(join, {"text": f"{joined}的举报并案。", **to_case}, headers=ANY)


async def assert_an_internal_note_may_name_the_reporters(office: CaseOffice, case: str) -> None:
    first, joined, _ = names_of_the_units(office)

    await office.officer(1).post(f"{case}/note", {"text": f"{first}和{joined}举报。"})


async def assert_served_allegations_name_no_reporter(
    office: CaseOffice, case: str, evidence: Any
) -> None:
    """A member id, and a name with a space in a file's title, also count."""
    first, joined, respondent = names_of_the_units(office)
    investigator = office.officer(1)
    await investigator.post(f"{case}/assignment", {"capacity": "investigator", **NO_CONFLICT})
    shown = {"documents": [{"id": evidence["id"], "title": f"{joined[:2]} {joined[2:]}截图"}]}
    facts = [{**CONDUCT, "facts": f"据{office.units[A]}反映"}]

    await assert_rejected(
        investigator,
        f"{case}/service",
        {"text": f"{respondent}：{first}举报你单位。", "allegations": facts, **shown},
        *("/allegations/0/facts", "/text", "/documents/0/title"),
    )

    shown["documents"][0]["title"] = "截图"
    await investigator.post(f"{case}/service", {"text": f"{respondent}：请答复。", **shown})


async def assert_the_reason_for_an_erasure_names_no_reporter(
    office: CaseOffice, evidence: Any
) -> None:
    first, _, _ = names_of_the_units(office)
    credit_code = "91110108 qty458n227"  # the first reporter's, in another spelling
    investigator, erasure = office.officer(1), f"/v1/documents/{evidence['id']}/erasure"

    for name in (first, credit_code):
        await assert_rejected(investigator, erasure, {"reason": f"应{name}请求。"}, "/reason")


async def assert_the_respondent_may_name_a_reporter(office: CaseOffice, case: str) -> None:
    first, _, _ = names_of_the_units(office)

    await office.unit(C).post(
        f"{case}/response", {"text": f"是{first}举报的吧？", "complete": True}
    )


async def assert_findings_name_no_reporter(office: CaseOffice, case: str) -> None:
    _, joined, _ = names_of_the_units(office)
    investigator = office.officer(1)
    made: dict[str, Any] = {"findings": [finding(1, breach=False)], "intended": None}

    made["findings"][0]["reasons"] = f"{joined}的证据不足。"
    await assert_rejected(
        investigator, f"{case}/findings", {**STATEMENT, **made}, "/findings/0/reasons"
    )

    made["findings"][0]["reasons"] = "证据不足。"
    await investigator.post(f"{case}/findings", {**STATEMENT, **made}, headers=ANY)


async def assert_a_result_does_not_name_the_cleared_unit(office: CaseOffice, case: str) -> None:
    _, _, respondent = names_of_the_units(office)
    decider = office.officer(2)
    await office.unit(C).post(f"{case}/response", {**STATEMENT, "complete": True})
    await decider.post(f"{case}/assignment", {"capacity": "decider", **NO_CONFLICT})
    decision = {"text": f"{respondent}未违反公约。", "measure": None}
    await decider.post(f"{case}/decision", decision, headers=ANY)

    for action in ("publication", "addendum"):
        named = {"text": {"zh": f"{respondent}未违反公约。"}}
        await assert_rejected(decider, f"{case}/{action}", named, "/text/zh")
        await decider.post(f"{case}/{action}", {"text": {"zh": "未认定违约。"}}, headers=ANY)


async def test_no_text_names_a_reporter_or_a_cleared_unit(office: CaseOffice) -> None:
    first, _, _ = names_of_the_units(office)
    investigator = office.officer(1)
    await store_the_first_reporters_credit_code(office)
    report = {"respondent": office.units[C], "text": TEXT}
    report["allegations"] = [{**CONDUCT, "citation": "第十三条"}]
    by_a = await office.unit(A).post("/v1/reports", report, expect=201)
    by_b = await office.unit(B).post("/v1/reports", report, expect=201)
    opening = {"text": f"{first}的举报成立。", "allegations": [CONDUCT]}
    opened = await investigator.post(f"/v1/reports/{by_a['id']}/opening", opening, headers=ANY)
    case = f"/v1/violation-cases/{opened['case_id']}"
    evidence = await investigator.post("/v1/documents", content=b"1", expect=201)

    await assert_a_joining_names_no_other_reporter(office, by_b["id"], opened["case_id"])
    await assert_an_internal_note_may_name_the_reporters(office, case)
    await assert_served_allegations_name_no_reporter(office, case, evidence)
    await assert_the_reason_for_an_erasure_names_no_reporter(office, evidence)
    await assert_the_respondent_may_name_a_reporter(office, case)
    await assert_findings_name_no_reporter(office, case)
    await assert_a_result_does_not_name_the_cleared_unit(office, case)

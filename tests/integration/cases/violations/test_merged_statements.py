"""The respondent's statements in a merged case are part of the case that continues."""

from dataclasses import dataclass

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT, NO_CONFLICT
from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.cases.violation_case import (
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)
from tests.support.staff import set_officer

REPORTER = 0
LAWYER = "zhou@law.example"
DEFENCE = "数据来自公开渠道。"


async def served(office, **opening):
    case = await Case.open(office, **opening)
    await case.serve()
    return case


async def merge(case, into):
    await case.as_officer(1, "joining", {**STATEMENT, "case_id": into.id})


async def upload(caller):
    document = await caller.post("/v1/documents", content=b"%PDF-1.7", expect=201)
    return {"id": document["id"], "title": "证据"}


async def can_download(caller, document):
    return (await caller.request("GET", f"/v1/documents/{document['id']}")).is_success


@dataclass
class TwoCases:
    """Two served cases before their merger. The duplicate has three files; the lawyer decides the continuing case."""

    duplicate: Case
    continuing: Case
    lawyer: Caller
    report_path: str
    report_file: dict[str, str]
    note_file: dict[str, str]
    defence_file: dict[str, str]


@pytest_asyncio.fixture(loop_scope="session")
async def cases(office):
    report_file = await upload(office.unit(REPORTER))
    note_file = await upload(office.officer())
    defence_file = await upload(office.unit(C))
    complaint = {
        **STATEMENT,
        "respondent": office.units[C],
        "allegations": [{**CONDUCT, "citation": "第十三条"}],
    }
    report = await office.unit(REPORTER).post("/v1/reports", complaint, 201)
    report_path = f"/v1/reports/{report['id']}"
    evidence = {**STATEMENT, "documents": [report_file]}
    await office.unit(REPORTER).post(f"{report_path}/response", evidence)

    duplicate = await served(office, source_id=report["id"])
    await duplicate.as_officer(1, "note", {**STATEMENT, "documents": [note_file]})
    await duplicate.do(duplicate.unit, "response", {"text": DEFENCE, "documents": [defence_file]})

    continuing = await served(office)
    await set_officer(office, LAWYER, case=continuing.id)
    lawyer = office.app.as_(LAWYER)
    return TwoCases(
        duplicate, continuing, lawyer, report_path, report_file, note_file, defence_file
    )


@pytest.mark.slow
async def test_a_merger_discloses_the_respondents_statements_to_the_external_decider(cases):
    lawyer, path = cases.lawyer, f"{cases.continuing.path}/merged-statements"
    assert not await can_download(lawyer, cases.defence_file)

    await merge(cases.duplicate, into=cases.continuing)

    assert await can_download(lawyer, cases.defence_file)
    assert [statement["entry"]["text"] for statement in await lawyer.list_all(path)] == [DEFENCE]


@pytest.mark.slow
async def test_the_rest_of_a_merged_case_stays_hidden_from_the_external_decider(cases):
    lawyer, duplicate = cases.lawyer, cases.duplicate

    await merge(duplicate, into=cases.continuing)

    assert not await can_download(lawyer, cases.report_file)
    assert not await can_download(lawyer, cases.note_file)
    for hidden in (cases.report_path, duplicate.path, f"{duplicate.path}/docket"):
        await lawyer.get(hidden, expect=404)


@pytest.mark.slow
async def test_the_reporter_cannot_read_the_merged_statements(office, cases):
    await merge(cases.duplicate, into=cases.continuing)

    await office.unit(REPORTER).get(f"{cases.continuing.path}/merged-statements", expect=404)


@pytest.mark.slow
async def test_the_external_decider_loses_access_to_the_merged_statements_at_publication(cases):
    case, lawyer = cases.continuing, cases.lawyer
    path = f"{case.path}/merged-statements"
    await merge(cases.duplicate, into=case)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.do(lawyer, "assignment", {"capacity": "decider", **NO_CONFLICT})
    await case.do(lawyer, "decision", DECISION)

    await case.publish()

    await lawyer.get(path, expect=404)
    assert not await can_download(lawyer, cases.defence_file)


async def chain_of_mergers(office):
    """Return two answered cases, and the case in which both continue after two mergers."""
    first, second, case = [await served(office) for _ in range(3)]
    await first.do(first.unit, "response", {"text": DEFENCE})
    await second.do(second.unit, "response")
    await merge(first, into=second)
    await merge(second, into=case)
    unserved = await Case.open(office)  # The member must not learn of this one.
    await merge(unserved, into=case)
    return first, second, case


async def decide_and_appeal(case):
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    await case.as_officer(2, "decision", DECISION)
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)


@pytest.mark.slow
async def test_the_respondent_reads_its_statements_from_a_chain_of_mergers(office, pages):
    first, second, case = await chain_of_mergers(office)

    assert DEFENCE in await pages.text(C, case.path)
    path = f"{case.path}/merged-statements"
    start = await case.unit.get(f"{path}?limit=1")
    rest = await case.unit.get(f"{path}?limit=1&cursor={start['next_cursor']}")
    statements = start["items"] + rest["items"]
    assert [statement["case_id"] for statement in statements] == [first.id, second.id]


@pytest.mark.slow
async def test_the_forms_for_findings_and_decision_quote_merged_statements(office, pages):
    _, _, case = await chain_of_mergers(office)

    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert DEFENCE in await pages.text(("officer 1", Role.CASE_OFFICER), f"{case.path}/findings")

    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    assert DEFENCE in await pages.text(("officer 2", Role.CASE_OFFICER), f"{case.path}/decision")


@pytest.mark.slow
async def test_a_challenged_reviewer_cannot_read_merged_statements(office):
    _, _, case = await chain_of_mergers(office)
    path = f"{case.path}/merged-statements"
    await decide_and_appeal(case)
    await case.assign(3, "reviewer")

    await case.do(case.unit, "challenge", {**STATEMENT, "capacity": "reviewer"})

    await office.officer(3).get(path, expect=404)


@pytest.mark.slow
async def test_rulings_list_the_merged_cases_whose_statements_they_quote(office):
    first, second, case = await chain_of_mergers(office)

    await decide_and_appeal(case)
    await case.assign(4, "reviewer")
    await case.as_officer(4, "reconsideration", {**STATEMENT, "outcome": "confirmed"})

    docket = await case.unit.list_all(f"{case.path}/docket")
    quoted = {entry["action"]: entry["details"].get("merged_cases") for entry in docket}
    assert quoted["decision"] == quoted["reconsideration"] == [first.id, second.id]

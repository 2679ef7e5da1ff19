"""What the letters of a case rest on: their document numbers (文号), and the state of the case at each entry."""

from datetime import date, timedelta

from shared.kernel.actor import Role
from tests.support.cases.violation_case import (
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    Case,
)


async def serve(case, number, expect=200):
    return await case.as_officer(1, "service", {**STATEMENT, "document_number": number}, expect)


async def suggestion(office, path):
    return (await office.officer().get(f"/v1/{path}/next-document-number"))["document_number"]


async def test_a_letter_cannot_reuse_a_number_in_another_spelling(office):
    case = await Case.open(office)
    await case.assign(1, "investigator")
    await serve(case, "CASE/1")

    refused = await serve(case, "case-1", expect=409)

    assert refused["next_number"] == "case-2"


async def assert_letters_advance_only_their_own_series(office):
    assert await suggestion(office, "violation-cases") == "CASE/3"
    assert await suggestion(office, "case-results") is None


async def assert_a_result_keeps_its_normalized_number_when_corrected(office, case):
    result = await case.publish(document_number="云互协通报[2020]1号")
    assert result["document_number"] == "云互协通报〔2020〕1号"

    await case.as_officer(2, "addendum", {"text": {"zh": "更正后的结果。"}})

    (corrected,) = await office.officer().list_all("/v1/case-results?q=通报〔2020〕1号")
    assert corrected["edition"] == 2
    assert corrected["document_number"] == result["document_number"]
    return result


async def assert_a_result_neither_takes_nor_advances_a_letter_number(office):
    assert await office.officer().list_all("/v1/case-results?q=CASE/2") == []
    assert await suggestion(office, "violation-cases") == "CASE/3"


async def assert_the_respondent_sees_the_numbers_of_both_series(case, result):
    numbers = [
        entry["details"].get("document_number")
        for entry in await case.unit.list_all(f"{case.path}/docket")
    ]
    assert list(filter(None, numbers)) == ["CASE/1", "CASE/2", result["document_number"]]


async def test_letters_and_results_have_separate_series(office):
    case = await Case.open(office)
    await case.assign(1, "investigator")
    await serve(case, "CASE/1")
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    await case.as_officer(2, "decision", {**DECISION, "document_number": "CASE/2"})

    await assert_letters_advance_only_their_own_series(office)
    result = await assert_a_result_keeps_its_normalized_number_when_corrected(office, case)
    await assert_a_result_neither_takes_nor_advances_a_letter_number(office)
    await assert_the_respondent_sees_the_numbers_of_both_series(case, result)


async def test_search_finds_a_letter_only_for_those_who_can_read_it(office):
    case, other = await Case.open(office), await Case.open(office)
    for one, number in ((case, "云互协案〔2027〕1号"), (other, "云互协案〔2027〕2号")):
        await one.assign(1, "investigator")
        await serve(one, number)
    due_on = date.fromisoformat((await case.deadline("response"))[0])
    await case.as_officer(
        1, "extension", {**STATEMENT, "deadline": "violation.waiting", "until": str(due_on)}
    )
    authority = office.app.as_("authority", Role.AUTHORITY)
    assert await authority.get(case.path)  # it sees the suspension, but not the letter

    async def found(caller):
        return [
            one["id"]
            for one in await caller.list_all("/v1/violation-cases?document_number=案[2027]1号")
        ]

    assert await found(office.officer(4)) == await found(case.unit) == [case.id]
    assert await found(office.unit(0)) == await found(authority) == []


async def test_a_number_cannot_name_the_reporter(office):
    reporter = office.unit(0)
    conduct = {
        "citation": "第十三条",
        "facts": "事实。",
        "from_on": "2026-01-01",
        "to_on": "2026-01-02",
    }
    body = {**STATEMENT, "respondent": office.units[2], "allegations": [conduct]}
    report = await reporter.post("/v1/reports", body, 201)
    case = await Case.open(office, source_id=report["id"])
    await case.assign(1, "investigator")
    name = next(
        participant["legal_name_zh"]
        for participant in report["participants"]
        if participant["capacity"] == "reporter"
    )

    refused = await serve(case, f"{name}〔2027〕1号", expect=422)

    assert refused["code"] == "names_secret_unit"
    assert refused["errors"][0]["pointer"] == "/document_number"


async def test_an_entry_keeps_its_findings_and_deadline_after_later_changes(office):
    case = await Case.open(office)
    await case.serve()
    served, (respond_by, _) = (
        (await case.unit.get(case.path))["version"],
        await case.deadline("response"),
    )
    until = str(date.fromisoformat(respond_by) + timedelta(days=7))
    await case.do(
        case.unit,
        "extension-request",
        {**STATEMENT, "deadline": "violation.response_term", "until": until},
    )
    assert (await case.deadline("response"))[0] != respond_by
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    decided = (await case.as_officer(2, "decision", DECISION))["version"]
    appeal_by, _ = await case.deadline("reconsideration")
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    annulled = (await case.as_officer(3, "reconsideration", {**STATEMENT, "outcome": "annulled"}))[
        "version"
    ]

    async def after(entry):
        """Return the breaches, the measure and the respondent's deadline as they were after this docket entry."""
        found = await case.unit.get(f"{case.path}/standing?entry={entry}")
        return [one["breach"] for one in found["findings"]], found["measure"], found["due_on"]

    opened, after_the_last_entry = 1, annulled + 9
    assert await after(opened) == ([], None, None)
    assert await after(served) == ([], None, respond_by)
    assert await after(decided) == ([True], "circular", appeal_by)
    assert await after(annulled) == await after(after_the_last_entry) == ([False], None, None)

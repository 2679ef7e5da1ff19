"""The respondent gets the full time to respond, and can request an extension (Art. 22, 23)."""

from datetime import date, timedelta
from typing import Any

import pytest_asyncio

from deploy.demo.association import CONDUCT
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import DECISION, FINDINGS, STATEMENT, Case

RESPONSE = "violation.response_term"
REVIEW = {**STATEMENT, "outcome": "confirmed"}


@pytest_asyncio.fixture(loop_scope="session")
async def case(office: CaseOffice) -> Case:
    """A case whose allegations were served today."""
    case = await Case.open(office)
    await case.serve()
    return case


async def test_partial_statement_does_not_end_the_response_period(case: Case) -> None:
    """Findings, decision and reconsideration must each wait until the deadline has passed."""
    stages: list[tuple[int, str, str, str, Any]] = [
        (1, "investigator", "response", "findings", FINDINGS),
        (2, "decider", "hearing", "decision", DECISION),
        (3, "reviewer", "reconsideration", "reconsideration", REVIEW),
    ]

    for officer, capacity, term, action, body in stages:
        statement = "reconsideration-request" if term == "reconsideration" else "response"
        await case.do(case.unit, statement, {"text": "理由随后补充。"})
        if officer > 1:
            await case.assign(officer, capacity)

        refused = await case.as_officer(officer, action, body, expect=409)
        assert refused["code"] == "not_heard_yet"

        await case.do(case.unit, "response", {"text": "补充理由。"})
        assert (await case.deadline(term))[1] == "running"

        await case.office.advance_days(16)
        assert (await case.deadline(term))[1] == "met"
        await case.as_officer(officer, action, body)


async def test_complete_statement_ends_the_response_period(case: Case) -> None:
    await case.do(case.unit, "response", {**STATEMENT, "complete": True})
    assert (await case.deadline("response"))[1] == "met"
    await case.as_officer(1, "findings", FINDINGS)


async def test_earlier_statement_does_not_count_for_newly_served_allegations(case: Case) -> None:
    """The respondent answered the first allegations, but not the ones that were served after that."""
    await case.do(case.unit, "response")
    await case.office.advance_days(1)
    await case.as_officer(1, "service", {**STATEMENT, "allegations": [CONDUCT, CONDUCT]})
    await case.office.advance_days(16)
    assert (await case.deadline("response"))[1] == "missed"


def later(day: str, days: int) -> str:
    """Return the date ``days`` days after ``day``."""
    return (date.fromisoformat(day) + timedelta(days=days)).isoformat()


async def request_extension(case: Case, days: int, expect: int = 200) -> str:
    """Request an extension of ``days`` days as the respondent, and return the original deadline."""
    due_on, _ = await case.deadline("response")
    until = {"deadline": RESPONSE, "until": later(due_on, days)}
    await case.do(case.unit, "extension-request", {**STATEMENT, **until}, expect)
    return due_on


async def test_unanswered_extension_request_counts_as_granted(case: Case) -> None:
    """While the request is unanswered, the organ cannot make findings at the original deadline."""
    due_on = await request_extension(case, 14)
    await case.office.advance_days(16)
    assert await case.deadline("response") == (later(due_on, 14), "running")
    assert (await case.as_officer(1, "findings", FINDINGS, expect=409))["code"] == "not_heard_yet"
    await case.office.advance_days(14)
    await case.as_officer(1, "findings", FINDINGS)


async def test_refused_extension_leaves_the_time_that_remained_at_the_request(case: Case) -> None:
    """The organ refuses at the original deadline. The respondent had 15 days left when it asked."""
    due_on = await request_extension(case, 30)
    await case.office.advance_days(14)
    refusal = {"text": "材料已齐。", "deadline": RESPONSE}
    await case.as_officer(1, "extension-refusal", refusal)
    assert await case.deadline("response") == (later(due_on, 14), "running")
    assert (await case.unit.get(f"{case.path}/docket"))["items"][-1]["text"] == refusal["text"]
    again = await case.as_officer(1, "extension-refusal", refusal, expect=409)
    assert again["code"] == "no_request_open"
    asked = {**STATEMENT, "deadline": RESPONSE, "until": later(due_on, 20)}
    again = await case.do(case.unit, "extension-request", asked, expect=409)
    assert again["code"] == "done_before"


async def test_organ_can_grant_a_partial_extension_up_to_the_maximum(case: Case) -> None:
    await request_extension(case, 31, expect=422)
    due_on = await request_extension(case, 30)

    def grant(days: int) -> dict[str, str]:
        return {**STATEMENT, "deadline": RESPONSE, "until": later(due_on, days)}

    too_long = await case.as_officer(1, "extension", grant(31), expect=422)
    assert (too_long["code"], too_long["latest_on"]) == ("too_much_time", later(due_on, 30))
    await case.as_officer(1, "extension", grant(-1), expect=409)
    await case.as_officer(1, "extension", grant(7))
    assert await case.deadline("response") == (later(due_on, 7), "running")

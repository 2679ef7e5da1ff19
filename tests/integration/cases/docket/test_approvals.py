"""Irreversible actions need two officers: publishing a result text that the decider did not write, and erasing
evidence.
"""

from typing import Any

import pytest

from deploy.demo.caller import Caller
from services.cases.results.domain.editions import AWAITING_APPROVAL_TEXT
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.results import (
    HARSH_RESULT,
    MILD_RESULT,
    published_text_and_edition,
    result_of,
)
from tests.support.cases.violation_case import COMPLETE_RESPONSE, STATEMENT, C, Case

pytestmark = pytest.mark.slow

REASONS = {"text": {"zh": STATEMENT["text"]}}
LEFT_OUT = [{"what": "更多劣迹", "why": "另案处理"}]


@pytest.mark.parametrize("redactions", [[], LEFT_OUT])
async def test_the_deciders_reasons_need_approval_only_with_redactions(
    office: CaseOffice, redactions: list[dict[str, str]]
) -> None:
    case = await Case.open(office)
    await case.decide(None)
    published = await case.as_officer(1, "publication", {**REASONS, "redactions": redactions})
    assert bool(published["words_wait"]) == bool(redactions)
    text = AWAITING_APPROVAL_TEXT.text.zh if redactions else STATEMENT["text"]
    assert await published_text_and_edition(office) == (text, 1)


async def test_result_text_is_published_only_from_the_decider_or_two_officers(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    await case.decide(None)

    await assert_one_officers_text_is_withheld(case)
    await assert_a_second_officer_publishes_the_text(case)
    await assert_neither_an_earlier_approval_nor_the_authors_own_counts(case)
    await assert_the_deciders_reasons_need_approval_only_with_a_new_summary(case)


async def assert_one_officers_text_is_withheld(case: Case) -> None:
    published = await case.as_officer(1, "publication", {**HARSH_RESULT, "redactions": LEFT_OUT})

    assert published["status"] == "published"
    assert published["words_wait"] is True
    assert await published_text_and_edition(case.office) == (AWAITING_APPROVAL_TEXT.text.zh, 1)
    assert (await result_of(case.office))["redactions"] == []


async def assert_a_second_officer_publishes_the_text(case: Case) -> None:
    """A third officer's approval changes nothing."""
    assert not (await case.as_officer(4, "addendum", HARSH_RESULT))["words_wait"]

    await case.as_officer(5, "addendum", HARSH_RESULT)

    assert await published_text_and_edition(case.office) == (HARSH_RESULT["text"]["zh"], 2)
    assert (await result_of(case.office))["redactions"] == LEFT_OUT


async def assert_neither_an_earlier_approval_nor_the_authors_own_counts(case: Case) -> None:
    await case.as_officer(2, "addendum", MILD_RESULT)  # The decider needs no approval.

    for _ in range(2):
        assert (await case.as_officer(1, "addendum", HARSH_RESULT))["words_wait"]
    assert not (await case.as_officer(1, "addendum", MILD_RESULT))["words_wait"]
    assert await published_text_and_edition(case.office) == (MILD_RESULT["text"]["zh"], 3)


async def assert_the_deciders_reasons_need_approval_only_with_a_new_summary(case: Case) -> None:
    await case.as_officer(1, "addendum", {**REASONS, "summary": HARSH_RESULT["text"]})
    assert await published_text_and_edition(case.office) == (MILD_RESULT["text"]["zh"], 3)

    await case.as_officer(1, "addendum", REASONS)
    assert await published_text_and_edition(case.office) == (STATEMENT["text"], 4)


async def test_text_approved_for_an_earlier_ruling_needs_approval_again(office: CaseOffice) -> None:
    case = await Case.open(office)
    await case.decide("circular")
    await case.as_officer(2, "publication", HARSH_RESULT)
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {**STATEMENT, "outcome": "annulled"})
    await case.as_officer(1, "publication", HARSH_RESULT)
    assert await published_text_and_edition(office) == (AWAITING_APPROVAL_TEXT.text.zh, 2)


async def test_result_forms_are_prefilled_with_the_decision_or_pending_text(
    office: CaseOffice, pages: CasePages
) -> None:
    case, officer = await Case.open(office), ("officer 4", Role.CASE_OFFICER)
    await case.decide("circular")
    assert f">{STATEMENT['text']}</textarea>" in await pages.open(
        officer, f"{case.path}/publication"
    )
    await case.as_officer(1, "publication", {**MILD_RESULT, "redactions": LEFT_OUT})
    assert "must approve the text" in await pages.open(officer, case.path)
    approval = await pages.text(officer, f"{case.path}/addendum")
    assert all(words in approval for words in (*MILD_RESULT["text"].values(), LEFT_OUT[0]["what"]))
    assert ">Mended.</textarea>" in await pages.open(officer, f"{case.path}/addendum?edit=1")


async def case_with_evidence(office: CaseOffice) -> tuple[Case, str]:
    """Return a case in which the respondent has filed a document, and the document's path."""
    case = await Case.open(office)
    await case.serve()
    evidence = await case.unit.post("/v1/documents", content=b"%PDF-1.7 proof", expect=201)
    documents = [{"id": evidence["id"], "title": "证据"}]
    await case.do(case.unit, "response", {**COMPLETE_RESPONSE, "documents": documents})
    return case, f"/v1/documents/{evidence['id']}"


async def erase(officer: Caller, path: str, reason: str = "含第三人信息。") -> Any:
    return await officer.post(f"{path}/erasure", {"reason": reason})


async def test_erasing_evidence_needs_two_different_officers_within_a_week(
    office: CaseOffice,
) -> None:
    case, path = await case_with_evidence(office)
    author, colleague = office.officer(4), office.officer(3)

    for _ in range(2):
        asked = await erase(author, path)
        assert (asked["erased_at"], bool(asked["erasure_waits_until"])) == (None, True)

    await office.advance_days(7)
    assert (await erase(colleague, path))["erased_at"] is None  # The first request has expired.
    assert (await case.unit.request("GET", path)).content == b"%PDF-1.7 proof"
    assert await office.published_events("cases.matter.exhibit_erased.v1") == []

    erased = await erase(author, path)
    assert erased["erased_at"]
    await case.unit.get(path, expect=409)


async def test_the_respondent_is_told_once_why_its_evidence_was_erased(
    office: CaseOffice, pages: CasePages
) -> None:
    case, path = await case_with_evidence(office)
    author, approver, latecomer = (office.officer(number) for number in (3, 4, 5))
    await erase(author, path)

    erased = await erase(approver, path)
    assert await erase(latecomer, path, "另一理由。") == erased

    (told,) = await office.published_events("cases.matter.exhibit_erased.v1")
    assert (told["matter_id"], told["recipients"]) == (case.id, [{"member_id": office.units[C]}])
    assert "Reason: 含第三人信息。" in await pages.open(C, case.path)


async def test_erasure_does_not_reveal_a_hidden_docket_entry(office: CaseOffice) -> None:
    case = await Case.open(office)
    await case.serve()
    own = await office.officer(1).post("/v1/documents", content=b"1", expect=201)
    await case.as_officer(
        1, "note", {**STATEMENT, "documents": [{"id": own["id"], "title": "公函"}]}
    )
    for officer in (1, 2):
        found = await office.officer(officer).post(
            f"/v1/documents/{own['id']}/erasure", {"reason": "误传。"}
        )
    assert found["erased_at"]
    assert await office.published_events("cases.matter.exhibit_erased.v1") == []

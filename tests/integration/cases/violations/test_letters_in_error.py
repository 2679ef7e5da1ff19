"""A case officer marks a recorded letter as entered in error."""

import pytest

from shared.contracts.cases import (
    CancellationDecided,
    CancellationStayed,
    ExhibitErased,
    LetterMarked,
    LetterMarkReported,
)
from shared.kernel.actor import Role
from tests.support.cases.letters import DEFENCE, REASON, mark, record_letter, scan_of
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, C, Case
from tests.support.staff import set_officer

OFFICER = ("officer 1", Role.CASE_OFFICER)


async def served(office):
    case = await Case.open(office)
    await case.serve()
    return case


async def assert_only_officers_read_the_letter_and_the_reason(office, case, letter):
    for secret in (DEFENCE, REASON, scan_of(letter)):
        assert secret not in str(await case.unit.get(f"{case.path}/docket"))
        assert secret in str(await office.officer(2).get(f"{case.path}/docket"))


async def assert_the_member_can_neither_download_nor_attach_the_scan(case, letter):
    await case.unit.get(scan_of(letter), expect=404)

    scan = {"id": letter["documents"][0]["id"], "title": "附件"}
    await case.do(case.unit, "response", {**STATEMENT, "documents": [scan]}, 422)


async def assert_the_member_does_not_learn_of_the_scans_erasure(office, case, letter):
    erasure, author, approver = f"{scan_of(letter)}/erasure", office.officer(4), office.officer(2)

    assert not (await author.post(erasure, {"reason": REASON}))["erased_at"]
    assert (await approver.post(erasure, {"reason": REASON}))["erased_at"]

    await case.unit.get(scan_of(letter), expect=404)
    assert await office.published_events(ExhibitErased.type) == []


async def test_a_marked_letter_is_hidden_from_the_member(office):
    case = await served(office)
    letter = await record_letter(case)
    assert (await case.unit.request("GET", scan_of(letter))).is_success

    await mark(case, letter)

    await assert_only_officers_read_the_letter_and_the_reason(office, case, letter)
    await assert_the_member_can_neither_download_nor_attach_the_scan(case, letter)
    await assert_the_member_does_not_learn_of_the_scans_erasure(office, case, letter)


async def assert_the_members_own_statement_cannot_be_marked(case, own):
    assert (await mark(case, {"number": own["version"]}, 422))["code"] == "not_a_recorded_letter"


async def assert_the_member_cannot_mark_a_letter(case, letter):
    await case.do(case.unit, "letter-in-error", {"entry": letter["number"], "reason": REASON}, 403)


async def assert_a_letter_is_marked_and_reported_to_colleagues_once(office, case, letter):
    await mark(case, letter)
    assert (await mark(case, letter, 409))["code"] == "done_before"

    assert len(await office.published_events(LetterMarked.type)) == 1
    (email,) = await office.published_events(LetterMarkReported.type)
    assert email["email"] == "1@a.example", "officer 4 set the mark, and gets no e-mail"


async def test_the_mark_has_safeguards_against_abuse(office):
    for number in (1, 4):
        await set_officer(
            office, f"officer {number}", Role.CASE_OFFICER, account=f"{number}@a.example"
        )
    case = await served(office)
    own = await case.do(case.unit, "response")
    letter = await record_letter(case)

    await assert_the_members_own_statement_cannot_be_marked(case, own)
    await assert_the_member_cannot_mark_a_letter(case, letter)
    await assert_a_letter_is_marked_and_reported_to_colleagues_once(office, case, letter)


@pytest.mark.slow
async def test_the_member_is_asked_for_its_statement_again(office):
    case = await served(office)
    await mark(case, await record_letter(case))

    await office.advance_days(20)
    assert (await case.deadline("response"))[1] == "missed"

    await mark(case, await record_letter(case))
    (task,) = (await case.unit.get("/v1/cases-agenda?mine=true&overdue=true"))["items"]
    assert task["rule"] == "violation.response_term"


async def appealed_by_letter(office):
    """Return a case whose cancellation is stayed by an appeal, and the recorded letter with that appeal."""
    case = await served(office)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", {**FINDINGS, "intended": "cancellation"})
    await office.advance_days(20)
    day = (await case.assign(2, "decider"))["proposed_effective_on"]
    await case.as_officer(
        2, "decision", {**STATEMENT, "measure": "cancellation", "effective_on": day}
    )
    return case, await record_letter(case, "reconsideration-request")


@pytest.mark.slow
async def test_marking_an_appeal_as_entered_in_error_changes_neither_the_review_nor_the_stay(
    office,
):
    case, appeal = await appealed_by_letter(office)
    before = await case.unit.get(case.path)

    await mark(case, appeal)

    after = await case.unit.get(case.path)
    for field in ("status", "deadlines", "allowed_actions"):
        assert after[field] == before[field]
    for event in (CancellationDecided, CancellationStayed):
        assert len(await office.published_events(event.type)) == 1, (
            "the mark publishes neither again"
        )


@pytest.mark.slow
async def test_the_member_can_continue_on_the_pages_after_its_appeal_is_marked_as_entered_in_error(
    office, pages
):
    case, appeal = await appealed_by_letter(office)

    await mark(case, appeal)

    assert "The review goes on" in await pages.text(C, case.path)
    await pages.complete(C, f"{case.path}/response", STATEMENT)


@pytest.mark.slow
async def test_a_letter_in_a_merged_case_is_marked_in_the_case_that_continues(office, pages):
    merged = await served(office)
    case = await served(office)
    letter = await record_letter(merged)
    await merged.as_officer(1, "joining", {**STATEMENT, "case_id": case.id})
    assert DEFENCE in await pages.text(C, case.path)

    await mark(merged, letter)

    (statement,) = await case.unit.list_all(f"{case.path}/merged-statements")
    assert statement["entry"]["details"]["letter_in_error"] == letter["number"]
    for reader in (C, OFFICER):
        page = await pages.text(reader, case.path)
        assert "Marked as entered in error" in page
        assert (DEFENCE in page) == (reader == OFFICER)

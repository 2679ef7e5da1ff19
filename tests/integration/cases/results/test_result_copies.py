"""What a later edition of a result takes over from the published one, and what its forms propose."""

import pytest

from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.results import MILD_RESULT, result_of
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, Case

pytestmark = pytest.mark.slow

REVIEWER = ("officer 3", Role.CASE_OFFICER)
COLLEAGUE = ("officer 4", Role.CASE_OFFICER)
TEXT = {"zh": "某用户的数据被抓取。", "en": "A user's data was scraped."}
SUMMARY = {"zh": "予以内部通报。", "en": "Reprimanded."}
OMISSIONS = [{"what": "用户的姓名和手机号", "why": "个人信息"}]
RULING = "复核理由。"
LACKS_RULING = "The English text does not include the appeal decision"
NOT_COPIED = "The earlier text was withdrawn or never approved"


async def published(office: CaseOffice, by: int = 2) -> Case:
    """Publish a result with a translation, a summary and an omission. Only officer 2 needs no approval."""
    case = await Case.open(office)
    await case.decide("circular")
    body = {"text": TEXT, "summary": SUMMARY, "redactions": OMISSIONS}
    await case.as_officer(by, "publication", body)
    return case


async def decide_appeal(case: Case, outcome: str = "confirmed", **changes: str) -> None:
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {"text": RULING, "outcome": outcome, **changes})


async def block(office: CaseOffice) -> None:
    reasons = {"reasons": "含个人信息。"}
    pending = await office.officer(1).act(await result_of(office), "blocking", reasons, 202)
    await office.officer(4).approve(pending)


async def proposed(pages: CasePages, path: str) -> dict[str, str]:
    """Return the texts, summaries and omissions that a form has filled in."""
    form = await pages.open_form(REVIEWER, path)
    return {
        name: values[0]
        for name, values in form.values.items()
        if name.startswith(("text_", "summary_", "redactions-")) and values[0]
    }


async def test_a_result_sent_as_offered_after_an_appeal_continues_the_published_edition(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    await decide_appeal(case)

    await pages.complete(REVIEWER, f"{case.path}/publication")

    result = await result_of(office)
    assert result["text_zh"] == f"{TEXT['zh']}\n\n复核决定：{RULING}"
    assert result["text_en"] == TEXT["en"]
    assert (result["summary_zh"], result["summary_en"]) == (SUMMARY["zh"], SUMMARY["en"])
    assert result["redactions"] == OMISSIONS


async def test_the_form_says_that_the_translation_lacks_the_ruling(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    await decide_appeal(case)

    assert LACKS_RULING in await pages.text(REVIEWER, f"{case.path}/publication")


async def test_a_correction_that_was_never_approved_is_not_proposed(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    await case.as_officer(1, "addendum", MILD_RESULT)
    await decide_appeal(case)

    values = await proposed(pages, f"{case.path}/publication")

    assert values["text_zh"] == f"{TEXT['zh']}\n\n复核决定：{RULING}"


async def test_the_first_sentences_do_not_become_a_written_summary(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.decide("circular")
    await case.publish(TEXT["zh"])
    await decide_appeal(case)
    path = f"{case.path}/publication"

    assert await proposed(pages, path) == {"text_zh": f"{TEXT['zh']}\n\n复核决定：{RULING}"}
    assert LACKS_RULING not in await pages.text(REVIEWER, path)


async def test_a_summary_without_a_translation_is_kept_as_written(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.decide("circular")
    await case.as_officer(2, "publication", {"text": TEXT, "summary": {"zh": SUMMARY["zh"]}})
    await decide_appeal(case)

    values = await proposed(pages, f"{case.path}/publication")

    assert (values["summary_zh"], values.get("summary_en")) == (SUMMARY["zh"], None)


async def test_a_changed_decision_drops_the_summary(office: CaseOffice, pages: CasePages) -> None:
    case = await published(office)
    await decide_appeal(case, "replaced", measure="none")
    path = f"{case.path}/publication"

    values = await proposed(pages, path)

    assert values.keys() == {"text_zh", "text_en", "redactions-0-what", "redactions-0-why"}
    assert "Write a new summary" in await pages.text(REVIEWER, path)


async def test_an_appeal_that_put_an_expulsion_on_hold_drops_the_summary(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", {**FINDINGS, "intended": "cancellation"})
    await office.advance_days(15)
    effective_on = (await case.assign(2, "decider"))["proposed_effective_on"]
    expulsion = {"measure": "cancellation", "effective_on": effective_on}
    await case.as_officer(2, "decision", {**STATEMENT, **expulsion})
    await case.publish(TEXT["zh"], summary=SUMMARY)
    await decide_appeal(case)

    values = await proposed(pages, f"{case.path}/publication")

    assert values.keys() == {"text_zh"}


async def test_a_ruling_that_clears_the_member_is_proposed_alone(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    await decide_appeal(case, "annulled")

    assert await proposed(pages, f"{case.path}/publication") == {"text_zh": RULING}


async def test_a_blocked_text_is_not_proposed_after_an_appeal(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    await block(office)
    await decide_appeal(case)
    path = f"{case.path}/publication"

    assert await proposed(pages, path) == {"text_zh": RULING}
    assert NOT_COPIED in await pages.text(REVIEWER, path)


async def test_the_placeholder_of_an_unapproved_text_is_not_proposed_after_an_appeal(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office, by=1)
    await decide_appeal(case)

    assert await proposed(pages, f"{case.path}/publication") == {"text_zh": RULING}


async def test_a_blocked_text_is_not_proposed_for_a_correction(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    await block(office)

    assert await proposed(pages, f"{case.path}/addendum") == {}


async def test_only_a_correction_that_was_written_after_the_block_is_proposed(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office)
    path = f"{case.path}/addendum?edit=1"
    await case.as_officer(1, "addendum", {"text": {**TEXT, "en": "Another translation."}})
    await block(office)

    before = await proposed(pages, path)
    await case.as_officer(1, "addendum", MILD_RESULT)
    after = await proposed(pages, path)

    assert before == {}
    assert after == {"text_zh": "已整改。", "text_en": "Mended."}


async def test_editing_a_colleagues_text_keeps_its_omissions(office: CaseOffice) -> None:
    case = await published(office, by=1)

    await case.as_officer(4, "addendum", MILD_RESULT)
    await case.as_officer(1, "addendum", MILD_RESULT)

    result = await result_of(office)
    assert (result["text_zh"], result["redactions"]) == (MILD_RESULT["text"]["zh"], OMISSIONS)


async def test_the_editor_and_the_approver_see_the_omissions_that_stay(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await published(office, by=1)

    editing = await pages.text(COLLEAGUE, f"{case.path}/addendum?edit=1")
    await case.as_officer(4, "addendum", MILD_RESULT)
    approving = await pages.text(REVIEWER, f"{case.path}/addendum")

    assert OMISSIONS[0]["what"] in editing
    assert OMISSIONS[0]["what"] in approving


async def test_one_officer_cannot_publish_omissions_by_repeating_the_reasons(
    office: CaseOffice,
) -> None:
    case = await published(office, by=1)

    await case.as_officer(1, "addendum", {"text": {"zh": STATEMENT["text"]}})

    result = await result_of(office)
    assert (result["text_zh"], result["redactions"]) == (STATEMENT["text"], [])


async def test_a_correction_does_not_restore_blocked_omissions(office: CaseOffice) -> None:
    case = await published(office)
    await block(office)

    await case.as_officer(2, "addendum", MILD_RESULT)
    await case.as_officer(2, "addendum", {"text": {"zh": "已全部整改。"}})

    editions = await office.officer(2).list_all("/v1/case-results/1/editions")
    assert [edition["redactions"] for edition in editions] == [[], [], []]

"""What cannot be taken back needs two officers: words for all members that nobody decided, and the erasure of evidence."""

from typing import Any

from services.cases.domain.result import NOT_AGREED
from shared.kernel.actor import Role
from tests.support.a_case import HEARD, SAID, Case
from tests.support.case_office import CaseOffice
from tests.support.case_pages import CasePages

HARSH, MILD = {"text": {"zh": "情节特别严重。"}}, {"text": {"zh": "已整改。", "en": "Mended."}}
REASONS = {"text": {"zh": SAID["text"]}}
LEFT_OUT = [{"what": "更多劣迹", "why": "另案处理"}]


async def result_of(office: CaseOffice) -> Any:
    (result,) = await office.officer(6).pages("/v1/case-results")
    return result


async def shown(office: CaseOffice) -> tuple[str, int]:
    result = await result_of(office)
    return result["text_zh"], result["edition"]


async def test_members_read_the_words_of_the_decider_or_of_two_officers(office: CaseOffice) -> None:
    case = await Case.opened(office)
    await case.decide(None)
    published = await case.as_officer(1, "publication", {**HARSH, "redactions": LEFT_OUT})
    assert (published["status"], published["words_wait"]) == ("published", True)
    assert await shown(office) == (NOT_AGREED.text.zh, 1)
    assert (await result_of(office))["redactions"] == []
    assert not (await case.as_officer(4, "addendum", HARSH))["words_wait"]
    await case.as_officer(5, "addendum", HARSH)  # a third one agrees, too
    assert await shown(office) == (HARSH["text"]["zh"], 2)
    assert (await result_of(office))["redactions"] == LEFT_OUT

    await case.as_officer(2, "addendum", MILD)
    for _ in range(2):  # neither an earlier agreement nor her own counts
        assert (await case.as_officer(1, "addendum", HARSH))["words_wait"]
    assert not (await case.as_officer(1, "addendum", MILD))["words_wait"]
    assert await shown(office) == (MILD["text"]["zh"], 3)
    await case.as_officer(1, "addendum", {**REASONS, "summary": HARSH["text"]})
    assert await shown(office) == (MILD["text"]["zh"], 3)
    await case.as_officer(1, "addendum", REASONS)
    assert await shown(office) == (SAID["text"], 4)


async def test_words_for_an_earlier_ruling_do_not_count(office: CaseOffice) -> None:
    case = await Case.opened(office)
    await case.decide("circular")
    await case.as_officer(2, "publication", HARSH)
    await case.do(case.unit, "reconsideration-request", HEARD)
    await case.take(3, "reviewer")
    await case.as_officer(3, "reconsideration", {**SAID, "outcome": "annulled"})
    await case.as_officer(1, "publication", HARSH)
    assert await shown(office) == (NOT_AGREED.text.zh, 2)


async def test_the_forms_begin_with_the_words_to_stand_by(
    office: CaseOffice, pages: CasePages
) -> None:
    case, officer = await Case.opened(office), ("officer 4", Role.CASE_OFFICER)
    await case.decide("circular")
    assert f">{SAID['text']}</textarea>" in await pages.open(officer, f"{case.path}?do=publication")
    await case.as_officer(1, "publication", MILD)
    assert "wait for a second officer" in await pages.open(officer, case.path)
    assert ">Mended.</textarea>" in await pages.open(officer, f"{case.path}?do=addendum")

"""Where the pages show a new submission, and to whom."""

import pytest

from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.submissions import Stage, post, report_in
from tests.support.cases.violation_case import C

pytestmark = pytest.mark.slow

INVESTIGATOR = ("officer 1", Role.CASE_OFFICER)
QUESTION = "请问弹窗出现在哪一天？"
ANSWER = "九月三日晚上，有截图为证。"


async def answered_question(office: CaseOffice) -> Stage:
    stage = await report_in(office, "opened")
    await post(office.officer(1), f"{stage.path}/question", {"text": QUESTION})
    await post(stage.sender, f"{stage.path}/response", {"text": ANSWER})
    return stage


async def test_home_lists_a_case_with_a_new_submission_once(
    office: CaseOffice, pages: CasePages
) -> None:
    await answered_question(office)

    home = await pages.open(INVESTIGATOR, "/en/")

    assert home.count("New submission on") == 1
    assert home.count('class="row task"') == 1


async def test_the_case_page_shows_the_investigator_the_question_and_its_answer(
    office: CaseOffice, pages: CasePages
) -> None:
    stage = await answered_question(office)

    page = await pages.text(INVESTIGATOR, stage.file)

    assert QUESTION in page
    assert ANSWER in page


async def test_the_case_page_is_the_same_for_the_respondent_after_the_answer(
    office: CaseOffice, pages: CasePages
) -> None:
    stage = await report_in(office, "opened")
    before = await pages.text(C, stage.file)

    await post(stage.sender, f"{stage.path}/response", {"text": ANSWER})

    assert await pages.text(C, stage.file) == before


async def test_the_case_page_offers_to_ask_the_complainant_until_they_withdraw(
    office: CaseOffice, pages: CasePages
) -> None:
    stage = await report_in(office, "opened")
    assert "Ask the complainant" in await pages.text(INVESTIGATOR, stage.file)

    await stage.take("withdrawal")

    assert "Ask the complainant" not in await pages.text(INVESTIGATOR, stage.file)

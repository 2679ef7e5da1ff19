"""Nobody decides on an entry, or clears its mark, if it arrived while their form was open."""

import pytest

from shared.kernel.actor import Role
from tests.support.cases.disputes import A
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.submissions import (
    assessment_in,
    caller_for,
    case_in,
    dispute_in,
    marked_files,
    post,
    report_in,
)
from tests.support.cases.violation_case import STATEMENT
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import text_of

pytestmark = pytest.mark.slow

OFFICER = ("officer 1", Role.CASE_OFFICER)
DECIDER = ("officer 2", Role.CASE_OFFICER)
MEDIATOR = ("mediator 1", Role.MEDIATOR)
ADDITION = "其实发现了一起严重泄露。"
NEWS = "New since you opened this form"


@pytest.mark.parametrize(
    ("stage_in", "status", "who", "action", "addition"),
    [
        (assessment_in, "answered", OFFICER, "review", "answer"),
        (assessment_in, "answered", OFFICER, "returning", "answer"),
        (dispute_in, "mediation", MEDIATOR, "ending", "response"),
        (dispute_in, "mediation", A, "acceptance", "response"),
        (case_in, "hearing", DECIDER, "returning", "response"),
        (report_in, "received", OFFICER, "refusal", "response"),
    ],
)
async def test_a_form_that_decides_shows_what_is_new_and_can_then_be_sent(
    office: CaseOffice, pages: CasePages, stage_in, status, who, action, addition
) -> None:
    stage = await stage_in(office, status)
    form = await pages.open_form(who, f"{stage.path}/{action}")
    await post(stage.sender, f"{stage.path}/{addition}", {"text": ADDITION})

    refused = await pages.send(who, form, STATEMENT)

    assert refused.status_code == 412
    news = text_of(refused).partition(NEWS)[2]
    assert ADDITION in news
    assert STATEMENT["text"] not in news.partition(ADDITION)[0], "an older entry"
    assert (await pages.send(who, HtmlForm(refused))).status_code == 303


@pytest.mark.parametrize(
    ("stage_in", "status", "who", "action"),
    [
        (case_in, "investigation", OFFICER, "note"),
        (report_in, "opened", OFFICER, "note"),
        (report_in, "received", OFFICER, "question"),
        (dispute_in, "mediation", MEDIATOR, "response"),
    ],
)
async def test_an_entry_clears_only_the_marks_from_before_its_form_was_opened(
    office: CaseOffice, pages: CasePages, stage_in, status, who, action
) -> None:
    stage, handler = await stage_in(office, status), caller_for(office, who[0])
    form = await pages.open_form(who, f"{stage.file}/{action}")
    await stage.take("response")

    assert (await pages.send(who, form, STATEMENT)).status_code == 303
    assert await marked_files(handler) == [stage.file]

    await pages.complete(who, f"{stage.file}/{action}", STATEMENT)
    assert await marked_files(handler) == []


async def test_taking_a_mediation_clears_no_mark(office: CaseOffice) -> None:
    stage, successor = await dispute_in(office, "mediation"), caller_for(office, "mediator 2")
    await stage.take("response")
    await stage.take("challenge")

    await post(successor, f"{stage.path}/assignment", {"no_conflict": True})

    assert await marked_files(successor) == [stage.file]

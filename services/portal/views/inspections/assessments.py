"""Members' self-assessments, and their review by a case officer."""

import asyncio
from collections.abc import Mapping
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.cases.error_marks import with_marked_letters
from services.portal.client.cases.inspections import Assessment, AssessmentAction, InspectionEntry
from services.portal.client.endpoints import all_pages
from services.portal.views.cases.error_marks import ErrorMarkForm
from services.portal.views.matters import (
    ListFilter,
    StatementForm,
    StatementStep,
    docket_proof,
    last_entry,
    officers_in,
)
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.progress import Stage, progress_line
from services.portal.web.refusals import ActionUnavailable

router = APIRouter(prefix="/assessments")

STEPS: Mapping[AssessmentAction, StatementStep] = {
    "answer": StatementStep(
        ActionTexts(
            _l("Add to the self-assessment"),
            _l(
                "What you wrote before stays. Only your organization and the association can read it."
            ),
            _l("Your addition has been submitted. The association will review it."),
            button=_l("Send"),
        ),
        _l("Additional information"),
    ),
    "review": StatementStep(
        ActionTexts(
            _l("Accept the self-assessment"),
            _l("The member can no longer add to it. This cannot be undone."),
            _l("The self-assessment has been accepted."),
        ),
        _l("Your conclusion"),
        _l("The member can read this."),
    ),
    "returning": StatementStep(
        ActionTexts(
            _l("Ask for more information"),
            _l(
                "The member gets a new deadline to add to its self-assessment. This cannot be undone."
            ),
            _l("Your request for more information has been recorded."),
            button=_l("Send"),
        ),
        _l("What is missing?"),
    ),
}
MARK = ActionTexts(
    _l("Mark as entered in error"),
    _l(
        "The member can no longer read this letter or its scans. If it has given no other answer, it is listed as not "
        "having answered, and can submit its own. An acceptance lapses. The mark cannot be removed."
    ),
    _l("The letter has been marked. If another member sent it, record it for that member."),
)
STAGES = {
    "filing": _lp("assessment stage", "Submission"),
    "returned": _lp("assessment stage", "Addition"),
    "answered": _lp("assessment stage", "Review"),
    "review": _lp("assessment stage", "Acceptance"),
}


@router.get("")
async def assessment_list(
    page: CurrentPage, filters: ListFilter, cursor: str | None = None
) -> Response:
    assessments = await page.api.inspections.assessments(filters, cursor)
    return await page.render("inspections/assessments.html", matters=assessments, query=filters)


@router.get("/{id}")
async def assessment_page(page: CurrentPage, id: str) -> Response:
    assessment, docket = await _read_assessment(page, id)
    return await page.render(
        "inspections/assessment.html",
        assessment=assessment,
        docket=docket,
        verdict=last_entry(docket, "returning", "review"),
        stages=_stages_of(assessment, docket),
        officers=await officers_in(page, assessment, docket),
        proof=await docket_proof(page, assessment),
        actions={name: step.action for name, step in STEPS.items()},
    )


@router.api_route("/{id}/letter-in-error/{number}", methods=FORM)
async def mark_answer_in_error(page: CurrentPage, id: str, number: int) -> Response:
    """Mark the letter in docket entry ``number`` as entered in error, so it no longer counts as an answer."""
    page.require("case_officer")
    assessment, docket = await _read_assessment(page, id)
    letters = {entry.number: entry for entry in docket if entry.details.received_on}
    letter = letters.get(number)

    form = await page.form(ErrorMarkForm)
    if letter is None or (letter.details.marked_at and not form.is_submitted):
        raise ActionUnavailable(None)

    if await form.is_valid():
        with form.sending() as api:
            await api.inspections.mark_letter_in_error(id, number, form.reason.value)
            return page.redirect(f"assessments/{id}", MARK.done)

    return await _render_form(page, form, MARK, assessment, [letter])


@router.api_route("/{id}/{action}", methods=FORM)
async def add_statement(page: CurrentPage, id: str, action: AssessmentAction) -> Response:
    """Show or handle the form that adds to a self-assessment, accepts it or asks for more information."""
    assessment, docket = await _read_assessment(page, id)
    step = STEPS[action]
    form = await page.form(StatementForm, assessment, action)
    form.label_text(step)

    if await form.is_valid():
        with form.sending() as api:
            await api.inspections.add_to_assessment(id, action, form.statement)
            return page.redirect(f"assessments/{id}", step.action.done)

    return await _render_form(page, form, step.action, assessment, docket)


async def _render_form(
    page: Page,
    form: Form,
    action: ActionTexts,
    assessment: Assessment,
    docket: list[InspectionEntry],
) -> Response:
    member = assessment.member
    return await page.render_form(
        form,
        action,
        Back(f"assessments/{assessment.id}", member.name if member else _("Self-assessment")),
        "inspections/assessment_form.html",
        assessment=assessment,
        docket=docket,
        verdict=last_entry(docket, "returning", "review"),
    )


async def _read_assessment(page: Page, id: str) -> tuple[Assessment, list[InspectionEntry]]:
    api = page.api.inspections
    assessment, docket = await asyncio.gather(
        api.assessment(id), all_pages(partial(api.docket, "assessments", id))
    )
    return assessment, with_marked_letters(docket)


def _stages_of(assessment: Assessment, docket: list[InspectionEntry]) -> list[Stage]:
    """Build the progress line. It has the stage of an addition only if the officer has asked for one."""
    dates = {entry.action: entry.entered_at for entry in docket}
    labels = {
        key: label for key, label in STAGES.items() if key != "returned" or "returning" in dates
    }
    if assessment.lacks_answer:
        return progress_line(labels, "filing", {})
    if assessment.is_left_to_case:
        labels = {"filing": STAGES["filing"], "case": _lp("complaint", "Case opened")}
        return progress_line(labels, None, dates)
    return progress_line(labels, assessment.status, dates)

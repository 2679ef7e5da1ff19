"""The paper letters to a person who complained by letter or telephone."""

import asyncio
from datetime import date
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.cases.reports import ComplainantInput
from services.portal.documents.complainant_letter import ComplainantLetter, complainant_annotations
from services.portal.documents.model import Paper
from services.portal.documents.notes import party_notes
from services.portal.views.documents.responses import office_at, parties_at, recorded_members
from services.portal.views.reports.forms import SENDER, SenderForm
from services.portal.views.reports.reports import SCREENING_TERM, ComplaintFile, read_file
from services.portal.web.forms import FORM
from services.portal.web.i18n import _, localized
from services.portal.web.page import Back, CurrentPage
from shared.kernel.ids import short_id

router = APIRouter(prefix="/reports")


@router.get("/{id}/letters/{number}")
async def letter_page(page: CurrentPage, id: str, number: int) -> Response:
    """Show the printable letter to a complainant about the docket entry ``number``."""
    file, correspondence = await asyncio.gather(
        read_file(page, id), page.api.reports.correspondence(id)
    )
    letter = next((letter for letter in correspondence.letters if letter.number == number), None)
    entry = next((entry for entry in file.docket if entry.number == number), None)
    if letter is None or entry is None:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    reported = await page.optional(recorded_members(page, filter(None, [file.respondent]))) or {}
    names = [party.name for party in parties_at(reported, entry.entered_at).values()]
    citations = await file.citations(page)
    due_on = _screening_day(file)

    issued = ComplainantLetter(
        office=await office_at(page, entry.entered_at),
        reference=short_id(id),
        name=correspondence.name,
        address=correspondence.postal_address,
        received_at=file.report.created_at,
        company=localized(names[0]) if names else _("Member"),
        entry=entry,
        text=letter.text,
        verdict=letter.verdict,
        replaces_outcome=any(
            other.verdict and other.number < number for other in correspondence.letters
        ),
        due_on=entry.details.as_issued.due_on if entry.details.as_issued else due_on,
        breaches=[localized(citations[provision].label) for provision in entry.details.provisions],
    )

    # A second screening has a deadline of its own, of which the complainant must not learn.
    is_screened_again = any(other.action == "returning" for other in file.docket)
    annotations = complainant_annotations(
        issued,
        later=[other for other in correspondence.letters if other.number > number],
        due_on=None if is_screened_again else due_on,
        corrected_names=list(party_notes(reported.values(), entry.entered_at)),
    )
    paper = Paper(issued.document(), annotations)
    return await page.render("reports/letter.html", report=file.report, letter=letter, shown=paper)


def _screening_day(file: ComplaintFile) -> date | None:
    deadlines = (deadline for deadline in file.report.deadlines if deadline.rule == SCREENING_TERM)
    return next((deadline.due_on for deadline in deadlines), None)


@router.post("/{id}/letters/{number}/posting")
async def mark_letter_posted(page: CurrentPage, id: str, number: int) -> Response:
    await page.api.reports.mark_posted(id, number)
    return page.redirect(f"reports/{id}", _("The letter has been marked as posted."))


@router.api_route("/{id}/sender", methods=FORM)
async def correct_sender(page: CurrentPage, id: str) -> Response:
    sender = await page.api.reports.correspondence(id)
    form = await page.form(SenderForm, name=sender.name, postal_address=sender.postal_address)

    if await form.is_valid():
        with form.sending() as api:
            corrected = ComplainantInput(
                name=form.name.value, postal_address=form.postal_address.value
            )
            await api.reports.correct_sender(id, corrected)
            return page.redirect(f"reports/{id}", SENDER.done)

    return await page.render_form(form, SENDER, Back(f"reports/{id}", _("Complaint")))

"""The paper letters to a person who complained by letter or telephone."""

import asyncio
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.cases.reports import ComplainantInput
from services.portal.views.cases.labels import MEASURES
from services.portal.views.documents.responses import members_at, office_at
from services.portal.views.reports.forms import SENDER, SenderForm
from services.portal.views.reports.reports import SCREENING_TERM, read_file
from services.portal.web.forms import FORM
from services.portal.web.i18n import _
from services.portal.web.page import Back, CurrentPage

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

    reported = filter(None, [file.respondent])
    members = await page.optional(members_at(page, reported, entry.entered_at))
    return await page.render(
        "reports/letter.html",
        office=await office_at(page, at=None),
        report=file.report,
        respondent=members[file.respondent].name if members else None,
        recipient=correspondence,
        letter=letter,
        entry=entry,
        deadline=next(
            (deadline for deadline in file.report.deadlines if deadline.rule == SCREENING_TERM),
            None,
        ),
        is_correction=any(
            other.verdict and other.number < number for other in correspondence.letters
        ),
        citations=await file.citations(page),
        measures=MEASURES,
    )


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

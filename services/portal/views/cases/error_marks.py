"""Marking a recorded letter as entered in error."""

from fastapi import APIRouter, Response

from services.portal.views.cases.loading import load_case, render_form
from services.portal.web.fields import TextAreaField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import CurrentPage
from services.portal.web.refusals import ActionUnavailable

router = APIRouter()

MARK = ActionTexts(
    _l("Mark as entered in error"),
    _l(
        "The member can no longer read this letter or its scans, and decisions no longer quote it. The member is told "
        "online or by a letter that you post, and the other case officers are notified. Deadlines, decisions and any "
        "appeal stay as they are. The mark cannot be removed."
    ),
    _l("The letter has been marked. If it belongs to another case, record it there."),
)


class ErrorMarkForm(Form):
    merges = False
    reason = TextAreaField(
        _l("Reason"), _l("It is saved as an internal note, which the member cannot read."), rows=3
    )


@router.api_route("/violation-cases/{id}/letter-in-error/{number}", methods=FORM)
async def mark_letter_in_error(page: CurrentPage, id: str, number: int) -> Response:
    """Mark the letter in docket entry ``number`` as entered in error, so it no longer counts as a statement."""
    page.require("case_officer")
    file = await load_case(page, id)
    letters = {entry.number: entry for entry in file.docket if entry.details.received_on}
    letter = letters.get(number)

    form = await page.form(ErrorMarkForm)
    if letter is None or (letter.details.marked_at and not form.is_submitted):
        raise ActionUnavailable(None)

    if await form.is_valid():
        with form.sending() as api:
            await api.violation_cases.mark_letter_in_error(id, number, form.reason.value)
            return page.redirect(file.path, MARK.done)

    return await render_form(page, file, form, MARK, entries=[letter])

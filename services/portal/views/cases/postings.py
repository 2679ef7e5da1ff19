"""Marking a paper of a case as posted."""

from fastapi import APIRouter, Response

from services.portal.views.cases.loading import load_case, render_form
from services.portal.views.documents.responses import not_found
from services.portal.web.fields import CheckboxField, DateField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import CurrentPage
from services.portal.web.refusals import ActionUnavailable

router = APIRouter(prefix="/violation-cases")

POSTING = ActionTexts(
    _l("Mark as posted"),
    _l(
        "Later decisions state this day, and it cannot be changed. If the member’s deadline is on hold, it starts "
        "again today, even if the letter comes back."
    ),
    _l("The letter has been marked as posted."),
)


class PostingForm(Form):
    merges = False
    posted_on = DateField(_l("Day of posting"))
    by_hand = CheckboxField(_l("The letter was delivered by hand"))


@router.api_route("/{id}/letters/{number}/posting", methods=FORM)
async def mark_paper_posted(page: CurrentPage, id: str, number: int) -> Response:
    """Record the day on which the paper of docket entry ``number`` was posted, or delivered by hand."""
    page.require("case_officer")
    file = await load_case(page, id)
    paper = file.postal_papers.get(number)
    if paper is None:
        raise not_found()

    form = await page.form(PostingForm, posted_on=paper.today)
    # Do not offer the form for a paper that was already mailed.
    if paper.posting.posted_on and not form.is_submitted:
        raise ActionUnavailable(None)

    if await form.is_valid():
        with form.sending() as api:
            await api.postings.mark_posted(
                id, number, form.posted_on.value, by_hand=form.by_hand.value
            )
            return page.redirect(file.path, POSTING.done)

    return await render_form(page, file, form, POSTING, "posting", paper=paper)

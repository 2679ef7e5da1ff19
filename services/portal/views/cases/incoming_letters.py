"""Recording a member's letter in a case, or as its answer to an inspection."""

from fastapi import APIRouter, Response

from services.portal.views.cases.actions import LETTER
from services.portal.views.cases.forms import EntryForm
from services.portal.views.cases.loading import load_case, render_form
from services.portal.web.fields import DateField, HiddenField, TextAreaField
from services.portal.web.file_fields import UploadsField
from services.portal.web.forms import FORM
from services.portal.web.i18n import _, _l, pgettext
from services.portal.web.page import Back, CurrentPage
from services.portal.web.refusals import ActionUnavailable

router = APIRouter()


class LetterForm(EntryForm):
    """``about`` is the action in a case, or the member in an inspection. It is fixed when the form is opened."""

    about = HiddenField()
    received_on = DateField(
        _l("Day of receipt"), _l("The day on which the letter reached the office.")
    )
    text = TextAreaField(
        _l("Text of the letter"),
        _l("Copy the member’s own words. A decision quotes them."),
        rows=8,
    )
    documents = UploadsField(_l("Scan of the letter"), required=True)


@router.api_route("/violation-cases/{id}/incoming-letter", methods=FORM)
async def record_case_letter(page: CurrentPage, id: str) -> Response:
    page.require("case_officer")
    file = await load_case(page, id)
    form = await page.form(LetterForm, about=file.letter_action)
    if not (form.is_posted or file.letter_action):
        raise ActionUnavailable(None)
    if await form.is_valid():
        with form.sending() as api:
            await api.violation_cases.record_letter(
                id, form.about.value, form.statement, form.received_on.value
            )
            return page.redirect(file.path, LETTER["response"].done)
    return await render_form(page, file, form, LETTER.get(form.about.value, LETTER["response"]))


@router.api_route("/inspections/{id}/incoming-letter", methods=FORM)
async def record_inspection_letter(page: CurrentPage, id: str, member: str = "") -> Response:
    page.require("case_officer")
    inspection = await page.api.inspections.get(id)
    form = await page.form(LetterForm, about=member)
    names = await page.member_names([form.about.value] if form.about.value else [])
    if not (form.is_posted or (names and inspection.status == "open")):
        raise ActionUnavailable(None)
    form.text.description = _("Copy the member’s own words.")
    if await form.is_valid():
        with form.sending() as api:
            assessment = await api.inspections.record_letter(
                id, form.about.value, form.statement, form.received_on.value
            )
            return page.redirect(f"assessments/{assessment.id}", LETTER["answer"].done)
    return await page.render_form(
        form,
        LETTER["answer"],
        Back(f"inspections/{id}", pgettext("matter", "Inspection")),
        "inspections/letter.html",
        sender=names.get(form.about.value),
    )

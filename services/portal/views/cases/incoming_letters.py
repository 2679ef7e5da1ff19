"""Recording a member's letter in a case, or as its answer to an inspection."""

from dataclasses import replace

from fastapi import APIRouter, Response

from services.portal.client.models import Text
from services.portal.views.cases.actions import LETTER, letter_wording
from services.portal.views.cases.forms import EntryForm
from services.portal.views.cases.loading import load_case, render_form
from services.portal.web.fields import (
    CheckboxField,
    DateField,
    HiddenField,
    Option,
    RadioField,
    TextAreaField,
)
from services.portal.web.file_fields import UploadsField
from services.portal.web.forms import FORM, ActionTexts
from services.portal.web.i18n import _, _l, localized, pgettext
from services.portal.web.page import Back, CurrentPage
from services.portal.web.refusals import ActionUnavailable

router = APIRouter()


class LetterForm(EntryForm):
    """A member's letter, as an officer records it.

    ``about`` is the action in a case, or the member in an inspection. It is fixed when the form is opened.
    """

    about = HiddenField()
    received_on = DateField(
        _l("Day of receipt"), _l("The day on which the letter reached the office.")
    )
    text = TextAreaField(
        _l("Text of the letter"),
        _l(
            "Copy the member’s own words. A decision quotes them. Never remove or change a name: the member could "
            "tell from it who complained."
        ),
        rows=8,
    )
    documents = UploadsField(_l("Scan of the letter"), required=True)


class CaseLetterForm(LetterForm):
    """A letter in a case. If it can be a statement or an appeal, ``about`` is empty and ``action`` asks which."""

    action = RadioField(
        _l("What kind of letter is it?"),
        choices={
            "response": Option(_l("A statement on the reopening"), LETTER["response"].explanation),
            "reconsideration-request": Option(
                _l("An appeal against the decision"), LETTER["reconsideration-request"].explanation
            ),
        },
    )
    is_verbatim = CheckboxField(
        _l("This is the member’s own letter, word for word"),
        _l("The member does not see this confirmation."),
    )

    @property
    def needs_confirmation(self) -> bool:
        """Whether the text was refused for a name. The box appears only then, so that it is not ticked by habit."""
        return bool(self.refusal and self.refusal.code == "names_secret_unit" and self.text.errors)


@router.api_route("/violation-cases/{id}/incoming-letter", methods=FORM)
async def record_case_letter(page: CurrentPage, id: str) -> Response:
    """Record a letter from the accused member as its statement or its appeal."""
    page.require("case_officer")
    file = await load_case(page, id)
    actions = file.letter_actions

    form = await page.form(CaseLetterForm, about=actions[0] if len(actions) == 1 else "")
    if not (form.is_submitted or actions):
        raise ActionUnavailable(None)
    # The hidden field ``about`` holds the kind of letter if only one was possible when the form was opened.
    if form.about.value in form.action.choices:
        actions = [form.about.value]
        form.omit(form.action)

    if await form.is_valid():
        with form.sending() as api:
            await api.violation_cases.record_letter(
                id,
                action=form.action.value or form.about.value,
                statement=form.statement,
                received_on=form.received_on.value,
                is_verbatim=form.is_verbatim.value,
            )
            return page.redirect(file.path, LETTER["response"].done)

    if form.needs_confirmation:
        # The API's message quotes the name, which invites the officer to remove it.
        form.text.errors = [
            _(
                "The text mentions a complainant. Do not remove the name. If the accused member sent this letter, "
                "confirm that below. If someone else sent it, do not record it here."
            )
        ]
    elif not form.is_verbatim.value:
        form.omit(form.is_verbatim)

    sender = file.holder_of("respondent")
    wording = _naming_sender(letter_wording(actions), sender.name if sender else None)
    return await render_form(page, file, form, wording)


@router.api_route("/inspections/{id}/incoming-letter", methods=FORM)
async def record_inspection_letter(page: CurrentPage, id: str, member: str = "") -> Response:
    """Record a member's letter as its answer to an inspection."""
    page.require("case_officer")
    inspection = await page.api.inspections.get(id)

    form = await page.form(LetterForm, about=member)
    names = await page.member_names([form.about.value] if form.about.value else [])
    if not (form.is_submitted or (names and inspection.status == "open")):
        raise ActionUnavailable(None)
    form.text.description = _("Copy the member’s own words.")

    if await form.is_valid():
        with form.sending() as api:
            assessment = await api.inspections.record_letter(
                id,
                member_id=form.about.value,
                answer=form.statement,
                received_on=form.received_on.value,
            )
            return page.redirect(f"assessments/{assessment.id}", LETTER["answer"].done)

    return await page.render_form(
        form,
        _naming_sender(LETTER["answer"], names.get(form.about.value)),
        Back(f"inspections/{id}", pgettext("matter", "Inspection")),
        "inspections/letter.html",
        sender=names.get(form.about.value),
    )


def _naming_sender(wording: ActionTexts, sender: Text | None) -> ActionTexts:
    """Put the member's name on the button, so that an officer notices a letter in the wrong file."""
    if sender is None:
        return wording
    return replace(wording, button=_("Record the letter from %(name)s", name=localized(sender)))

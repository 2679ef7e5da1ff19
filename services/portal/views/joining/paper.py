"""Joining on paper: sending the signed instrument of accession, and recording it."""

from collections.abc import Mapping
from typing import ClassVar

from fastapi import APIRouter, Response

from services.portal.client.membership.applications import ClerkInput
from services.portal.views.joining.application_actions import (
    render_application_form,
    upload_documents,
)
from services.portal.views.joining.application_forms import (
    ACTIONS,
    CLERK_SCOPES,
    DocumentsField,
    ReasonsForm,
)
from services.portal.views.members.member_context import lacks_second_registrar
from services.portal.web.fields import CheckboxesField, DateField, Option, RadioField, TextField
from services.portal.web.forms import FORM, Form
from services.portal.web.i18n import _l
from services.portal.web.page import PublicPage

router = APIRouter(prefix="/applications/{id}")


class SendingForm(Form):
    how = RadioField(
        _l("How are you sending it?"),
        choices={"upload": _l("Upload a scan or photo"), "post": _l("I have posted the original")},
    )
    copy = DocumentsField(
        _l("Signed and stamped instrument"),
        _l("A scan or a photo."),
        when=("how", "upload"),
    )


class RecordingForm(Form):
    merges = False
    pointers: ClassVar[Mapping[str, str]] = {"clerk/name": "name", "clerk/scopes": "scopes"}

    signed_on = DateField(_l("Date on the paper"))
    has_clerk = RadioField(
        _l("Does the paper authorize the applicant to act for the organization?"),
        choices={
            "true": Option(
                _l("Yes"), _l("Enter what the paper says, even if the application differs.")
            ),
            "false": Option(
                _l("No"),
                _l("Nobody can act for the member until you invite it or issue an access code."),
            ),
        },
    )
    name = TextField(_l("Name on the paper"), when=("has_clerk", "true"))
    scopes = CheckboxesField(
        _l("Permissions on the paper"), choices=CLERK_SCOPES, when=("has_clerk", "true")
    )

    def clerk(self) -> ClerkInput | None:
        """Return the person whom the paper authorizes to act for the organization, if any."""
        if not self.name.value:
            return None
        return ClerkInput(name=self.name.value, scopes=self.scopes.value)


@router.api_route("/paper-submission", methods=FORM)
async def send_paper(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(SendingForm, application, "paper-submission")

    if await form.is_valid():
        with form.sending() as api:
            copies = await upload_documents(page, id, form.copy.files)
            await api.applications.send_paper(id, copies[0].id if copies else None)
            return page.redirect(f"applications/{id}", ACTIONS["paper-submission"].done)

    return await render_application_form(
        page, form, "paper-submission", application, template="applications/paper_sending.html"
    )


@router.api_route("/paper-return", methods=FORM)
async def return_paper(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(ReasonsForm, application, "paper-return")

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.return_paper(id, form.reasons.value)
            return page.redirect(f"applications/{id}", ACTIONS["paper-return"].done)

    return await render_application_form(page, form, "paper-return", application)


@router.api_route("/paper-signature", methods=FORM)
async def record_paper(page: PublicPage, id: str) -> Response:
    """Show or handle the form with which a registrar records that an applicant has signed the convention on paper."""
    application = await page.api.applications.get(id)
    form = await page.form(
        RecordingForm, application, "paper-signature", **dict(application.clerk or {})
    )

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.record_paper(id, form.signed_on.value, form.clerk())
            return page.redirect(f"applications/{id}", ACTIONS["paper-signature"].done)

    return await render_application_form(
        page,
        form,
        action="paper-signature",
        application=application,
        template="applications/paper_recording.html",
        documents=(await page.api.applications.documents(id)).items,
        is_alone=await lacks_second_registrar(page),
    )

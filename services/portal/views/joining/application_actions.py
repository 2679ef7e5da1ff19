"""Submitting, reviewing and signing an application."""

from collections.abc import Sequence
from datetime import datetime, time
from typing import Any, Literal

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.membership.applications import Application, Document
from services.portal.views.joining.application_forms import (
    ACTIONS,
    DELETE_DOCUMENT,
    DOCUMENTS,
    GROUNDS,
    NEW,
    AccountField,
    ApplicationApprovalForm,
    ApplicationClosingForm,
    ApplicationForm,
    DocumentChoiceForm,
    DocumentsForm,
    ReasonsForm,
    RefusalForm,
    ReturningForm,
    SignatoryForm,
    SuccessionForm,
    initial_values,
)
from services.portal.views.joining.mandates import redirect_as_representative
from services.portal.views.joining.signed_text import passages_of
from services.portal.web.file_fields import ChosenFile
from services.portal.web.forms import FORM, Form
from services.portal.web.i18n import _
from services.portal.web.page import Back, Page, PublicPage

router = APIRouter(prefix="/applications")

MAX_TITLE_LENGTH = 200


@router.api_route("/new", methods=FORM)
async def new_application(page: PublicPage, copy_of: str = "") -> Response:
    """Show or handle the application form. ``copy_of`` is the id of an earlier application that prefills it."""
    page.require("signed-in")
    earlier = await _application_to_copy(page, copy_of)
    initial = {}
    if earlier:
        initial = initial_values(earlier, page.visitor.sub) | {"identifier": earlier.identifier}

    form = await page.form(ApplicationForm, **initial)
    await _prepare_form(page, form)

    if await form.is_valid():
        with form.sending() as api:
            application = await api.applications.submit(
                form.identifier.value, form.details(earlier)
            )
            return await _attach_and_redirect(page, application.id, form, NEW.done)

    back = Back("join", _("How to join"))
    return await page.render_form(
        form, NEW, back, "applications/details.html", application=None, earlier=earlier
    )


@router.api_route("/{id}/resubmission", methods=FORM)
async def resubmit_application(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    initial = initial_values(application, page.visitor.sub)
    form = await page.form(ApplicationForm, application, "resubmission", **initial)
    form.omit(form.identifier)
    await _prepare_form(page, form)

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.resubmit(id, form.details(application))
            return await _attach_and_redirect(page, id, form, ACTIONS["resubmission"].done)

    return await page.render_form(
        form,
        ACTIONS["resubmission"],
        _back_to(application),
        "applications/details.html",
        application=application,
    )


@router.api_route("/{id}/documents", methods=FORM)
async def add_documents(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    # Documents are accepted from the same person, and for as long, as a withdrawal is.
    form = await page.form(DocumentsForm, application, "retraction")

    if await form.is_valid():
        with form.sending():
            await upload_documents(page, id, form.documents.files)
            return page.redirect(f"applications/{id}", DOCUMENTS.done)

    return await page.render_form(form, DOCUMENTS, _back_to(application))


@router.api_route("/{id}/document-deletion", methods=FORM)
async def delete_document(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    documents = await page.api.applications.documents(id)
    form = await page.form(DocumentChoiceForm, application, "retraction")
    form.document.choices = {document.id: document.title for document in documents.items}

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.delete_document(id, form.document.value)
            return page.redirect(f"applications/{id}", DELETE_DOCUMENT.done)

    return await page.render_form(form, DELETE_DOCUMENT, _back_to(application))


@router.api_route("/{id}/succession", methods=FORM)
async def name_successor(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(SuccessionForm, application, "succession")
    _adapt_to_sign_in(page, form.account)
    form.account.description = _("Leave blank if they will sign on paper.")

    if await form.is_valid():
        with form.sending() as api:
            name = form.legal_representative.value
            await api.applications.name_successor(id, name, form.account.value)
            return _redirect_after(page, id, "succession")

    return await render_application_form(page, form, "succession", application)


@router.api_route("/{id}/mandate", methods=FORM)
async def authorize_signatory(page: PublicPage, id: str) -> Response:
    """Show or handle the form that authorizes another person to sign, from the start of one day to the end of another."""
    application = await page.api.applications.get(id)
    form = await page.form(SignatoryForm, application, "mandate")
    _adapt_to_sign_in(page, form.account)

    if await form.is_valid():
        with form.sending() as api:
            first_day = form.valid_from.optional or (await page.api.lookups.register()).as_of
            start = datetime.combine(first_day, time.min, page.site.zone)
            end = None
            if last_day := form.valid_until.optional:
                end = datetime.combine(last_day, time(23, 59, 59), page.site.zone)

            await api.applications.authorize_signatory(
                id, form.name.value, form.account.value, start, end
            )
            return _redirect_after(page, id, "mandate")

    return await render_application_form(page, form, "mandate", application)


@router.api_route("/{id}/returning", methods=FORM)
async def return_application(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(ReturningForm, application, "returning")

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.send_back(id, form.missing.lines)
            return _redirect_after(page, id, "returning")

    return await render_application_form(page, form, "returning", application)


@router.api_route("/{id}/approval", methods=FORM)
async def approve_application(page: PublicPage, id: str) -> Response:
    """Show or handle the approval form. It asks to confirm a duplicate name once the API has reported one."""
    application = await page.api.applications.get(id)
    form = await page.form(ApplicationApprovalForm, application, "approval")

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.approve(id, name_confirmed=form.name_confirmed.value)
            return _redirect_after(page, id, "approval")

    is_name_taken = form.refusal and form.refusal.code == "name_taken"
    form.name_confirmed.is_omitted = not (is_name_taken or form.name_confirmed.value)
    return await render_application_form(page, form, "approval", application)


@router.api_route("/{id}/refusal", methods=FORM)
async def refuse_application(page: PublicPage, id: str) -> Response:
    return await _refuse(page, id, "refusal")


@router.api_route("/{id}/correction", methods=FORM)
async def correct_refusal(page: PublicPage, id: str) -> Response:
    return await _refuse(page, id, "correction")


@router.api_route("/{id}/instrument", methods=FORM)
async def sign_instrument(page: PublicPage, id: str) -> Response:
    """Show the convention and record the signature. A legal representative who signs then acts for the new member."""
    application = await page.api.applications.get(id)
    form = await page.form(Form, application, "instrument")

    if await form.is_valid():
        with form.sending() as api:
            signed = await api.applications.sign(id)
            if signed.member_id and signed.legal_representative_subject.sub == page.visitor.sub:
                return redirect_as_representative(
                    page,
                    signed.member_id,
                    path=f"applications/{id}",
                    done=ACTIONS["instrument"].done,
                )
            return _redirect_after(page, id, "instrument")

    text = await page.api.applications.text_to_sign()
    return await render_application_form(
        page,
        form,
        action="instrument",
        application=application,
        template="applications/instrument.html",
        text=text,
        passages=passages_of(text.provisions),
    )


@router.api_route("/{id}/retraction", methods=FORM)
async def withdraw_application(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(Form, application, "retraction")

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.retract(id)
            return _redirect_after(page, id, "retraction")

    return await render_application_form(page, form, "retraction", application)


@router.api_route("/{id}/closing", methods=FORM)
async def close_application(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(ApplicationClosingForm, application, "closing")
    # Unlike the status, this date still shows the approval when the second request of a double click arrives.
    if application.signature_due_on is None:
        form.omit(form.ground)

    if await form.is_valid():
        with form.sending() as api:
            is_mistake = form.ground.value == "mistake"
            await api.applications.close(id, form.reasons.value, approved_by_mistake=is_mistake)
            return _redirect_after(page, id, "closing")

    return await render_application_form(page, form, "closing", application)


@router.api_route("/{id}/reopening", methods=FORM)
async def revoke_refusal(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    form = await page.form(ReasonsForm, application, "reopening")

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.reopen(id, form.reasons.value)
            return _redirect_after(page, id, "reopening")

    return await render_application_form(page, form, "reopening", application)


async def _refuse(page: Page, id: str, action: Literal["refusal", "correction"]) -> Response:
    """Show or handle the form that refuses an application, or corrects the reasons for its refusal."""
    application = await page.api.applications.get(id)
    form = await page.form(
        RefusalForm, application, action, ground=application.ground, reasons=application.reasons
    )

    if await form.is_valid():
        with form.sending() as api:
            await api.applications.refuse(id, action, form.ground.value, form.reasons.value)
            return _redirect_after(page, id, action)

    return await render_application_form(page, form, action, application)


async def _application_to_copy(page: Page, id: str) -> Application | None:
    if not id:
        return None
    application = await page.api.applications.get(id)
    return application if application.can_be_repeated_by(page.visitor.sub) else None


async def _prepare_form(page: Page, form: ApplicationForm) -> None:
    form.sectors.offer(await page.site.texts.rulebook())
    _adapt_to_sign_in(page, form.account)


def _adapt_to_sign_in(page: Page, field: AccountField) -> None:
    if page.site.signs_in_by_mail:
        field.require_email()


async def _attach_and_redirect(page: Page, id: str, form: ApplicationForm, done: str) -> Response:
    """Upload the documents of a submitted application. If that fails, the application still stands."""
    try:
        await upload_documents(page, id, form.documents.files)
    except Refused:
        done = _(
            "The application was submitted, but some documents were not. Add them again below."
        )
    return page.redirect(f"applications/{id}", done)


async def upload_documents(page: Page, id: str, files: Sequence[ChosenFile]) -> list[Document]:
    """Add the files to an application, and return the new documents.

    Each file has its own idempotency key, so that neither a double click nor a retry adds it twice.
    """
    documents = []
    for file in files:
        api = file.client(page.connection, id)
        title = file.name[-MAX_TITLE_LENGTH:]
        documents.append(await api.applications.add_document(id, title, file.content))
    return documents


def _redirect_after(page: Page, id: str, action: str) -> Response:
    return page.redirect(f"applications/{id}", ACTIONS[action].done)


def _back_to(application: Application) -> Back:
    return Back(f"applications/{application.id}", application.particulars.name)


async def render_application_form(
    page: Page,
    form: Form,
    action: str,
    application: Application,
    template: str = "applications/form.html",
    **context: Any,
) -> Response:
    return await page.render_form(
        form,
        ACTIONS[action],
        _back_to(application),
        template,
        application=application,
        sectors=await page.site.texts.sectors(),
        grounds=GROUNDS,
        **context,
    )

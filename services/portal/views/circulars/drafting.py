"""Writing a circular, and attaching files to a draft."""

import asyncio
from collections.abc import Sequence
from http import HTTPStatus
from typing import Annotated

from fastapi import APIRouter, Query, Response

from services.portal.api import Refused
from services.portal.client.lookups import Term
from services.portal.client.notifications.circulars import AudienceInput, Circular, Document
from services.portal.views.circulars.corrections import draft_with, read_due_date, rewordings_form
from services.portal.views.circulars.draft_form import (
    AUDIENCES,
    DraftForm,
    NewDraftForm,
    files_field,
    initial_values,
)
from services.portal.views.circulars.recipients import (
    members_by_function,
    members_found,
    members_with,
    recipient_lines,
)
from services.portal.web.file_fields import ChosenFile
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, localized, pgettext
from services.portal.web.member_filters import MemberSearch
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.refusals import ActionUnavailable, message_of
from shared.http.strict import LINE_LENGTH

router = APIRouter(prefix="/circulars")

_SAVED = _l("Draft saved. It has not been sent yet: check it below, then send it.")
NEW = ActionTexts(
    _l("New circular"),
    _l("You can check the draft before you send it. Until then, only the secretariat sees it."),
    _SAVED,
    button=_l("Save and preview"),
)
CHANGE = ActionTexts(_l("Edit the draft"), "", _SAVED, button=_l("Save and preview"))
REWORDINGS = ActionTexts(
    _l("Decide on changed questions"),
    _l(
        "Answers to unchanged questions and options are kept. For each changed one, say whether it still means the "
        "same. A typo does not change the meaning, but another unit, such as thousands instead of yuan, does."
    ),
    _SAVED,
    button=_l("Save and preview"),
)
ATTACH = ActionTexts(
    _l("Attach files"),
    _l(
        "Everybody who can read the circular can download them. They cannot be changed after it is sent."
    ),
    _l("The files have been attached."),
    button=_l("Upload"),
)
DETACH = ActionTexts(
    _l("Remove the attachment"),
    _l("You can attach the file again until the circular is sent."),
    _l("The attachment has been removed."),
)
SEND_TEST = ActionTexts(
    _l("Send me a test"),
    _l("You get the e-mail that members will get, marked as a test. Nobody else does."),
    _l("The test is on its way to your own e-mail address."),
)


class AttachForm(Form):
    files = files_field(required=True)


@router.api_route("/new", methods=FORM)
async def new_circular(
    page: CurrentPage,
    search: MemberSearch,
    kind: Annotated[str, Query(alias="audience.kind")] = "all",
    again: str = "",
) -> Response:
    """Save a new draft, then upload its attachments.

    ``again`` is an earlier circular whose recipients to reuse. With the kind ``found``, the form opens with the names of
    the members that ``search`` finds.
    """
    page.require("secretary")
    if page.formdata is not None and page.me is None:
        # Membership is unavailable, so the token is unverified. This form can be too large to build for just anybody.
        await page.api.lookups.inbox_counts()  # raises ``Refused`` if the token is invalid

    found: dict[str, str] = {}
    if kind == "found" and page.formdata is None:
        kind = "members"
        found = await recipient_lines(page.api, await members_found(page.api, search))

    recipients = "\n".join(found.values())
    form = await page.form(NewDraftForm, audience=kind, again=again, recipients=recipients)
    form.omit(form.mistake, form.removed)
    await _offer_choices(page, form, None)

    if await form.is_valid() and (audience := await _audience_of(page, form)):
        saved = None
        with form.sending() as api:
            saved = await api.circulars.create(form.draft(audience, saved_slip=None, saved=()))
        if saved:
            return await _attach(page, saved, form.files.files, NEW.done)

    back = Back("circulars", _("Circulars"))
    return await page.render_form(form, NEW, back, "circulars/draft_form.html", circular=None)


@router.api_route("/{id}/change", methods=FORM)
async def change_circular(page: CurrentPage, id: str) -> Response:
    """Save the changes to a draft, then remove and upload attachments."""
    circular = await _get_draft(page, id)
    recipient_ids = circular.audience.members or []
    members, documents, preview = await asyncio.gather(
        members_with(page.api, recipient_ids),
        page.api.circulars.documents(id),
        page.api.circulars.preview(id),
    )

    lines = await recipient_lines(page.api, members.values()) if members else {}
    names = [lines.get(member_id, member_id) for member_id in recipient_ids]
    initial = initial_values(circular, preview.questions, names)
    form = await page.form(DraftForm, circular, "draft", **initial)
    form.mistake.is_omitted = not circular.corrects
    form.removed.choices = {document.id: document.title for document in documents.items}
    form.removed.is_omitted = not documents.items
    await _offer_choices(page, form, circular)

    if await form.is_valid() and (audience := await _audience_of(page, form)):
        saved = None
        corrected = await page.api.circulars.get(circular.corrects) if circular.corrects else None
        with form.sending() as api:
            draft = form.draft(
                audience,
                saved_slip=circular.reply_slip,
                saved=preview.questions,
                corrected_slip=corrected.reply_slip if corrected else None,
            )
            saved = await api.circulars.change(id, draft)
        if saved:
            for document_id in form.removed.value:
                await page.api.circulars.remove_document(id, document_id)
            return await _attach(page, saved, form.files.files, CHANGE.done)

    return await page.render_form(
        form, CHANGE, back_to(circular), "circulars/draft_form.html", circular=circular
    )


@router.api_route("/{id}/rewordings", methods=FORM)
async def decide_rewordings(page: CurrentPage, id: str) -> Response:
    """Ask which of a correction's reworded questions and options keep their answers."""
    circular = await _get_draft(page, id)
    rewordings = (await page.api.circulars.preview(id)).rewordings
    if not rewordings:
        return page.redirect(f"circulars/{id}")

    form = await rewordings_form(page, circular, rewordings)
    if await form.is_valid():
        with form.sending() as api:
            await api.circulars.change(id, draft_with(circular, form.same_meaning()))
            return await _redirect_to_draft(page, circular, REWORDINGS.done)

    return await page.render_form(form, REWORDINGS, back_to(circular))


async def _redirect_to_draft(page: Page, circular: Circular, done: str) -> Response:
    """Show a saved draft, or first the open decisions on the questions that it rewords."""
    if (
        circular.corrects
        and (await page.api.circulars.preview(circular.id)).has_undecided_rewordings
    ):
        return page.redirect(f"circulars/{circular.id}/rewordings")
    return page.redirect(f"circulars/{circular.id}", done)


@router.api_route("/{id}/documents", methods=FORM)
async def attach_files(page: CurrentPage, id: str) -> Response:
    circular = await _get_draft(page, id)
    form = await page.form(AttachForm)
    if await form.is_valid():
        return await _attach(page, circular, form.files.files, ATTACH.done)
    return await _render_attach_form(page, form, circular, refused=[])


@router.api_route("/{id}/documents/{document_id}/removal", methods=FORM)
async def remove_attachment(page: CurrentPage, id: str, document_id: str) -> Response:
    circular = await _get_draft(page, id)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.circulars.remove_document(id, document_id)
            return page.redirect(f"circulars/{id}", DETACH.done)
    return await render_file_form(page, form, DETACH, circular, document_id)


@router.api_route("/{id}/test-email", methods=FORM)
async def send_test(page: CurrentPage, id: str) -> Response:
    circular = await page.api.circulars.get(id)
    form = await page.form(Form, circular, "issue")
    if await form.is_valid():
        with form.sending() as api:
            await api.circulars.send_test(id)
            return page.redirect(f"circulars/{id}", SEND_TEST.done)

    return await page.render_form(form, SEND_TEST, back_to(circular))


def back_to(circular: Circular) -> Back:
    return Back(f"circulars/{circular.id}", circular.title)


async def render_file_form(
    page: Page, form: Form, action: ActionTexts, circular: Circular, document_id: str
) -> Response:
    """Render a form about one attachment."""
    documents = (await page.api.circulars.documents(circular.id)).items
    chosen: list[Document] = [document for document in documents if document.id == document_id]
    if not chosen:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    return await page.render_form(
        form,
        action,
        back_to(circular),
        "circulars/files_form.html",
        circular=circular,
        documents=chosen,
        refused=[],
    )


async def _get_draft(page: Page, id: str) -> Circular:
    """Return a circular that can be edited, or raise ``ActionUnavailable`` with the reason why it cannot."""
    circular = await page.api.circulars.get(id)
    if "draft" not in circular.allowed_actions:
        what_happened = {
            "issued": _(
                "This is no longer a draft: it has been sent meanwhile. You can send a correction."
            ),
            "scheduled": _(
                "This draft has been scheduled meanwhile. To edit it, cancel the schedule first."
            ),
            "discarded": _(
                "This draft has been discarded meanwhile. You can write a new circular."
            ),
        }
        raise ActionUnavailable(None, what_happened.get(circular.status, ""))
    return circular


async def _attach(
    page: Page, circular: Circular, files: Sequence[ChosenFile], done: str
) -> Response:
    """Upload files to a saved draft. If any is refused, say so and offer the upload form."""
    idempotency_key = str(page.formdata.get("key", "")) if page.formdata else ""
    refused = []
    for file in files:
        try:
            client = file.client(page.connection, idempotency_key)
            await client.circulars.attach(circular.id, file.name[-LINE_LENGTH:], file.content)
        except Refused as refusal:
            refused.append(_refusal_of(file, refusal))

    if not refused:
        return await _redirect_to_draft(page, circular, done)
    form = AttachForm(page.connection, formdata=None, etag="", initial={})
    return await _render_attach_form(page, form, circular, refused)


def _refusal_of(file: ChosenFile, refusal: Refused) -> str:
    if refusal.status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return _("%(file)s is too large. Split or compress it.", file=file.name)
    return _("%(file)s was not uploaded. %(reason)s", file=file.name, reason=message_of(refusal))


async def _render_attach_form(
    page: Page, form: Form, circular: Circular, refused: Sequence[str]
) -> Response:
    return await page.render(
        "circulars/files_form.html",
        HTTPStatus.UNPROCESSABLE_ENTITY if refused else form.status,
        form=form,
        action=ATTACH,
        back=back_to(circular),
        circular=circular,
        documents=await page.optional.items(page.api.circulars.documents(circular.id)),
        refused=refused,
        to=page.formats.url("circulars", circular.id, "documents"),
    )


async def _offer_choices(page: Page, form: DraftForm, draft: Circular | None) -> None:
    """Fill the form's choices of recipients, and its hint on the default time for replies."""
    sectors, functions, earlier, reply_days = await asyncio.gather(
        page.site.texts.sectors(),
        page.optional.items(page.api.circulars.functions()),
        _earlier_circulars(page, form.again.data),
        _default_reply_days(page),
    )

    sector_choices = {key: localized(name) for key, name in sectors.items()}
    form.sector.choices = sector_choices
    form.of_sector.choices = sector_choices
    form.of_sector.is_omitted = not sectors
    form.functions.choices = {
        position.function: pgettext(
            "members",
            "%(group)s (%(count)s)",
            group=position.function,
            count=position.members_count,
        )
        for position in functions
    }
    form.again.choices = {
        circular.id: _(
            "%(title)s (%(date)s, recipients: %(count)s)",
            title=localized(circular.title),
            date=page.formats.day(circular.issued_at or circular.created_at),
            count=len(circular.audience.members or ()),
        )
        for circular in earlier
    }

    # Recipients are chosen by name, by position in the association ("function"), or from an earlier circular ("again").
    kinds = ["members"]
    if functions:
        kinds.append("function")
    if earlier:
        kinds.append("again")

    if draft and draft.corrects:
        form.audience.description = _(
            "A correction goes to the same kind of recipients as the original."
        )
        if draft.audience.kind != "members":
            kinds = [draft.audience.kind]
    elif sectors:
        kinds = ["all", "sector", *kinds]
    else:
        kinds = ["all", *kinds]
        form.audience.description = _(
            "Other members cannot read it. Those that join later can read what went to all members."
        )
    form.audience.choices = {kind: AUDIENCES[kind] for kind in kinds}

    original = await page.api.circulars.get(draft.corrects) if draft and draft.corrects else None
    if original and (due_on := await read_due_date(page, original)):
        form.acknowledge_by.description = _(
            "Leave blank to keep the original’s date, %(date)s.", date=page.formats.day(due_on)
        )
    elif reply_days:
        form.acknowledge_by.description = _(
            "Leave blank for %(days)s days after sending. Members that have not replied are reminded automatically.",
            days=reply_days,
        )


async def _earlier_circulars(page: Page, chosen: str | None) -> list[Circular]:
    """List the latest circulars to named members, and the ``chosen`` one however old it is."""
    api = page.api.circulars
    circulars: list[Circular] = [
        *await page.optional.items(api.listing(status="issued", to_named=True))
    ]
    if chosen and all(circular.id != chosen for circular in circulars):
        older = await page.optional(api.get(chosen))
        if older and older.audience.members:
            circulars.append(older)
    return circulars


async def _default_reply_days(page: Page) -> int | None:
    rulebook = await page.optional(page.site.texts.rulebook())
    for rule in rulebook.entries if rulebook else ():
        if rule.key == "circular.acknowledgement_term" and isinstance(rule.value, Term):
            return None if rule.value.months else rule.value.days
    return None


async def _audience_of(page: Page, form: DraftForm) -> AudienceInput | None:
    """Return the chosen audience, or None after adding an error to the form."""
    match form.audience.value:
        case "all":
            return AudienceInput(kind="all")
        case "sector":
            return AudienceInput(kind="sector", sector=form.sector.value)
        case "function":
            ids = await members_by_function(page.api, form.functions.value, form.of_sector.value)
            if not ids:
                form.functions.add_error(_("No member in this sector holds such a position."))
        case "again":
            ids = await _earlier_recipients(page, form)
        case _:
            ids = form.recipients.ids
    return AudienceInput(kind="members", members=ids) if ids else None


async def _earlier_recipients(page: Page, form: DraftForm) -> list[str]:
    """Return the ids of the chosen earlier circular's recipients.

    If some have left, return none. The form then lists the others, so that the secretary confirms them.
    """
    earlier = await page.api.circulars.get(form.again.value)
    members = (await members_with(page.api, earlier.audience.members or [])).values()
    present = [member for member in members if member.status == "member"]
    former_names = _(", ").join(
        localized(member.name) for member in members if member.status != "member"
    )

    if not present:
        form.again.add_error(_("All recipients of that circular have left."))
    elif former_names:
        form.audience.data = "members"
        form.recipients.data = "\n".join((await recipient_lines(page.api, present)).values())
        form.recipients.add_error(
            _(
                "These members have left: %(names)s. Check the remaining list, then save again.",
                names=former_names,
            )
        )
    return [] if former_names else [member.id for member in present]

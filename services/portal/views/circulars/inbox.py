"""The inbox: messages, confirming receipt, replying, and the settings for messages."""

import asyncio
from collections.abc import Sequence
from typing import Literal
from urllib.parse import urlencode

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.endpoints import path_of
from services.portal.client.notifications.inbox import Message, MessageHeading
from services.portal.client.notifications.notices import (
    BALLOT_OPENED,
    CIRCULAR_ISSUED,
    CIRCULAR_REMINDER,
)
from services.portal.documents.circular_papers import CircularPapers
from services.portal.documents.model import Paper
from services.portal.return_addresses import LINKED_MEMBER, linked_member
from services.portal.views.cases.results import render_result
from services.portal.views.circulars.forwarding import with_originals
from services.portal.views.circulars.headlines import what_happened
from services.portal.views.circulars.labels import MESSAGE_CATEGORIES, category_of
from services.portal.views.circulars.other_members import members_that_owe, read_as_recipient
from services.portal.views.circulars.reading import mark_as_opened
from services.portal.views.circulars.reply_form import ReplyForm, reply_form
from services.portal.views.documents.circulars import papers_of
from services.portal.views.documents.responses import office_at
from services.portal.web.fields import CheckboxesField, TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp, localized
from services.portal.web.menu import STAFF
from services.portal.web.page import REMEMBERED_DEVICE, Back, CurrentPage, Page
from services.portal.web.params import OptionalBool
from services.portal.web.refusals import ActionUnavailable
from shared.kernel.letter_text import circular_text, letter_text

router = APIRouter(prefix="/inbox")

RESULT_PUBLISHED = "cases.matter.result_published.v1"

MARK_ALL = ActionTexts(
    _l("Mark all as read"),
    _l(
        "For a member, this applies to the whole organization. It does not confirm receipt of any circular."
    ),
    _l("All messages have been marked as read."),
)
MUTE = ActionTexts(
    _l("Message settings"),
    _l(
        "You can turn off two kinds of messages. The setting applies to your whole organization. "
        "Circulars, ballots and cases cannot be turned off."
    ),
    _l("Your message settings have been saved."),
    button=_l("Save"),
)
SET_EMAIL = ActionTexts(
    _l("E-mail reminder"),
    _l(
        "On working days, you get an e-mail in the morning if you have unread messages. It contains no details."
    ),
    _l("Saved. Reminders start on the next working day."),
    button=_l("Save"),
)
STOP_EMAIL = ActionTexts(
    _l("Turn off the reminder"),
    _l("You will get no e-mail about unread messages. They still arrive in your inbox."),
    _l("The e-mail reminder has been turned off."),
)
REPLY = ActionTexts(
    _l("Fill in the reply form"),
    _l(
        "The reply is for your whole organization, and can be changed until the deadline. "
        "Other members cannot see it, but the secretariat may pass it on to the authorities."
    ),
    _l("Your reply has been sent to the secretariat."),
    button=_l("Send the reply"),
)
MARKS = {
    "read": ActionTexts(
        _l("Mark as read"),
        _l("For a member, this applies to the whole organization."),
        _l("Marked as read."),
    ),
    "acknowledgement": ActionTexts(
        _lp("response", "Confirm receipt"),
        _l("You confirm for your whole organization. The secretariat can see it."),
        _l("You have confirmed receipt."),
    ),
}
DAILY_REMINDER = "cases.work.waits.v1"
_MUTABLE = {name: MESSAGE_CATEGORIES[name] for name in ("register", "proposal")}


class MuteForm(Form):
    inbox = CheckboxesField(_l("Hide in the inbox"), choices=_MUTABLE, required=False)
    email = CheckboxesField(_l("Do not send by e-mail"), choices=_MUTABLE, required=False)


class EmailForm(Form):
    email = TextField(_l("Your e-mail address"), input_type="email")


@router.get("", dependencies=REMEMBERED_DEVICE)
async def message_list(
    page: CurrentPage,
    unread: OptionalBool = None,
    outstanding: OptionalBool = None,
    q: str = "",
    cursor: str | None = None,
) -> Response:
    """List the visitor's messages by topic, and mark the circulars that still need a reply."""
    api = page.api.inbox
    if page.has_role("guest"):
        return await page.render("inbox/none.html")

    messages, officer_email = await asyncio.gather(
        api.listing(cursor, unread=unread, outstanding=outstanding, q=q),
        page.optional(api.email()) if page.has_role(*STAFF) else _nothing(),
    )

    includes_all_unread = not (cursor or q) and unread is not False and outstanding is None
    if includes_all_unread:
        page.count_unread_in(messages)

    return await page.render(
        "inbox/list.html",
        threads=threads_of(messages.items),
        unread=unread,
        outstanding=outstanding,
        has_unread=any(message.is_unread for message in messages.items),
        next_cursor=messages.next_cursor,
        reminder=officer_email,
        category_of=category_of,
        what_happened=what_happened,
    )


async def _nothing() -> None:
    return None


def threads_of(messages: Sequence[MessageHeading]) -> list[list[MessageHeading]]:
    """Group the messages by topic, with the latest of each group first. Earlier daily reminders are left out."""
    threads: dict[str, list[MessageHeading]] = {}
    for message in messages:
        if message.kind == DAILY_REMINDER:
            threads.setdefault(message.kind, [message])
        else:
            threads.setdefault(message.topic or message.id, []).append(message)
    return list(threads.values())


@router.api_route("/read", methods=FORM, dependencies=REMEMBERED_DEVICE)
async def mark_all_read(page: CurrentPage) -> Response:
    page.require("member", *STAFF)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.inbox.mark_all_read()
            return page.redirect("inbox", MARK_ALL.done)
    return await page.render_form(form, MARK_ALL, Back("inbox", _("Inbox")))


@router.api_route("/muted", methods=FORM)
async def mute_categories(page: CurrentPage) -> Response:
    muted = await page.api.inbox.muted()
    form = await page.form(MuteForm, inbox=muted.inbox, email=muted.email)
    if await form.is_valid():
        with form.sending() as api:
            await api.inbox.mute(form.inbox.value, form.email.value)
            return page.redirect("inbox", MUTE.done)
    return await page.render_form(form, MUTE, Back("inbox", _("Inbox")))


@router.api_route("/email", methods=FORM)
async def set_email(page: CurrentPage) -> Response:
    reminder = await page.api.inbox.email()
    form = await page.form(EmailForm, email=reminder.email)
    if await form.is_valid():
        with form.sending() as api:
            await api.inbox.set_email(form.email.value)
            return page.redirect("inbox", SET_EMAIL.done)

    back = Back("inbox", _("Inbox"))
    return await page.render_form(form, SET_EMAIL, back, "inbox/email.html", reminder=reminder)


@router.api_route("/email/removal", methods=FORM)
async def remove_email(page: CurrentPage) -> Response:
    page.require(*STAFF)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.inbox.remove_email()
            return page.redirect("inbox", STOP_EMAIL.done)
    return await page.render_form(form, STOP_EMAIL, Back("inbox", _("Inbox")))


@router.get("/{id}", dependencies=REMEMBERED_DEVICE)
async def message_page(page: CurrentPage, id: str) -> Response:
    """Show a message. A case result, a circular or a numbered notice is shown as an official document."""
    message = await read_as_recipient(page, lambda api: api.inbox.get(id))
    message = await mark_as_opened(page, message)
    linked_path = path_of(message.link).partition("?")[0]
    linked_id = linked_path.rpartition("/")[2]

    # The e-mail has already shown the text, and its button promises the form.
    leads_to_form = message.kind in (CIRCULAR_REMINDER, BALLOT_OPENED)
    if leads_to_form and (member_id := linked_member(page.address)):
        return page.redirect(f"{linked_path}?{urlencode({LINKED_MEMBER: member_id})}")

    if message.kind == RESULT_PUBLISHED:
        try:
            return await render_result(page, linked_id, notice_id=id, is_unread=message.is_unread)
        except Refused as refusal:  # the message is still readable if the result is not
            page.optional.failed |= refusal.is_temporary

    is_circular = message.kind == CIRCULAR_ISSUED
    public_log_link, circular_papers = await asyncio.gather(
        page.proof_link(f"notice/{id}"),
        page.optional(_papers_of(page, linked_id, message)) if is_circular else _nothing(),
    )

    editions = await with_originals(page.api, circular_papers.circular) if circular_papers else []

    document = None
    if circular_papers is None and (is_circular or message.number):
        office = await office_at(page, message.issued_at)
        title = localized(message.title)
        body = localized(message.body)
        text = circular_text(body) if is_circular else letter_text(body)
        document = Paper(office.official(title, message.issued_at, text, message.number or ""))

    return await page.render(
        "inbox/message.html",
        message=message,
        category=category_of(message),
        event=what_happened(message),
        about=None if is_circular else linked_path,
        papers=circular_papers,
        editions=editions,
        document=document,
        proof=public_log_link,
        owing=await members_that_owe(page, linked_id) if is_circular else None,
        form=await first_reply_form(page, message),
    )


async def _papers_of(page: Page, circular_id: str, message: Message) -> CircularPapers:
    return await papers_of(page, await page.api.circulars.get(circular_id), message)


async def first_reply_form(page: Page, message: Message | None) -> ReplyForm | None:
    """Return the form, with any answers from before a correction, if the member still has to reply."""
    if message and message.is_reply_owed:
        return await _reply_form(page, message)
    return None


async def _reply_form(page: Page, message: Message) -> ReplyForm:
    return await reply_form(
        page,
        message.questions,
        message.reply,
        lambda api, title, content: api.inbox.upload(message.id, title, content),
        must_answer_again=message.is_reply_owed,
    )


@router.api_route("/{id}/reply", methods=FORM, dependencies=REMEMBERED_DEVICE)
async def reply_to_circular(page: CurrentPage, id: str) -> Response:
    message = await page.api.inbox.get(id)
    if not message.questions or (page.formdata is None and "reply" not in message.allowed_actions):
        raise ActionUnavailable(None)

    form = await _reply_form(page, message)
    if await form.is_valid():
        with form.sending() as api:
            await api.inbox.reply(id, form.answers(), message.reply)
            return page.redirect(f"inbox/{id}", REPLY.done)

    back = Back(f"inbox/{id}", message.title)
    return await page.render_form(form, REPLY, back, "inbox/reply.html", message=message)


@router.api_route("/{id}/{action}", methods=FORM, dependencies=REMEMBERED_DEVICE)
async def mark_message(
    page: CurrentPage, id: str, action: Literal["read", "acknowledgement"]
) -> Response:
    message = await page.api.inbox.get(id)
    form = await page.form(Form, message, action)
    if await form.is_valid():
        with form.sending() as api:
            await api.inbox.mark(id, action)
            return page.redirect("inbox" if action == "read" else f"inbox/{id}", MARKS[action].done)

    return await page.render_form(form, MARKS[action], Back(f"inbox/{id}", message.title))

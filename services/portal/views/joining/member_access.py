"""Which members have signed in, and inviting the others by e-mail."""

import asyncio
from dataclasses import replace

from fastapi import APIRouter, Response

from services.portal.views.members.member_context import lacks_second_registrar, needs_approval
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Back, PublicPage

router = APIRouter(prefix="/member-access")

INVITE = ActionTexts(
    _l("Invite members by e-mail"),
    _l(
        "Each contact address below gets an e-mail, and can then sign in to read and answer circulars. It cannot "
        "vote or handle cases, because it may be a shared mailbox. The e-mails cannot be recalled."
    ),
    _l("The invitations are being sent."),
    button=_l("Send the invitations"),
)


@router.get("")
async def access_list(page: PublicPage, status: str = "", cursor: str | None = None) -> Response:
    api = page.api.member_access
    members, summary, _approval_banners = await asyncio.gather(
        api.listing(cursor, status=status),
        api.summary(),
        page.load_approval_requests("membership", "member-access"),
    )
    return await page.render(
        "member_access/list.html", members=members, summary=summary, invite=INVITE
    )


@router.api_route("/invitations", methods=FORM)
async def invite_members(page: PublicPage, member: str = "", cursor: str | None = None) -> Response:
    """Preview or send the invitation e-mails, to ``member`` alone or to all members that can be invited."""
    page.require("registrar")
    if not page.site.signs_in_by_mail:
        return page.redirect("member-access")

    form = await page.form(Form)
    access_api = page.api.member_access

    if await form.is_valid():
        with form.sending() as api:
            await api.member_access.invite(member or None)
            return page.redirect("member-access", INVITE.done)

    candidates, summary, requires_approval, _approval_banners = await asyncio.gather(
        access_api.listing(cursor, can_be_invited=None if member else True, member_id=member),
        access_api.summary(),
        needs_approval(page),
        page.load_approval_requests("membership", "member-access"),
    )
    # An address whose mandate has ended is left out of bulk invitations, but can be invited individually.
    invitees = [
        candidate
        for candidate in candidates.items
        if candidate.not_invitable_because in (None, "mandate_ended")
    ]
    if not invitees:
        return page.redirect("member-access", _("There is no member left to invite by e-mail."))

    return await page.render_form(
        form,
        replace(INVITE, button=_("Submit for approval")) if requires_approval else INVITE,
        Back("member-access", _("Member sign-in")),
        "member_access/invite.html",
        invitees=invitees,
        next_cursor=candidates.next_cursor,
        count=1 if member else summary.can_be_invited,
        left_out=0 if member else summary.unreachable,
        email=await page.optional(access_api.invitation_email(invitees[0].name)),
        needs_approval=requires_approval,
        is_alone=await lacks_second_registrar(page),
    )

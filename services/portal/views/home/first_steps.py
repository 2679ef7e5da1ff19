"""The checklists of a new association and of a new member. The home page shows them until they are done."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta

from services.portal.client.dashboard import OwnMember
from services.portal.client.lookups import Convention, OwnSummary, Register
from services.portal.client.notifications.circulars import ListedCircular
from services.portal.views.members.member_context import lacks_second_registrar
from services.portal.web.i18n import _
from services.portal.web.page import Page

NEW_FOR = timedelta(days=30)


@dataclass(frozen=True)
class Step:
    """``role`` takes the step on the page at ``path``. ``is_done`` is None if the visitor cannot know."""

    label: str
    path: str
    role: str
    is_done: bool | None
    hint: str = ""


async def association_steps(
    page: Page, register: Register, text: Convention, circulars: Sequence[ListedCircular]
) -> list[Step]:
    """List the steps in the order of Help, for as long as the visitor can take one of them."""
    has_members = register.members_count > 0
    has_name, has_staff, has_people, has_circular = await asyncio.gather(
        _has_name(page),
        _has_staff(page, has_members=has_members),
        _has_representatives(page),
        _has_sent_a_circular(page, circulars),
    )
    notifies = _("All members are notified by e-mail.")
    steps = [
        Step(_("Enter the association’s name and logo"), "association", "secretary", has_name),
        Step(
            label=_("Import the convention and choose the sectors"),
            path="convention/imports",
            role="secretary",
            is_done=not text.is_summary,
            hint=notifies
            if has_members
            else _("Do this before there are members, so that nobody gets an e-mail about it."),
        ),
        Step(
            label=_("Enter your staff"),
            path="officers",
            role="registrar" if page.has_role("registrar") else "secretary",
            is_done=has_staff,
            hint=_(
                "Enter your names and add your colleagues. Two-person approval needs two registrars."
            ),
        ),
        Step(_("Import the list of members"), "imports", "registrar", has_members),
        Step(
            label=_("Invite the members"),
            path="member-access",
            role="registrar",
            is_done=has_members and has_people,
            hint=_("This sends e-mail to members. You see a preview first.")
            if page.site.signs_in_by_mail
            else "",
        ),
        Step(
            label=_("Send the first circular"),
            path="circulars/new",
            role="secretary",
            is_done=has_circular,
            hint=_("This sends e-mail to members. You see a preview first."),
        ),
    ]
    if not any(step.is_done is False and page.has_role(step.role) for step in steps):
        return []
    return _unless_done(page, steps)


async def member_steps(page: Page, summary: OwnSummary, member: OwnMember) -> list[Step]:
    """An imported member counts as new from the day of the import."""
    since = max(page.formats.local_date(member.created_at), member.member_since)
    if member.status != "member" or summary.today - since > NEW_FOR or not page.may("all"):
        return []
    path = f"members/{member.id}"
    has_colleague = member.id not in summary.alone_for
    webhooks = await page.optional.items(page.api.dashboard.webhooks())
    has_webhook = any(not one.target_url.startswith("mailto:") for one in webhooks)
    steps = [
        Step(
            _("Invite a colleague, so that no deadline is missed"),
            f"{path}/invitations",
            "member",
            has_colleague,
        ),
        Step(
            _("Get messages in your group chat or your own system"),
            "webhook-endpoints",
            "member",
            has_webhook,
        ),
        Step(_("Print your membership certificate"), f"{path}/certificates", "member", None),
    ]
    return _unless_done(page, steps)


def _unless_done(page: Page, steps: list[Step]) -> list[Step]:
    """While a service is unavailable, a step that is done would look open."""
    return steps if not page.optional.failed and any(s.is_done is False for s in steps) else []


async def _has_name(page: Page) -> bool:
    association = page.association if page.association.name_zh else None
    association = association or await page.optional(page.api.lookups.association())
    return bool(association and association.name_zh)


async def _has_staff(page: Page, *, has_members: bool) -> bool:
    """Until there are members, this also waits for the visitor's own name and for a second registrar."""
    is_unnamed = page.name == page.visitor.sub
    if not has_members and (is_unnamed or await lacks_second_registrar(page)):
        return False
    known = page.site.officers.names
    return bool(known or await page.optional.items(page.api.lookups.officer_names()))


async def _has_representatives(page: Page) -> bool | None:
    if not page.has_role("registrar"):
        return None
    # The first call stops at the first member that has signed in. The others count all members.
    if await page.optional.items(page.api.member_access.listing(status="signed_in", limit=1)):
        return True
    if await page.optional.items(page.api.dashboard.members(1, represented=True)):
        return True
    summary = await page.optional(page.api.member_access.summary())
    return bool(summary and summary.signed_in + summary.invited)


async def _has_sent_a_circular(page: Page, latest: Sequence[ListedCircular]) -> bool | None:
    if not page.has_role("secretary"):
        return None
    if not latest or any(circular.issued_at for circular in latest):
        return bool(latest)
    return bool(await page.optional.items(page.api.dashboard.circulars(1, status="issued")))

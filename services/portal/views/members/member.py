"""A member's page. What it shows depends on whether the public, the member itself or the office reads it."""

import asyncio
from functools import partial
from urllib.parse import quote

from fastapi import APIRouter, Response
from fastapi.responses import RedirectResponse

from services.portal.client.endpoints import all_pages
from services.portal.client.membership.endings import Ending
from services.portal.client.membership.members import AuditEntry, Member
from services.portal.client.membership.representatives import Invitation, Representative
from services.portal.client.models import Listing
from services.portal.client.notifications.notices import MemberReceipt
from services.portal.views.members import certificates, representatives
from services.portal.views.members.actions import ACTIONS
from services.portal.views.members.member_context import ENDING_KINDS, acts_for, manages
from services.portal.views.members.operations import operation_label
from services.portal.views.members.people import former_holders_in, holders_in
from services.portal.views.members.timeline import timeline
from services.portal.web.page import OfflinePage, Page, PublicPage

router = APIRouter(prefix="/members")

RECENT_CIRCULARS = 10


@router.get("/{id}")
async def member_page(
    page: PublicPage, id: str, acts_at: str | None = None, circulars_at: str | None = None
) -> Response:
    """Show a member with all that the visitor may see of it.

    ``acts_at`` and ``circulars_at`` are the cursors of the audit log and of the circulars that it was sent.
    """
    (
        member,
        history,
        sectors,
        audit_log,
        may_issue_clearance,
        _approval_banners,
    ) = await asyncio.gather(
        page.api.members.get(id),
        page.api.members.history(id),
        page.site.texts.sectors(),
        _audit_log(page, id, acts_at),
        certificates.may_issue_clearance(page, id),
        page.load_approval_requests("membership", f"members/{id}"),
    )
    people, invitations, endings, receipts, names = await asyncio.gather(
        _representatives(page, member),
        _invitations(page, member),
        _announced_endings(page, member),
        _receipts(page, member, circulars_at),
        page.member_names(_other_members(member)),
    )

    author_accounts = [entry.subject.sub for entry in audit_log.items] if audit_log else []
    officer_names = await page.officer_names(author_accounts) if author_accounts else {}
    representative_names = {
        person.subject.sub: person.name for person in people or () if person.name
    }

    return await page.render(
        "members/member.html",
        member=member,
        is_own=acts_for(page, id),
        is_manager=manages(page, id),
        sectors=sectors,
        names=names,
        events=timeline(member, history, sectors, names),
        representatives=people,
        holders=holders_in(people or ()),
        former_holders=former_holders_in(people or ()),
        invitations=invitations,
        endings=endings,
        ending_kinds=ENDING_KINDS,
        receipts=receipts,
        audit_log=audit_log,
        authors=officer_names | representative_names,
        operation_label=operation_label,
        certificates=certificates.offered_certificates(
            page, member, history, is_clear=may_issue_clearance
        ),
        actions=ACTIONS,
        representative_actions=representatives.ACTIONS,
    )


@router.get("/{id}/representatives/{representative_id}")
async def representative_page(page: OfflinePage, id: str, representative_id: str) -> Response:  # noqa: ARG001 - a path parameter
    """Redirect to the member's page, which shows the authorizations that messages and deadlines link to."""
    return RedirectResponse(f"/{page.language}/members/{quote(id, safe='')}")


async def _audit_log(page: Page, id: str, cursor: str | None) -> Listing[AuditEntry] | None:
    if not page.has_role("registrar"):
        return None
    return await page.optional(page.api.members.audit_log(id, cursor))


async def _receipts(
    page: Page, member: Member, cursor: str | None
) -> Listing[MemberReceipt] | None:
    if not page.has_role("secretary"):
        return None
    return await page.optional(
        page.api.notices.member_receipts(member.id, cursor, RECENT_CIRCULARS)
    )


async def _representatives(page: Page, member: Member) -> list[Representative] | None:
    if not (page.has_role("registrar") or "representatives" in member.allowed_actions):
        return None
    return await page.optional(all_pages(partial(page.api.representatives.listing, member.id)))


async def _invitations(page: Page, member: Member) -> list[Invitation]:
    if "representatives" not in member.allowed_actions:
        return []
    invitations = all_pages(partial(page.api.representatives.invitations, member.id))
    return await page.optional(invitations) or []


async def _announced_endings(page: Page, member: Member) -> dict[str, Ending]:
    """Return the coming terminations that have a page, by id. A member's own withdrawal has none."""
    if not (member.details and (page.has_role("registrar") or manages(page, member.id))):
        return {}

    calls = (page.api.endings.get(ending.id) for ending in member.details.announced_endings)
    endings = await asyncio.gather(*map(page.optional, calls))
    return {ending.id: ending for ending in endings if ending}


def _other_members(member: Member) -> list[str]:
    """Return the ids of the other members that the page names: successors, and one whose credit code is to be swapped."""
    if not (details := member.details):
        return []

    ids = [
        *(period.successor_member_id for period in details.periods),
        *(ending.successor_member_id for ending in details.announced_endings),
        details.awaited_correction.exchanged_with if details.awaited_correction else None,
    ]
    return [id for id in ids if id]

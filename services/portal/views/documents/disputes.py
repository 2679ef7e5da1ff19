"""The settlement of a dispute."""

import asyncio
from datetime import datetime
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.disputes import Dispute
from services.portal.client.endpoints import all_pages
from services.portal.documents.settlement import Settlement
from services.portal.views.documents.responses import (
    members_at,
    not_found,
    office_at,
    send_documents,
)
from services.portal.web.i18n import _
from services.portal.web.page import Back, CurrentPage, Page
from shared.kernel.ids import short_id

router = APIRouter()


@router.get("/disputes/{id}/settlements/{number}")
@router.get("/disputes/{id}/settlements/{number}.docx")
async def settlement_agreement(page: CurrentPage, id: str, number: int) -> Response:
    """``number`` is that of the docket entry with the accepted offer."""
    api = page.api.disputes
    dispute, docket = await asyncio.gather(api.get(id), all_pages(partial(api.docket, id)))
    about = [one for one in docket if number in (one.number, one.details.offer)]
    offer = next((one for one in about if one.number == number and one.action == "offer"), None)
    conclusion = next(
        (one for one in about if one.action in ("settlement", "partial-settlement")), None
    )
    if offer is None or conclusion is None:
        raise not_found()
    at = conclusion.entered_at
    # A party that left after it had accepted is not bound.
    bound = [one.member_id for one in dispute.parties if not (one.until and one.until < at)]
    agreeing = [offer, *(one for one in about if one.action == "acceptance")]
    consents = {
        one.member_id: one for one in reversed(agreeing) if one.member_id and one.member_id in bound
    }
    is_mediated = any(
        one.action == "assignment" and one.number < conclusion.number for one in docket
    )
    office, members = await asyncio.gather(office_at(page, at), members_at(page, consents, at))
    claimant = next((one.member_id for one in docket if one.action == "filing"), None)
    settlement = Settlement(
        office,
        short_id(id),
        dispute.created_at,
        offer,
        conclusion,
        consents,
        parties=sorted(members.values(), key=lambda one: (one.id != claimant, one.id)),
        mediator=await _mediator_at(page, dispute, at) if is_mediated else None,
    )
    back = Back(f"disputes/{id}", _("Dispute %(reference)s", reference=short_id(id)))
    return await send_documents(page, [settlement.document()], back, offers_word=True)


async def _mediator_at(page: Page, dispute: Dispute, at: datetime) -> str:
    """Return the name of the mediator at the time ``at``. It is empty if only the account is known."""
    mediators = (
        p
        for p in dispute.participants
        if p.capacity == "mediator" and not (p.until and p.until < at)
    )
    account = next((one.subject.sub for one in mediators if one.subject), None)
    name = (await page.officer_names([account]))[account] if account else ""
    return "" if name == account else name

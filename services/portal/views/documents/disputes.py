"""The settlement of a dispute."""

import asyncio
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.cases.matters import Participant
from services.portal.client.endpoints import all_pages
from services.portal.documents.party_labels import labels_in_settlement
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
    present = [
        one
        for one in dispute.participants
        if one.since <= at and not (one.until and one.until < at)
    ]
    # A party that left after it had accepted is not bound. Up to 0.3.0, an offer stayed open after its author had left.
    bound = {offer.member_id, *(place.holder_at(at) for place in dispute.places)}
    agreeing = [offer, *(one for one in about if one.action == "acceptance")]
    consents = {
        one.member_id: one for one in reversed(agreeing) if one.member_id and one.member_id in bound
    }
    mediator = next((one for one in present if one.capacity == "mediator"), None)
    claim = next(one for one in docket if one.action == "filing")
    office, members = await asyncio.gather(office_at(page, at), members_at(page, consents, at))
    settlement = Settlement(
        office=office,
        reference=short_id(id).removeprefix("#"),
        claim=claim,
        offer=offer,
        conclusion=conclusion,
        consents=consents,
        parties=list(members.values()),
        labels=labels_in_settlement(
            dispute, offer, claimant=claim.member_id, signers=members, concluded_at=at
        ),
        mediator=await _name_of(page, mediator) if mediator or offer.member_id is None else None,
    )
    back = Back(f"disputes/{id}", _("Dispute %(reference)s", reference=short_id(id)))
    return await send_documents(page, [settlement.document()], back, offers_word=True)


async def _name_of(page: Page, mediator: Participant | None) -> str:
    """Return the mediator's name, or an empty string if only the account is known."""
    account = mediator.subject.sub if mediator and mediator.subject else ""
    name = (await page.officer_names([account]))[account] if account else ""
    return "" if name == account else name

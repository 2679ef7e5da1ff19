"""The settlement of a dispute."""

import asyncio
from datetime import datetime
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.cases.disputes import Dispute, DisputeEntry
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
    """Show a settlement as an agreement to sign. ``number`` is that of the docket entry with the accepted offer."""
    api = page.api.disputes
    dispute, docket = await asyncio.gather(api.get(id), all_pages(partial(api.docket, id)))

    offer_entries = [entry for entry in docket if number in (entry.number, entry.details.offer)]
    offer = next(
        (entry for entry in offer_entries if entry.number == number and entry.action == "offer"),
        None,
    )
    conclusion = next(
        (entry for entry in offer_entries if entry.action in ("settlement", "partial-settlement")),
        None,
    )
    if offer is None or conclusion is None:
        raise not_found()

    concluded_at = conclusion.entered_at
    bound = _bound_members(dispute, offer, concluded_at)
    agreeing = [offer, *(entry for entry in offer_entries if entry.action == "acceptance")]
    # Reversed, so that each member's earliest consent wins.
    consents = {
        entry.member_id: entry
        for entry in reversed(agreeing)
        if entry.member_id and entry.member_id in bound
    }

    present = [
        participant
        for participant in dispute.participants
        if participant.since <= concluded_at
        and not (participant.until and participant.until < concluded_at)
    ]
    mediator = next(
        (participant for participant in present if participant.capacity == "mediator"), None
    )
    # An offer without a member was made by a mediator.
    is_mediated = mediator is not None or offer.member_id is None

    claim = next(entry for entry in docket if entry.action == "filing")
    office, members = await asyncio.gather(
        office_at(page, concluded_at), members_at(page, consents, concluded_at)
    )
    settlement = Settlement(
        office=office,
        reference=short_id(id).removeprefix("#"),
        claim=claim,
        offer=offer,
        conclusion=conclusion,
        consents=consents,
        parties=list(members.values()),
        labels=labels_in_settlement(
            dispute, offer, claimant=claim.member_id, signers=members, concluded_at=concluded_at
        ),
        mediator=await _name_of(page, mediator) if is_mediated else None,
    )

    back = Back(f"disputes/{id}", _("Dispute %(reference)s", reference=short_id(id)))
    return await send_documents(page, [settlement.document()], back, offers_word=True)


def _bound_members(
    dispute: Dispute, offer: DisputeEntry, concluded_at: datetime
) -> set[str | None]:
    """Return the members that a settlement can bind. A party that left after it had accepted is not among them.

    The offer's author always is, for settlements stored up to 0.3.0: an offer then stayed open after its author had left.
    """
    return {offer.member_id, *(place.holder_at(concluded_at) for place in dispute.places)}


async def _name_of(page: Page, mediator: Participant | None) -> str:
    """Return the mediator's name, or an empty string if only the account is known."""
    account = mediator.subject.sub if mediator and mediator.subject else ""
    name = (await page.officer_names([account]))[account] if account else ""
    return "" if name == account else name

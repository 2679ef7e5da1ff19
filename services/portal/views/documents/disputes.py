"""The settlement of a dispute."""

import asyncio
from collections.abc import Sequence
from datetime import datetime
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.cases.disputes import Dispute, DisputeEntry
from services.portal.client.cases.matters import Participant
from services.portal.client.endpoints import all_pages
from services.portal.documents.model import Paper
from services.portal.documents.notes import annotate, erasure_notes, party_notes
from services.portal.documents.party_labels import labels_in_settlement
from services.portal.documents.settlement import Settlement
from services.portal.views.documents.responses import (
    not_found,
    office_at,
    parties_at,
    recorded_members,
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

    offer, conclusion = _accepted_offer(docket, number)
    concluded_at = conclusion.entered_at
    consents = _consents(dispute, docket, offer, concluded_at)

    mediator = _mediator_at(dispute, concluded_at)
    # An offer without a member was made by a mediator.
    is_mediated = mediator is not None or offer.member_id is None

    claim = next(entry for entry in docket if entry.action == "filing")
    office, recorded = await asyncio.gather(
        office_at(page, concluded_at), recorded_members(page, consents)
    )
    members = parties_at(recorded, concluded_at)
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

    notes = [
        *settlement.commitment_notes(),
        *erasure_notes(offer.documents),
        *party_notes(recorded.values(), concluded_at, has_credit_codes=True),
    ]
    paper = Paper(settlement.document(), annotate(page.formats, notes))

    back = Back(f"disputes/{id}", _("Dispute %(reference)s", reference=short_id(id)))
    return await send_documents(page, [paper], back, offers_word=True)


def _accepted_offer(
    docket: Sequence[DisputeEntry], number: int
) -> tuple[DisputeEntry, DisputeEntry]:
    """Return the offer in entry ``number`` and the entry that concluded its settlement, or answer 404."""
    offers = (entry for entry in docket if entry.action == "offer" and entry.number == number)
    conclusions = (
        entry
        for entry in docket
        if entry.action in ("settlement", "partial-settlement") and entry.details.offer == number
    )

    offer = next(offers, None)
    conclusion = next(conclusions, None)
    if offer is None or conclusion is None:
        raise not_found()
    return offer, conclusion


def _consents(
    dispute: Dispute, docket: Sequence[DisputeEntry], offer: DisputeEntry, concluded_at: datetime
) -> dict[str, DisputeEntry]:
    """Return the entry with which each bound member first agreed: the offer itself, or an acceptance."""
    bound = _bound_members(dispute, offer, concluded_at)
    acceptances = [
        entry
        for entry in docket
        if entry.action == "acceptance" and entry.details.offer == offer.number
    ]
    return {
        entry.member_id: entry
        for entry in reversed([offer, *acceptances])
        if entry.member_id and entry.member_id in bound
    }


def _mediator_at(dispute: Dispute, at: datetime) -> Participant | None:
    mediators = (
        participant
        for participant in dispute.participants
        if participant.capacity == "mediator"
        and participant.since <= at <= (participant.until or at)
    )
    return next(mediators, None)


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

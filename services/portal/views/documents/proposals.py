"""The announcement with which an amendment was promulgated."""

import asyncio

from fastapi import APIRouter, Response

from services.portal.client.endpoints import all_pages
from services.portal.documents.model import Paper
from services.portal.documents.promulgation import Promulgation, promulgation_annotations
from services.portal.views.documents.responses import is_staff, not_found, office_at, send_documents
from services.portal.web.page import Back, CurrentPage

router = APIRouter()


@router.get("/proposals/{id}/papers/announcement")
@router.get("/proposals/{id}/papers/announcement.docx")
async def announcement(page: CurrentPage, id: str) -> Response:
    """Show the announcement of an amendment, with the changes in the first version that contained it."""
    api = page.api.convention
    proposal, versions = await asyncio.gather(page.api.proposals.get(id), all_pages(api.versions))

    # If another amendment takes effect sooner, this one is published again in a later version.
    own = sorted(
        (version for version in versions if version.source == id),
        key=lambda version: version.version,
    )
    first = own[0] if own else None
    if not (first and first.previous and first.promulgated_at and first.in_force_on):
        raise not_found()

    previous = next(version for version in versions if version.version == first.previous)
    office, convention, redline, rules = await asyncio.gather(
        office_at(page, first.promulgated_at),
        page.site.texts.convention(first.version),
        api.redline(first.previous, first.version),
        page.site.texts.rulebook(previous.rulebook_version),
    )

    promulgation = Promulgation(
        office=office,
        proposal=proposal,
        convention=convention,
        changes=redline.provisions,
        promulgated_at=first.promulgated_at,
        in_force_on=first.in_force_on,
        earlier_rules=rules,
    )
    paper = Paper(promulgation.document(), promulgation_annotations(page.formats, own))

    back = Back(f"proposals/{id}", proposal.title)
    return await send_documents(page, [paper], back, offers_word=is_staff(page))

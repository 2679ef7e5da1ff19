"""The application for membership and the instrument of accession, to sign and stamp."""

import asyncio
from datetime import datetime

from fastapi import APIRouter, Response

from services.portal.client.lookups import Convention
from services.portal.client.membership.applications import Application
from services.portal.documents.accession import Accession
from services.portal.documents.model import Paper
from services.portal.documents.notes import annotate
from services.portal.views.documents.quotations import import_notes
from services.portal.views.documents.responses import not_found, office_at, send_documents
from services.portal.web.page import Back, Page, PublicPage
from shared.kernel.letter_text import DocumentLink

router = APIRouter(prefix="/applications/{id}/papers")

CAN_BE_SIGNED = ("submitted", "returned", "approved", "acceded")
"""The statuses in which an application has an instrument of accession."""


@router.get("/application")
@router.get("/application.docx")
async def application_paper(page: PublicPage, id: str) -> Response:
    application, files = await asyncio.gather(
        page.api.applications.get(id), page.api.applications.documents(id)
    )

    accession = await _accession(page, application, application.created_at)
    links = [
        DocumentLink(file.title, f"/files/applications/{id}/documents/{file.id}")
        for file in files.items
    ]
    return await send_documents(
        page, [Paper(accession.request(links))], _back(application), offers_word=True
    )


@router.get("/instrument")
@router.get("/instrument.docx")
async def instrument_paper(page: PublicPage, id: str) -> Response:
    application = await page.api.applications.get(id)
    if application.status not in CAN_BE_SIGNED:
        raise not_found()

    signed_version = application.signed_text.convention_version if application.signed_text else None
    accession = await _accession(page, application, application.signed_at, signed_version)
    signed_at = application.signed_at
    notes = import_notes(accession.convention, signed_at) if signed_at else []

    paper = Paper(accession.instrument(), annotate(page.formats, notes))
    return await send_documents(page, [paper], _back(application), offers_word=True)


async def _accession(
    page: Page, application: Application, at: datetime | None, version: int | None = None
) -> Accession:
    """Read the data that the papers of an application state.

    ``at`` is the paper's date, or None if it has yet to be signed.
    """
    if not application.particulars.legal_name_zh:  # the personal data has been deleted
        raise not_found()

    office, convention, sectors = await asyncio.gather(
        office_at(page, at), _convention(page, at, version), page.site.texts.sectors()
    )
    return Accession(office, application, convention, sectors)


async def _convention(page: Page, at: datetime | None, version: int | None) -> Convention:
    """Return the version that was signed, or else the one in force at the time ``at``, or else today's."""
    if at and not version:
        on = page.formats.local_date(at)
        if text_in_force := await page.optional(page.api.convention.text(on=on)):
            return text_in_force
    return await page.api.public.convention(version)


def _back(application: Application) -> Back:
    return Back(f"applications/{application.id}", application.particulars.name)

"""What the views of all documents share. The address of a Word file is that of its page with ``.docx`` added."""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from http import HTTPStatus
from typing import Any

from fastapi import Response

from services.portal.api import Refused
from services.portal.client.lookups import Party, RecordedMember
from services.portal.documents.model import Paper
from services.portal.documents.office import IssuingOffice
from services.portal.web.page import MAX_MEMBER_IDS, Back, Page
lazy from services.portal.documents import word


def not_found() -> Refused:
    return Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})


def is_staff(page: Page) -> bool:
    return bool(page.visitor.roles)


async def office_at(page: Page, at: datetime | None) -> IssuingOffice:
    """Read the association as it was at the time ``at``. Without a time, or if that fails, as it is today."""
    association = page.site.letterheads.get(at) if at else None
    if at and not association:
        association = await page.optional(page.api.public.association(at))
        if association:
            page.site.letterheads[at] = association

    if association is None:
        await page.site.association.refresh()
    return IssuingOffice(association or page.association, page.formats, page.site.url)


async def recorded_members(page: Page, ids: Iterable[str]) -> dict[str, RecordedMember]:
    """Look up current and former members with all the names that their documents can have."""
    unique_ids = sorted(set(ids))
    members: dict[str, RecordedMember] = {}
    for start in range(0, len(unique_ids), MAX_MEMBER_IDS):
        listing = await page.api.public.recorded_names(unique_ids[start : start + MAX_MEMBER_IDS])
        members |= {member.id: member for member in listing.items}
    return members


def parties_at(members: Mapping[str, RecordedMember], at: datetime) -> dict[str, Party]:
    """Return members with their names for a document that was issued at the time ``at``."""
    return {id: member.at(at) for id, member in members.items()}


async def send_documents(
    page: Page,
    papers: Sequence[Paper],
    back: Back,
    *,
    offers_word: bool,
    warnings: Sequence[str] = (),
    template: str = "documents/document.html",
    **context: Any,
) -> Response:
    """Answer with the papers' page or, for a ``.docx`` URL, their Word file (404 unless ``offers_word``)."""
    if page.path.endswith(".docx"):
        return await send_word(page, papers, is_allowed=offers_word)

    word_url = (
        page.formats.url(f"{page.path}.docx", **page.request.query_params) if offers_word else None
    )
    return await page.render(
        template, papers=papers, back=back, word=word_url, warnings=warnings, **context
    )


async def send_word(page: Page, papers: Sequence[Paper], *, is_allowed: bool) -> Response:
    """Answer with a Word file. Unlike a page, a file cannot warn that a part is missing, so it is whole or fails."""
    if not is_allowed:
        raise not_found()
    if page.optional.failed:
        raise Refused(HTTPStatus.SERVICE_UNAVAILABLE, {"code": "unavailable"})

    content = await asyncio.to_thread(word.word_file, papers, page.language)
    return page.download(content, word.file_name(papers[0].document), word.DOCX)

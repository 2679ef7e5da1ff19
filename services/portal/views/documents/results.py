"""The notice of a published result, and its Word file."""

import asyncio
from collections.abc import Sequence
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.cases.results import Result
from services.portal.client.endpoints import all_pages
from services.portal.documents.model import Paper
from services.portal.documents.notes import party_notes
from services.portal.documents.office import title_of
from services.portal.documents.result_notes import result_annotations
from services.portal.documents.sanction_notice import SanctionNotice
from services.portal.views.documents.quotations import ConventionAtIssue
from services.portal.views.documents.responses import (
    is_staff,
    not_found,
    office_at,
    parties_at,
    recorded_members,
    send_word,
)
from services.portal.web.i18n import localized
from services.portal.web.page import CurrentPage, Page
from services.portal.web.params import OptionalInt

router = APIRouter()


@router.get("/case-results/{number}.docx")
async def result_as_word(page: CurrentPage, number: int, edition: OptionalInt = None) -> Response:
    editions = await read_editions(page, number)
    notice = await sanction_notice(page, editions, choose_edition(editions, edition))
    return await send_word(page, [notice], is_allowed=is_staff(page))


async def read_editions(page: Page, number: int) -> list[Result]:
    """Return the editions of a result, newest first."""
    editions = await all_pages(partial(page.api.results.editions, number))
    if not editions:
        raise not_found()
    return editions


def choose_edition(editions: Sequence[Result], edition: int | None) -> Result:
    """Return the edition with this number, or by default the current one."""
    for result in editions:
        if edition in (None, result.edition):
            return result
    raise not_found()


async def sanction_notice(page: Page, editions: Sequence[Result], result: Result) -> Paper:
    """Build the official notice for one edition of a result as it was published, with where it stands today."""
    texts = page.site.texts
    published_at = result.published_at
    version = max((applied.convention_version for applied in result.applied), default=None)
    office, applied_text, convention, members = await asyncio.gather(
        office_at(page, published_at),
        page.optional(texts.convention(version)),
        ConventionAtIssue.read(page, published_at),
        page.optional(recorded_members(page, filter(None, [result.named_member_id]))),
    )
    members = members or {}

    examined = {finding.provision for finding in result.findings}
    cleared = examined - {applied.provision for applied in result.applied}
    notice = SanctionNotice(
        office,
        title_of(applied_text),
        result,
        outcome=result.as_issued or result,
        previous=next((other for other in editions if other.edition < result.edition), None),
        company="".join(
            localized(party.name) for party in parties_at(members, published_at).values()
        ),
        applied=[
            await convention.quote(applied.provision, applied.convention_version)
            for applied in result.applied
        ],
        cleared=[await texts.cite(provision, version) for provision in sorted(cleared)],
    )

    other_notes = [
        *party_notes(members.values(), published_at),
        *await convention.notes(notice.applied),
    ]
    return Paper(notice.document(), result_annotations(page.formats, result, editions, other_notes))

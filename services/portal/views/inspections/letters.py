"""The print job of letters to the members that cannot open an inspection online."""

import asyncio
import math
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Annotated

from fastapi import APIRouter, Query, Response

from services.portal.client.cases.inspections import AskedMember
from services.portal.client.endpoints import all_pages
from services.portal.documents.inspection_letter import InspectionLetter, inspection_annotations
from services.portal.documents.model import Paper
from services.portal.views.documents.circulars import copies_per_job
from services.portal.views.documents.quotations import ConventionAtIssue
from services.portal.views.documents.responses import office_at, send_documents
from services.portal.views.inspections.inspections import read_inspection
from services.portal.web.i18n import _, localized
from services.portal.web.page import Back, CurrentPage
from shared.kernel.ids import short_id
from shared.kernel.text import shortened

router = APIRouter(prefix="/inspections")


@router.get("/{id}/letters")
@router.get("/{id}/letters.docx")
async def inspection_letters(
    page: CurrentPage, id: str, part: Annotated[int, Query(ge=1)] = 1
) -> Response:
    """Show a letter for each member that has not answered and must be asked by post. ``part`` selects a print job."""
    page.require("case_officer")
    (inspection, docket), members = await asyncio.gather(
        read_inspection(page, id),
        all_pages(partial(page.api.inspections.unanswered, id, needs_posting=True)),
    )

    request = docket[0]
    convention = await ConventionAtIssue.read(page, request.entered_at)
    due_on = inspection.deadlines[0].due_on
    letter = InspectionLetter(
        office=await office_at(page, request.entered_at),
        reference=short_id(id).removeprefix("#"),
        request=request,
        provisions=[await convention.quote(provision) for provision in request.details.provisions],
        due_on=request.details.due_on or due_on,
    )
    annotations = inspection_annotations(letter, due_on, await convention.notes(letter.provisions))

    job_size = copies_per_job([letter.document("", ())])
    recipients = members[(part - 1) * job_size : part * job_size]
    if not recipients or inspection.status != "open":
        return page.redirect(f"inspections/{id}")

    found = await page.api.postings.addresses([member.member_id for member in recipients])
    addresses = {address.member_id: address.lines for address in found.items}
    return await send_documents(
        page,
        [
            Paper(letter.document(localized(member.name), addresses[member.member_id]), annotations)
            for member in recipients
        ],
        Back(f"inspections/{id}", shortened(inspection.title or short_id(id), 40)),
        offers_word=True,
        warnings=list(_warnings(letter, recipients, addresses)),
        template="inspections/letters.html",
        total=len(members),
        part=part,
        parts=math.ceil(len(members) / job_size),
    )


def _warnings(
    letter: InspectionLetter, members: Sequence[AskedMember], addresses: Mapping[str, Sequence[str]]
) -> Iterator[str]:
    files = (file for file in letter.request.documents if not file.erased_at)
    if titles := _(", ").join(file.title for file in files):
        yield _(
            "The attachments are not part of this print job. Print and enclose them too: %(titles)s",
            titles=titles,
        )

    unaddressed = (member for member in members if not addresses[member.member_id])
    if names := _(", ").join(localized(member.name) for member in unaddressed):
        yield _("These members have no postal address: %(names)s", names=names)

    if not letter.office.association.office_address:
        yield _(
            "The association’s own address is not on file. Add it to the letter, so that the member can answer."
        )

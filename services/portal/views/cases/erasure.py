"""Erasing a file that was filed in a case, a complaint, an inspection or a self-assessment."""

from collections.abc import Mapping
from functools import partial
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.cases.matters import Exhibit
from services.portal.client.cases.violation_cases import MatterKind
from services.portal.client.endpoints import all_pages
from services.portal.web.fields import TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Back, CurrentPage, Page
from shared.kernel.ids import short_id

router = APIRouter(prefix="/documents")

ERASURE = ActionTexts(
    _l("Erase the file"),
    _l(
        "The file is deleted permanently. Its name, its checksum and your reason are retained, and members that "
        "could read it are notified. With two-person approval, a second case officer must approve within seven days."
    ),
    _l("The file has been erased."),
)
KINDS: Mapping[str, MatterKind] = {
    "cas": "violation-cases",
    "rpt": "reports",
    "ins": "inspections",
    "asm": "assessments",
}


class ErasureForm(Form):
    merges = False
    reason = TextField(
        _l("Reason"), _l("Everybody who could read the file sees it. Do not name a complainant.")
    )


@router.api_route("/{id}/erasure", methods=FORM)
async def erase_file(page: CurrentPage, id: str, matter: str = "") -> Response:
    """Erase a filed document, or ask a second case officer to approve that.

    ``matter`` is the id of the matter whose page links here.
    """
    page.require("case_officer")

    # An id's prefix, such as "cas", identifies the kind of matter.
    kind = KINDS.get(matter[:3])
    if kind is None:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    back = Back(f"{kind}/{matter}", short_id(matter))
    file = await _find_file(page, kind, matter, id)
    request = file.erasure_request if file else None
    form = await page.form(ErasureForm, reason=request.reason if request else "")

    if await form.is_valid():
        with form.sending() as api:
            erasure = await api.violation_cases.erase_document(id, form.reason.value)
            pending = _("The file will be erased once a second case officer approves.")
            return page.redirect(back.path, ERASURE.done if erasure.erased_at else pending)

    return await page.render_form(form, ERASURE, back, "cases/erasure.html", id=id, file=file)


async def _find_file(page: Page, kind: MatterKind, matter: str, id: str) -> Exhibit | None:
    entries = await all_pages(partial(page.api.violation_cases.filed_documents, kind, matter))
    return next((file for entry in entries for file in entry.documents if file.id == id), None)

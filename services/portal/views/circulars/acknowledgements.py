"""The forms with which a secretary records, or removes, a confirmation of receipt that came by phone or post."""

import re
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.notifications.notices import Receipts
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import Back, CurrentPage, Page
from shared.kernel.ids import id_pattern

router = APIRouter(prefix="/notices/{id}/acknowledgements/{member_id}")

ENTER = ActionTexts(
    _l("Enter a confirmation"),
    _l(
        "For a member that confirmed receipt by phone or letter. It gets no more reminders. The member and the "
        "delivery record show that the office entered it today."
    ),
    _l("The confirmation has been recorded."),
    button=_l("Record the confirmation"),
)
REMOVE = ActionTexts(
    _l("Remove the confirmation"),
    _l(
        "For a confirmation that was entered by mistake. The member then counts as not having confirmed receipt."
    ),
    _l("The confirmation has been removed."),
)


@router.api_route("", methods=FORM)
async def enter_acknowledgement(page: CurrentPage, id: str, member_id: str) -> Response:
    notice = await _notice_to(page, id, member_id)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.notices.enter_acknowledgement(id, member_id)
            return page.redirect(f"circulars/{notice.about_id}?status=unanswered", ENTER.done)

    return await _render_form(page, form, ENTER, notice)


@router.api_route("/removal", methods=FORM)
async def remove_acknowledgement(page: CurrentPage, id: str, member_id: str) -> Response:
    notice = await _notice_to(page, id, member_id)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.notices.remove_acknowledgement(id, member_id)
            return page.redirect(f"circulars/{notice.about_id}?status=unanswered", REMOVE.done)

    return await _render_form(page, form, REMOVE, notice)


async def _notice_to(page: Page, id: str, member_id: str) -> Receipts:
    """Read a notice with this member as its only listed addressee."""
    if re.fullmatch(id_pattern("mem"), member_id):
        notice = await page.api.notices.receipts(id, unit=member_id)
        if notice.items:
            return notice
    raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})


async def _render_form(page: Page, form: Form, action: ActionTexts, notice: Receipts) -> Response:
    back = Back(f"circulars/{notice.about_id}", notice.title)
    return await page.render_form(
        form, action, back, "notices/acknowledgement.html", member=notice.items[0]
    )

"""What a secretary does for one addressee that rings or writes: confirm its receipt, or send its e-mail again."""

import re
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.notifications.notices import CIRCULAR_ISSUED, Receipts
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import Back, CurrentPage, Page
from shared.kernel.ids import id_pattern

router = APIRouter(prefix="/notices/{id}")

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
RESEND = ActionTexts(
    _l("Send the e-mail again"),
    _l(
        "It goes to the member’s present contact address, and to its representatives. "
        "If that address is wrong, have it corrected first."
    ),
    _l("The e-mail is on its way. If it does not arrive, ask the member to check its spam folder."),
)


@router.api_route("/acknowledgements/{member_id}", methods=FORM)
async def enter_acknowledgement(page: CurrentPage, id: str, member_id: str) -> Response:
    notice = await _notice_to(page, id, member_id)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.notices.enter_acknowledgement(id, member_id)
            return page.redirect(f"{_path_of(notice)}?status=unanswered", ENTER.done)

    return await _render_form(page, form, ENTER, notice)


@router.api_route("/acknowledgements/{member_id}/removal", methods=FORM)
async def remove_acknowledgement(page: CurrentPage, id: str, member_id: str) -> Response:
    notice = await _notice_to(page, id, member_id)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.notices.remove_acknowledgement(id, member_id)
            return page.redirect(f"{_path_of(notice)}?status=unanswered", REMOVE.done)

    return await _render_form(page, form, REMOVE, notice)


@router.api_route("/email/{member_id}", methods=FORM)
async def resend_email(page: CurrentPage, id: str, member_id: str) -> Response:
    notice = await _notice_to(page, id, member_id)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.notices.resend(id, member_id)
            return page.redirect(_path_of(notice), RESEND.done)

    return await _render_form(page, form, RESEND, notice)


def _path_of(notice: Receipts) -> str:
    return (
        f"circulars/{notice.about_id}" if notice.kind == CIRCULAR_ISSUED else f"notices/{notice.id}"
    )


async def _notice_to(page: Page, id: str, member_id: str) -> Receipts:
    """Read a notice with this member as its only listed addressee."""
    if re.fullmatch(id_pattern("mem"), member_id):
        notice = await page.api.notices.receipts(id, unit=member_id)
        if notice.items:
            return notice
    raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})


async def _render_form(page: Page, form: Form, action: ActionTexts, notice: Receipts) -> Response:
    back = Back(_path_of(notice), notice.title)
    return await page.render_form(
        form, action, back, "notices/addressee.html", member=notice.items[0]
    )

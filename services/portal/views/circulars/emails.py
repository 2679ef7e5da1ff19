"""The e-mails that a secretary asks for: a test of a draft, and a notice that a member has lost."""

from fastapi import APIRouter, Response

from services.portal.views.circulars.drafting import back_to
from services.portal.views.documents.responses import not_found
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import Back, CurrentPage

router = APIRouter()

SEND_TEST = ActionTexts(
    _l("Send me a test"),
    _l("You get the e-mail that members will get, marked as a test. Nobody else does."),
    _l("The test is on its way to your own e-mail address."),
)
RESEND = ActionTexts(
    _l("Send the e-mail again"),
    _l(
        "It goes to the member’s present contact address, and to its representatives. "
        "If that address is wrong, have it corrected first."
    ),
    _l("The e-mail is on its way. If it does not arrive, ask the member to check its spam folder."),
)


@router.api_route("/circulars/{id}/test-email", methods=FORM)
async def send_test(page: CurrentPage, id: str) -> Response:
    circular = await page.api.circulars.get(id)
    form = await page.form(Form, circular, "issue")
    if await form.is_valid():
        with form.sending() as api:
            await api.circulars.send_test(id)
            return page.redirect(f"circulars/{id}", SEND_TEST.done)

    return await page.render_form(form, SEND_TEST, back_to(circular))


@router.api_route("/notices/{id}/email/{member_id}", methods=FORM)
async def resend_email(page: CurrentPage, id: str, member_id: str) -> Response:
    record = await page.api.notices.receipts(id, unit=member_id)
    if not record.items:
        raise not_found()

    back = Back(f"notices/{id}", record.title)
    form = await page.form(Form)
    if await form.is_valid():
        with form.sending() as api:
            await api.notices.resend(id, member_id)
            return page.redirect(back.path, RESEND.done)

    return await page.render_form(
        form, RESEND, back, "notices/resend.html", receipt=record.items[0]
    )

"""For staff: the members' e-mail addresses and webhooks that messages do not reach."""

from fastapi import APIRouter, Response

from services.portal.client.models import Text
from services.portal.client.notifications.webhooks import Receiver
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.params import OptionalBool

router = APIRouter(prefix="/receivers")

ENABLING = ActionTexts(
    _l("Enable again"),
    _l("First check with the member that the mailbox works. The waiting e-mails are then sent."),
    _l("E-mail is being sent to this address again."),
)


@router.get("")
async def receiver_list(
    page: CurrentPage, failing: OptionalBool = None, cursor: str | None = None
) -> Response:
    only_failing = failing is not False
    receivers = await page.api.webhooks.receivers(only_failing, cursor)
    return await page.render(
        "receivers/list.html",
        receivers=receivers,
        only_failing=only_failing,
        names=await page.member_names(receiver.member_id for receiver in receivers.items),
    )


@router.get("/{id}")
async def receiver_page(page: CurrentPage, id: str) -> Response:
    receiver = await page.api.webhooks.receiver(id)
    name = await _member_name(page, receiver)
    return await page.render(
        "receivers/receiver.html", receiver=receiver, name=name, enabling=ENABLING
    )


@router.api_route("/{id}/enabling", methods=FORM)
async def enable_receiver(page: CurrentPage, id: str) -> Response:
    receiver = await page.api.webhooks.receiver(id)
    form = await page.form(Form, receiver, "enabling")

    if await form.is_valid():
        with form.sending() as api:
            await api.webhooks.enable_receiver(id)
            return page.redirect(f"receivers/{id}", ENABLING.done)

    return await page.render_form(
        form, ENABLING, Back(f"receivers/{id}", await _member_name(page, receiver))
    )


async def _member_name(page: Page, receiver: Receiver) -> Text | str:
    names = await page.member_names([receiver.member_id])
    return names.get(receiver.member_id) or _("Member")

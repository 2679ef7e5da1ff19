"""The form that disconnects a member's system, and then stops the webhooks that the visitor has ticked."""

import asyncio
from collections.abc import Sequence
from hashlib import sha256

from fastapi import Response

from services.portal.client.endpoints import OptionalCalls
from services.portal.client.membership.members import Member
from services.portal.client.membership.representatives import Representative
from services.portal.client.notifications.webhooks import Endpoint, WebhooksApi
from services.portal.views.members.member_context import render_member_form
from services.portal.web.fields import CheckboxesField, HiddenField, Option
from services.portal.web.forms import ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Page

DISCONNECT = ActionTexts(
    _l("Disconnect the system"),
    _l(
        "The system loses its access at once. Webhooks need no access: until you stop them, they receive your "
        "messages, including the ids and deadlines of confidential cases."
    ),
    _l("The system has been disconnected."),
)


class DisconnectionForm(Form):
    """The form that disconnects a system, with a choice of webhooks to stop.

    ``shown`` holds the fingerprints of the webhooks that the visitor saw.
    """

    merges = False

    stop = CheckboxesField(
        _l("Webhooks to stop"),
        _l(
            "You can enable them again later. Any webhook that this system adds or moves while this page is open "
            "is stopped too."
        ),
        required=False,
    )
    shown = HiddenField()

    def should_stop(self, webhook: Endpoint, system: Representative) -> bool:
        """Return whether the webhook is ticked, or has a URL from the system that the visitor has not seen."""
        is_unseen = _fingerprint(webhook) not in self.shown.value.split()
        return webhook.id in self.stop.value or (is_unseen and _is_set_by(system, webhook))

    def offer(self, webhooks: Sequence[Endpoint], system: Representative) -> None:
        """List the webhooks, and tick those that would be stopped."""
        self.stop.choices = {webhook.id: _option(webhook, system) for webhook in webhooks}
        self.stop.data = [webhook.id for webhook in webhooks if self.should_stop(webhook, system)]
        self.stop.is_omitted = not webhooks
        self.shown.data = " ".join(_fingerprint(webhook) for webhook in webhooks)


async def disconnect_system(
    page: Page, member: Member, system: Representative, next_path: str
) -> Response:
    """Show or handle the form that revokes a member's API client (``system``) and stops the ticked webhooks.

    The system is removed first, so that it cannot enable its webhooks again.
    """
    # A visitor who represents several members may be acting for another.
    webhooks_api = WebhooksApi(page.connection.acting_for(member.id))
    form = await page.form(DisconnectionForm, system, "removal")
    # Accept any submitted id: neither a deleted webhook nor an outage of notifications may prevent the removal.
    form.stop.choices = dict.fromkeys(form.stop.value, "")

    if await form.is_valid():
        with form.sending() as api:
            await api.representatives.remove(member.id, system.id)
        # ``sending`` stores an API error in ``form.refusal`` instead of raising it.
        if form.refusal is None:
            remaining = await _stop_webhooks(webhooks_api, form, system)
            if remaining == []:
                stopped = _(
                    "The system has been disconnected, and the ticked webhooks have been stopped."
                )
                return page.redirect(next_path, stopped if form.stop.value else DISCONNECT.done)
            return await page.render(
                "members/webhooks_not_stopped.html", member=member, remaining=remaining
            )
        form.add_error(_("No webhook was stopped."))

    webhooks = await _running_webhooks(webhooks_api)
    form.offer(webhooks or [], system)
    return await render_member_form(
        page, form, DISCONNECT, member, "members/disconnect.html", system=system, webhooks=webhooks
    )


async def _stop_webhooks(
    api: WebhooksApi, form: DisconnectionForm, system: Representative
) -> list[Endpoint] | None:
    """Stop the chosen webhooks. Return those of them that are still running, or None if that is unknown."""

    async def find_chosen() -> list[Endpoint] | None:
        webhooks = await _running_webhooks(api)
        if webhooks is None:
            return None
        return [webhook for webhook in webhooks if form.should_stop(webhook, system)]

    chosen = await find_chosen()
    if not chosen:
        return chosen

    # An error may only mean that a second click was faster, so the list decides what has failed.
    await asyncio.gather(*(OptionalCalls()(api.stop(webhook.id)) for webhook in chosen))
    return await find_chosen()


async def _running_webhooks(api: WebhooksApi) -> list[Endpoint] | None:
    """Return the member's webhooks and group robots that can be stopped, or None if they cannot be read."""
    listing = await OptionalCalls()(api.listing())
    if listing is None:
        return None
    return [endpoint for endpoint in listing.items if "disabling" in endpoint.allowed_actions]


def _is_set_by(system: Representative, webhook: Endpoint) -> bool:
    return webhook.url_set_by_system == system.subject


def _fingerprint(webhook: Endpoint) -> str:
    return sha256(f"{webhook.id} {webhook.target_url}".encode()).hexdigest()[:32]


def _option(webhook: Endpoint, system: Representative) -> Option:
    """Return the checkbox for a webhook, with a hint that says who set its address."""
    if _is_set_by(system, webhook):
        hint = _("This system set the address.")
    elif webhook.url_set_by == "system":
        hint = _("Another system set the address.")
    elif webhook.url_set_by == "person":
        hint = _("A person set the address.")
    else:
        hint = _("It is not known who set the address. Tick it if it belongs to this system.")

    label = " · ".join(filter(None, [webhook.description, webhook.target_url]))
    return Option(label, hint)

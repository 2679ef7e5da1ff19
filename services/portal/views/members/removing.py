"""The form that removes a member's system or colleague, and asks which of the member's webhooks stop."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from hashlib import sha256

from fastapi import Response

from services.portal.client.endpoints import OptionalCalls
from services.portal.client.membership.members import Member
from services.portal.client.membership.representatives import Representative
from services.portal.client.notifications.webhooks import Endpoint, WebhooksApi
from services.portal.web.fields import CheckboxesField, HiddenField, Option
from services.portal.web.forms import ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Page

DISCONNECT = ActionTexts(
    _l("Disconnect the system"),
    _l(
        "The system loses its access at once. Webhooks need no access: those that you do not stop keep receiving "
        "your messages, including the ids and deadlines of confidential cases."
    ),
    _l("The system has been disconnected."),
)


class RemovalForm(Form):
    """The form that removes a system or person, with a choice of webhooks to stop.

    ``shown`` holds the fingerprints of the webhooks that the visitor saw. ``webhooks`` is None if they are not known.
    """

    merges = False
    webhooks: Sequence[Endpoint] | None = None

    stop = CheckboxesField(
        _l("Webhooks to stop"),
        _l(
            "Leave an address unticked only if your organization controls it. You can enable stopped webhooks again. "
            "Any that this person or system adds or moves while this page is open is stopped too."
        ),
        required=False,
    )
    shown = HiddenField()

    def should_stop(self, webhook: Endpoint, holder: Representative) -> bool:
        """Return whether the webhook is ticked, or has a URL from the holder that the visitor has not seen."""
        is_unseen = _fingerprint(webhook) not in self.shown.value.split()
        return webhook.id in self.stop.value or (is_unseen and _is_set_by(holder, webhook))

    def ids_to_keep(self, webhooks: Sequence[Endpoint], holder: Representative) -> list[str]:
        """Return the ids of the holder's webhooks that the visitor has unticked."""
        return [
            webhook.id
            for webhook in webhooks
            if _is_set_by(holder, webhook) and not self.should_stop(webhook, holder)
        ]

    def offer(self, webhooks: Sequence[Endpoint] | None, holder: Representative) -> None:
        """List the webhooks, and tick those that would be stopped."""
        self.webhooks = webhooks
        listed = webhooks or []
        self.stop.choices = {webhook.id: _option(webhook, holder) for webhook in listed}
        self.stop.data = [webhook.id for webhook in listed if self.should_stop(webhook, holder)]
        self.stop.is_omitted = not listed
        self.shown.data = " ".join(_fingerprint(webhook) for webhook in listed)


async def remove_with_webhooks(
    page: Page,
    member: Member,
    holder: Representative,
    *,
    done: str,
    next_path: str,
    render: Callable[[Form], Awaitable[Response]],
) -> Response:
    """Show or handle the form that removes ``holder``.

    The removal itself stops the holder's webhooks, except the unticked ones. Any other ticked webhook is stopped
    afterwards, when the holder cannot enable it again.
    """
    # A visitor who represents several members may be acting for another.
    webhooks_api = WebhooksApi(page.connection.acting_for(member.id))
    form = await page.form(RemovalForm, holder, "removal")
    # Accept any submitted id: neither a deleted webhook nor an outage of notifications may prevent the removal.
    form.stop.choices = dict.fromkeys(form.stop.value, "")
    webhooks = await _running_webhooks(webhooks_api)

    if await form.is_valid():
        kept_ids = form.ids_to_keep(webhooks or [], holder)
        with form.sending() as api:
            await api.representatives.remove(member.id, holder.id, keep_webhooks=kept_ids)
        # ``sending`` stores an API error in ``form.refusal`` instead of raising it.
        if form.refusal is None:
            remaining = await _stop_other_webhooks(webhooks_api, form, holder, kept_ids)
            if remaining == []:
                return page.redirect(next_path, done)
            return await page.render(
                "members/webhooks_not_stopped.html", member=member, result=done, remaining=remaining
            )
        if form.stop.value:
            form.add_error(_("No webhook was stopped."))

    form.offer(webhooks, holder)
    return await render(form)


async def _stop_other_webhooks(
    api: WebhooksApi, form: RemovalForm, holder: Representative, kept_ids: Sequence[str]
) -> list[Endpoint] | None:
    """Stop the chosen webhooks that the removal leaves running. Return those that still run, or None if that is unknown.

    They include a kept webhook that the holder has moved at the last moment.
    """
    if not form.stop.value and not kept_ids:
        return []

    async def find_chosen() -> list[Endpoint] | None:
        webhooks = await _running_webhooks(api)
        if webhooks is None:
            return None
        return [
            webhook
            for webhook in webhooks
            if form.should_stop(webhook, holder)
            and (webhook.id in kept_ids or not _is_set_by(holder, webhook))
        ]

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


def _is_set_by(holder: Representative, webhook: Endpoint) -> bool:
    return webhook.author == holder.subject


def _fingerprint(webhook: Endpoint) -> str:
    return sha256(f"{webhook.id} {webhook.target_url}".encode()).hexdigest()[:32]


def _option(webhook: Endpoint, holder: Representative) -> Option:
    """Return the checkbox for a webhook, with a hint that says who set its address."""
    if _is_set_by(holder, webhook):
        hint = _("Set by %(name)s", name=holder.name or holder.subject.sub)
    elif webhook.url_set_by == "system":
        hint = _("Set by another system") if holder.kind == "machine" else _("Set by a system")
    elif webhook.url_set_by == "person" and (webhook.author or holder.kind == "machine"):
        hint = _("Set by another representative")
    else:
        hint = _("It is not known who set the address. Tick it if you do not recognize it.")

    label = " · ".join(filter(None, [webhook.description, webhook.target_url]))
    return Option(label, hint)

"""Webhooks about changes to a member's own data."""

from collections.abc import Sequence
from typing import Any

from services.notifications.delivery.store import messages
from services.notifications.endpoints import store as endpoints
from services.notifications.endpoints.domain.endpoint import Endpoint, most_recently_retired
from services.notifications.notices.domain.message import WebhookMessage, message_of_member_change
from services.notifications.notices.wording import EVENT_TYPES
from shared.contracts.membership import AccessionBasis, MemberAcceded, MemberEnded
from shared.db.transaction import Transaction
from shared.kernel.ids import new_id
from shared.kernel.time_limits import start_of


async def create_member_webhooks(tx: Transaction, events: Sequence[Any]) -> None:
    """Queue webhooks about ``events`` for the affected members, and retire the endpoints of members that have left.

    The endpoints are reactivated if the termination is reversed. A member without an endpoint can poll its events at
    ``/v1/events``.
    """
    member_ids = list({event.member_id for event in events})
    locked_endpoints = await endpoints.lock_endpoints_of_members(tx, member_ids)

    to_send: list[WebhookMessage] = []
    for_polling_only: list[WebhookMessage] = []
    for event in events:
        member_endpoints = [
            endpoint for endpoint in locked_endpoints if endpoint.member_id == event.member_id
        ]
        if isinstance(event, MemberAcceded) and event.basis is AccessionBasis.REINSTATED:
            await _revive_endpoints(tx, event, member_endpoints)

        # The payload has only the fields that the event type's documented example has.
        data = event.model_dump(mode="json", include=set(EVENT_TYPES[event.type].example))
        resource = "representatives" if "representative_id" in data else "history"
        link = f"/v1/members/{event.member_id}/{resource}"
        message = message_of_member_change(new_id("whm"), event.type, data, link, tx.now)

        if any(endpoint.is_entitled and not endpoint.is_mail for endpoint in member_endpoints):
            to_send.append(message)
        else:
            for_polling_only.append(message)

        if isinstance(event, MemberEnded):
            for endpoint in member_endpoints:
                endpoint.retire(tx.now)
                await endpoints.save_endpoint(tx, endpoint)

    await messages.add_messages(tx, *to_send)
    await messages.add_messages(tx, *for_polling_only, has_receivers=False)


async def _revive_endpoints(
    tx: Transaction, event: MemberAcceded, candidates: Sequence[Endpoint]
) -> None:
    """Reactivate a member's retired endpoints after its membership was reinstated.

    If the unit had a second, now annulled membership in between, the endpoints that it added then stay retired.
    """
    if left_at := await endpoints.find_exit_before_later_entry(tx, event.period_id):
        # The contact e-mail address was retired again with that membership. ``ContactsAnnounced`` reactivates it.
        candidates = [
            endpoint
            for endpoint in candidates
            if not endpoint.is_mail and endpoint.created_at <= left_at
        ]

    for endpoint in most_recently_retired(candidates, start_of(event.effective_on, tx.zone)):
        endpoint.revive(tx.now)
        await endpoints.save_endpoint(tx, endpoint)

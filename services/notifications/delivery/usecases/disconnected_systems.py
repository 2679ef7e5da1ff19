"""Use cases that tell a member which webhooks a disconnected system has left running.

The webhooks are not stopped, because programs also remove a system just to replace its credentials.
"""

from datetime import timedelta

from services.notifications.delivery.store import disconnected_systems as store
from services.notifications.delivery.store.disconnected_systems import DisconnectedSystem
from services.notifications.endpoints.domain.endpoint import LISTENING, Endpoint
from services.notifications.endpoints.store import lock_endpoints_of_members
from services.notifications.notices.errors import RosterBehind
from shared.contracts.membership_systems import SystemDisconnected
from shared.contracts.notifications_systems import RemainingWebhook, WebhooksLeft
from shared.db.transaction import Transaction
from shared.kernel.actor import Scope
from shared.stores.roster.mandates import find_represented_members

CHECK_DELAY = timedelta(seconds=10)
"""Time for the page to stop the ticked webhooks after the removal, and for the system's last requests to finish."""


async def schedule_webhook_check(tx: Transaction, event: SystemDisconnected) -> None:
    """Schedule the check of a disconnected system's webhooks.

    Raises RosterBehind until the roster has the removal, because the system can change webhooks until then.
    """
    subject = await store.find_former_holder(tx, event.representative_id)
    if subject is None:
        raise RosterBehind

    system = DisconnectedSystem(
        representative_id=event.representative_id,
        member_id=event.member_id,
        subject=subject,
        name=event.name,
        due_at=tx.now + CHECK_DELAY,
    )
    await store.save_system(tx, system)


async def report_remaining_webhooks(tx: Transaction) -> int:
    """Warn members of webhooks that their disconnected systems left running. Return the number of systems checked."""
    systems = await store.take_due_systems(tx)
    if not systems:
        return 0

    endpoints = await lock_endpoints_of_members(tx, {system.member_id for system in systems})
    for system in systems:
        remaining = [endpoint for endpoint in endpoints if _is_left_by(system, endpoint)]
        if remaining and not await _is_connected_again(tx, system):
            event = WebhooksLeft(
                representative_id=system.representative_id,
                member_id=system.member_id,
                name=system.name,
                webhooks=[_describe(endpoint) for endpoint in remaining],
            )
            await tx.publish(event)
    return len(systems)


def _is_left_by(system: DisconnectedSystem, endpoint: Endpoint) -> bool:
    return (
        endpoint.member_id == system.member_id
        and endpoint.author_system == system.subject
        and endpoint.status in LISTENING
    )


async def _is_connected_again(tx: Transaction, system: DisconnectedSystem) -> bool:
    members = await find_represented_members(tx, system.subject, Scope.CIRCULARS, system.member_id)
    return bool(members)


def _describe(endpoint: Endpoint) -> RemainingWebhook:
    return RemainingWebhook(
        endpoint_id=endpoint.id,
        # The system wrote the description, so it must not add paragraphs to the notice.
        label=" ".join(endpoint.description.split()),
        url=endpoint.url.partition("?")[0],
    )

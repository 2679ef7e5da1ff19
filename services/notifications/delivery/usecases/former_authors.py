"""Stops the webhooks and group chat robots of a system or person whose last mandate has ended."""

from services.notifications.endpoints import store as endpoints
from services.notifications.endpoints.domain.endpoint import LISTENING, Endpoint
from services.notifications.notices.errors import RosterBehind
from shared.contracts.membership_systems import PersonLeft, SystemDisconnected
from shared.contracts.notifications_systems import RemainingWebhook, WebhooksLeft, WebhooksStopped
from shared.db.transaction import Transaction
from shared.kernel.actor import Subject


async def stop_webhooks_of_former_author(
    tx: Transaction, event: SystemDisconnected | PersonLeft
) -> None:
    """Stop the endpoints whose URLs the mandate's holder set, except the kept ones, and tell the member of both.

    Nothing stops if the holder has been appointed again in the meantime. Raises RosterBehind until the roster has the
    end of the mandate, because the holder can change webhooks until then.
    """
    mandate = await endpoints.find_ended_mandate(tx, event.representative_id)
    if mandate is None:
        raise RosterBehind
    if await endpoints.holds_mandate(tx, mandate.subject, event.member_id):
        return

    authored = await _lock_authored(tx, event.member_id, mandate.subject)
    running = [endpoint for endpoint in authored if endpoint.status in LISTENING]
    for endpoint in authored:
        if endpoint.id not in event.keep_webhooks:
            endpoint.stop_for_former_author(tx.now)
            await endpoints.save_endpoint(tx, endpoint)

    holder = event.model_dump(include={"representative_id", "member_id", "name"})
    if stopped := [_describe(endpoint) for endpoint in running if endpoint.is_stopped]:
        await tx.publish(WebhooksStopped(**holder, ended_at=mandate.ended_at, webhooks=stopped))
    if kept := [_describe(endpoint) for endpoint in running if not endpoint.is_stopped]:
        await tx.publish(WebhooksLeft(**holder, webhooks=kept))


async def _lock_authored(tx: Transaction, member_id: str, author: Subject) -> list[Endpoint]:
    """Lock and return the member's endpoints whose URLs ``author`` set, also in a request that is still running.

    Such a request has the owner's lock, or is refused once it gets it. It locks an existing endpoint before the owner.
    """
    await endpoints.lock_endpoints_of_members(tx, [member_id])
    await endpoints.lock_owner(tx, member_id)

    locked = await endpoints.lock_endpoints_of_members(tx, [member_id])
    return [endpoint for endpoint in locked if endpoint.author == author]


def _describe(endpoint: Endpoint) -> RemainingWebhook:
    return RemainingWebhook(
        endpoint_id=endpoint.id,
        # The former representative wrote the description, so it must not add paragraphs to the notice.
        label=" ".join(endpoint.description.split()),
        url=endpoint.url.partition("?")[0],
    )

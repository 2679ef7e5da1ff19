"""Events that the notifications service publishes about members' connected systems."""

from shared.contracts.base import Event, MemberId, Value


class RemainingWebhook(Value):
    """A webhook that a disconnected system has set.

    ``label`` is its description. ``url`` omits the query string, which may contain a secret.
    """

    endpoint_id: str
    label: str
    url: str


class WebhooksLeft(
    Event,
    type="notifications.representative.webhooks_left.v1",
    aggregate="representative",
    about="representative_id",
):
    """A member's system was disconnected, but webhooks whose URLs it set have not been stopped.

    ``name`` is the name of the system.
    """

    representative_id: str
    member_id: MemberId
    name: str
    webhooks: list[RemainingWebhook]

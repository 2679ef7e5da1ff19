"""Events that the notifications service publishes about the webhooks of a member's former representatives."""

from pydantic import AwareDatetime

from shared.contracts.base import Event, MemberId, Value


class RemainingWebhook(Value):
    """A webhook or group chat robot whose address a former representative has set.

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
    """A member removed a system or a person, but kept webhooks whose URLs they set.

    ``name`` is the name of the system or person.
    """

    representative_id: str
    member_id: MemberId
    name: str
    webhooks: list[RemainingWebhook]


class WebhooksStopped(
    Event,
    type="notifications.representative.webhooks_stopped.v1",
    aggregate="representative",
    about="representative_id",
):
    """Webhooks were stopped, because the last mandate of the system or person that set their URLs has ended.

    ``name`` is the name of the system or person, and ``ended_at`` is when the mandate ended.
    """

    representative_id: str
    member_id: MemberId
    name: str
    ended_at: AwareDatetime
    webhooks: list[RemainingWebhook]

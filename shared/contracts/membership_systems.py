"""Events that the membership service publishes when a system or a person loses the last mandate from a member."""

from pydantic import Field
from pydantic.json_schema import SkipJsonSchema

from shared.contracts.base import Event, MemberId


class SystemDisconnected(
    Event,
    type="membership.mandate.system_disconnected.v1",
    aggregate="mandate",
    about="representative_id",
):
    """The last mandate of a member's system was removed or revoked, or has expired. ``name`` is the name of the system.

    The webhooks whose URLs it set stop, except those whose ids are in the additional field ``keep_webhooks``. Unlike
    ``membership.representative.removed.v1``, this event is not sent when a system's read access changes.
    """

    representative_id: str
    member_id: MemberId
    name: str
    keep_webhooks: SkipJsonSchema[list[str]] = Field(
        default_factory=list, exclude_if=lambda ids: not ids, description="omitted if empty"
    )


class PersonLeft(
    Event, type="membership.mandate.person_left.v1", aggregate="mandate", about="representative_id"
):
    """A person's last mandate from a member was removed or revoked, or has expired.

    The webhooks whose URLs the person set stop, except those whose ids are in ``keep_webhooks``. Unlike
    ``membership.representative.removed.v1``, this event is not sent for a handover or when a mandate is edited.
    """

    representative_id: str
    member_id: MemberId
    name: str
    keep_webhooks: list[str]

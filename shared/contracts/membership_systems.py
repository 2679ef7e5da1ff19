"""Events that the membership service publishes about members' connected systems."""

from shared.contracts.base import Event, MemberId


class SystemDisconnected(
    Event,
    type="membership.mandate.system_disconnected.v1",
    aggregate="mandate",
    about="representative_id",
):
    """The mandate of a member's system was removed or revoked, or has expired. ``name`` is the name of the system.

    Unlike ``membership.representative.removed.v1``, this event is not sent when a system's read access changes.
    """

    representative_id: str
    member_id: MemberId
    name: str

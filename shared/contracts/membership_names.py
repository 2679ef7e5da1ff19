"""Events about the names that members have entered themselves."""

from shared.contracts.base import Event, MemberId


class NameRejected(Event, type="membership.name.rejected.v1", aggregate="name", about="name_id"):
    """A registrar rejected a member's new name, which the register's changes still contain.

    A language in which the member had not changed its name is null.
    """

    retained = True

    name_id: str
    member_id: MemberId
    legal_name_zh: str | None
    legal_name_en: str | None

"""The events of membership about mandates that run out, and about the legal representative. They are no changes of the register."""

from datetime import date

from pydantic import AwareDatetime

from shared.contracts.base import Event, MemberId
from shared.contracts.membership import RecordChange


class Expiry(Event):
    """The fields of both events. ``name``: of the holder. ``leaves_nobody``: nobody has a mandate for all matters afterwards."""

    representative_id: str
    member_id: MemberId
    name: str
    legal_name_zh: str
    legal_name_en: str
    valid_until: AwareDatetime
    is_over: bool
    leaves_nobody: bool


class MandateExpiring(
    Expiry, type="membership.mandate.expiring.v1", aggregate="mandate", about="representative_id"
):
    """A mandate runs out soon, or has run out (``is_over``), and no other one continues it. For the unit and the holder."""


class MandateExpiryReported(
    Expiry,
    type="membership.mandate.expiry_reported.v1",
    aggregate="mandate",
    about="representative_id",
):
    """A mandate runs out soon, or has run out (``is_over``), and no other one continues it. For the registrars."""


class LegalRepresentativeActed(
    Event,
    type="membership.member.legal_representative_acted.v1",
    aggregate="member",
    about="member_id",
):
    """The legal representative changed the record of a unit that has another representative with the scope ``all``.

    Also if the unit has none, and withdraws at once.
    ``changes``: what was changed. ``effective_on``: from when on, for a withdrawal and for new particulars.
    """

    member_id: MemberId
    changes: list[RecordChange]
    effective_on: date | None


class OfficeHandedOver(
    Event, type="membership.member.handed_over.v1", aggregate="member", about="member_id"
):
    """Another person has got the mandate of the legal representative. The unit gets a notice.

    ``leaves_on``: the day of a withdrawal that the unit has declared, which the successor can still take back.
    """

    member_id: MemberId
    legal_name_zh: str
    legal_name_en: str
    predecessor: str
    successor: str
    effective_on: date
    leaves_on: date | None

"""The events of membership about mandates that run out. They are no changes of the register, which has had the end all along."""

from pydantic import AwareDatetime

from shared.contracts.base import Event, MemberId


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

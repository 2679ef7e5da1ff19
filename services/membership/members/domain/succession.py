"""Rules for a register that names another legal representative than the one who holds that mandate.

A registrar either confirms that both names are one person's, or issues a claim code that replaces the holder.
"""

from dataclasses import dataclass
from datetime import date, datetime
from zoneinfo import ZoneInfo

from services.membership.members.domain.takeover import (
    legal_representative_mandate,
    names_another_person,
)
from services.membership.members.errors import NoSuccession
from services.membership.register.domain.mandate import Mandate, MandateKind, ending_with
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import effective_rows, particulars_row_on
from shared.kernel.time_limits import civil_day, end_of


@dataclass(frozen=True, slots=True)
class Succession:
    """The register names ``successor`` from ``effective_on``, which is today or later, but another holds ``mandate``."""

    mandate: Mandate
    successor: str
    effective_on: date


def open_succession(member: Member, now: datetime, zone: ZoneInfo) -> Succession | None:
    """Return the first present or scheduled name in the register that is not the sitting legal representative's.

    A name does not count if the mandate ends by that day anyway.
    """
    mandate = legal_representative_mandate(member, now)
    if mandate is None:
        return None

    today = civil_day(now, zone)
    scheduled = (row for row in effective_rows(member.particulars) if row.valid_from > today)
    for row in (particulars_row_on(today, member.particulars), *scheduled):
        day = max(row.valid_from, today)
        if mandate.ends_at and mandate.ends_at < end_of(day, zone):
            return None
        if names_another_person(row.particulars.legal_representative, mandate):
            return Succession(mandate, row.particulars.legal_representative, day)
    return None


def succession_for_code(member: Member, now: datetime, zone: ZoneInfo) -> Succession | None:
    """Return the succession that a claim code would complete if it were issued now.

    That includes a seat that the predecessor has already left, so that a second code is as safe as the first.
    """
    if legal_representative_mandate(member, now):
        return open_succession(member, now, zone)

    former = (mandate for mandate in _legal_mandates(member, now) if _has_begun(mandate, now))
    last = max(former, key=lambda mandate: mandate.valid_from, default=None)
    today = civil_day(now, zone)
    registered = particulars_row_on(today, member.particulars).particulars.legal_representative
    if last and names_another_person(registered, last):
        return Succession(last, registered, today)
    return None


def confirm_same_person(member: Member, now: datetime, zone: ZoneInfo) -> None:
    """Record that the register's new name is the sitting legal representative's. Raises ``NotMember`` or
    ``NoSuccession``.
    """
    member.require_active_period(now)
    succession = open_succession(member, now, zone)
    if succession is None:
        raise NoSuccession

    succession.mandate.other_names += (succession.successor,)
    member.version += 1


def mandates_to_vacate(member: Member, now: datetime) -> list[Mandate]:
    """Return the mandates that end to make way for a successor: the sitting legal representative's, which comes last,
    with that person's later ones and any handover that is scheduled.
    """
    sitting = legal_representative_mandate(member, now)
    own = ending_with(sitting, member.held_mandates(now), now) if sitting else []
    scheduled = [
        mandate
        for mandate in _legal_mandates(member, now)
        if mandate.is_upcoming(now) and mandate not in own
    ]
    return [*scheduled, *own]


def _legal_mandates(member: Member, now: datetime) -> list[Mandate]:
    held = member.held_mandates(now)
    return [mandate for mandate in held if mandate.kind is MandateKind.LEGAL_REPRESENTATIVE]


def _has_begun(mandate: Mandate, now: datetime) -> bool:
    return mandate.valid_from <= min(now, mandate.ends_at or now)

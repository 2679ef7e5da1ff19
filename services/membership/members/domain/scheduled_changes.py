"""Changes of a member's details that take effect on a later day."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from itertools import pairwise
from typing import Any
from zoneinfo import ZoneInfo

from services.membership.register.domain.mandate import MandateKind
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import (
    Particulars,
    ParticularsRow,
    effective_rows,
    particulars_row_on,
)
from shared.kernel.time_limits import civil_day

SUPERSEDED_FIELDS = ("contact_email", "contact_phone")
"""The fields for which a newly entered value cancels the scheduled one."""

_FIELDS = ("legal_name_zh", "legal_name_en", "legal_representative", "sectors", "group")


@dataclass(frozen=True, slots=True)
class ScheduledChange:
    """The new ``values`` of a member's details from ``effective_on``, by field, and its details until then."""

    effective_on: date
    values: dict[str, Any]
    before: Particulars


def scheduled_changes(
    member: Member, now: datetime, zone: ZoneInfo, *, for_registrar: bool
) -> list[ScheduledChange]:
    """Return the changes that the caller can cancel, earliest first.

    The new name in a scheduled handover is left out, because it is cancelled with the successor's mandate.
    """
    if not member.is_member:
        return []

    today = civil_day(now, zone)
    fields = (*_FIELDS, *SUPERSEDED_FIELDS, *(["unreachable"] if for_registrar else []))
    handovers = {
        (civil_day(mandate.valid_from, zone), mandate.name)
        for mandate in member.mandates
        if mandate.kind is MandateKind.LEGAL_REPRESENTATIVE and mandate.is_upcoming(now)
    }

    changes = []
    for previous, row in pairwise(effective_rows(member.particulars)):
        before, after = previous.particulars, row.particulars
        values = {
            name: getattr(after, name)
            for name in fields
            if getattr(after, name) != getattr(before, name)
        }
        if all(names.legal_name_en == names.legal_name_zh for names in (before, after)):
            values.pop("legal_name_en", None)
        if (row.valid_from, after.legal_representative) in handovers:
            values.pop("legal_representative", None)

        if values and row.valid_from > today:
            changes.append(ScheduledChange(row.valid_from, values, before))
    return changes


def without_superseded_contacts(
    history: Sequence[ParticularsRow], previous: Sequence[ParticularsRow], day: date, today: date
) -> list[ParticularsRow]:
    """Return ``history`` without the other scheduled values of the e-mail address or phone number that is new from ``day``.

    ``previous`` is the history before that change. A correction of the past cancels nothing unless it lasts until today.
    """
    day = max(day, today)
    old = particulars_row_on(day, previous).particulars
    new = particulars_row_on(day, history).particulars
    present = particulars_row_on(today, history).particulars
    fields = [name for name in SUPERSEDED_FIELDS if getattr(old, name) != getattr(new, name)]

    rows = []
    for row in history:
        source = new if row.valid_from >= day else present
        values = {name: getattr(source, name) for name in fields if row.valid_from > today}
        rows.append(replace(row, particulars=replace(row.particulars, **values)))
    return rows

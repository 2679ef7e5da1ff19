"""Names that a unit has entered itself, and that a registrar confirms or rejects."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum

from services.membership.register.domain.particulars import ParticularsRow, particulars_row_on

NAME_FIELDS = ("legal_name_zh", "legal_name_en")


class NameStatus(StrEnum):
    """Whether a registrar has checked a member's name."""

    CONFIRMED = "confirmed"
    UNCHECKED = "unchecked"
    REJECTED = "rejected"


@dataclass(frozen=True, slots=True)
class DeclaredName:
    """A unit's new name. A language in which the name needs no check is None.

    ``decided_at`` is when a registrar confirmed or rejected it, or None if that time was not recorded.
    """

    id: str
    member_id: str
    legal_name_zh: str | None
    legal_name_en: str | None
    effective_on: date
    declared_at: datetime
    status: NameStatus
    decided_at: datetime | None = None

    @property
    def names(self) -> dict[str, str]:
        return {field: name for field in NAME_FIELDS if (name := getattr(self, field))}


def latest_status(field: str, name: str, declared: Sequence[DeclaredName]) -> NameStatus | None:
    """Return the status of the latest declaration of a name. ``declared`` is sorted oldest first."""
    for declaration in reversed(declared):
        if declaration.names.get(field) == name:
            return declaration.status
    return None


def name_status(zh: str, en: str, declared: Sequence[DeclaredName], at: datetime) -> NameStatus:
    """Return today's status of the names on a document that was issued ``at`` this time.

    Later declarations do not count, so a document with a rejected name stays rejected. The first declaration of a name
    always counts, because a document that is issued at the same moment can have an earlier time.
    """
    statuses = set()
    for field, name in zip(NAME_FIELDS, (zh, en), strict=True):
        matching = [declaration for declaration in declared if declaration.names.get(field) == name]
        before_issue = [declaration for declaration in matching if declaration.declared_at <= at]
        statuses.add(latest_status(field, name, before_issue or matching[:1]))

    worst_first = (NameStatus.REJECTED, NameStatus.UNCHECKED)
    return next((status for status in worst_first if status in statuses), NameStatus.CONFIRMED)


def changed_names(row: ParticularsRow, others: Sequence[ParticularsRow]) -> dict[str, str]:
    """Return the names that ``row`` changes in the history ``others``, by field."""
    before = particulars_row_on(row.valid_from, others).particulars
    names = {field: getattr(row.particulars, field) for field in NAME_FIELDS}
    return {field: name for field, name in names.items() if name and name != getattr(before, field)}


def names_to_declare(
    row: ParticularsRow, others: Sequence[ParticularsRow], declared: Sequence[DeclaredName]
) -> dict[str, str]:
    """Return the unit's new names in ``row`` whose verification status must be recorded, by field.

    ``others`` is the rest of the unit's history. A unit's own change needs a registrar's check, unless it returns to a
    name that counts as confirmed or already awaits its check. A registrar's change needs a record only if it confirms a
    name that the unit has entered.
    """
    names = {}
    for field, name in changed_names(row, others).items():
        status = latest_status(field, name, declared)
        if row.by_registrar:
            needs_record = status in (NameStatus.UNCHECKED, NameStatus.REJECTED)
        else:
            is_trusted = name in _trusted_names(field, others, declared)
            needs_record = not is_trusted and status is not NameStatus.UNCHECKED

        if needs_record:
            names[field] = name
    return names


def _trusted_names(
    field: str, history: Sequence[ParticularsRow], declared: Sequence[DeclaredName]
) -> Iterator[str]:
    """Yield the names in a unit's history that count as confirmed, newest first."""
    newest_first = sorted(
        history, key=lambda row: (row.valid_from, row.entered_version), reverse=True
    )
    for row in newest_first:
        name = getattr(row.particulars, field)
        if latest_status(field, name, declared) in (None, NameStatus.CONFIRMED):
            yield name


def next_name_reversion(
    rejected: DeclaredName, history: Sequence[ParticularsRow], declared: Sequence[DeclaredName]
) -> tuple[date, dict[str, str]] | None:
    """Return the first day on which the register has a rejected name, and the trusted names that replace it.

    Returns None if the register has the name on no day. All days count, because a name that awaits its check can be
    entered again for an earlier day, without a new declaration.
    """
    for day in sorted({row.valid_from for row in history}):
        shown = particulars_row_on(day, history).particulars
        earlier = [row for row in history if row.valid_from <= day]

        replacements = {}
        for field, name in rejected.names.items():
            is_shown = getattr(shown, field) == name
            if is_shown and latest_status(field, name, declared) is NameStatus.REJECTED:
                trusted_name = next(_trusted_names(field, earlier, declared), None)
                if trusted_name is not None:
                    replacements[field] = trusted_name

        if replacements:
            return day, replacements
    return None

"""The names that a member has on documents, by their time of issue."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import groupby, zip_longest
from operator import attrgetter

from services.membership.members.domain.declared_names import (
    NAME_FIELDS,
    DeclaredName,
    NameStatus,
    latest_status,
)


@dataclass(frozen=True, slots=True)
class RecordedName:
    """A member's current names and identifier at the time when a register change was recorded."""

    legal_name_zh: str
    legal_name_en: str
    recorded_at: datetime
    status: NameStatus = NameStatus.CONFIRMED
    identifier: str = ""


@dataclass(frozen=True, slots=True)
class CorrectedDetail:
    """A name or identifier that the documents issued after ``issued_after`` and until ``issued_until`` had.

    ``corrected_at`` is None if the time was not recorded.
    """

    field: str
    issued_after: datetime
    issued_until: datetime | None
    corrected_at: datetime | None


def names_for_documents(
    recorded: Sequence[RecordedName], declared: Sequence[DeclaredName]
) -> list[RecordedName]:
    """Return a member's successive names with their status. ``recorded`` has its names at each register change, and
    ``declared`` the new names that it submitted for checking. All three lists are sorted oldest first.

    A rejected name is replaced by the one before it, in each language separately. Changes that leave the names as they
    were are omitted, because they would reveal when private details changed.
    """
    if not recorded:
        return []

    first = replace(recorded[0], identifier="")
    names = [first]
    accepted = {field: (getattr(first, field), NameStatus.CONFIRMED) for field in NAME_FIELDS}

    for change in recorded[1:]:
        declared_by_then = [name for name in declared if name.declared_at <= change.recorded_at]
        for field in NAME_FIELDS:
            text = getattr(change, field)
            status = latest_status(field, text, declared_by_then) or NameStatus.CONFIRMED
            if status is not NameStatus.REJECTED:
                accepted[field] = (text, status)

        zh, zh_status = accepted["legal_name_zh"]
        en, en_status = accepted["legal_name_en"]
        # Without an English name, that field repeats the rejected Chinese name.
        if en == change.legal_name_zh:
            en = zh
        is_unchecked = NameStatus.UNCHECKED in (zh_status, en_status)
        shown = RecordedName(
            legal_name_zh=zh,
            legal_name_en=en,
            recorded_at=change.recorded_at,
            status=NameStatus.UNCHECKED if is_unchecked else NameStatus.CONFIRMED,
        )
        if shown != replace(names[-1], recorded_at=shown.recorded_at):
            names.append(shown)
    return names


def corrected_details(
    recorded: Sequence[RecordedName], declared: Sequence[DeclaredName]
) -> list[CorrectedDetail]:
    """Return the times during which documents got a name that was rejected later, or an identifier that was corrected.

    Both lists are sorted oldest first.
    """
    corrected = []
    for field in ("identifier", *NAME_FIELDS):
        # Only the changes of this field count. The others would reveal when private details changed.
        changes = [next(same) for _, same in groupby(recorded, attrgetter(field))]

        for change, following in zip_longest(changes, changes[1:]):
            value = getattr(change, field)
            until = following.recorded_at if following else None

            if field == "identifier" and value != changes[-1].identifier:
                corrected.append(CorrectedDetail(field, change.recorded_at, until, until))
            elif rejection := _rejection_of(field, value, change.recorded_at, declared):
                corrected.append(
                    CorrectedDetail(field, change.recorded_at, until, rejection.decided_at)
                )
    return corrected


def _rejection_of(
    field: str, name: str, recorded_at: datetime, declared: Sequence[DeclaredName]
) -> DeclaredName | None:
    """Return the declaration with which the register got a name at that time, if it has been rejected."""
    matching = [
        declaration
        for declaration in declared
        if declaration.names.get(field) == name and declaration.declared_at <= recorded_at
    ]
    return matching[-1] if matching and matching[-1].status is NameStatus.REJECTED else None

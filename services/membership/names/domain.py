"""The names that a member has on documents, by their time of issue."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from services.membership.members.domain.declared_names import (
    NAME_FIELDS,
    DeclaredName,
    NameStatus,
    latest_status,
)


@dataclass(frozen=True, slots=True)
class RecordedName:
    """A member's current names at the time when a register change was recorded."""

    legal_name_zh: str
    legal_name_en: str
    recorded_at: datetime
    status: NameStatus = NameStatus.CONFIRMED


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

    first = recorded[0]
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

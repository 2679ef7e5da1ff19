"""The particulars of a member: the rules for each field, and their history."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date
from itertools import zip_longest
from typing import Any

from services.membership.register.domain.mandate import Mandate, MandateKind
from services.membership.register.errors import (
    NothingChanged,
    ParticularsBackDated,
    ParticularsNotValid,
    Problem,
)
from shared.kernel.addresses import address_in, is_mail_address
from shared.kernel.names import composed, problems_of_name
from shared.kernel.text import clean_text, normal_form

_TELEPHONE = re.compile(
    r"[+(]?[0-9][0-9 ()./,;、-]{3,38}( ?(转|分机|ext\.?|x|#|\*) ?[0-9]{1,6})?", re.IGNORECASE
)
"""One number or two, and perhaps an extension."""


CAN_LACK = ("sectors", "legal_representative", "contact_email")
"""An office's list need not have these. They are empty until somebody enters them, and cannot be emptied again."""

_DASHES = re.compile("[\u2010-\u2015]")


def check_name(field: str, text: str) -> Iterator[Problem]:
    """The problems of ``text`` as a name or as another line of text that is shown or exported."""
    for error in problems_of_name(text):
        yield Problem(field, error)


def check_email(field: str, text: str) -> Iterator[Problem]:
    """The problems of ``text`` as an email address."""
    address = address_in(text)
    if not address:
        yield Problem(field, "missing")
    elif not is_mail_address(address):
        yield Problem(field, "not an address")


def number_in(text: str) -> str:
    """A telephone number as it is stored: with ASCII digits and simple dashes."""
    plain = normal_form("NFKC", clean_text(text)).strip()
    return _DASHES.sub("-", plain)


def check_phone(field: str, text: str) -> Iterator[Problem]:
    """The problems of ``text`` as a telephone number."""
    if not _TELEPHONE.fullmatch(number_in(text)):
        yield Problem(field, "not a telephone number")


@dataclass(frozen=True, slots=True)
class Particulars:
    """What the register says about a unit besides its identifier. Use ``checked`` to create one from input.

    ``sectors``: the sorted keys of its sectors of the industry (Art. 2), as listed in the rulebook.
    ``group``: the disclosed affiliation; affiliated units are separate members. ``unreachable``: a
    remark without effect on the membership.
    """

    legal_name_zh: str
    legal_name_en: str
    sectors: tuple[str, ...]
    legal_representative: str
    contact_email: str
    contact_phone: str | None = None
    group: str | None = None
    unreachable: bool = False

    @classmethod
    def checked(
        cls,
        *,
        legal_name_zh: str,
        legal_name_en: str,
        sectors: Iterable[str],
        legal_representative: str,
        contact_email: str,
        contact_phone: str | None = None,
        group: str | None = None,
        unreachable: bool = False,
        may_lack: Collection[str] = (),
    ) -> "Particulars":
        """Check the fields and normalise them. Raises ParticularsNotValid with all problems."""
        sectors = tuple(sectors)
        problems = [
            *check_name("legal_name_zh", legal_name_zh),
            *check_name("legal_name_en", legal_name_en),
            *([] if sectors else [Problem("sectors", "missing")]),
            *check_name("legal_representative", legal_representative),
            *check_email("contact_email", contact_email),
            *(check_phone("contact_phone", contact_phone) if contact_phone else ()),
            *(check_name("group", group) if group else ()),
        ]
        problems = [p for p in problems if p.problem != "missing" or p.field not in may_lack]
        if problems:
            raise ParticularsNotValid(problems)
        return cls(
            composed(legal_name_zh),
            composed(legal_name_en),
            tuple(sorted(set(sectors))),
            composed(legal_representative),
            address_in(contact_email),
            number_in(contact_phone) if contact_phone else None,
            composed(group) if group else None,
            unreachable,
        )


@dataclass(frozen=True, slots=True)
class ParticularsRow:
    """Particulars that are valid from ``valid_from`` on, entered with register version ``entered_version``.

    ``is_pending``: True until the day ``valid_from``, if that was in the future. A plan that was replaced or called off before
    its day stays pending for ever. ``by_registrar``: False for a change that the unit has made, or of which that is not known.
    """

    valid_from: date
    entered_version: int
    particulars: Particulars
    is_pending: bool = False
    by_registrar: bool = False


def row_of(day: date, history: Sequence[ParticularsRow]) -> ParticularsRow:
    """The row that is valid on ``day``; for a day before the first row, the first row."""
    valid = [row for row in history if row.valid_from <= day]
    if not valid:
        return min(history, key=_validity)
    return max(valid, key=_validity)


FIELDS: Mapping[str, Sequence[str]] = {
    "names": ("legal_name_zh", "legal_name_en"),
    "sectors": ("sectors",),
    "group": ("group",),
    "legal_representative": ("legal_representative",),
    "contact": ("contact_email", "contact_phone"),
}
"""What a unit is told when somebody else changes it, and the fields that it means."""


def differences(before: Particulars, after: Particulars) -> list[str]:
    """The keys of ``FIELDS`` whose values differ."""
    return [
        what
        for what, names in FIELDS.items()
        if any(getattr(before, name) != getattr(after, name) for name in names)
    ]


def changed(
    history: Sequence[ParticularsRow],
    changes: Mapping[str, Any],
    *,
    valid_from: date,
    today: date,
    register_version: int,
    by_registrar: bool = False,
) -> list[ParticularsRow]:
    """The new history, in which ``changes`` replace the named fields from ``valid_from`` on.

    Later rows get the new value of a field until one has changed that field itself. The first row is the earliest.
    Raises ParticularsBackDated, NothingChanged or ParticularsNotValid.
    """
    in_order = sorted(history, key=_validity)
    if valid_from < in_order[0].valid_from:
        raise ParticularsBackDated(earliest_on=in_order[0].valid_from.isoformat())
    before = row_of(valid_from, history).particulars
    lacking = [name for name in CAN_LACK if not getattr(before, name)]
    after = Particulars.checked(**{**asdict(before), **changes}, may_lack=lacking)
    if after == before:
        raise NothingChanged
    fields = {name: getattr(after, name) for name in changes}
    corrected = [row for row in in_order if row.valid_from <= valid_from]
    corrected.append(
        ParticularsRow(valid_from, register_version, after, valid_from > today, by_registrar)
    )
    for row in in_order[len(corrected) - 1 :]:
        fields = {
            name: value
            for name, value in fields.items()
            if getattr(row.particulars, name) == getattr(before, name)
        }
        corrected.append(replace(row, particulars=replace(row.particulars, **fields)))
    return corrected


def begun_anew(
    history: Sequence[ParticularsRow], row: ParticularsRow, left_on: date | None
) -> list[ParticularsRow]:
    """The history of a unit that joins with the particulars in ``row``. ``left_on``: the end of its last membership.

    Plans end with a membership. They get the day of ``row``, which replaces them, so that they never become valid.
    """
    return [
        *(
            replace(old, valid_from=row.valid_from) if left_on and old.valid_from > left_on else old
            for old in history
        ),
        row,
    ]


def in_effect(
    history: Sequence[ParticularsRow], left_on: date | None = None
) -> Iterator[ParticularsRow]:
    """The rows of ``history``, in the order of its days, that became valid or will. ``left_on``: when the unit left.

    Plans have no effect if they were replaced before their day, or if the unit left before it.
    """
    for row, later in zip_longest(history, history[1:]):
        is_replaced = row.is_pending and later is not None and later.valid_from == row.valid_from
        if not is_replaced and (left_on is None or row.valid_from <= left_on):
            yield row


def handed_over(
    history: Sequence[ParticularsRow],
    mandate: Mandate,
    *,
    valid_from: date,
    today: date,
    register_version: int,
) -> list[ParticularsRow] | None:
    """The new history after ``mandate`` was given. None unless it is that of a legal representative with another name."""
    known = row_of(valid_from, history).particulars.legal_representative
    if mandate.kind is not MandateKind.LEGAL_REPRESENTATIVE or mandate.name == known:
        return None
    return changed(
        history,
        {"legal_representative": mandate.name},
        valid_from=valid_from,
        today=today,
        register_version=register_version,
    )


def _validity(row: ParticularsRow) -> tuple[date, int]:
    return row.valid_from, row.entered_version

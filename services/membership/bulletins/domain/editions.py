"""Which editions of the bulletin are due, their content, and which edition an erratum corrects."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from services.membership.bulletins.errors import EditionUnknown
from services.membership.register.domain.register import RegisterHead
from shared.kernel.time_limits import Term

ONE_DAY = timedelta(days=1)


class MovementKind(StrEnum):
    """The type of a public change in the member register. The reason why a membership ended is not public."""

    JOINED = "joined"
    CEASED = "ceased"
    RENAMED = "renamed"


@dataclass(frozen=True, slots=True)
class Movement:
    """A public change in the member register, with its effective date (``on``) and the unit's names on that date."""

    register_version: int
    kind: MovementKind
    on: date
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    former_name_zh: str | None = None
    former_name_en: str | None = None
    is_name_correction: bool = False


@dataclass(frozen=True, slots=True)
class Edition:
    """A numbered bulletin edition covering ``from_day`` to ``to_day`` (inclusive), or an erratum that corrects an
    edition.

    - ``members_count``: the number of members at the end of ``to_day``.
    - ``register``: the register's version and head hash when the edition was composed.
    - ``correction``: the text of an erratum, by language.
    - ``checkpoint``: the latest checkpoint of the public log. Anyone who saves the edition can use it to prove that
      nothing was changed later.
    """

    number: int
    erratum_of: int | None
    from_day: date
    to_day: date
    members_count: int
    movements: tuple[Movement, ...]
    register: RegisterHead
    correction: Mapping[str, str] | None = None
    checkpoint: str | None = None

    @property
    def joined_count(self) -> int:
        """The number of units that joined, as listed in this edition."""
        return self._count(MovementKind.JOINED)

    @property
    def ceased_count(self) -> int:
        """The number of terminated memberships listed in this edition."""
        return self._count(MovementKind.CEASED)

    @property
    def renamed_count(self) -> int:
        """The number of name changes listed in this edition, including corrections."""
        return self._count(MovementKind.RENAMED)

    @property
    def name_corrections_count(self) -> int:
        """The number of name changes in this edition that correct a misspelled name."""
        return sum(1 for movement in self.movements if movement.is_name_correction)

    def _count(self, kind: MovementKind) -> int:
        return sum(1 for movement in self.movements if movement.kind is kind)


def due_editions(
    *, first_change_on: date | None, last_to_day: date | None, today: date, period: Term
) -> Iterator[tuple[date, date]]:
    """Yield ``(first day, last day)`` for each bulletin period that has ended and has no edition yet, earliest first.

    ``period`` is the rulebook's ``bulletin.period``. The first period starts on the first day of the month in which the
    register first changed. Later periods start on the day after ``last_to_day``. Nothing is yielded if the register has
    never changed.
    """
    if first_change_on is None:
        return

    from_day = last_to_day + ONE_DAY if last_to_day else first_change_on.replace(day=1)
    # ``last_day`` does not count the start day: one month from 1 May is 1 June, the next period's first day.
    while (next_from_day := period.last_day(from_day)) <= today:
        if next_from_day <= from_day:
            raise ValueError("the bulletin period must be longer than zero days")
        yield from_day, next_from_day - ONE_DAY
        from_day = next_from_day


def compose_edition(
    number: int,
    from_day: date,
    to_day: date,
    movements: Iterable[Movement],
    *,
    members_count: int,
    register: RegisterHead,
    erratum_of: int | None = None,
    since: int = 0,
) -> Edition:
    """Build a bulletin edition from the register changes between ``from_day`` and ``to_day``.

    Earlier changes are also included if they were recorded after the previous edition, whose register version was
    ``since``. The changes are sorted by date and register version.
    """
    included = (
        movement
        for movement in movements
        if movement.on <= to_day and (from_day <= movement.on or movement.register_version > since)
    )
    in_order = tuple(
        sorted(included, key=lambda movement: (movement.on, movement.register_version))
    )

    return Edition(
        number=number,
        erratum_of=erratum_of,
        from_day=from_day,
        to_day=to_day,
        members_count=members_count,
        movements=in_order,
        register=register,
    )


def edition_corrected_by(number: int, editions: Mapping[int, int | None]) -> int:
    """Return the number of the original edition that an erratum to edition ``number`` corrects.

    An erratum to an erratum corrects the original edition. ``editions`` maps each published number to the number of the
    edition that it corrects, or to None for an original. Raises ``EditionUnknown``.
    """
    if number not in editions:
        raise EditionUnknown
    return editions[number] or number

"""Ask before a unit gets the name of another one: by an approval, a new name or a list."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from services.membership.domain.change_list import ListedUnit
from services.membership.domain.errors import Problem
from services.membership.domain.member_list import CheckedRow
from services.membership.domain.namesakes import Bearer, namesake
from services.membership.domain.particulars import FIELDS
from services.membership.store.namesakes import Name, look_up
from shared.db.work import Work
from shared.kernel.names import comparable

TAKEN = "another unit has this name"


def names_among(values: Mapping[str, Any]) -> dict[str, str]:
    """The names of a unit among its particulars, by field."""
    return {field: values[field] for field in FIELDS["names"] if values.get(field)}


async def namesakes_of(work: Work, unit: str, values: Mapping[str, Any]) -> list[Bearer]:
    """The other units with a name that is in ``values`` and new for ``unit``, an id or identifier. Lock the register before."""
    names = names_among(values).values()
    found = await look_up(work, names) if names else {}
    return [other for name in found.values() if (other := namesake(name.bearers, unit))]


class ListedNames:
    """Compares the names in a list with the register and with the rows above."""

    def __init__(self) -> None:
        self._first: dict[str, tuple[int, str]] = {}

    async def checked(self, work: Work, rows: Sequence[CheckedRow | ListedUnit]) -> list[Any]:
        """The next ``rows`` of the list, with a problem where the name is taken and not confirmed."""
        found = await look_up(work, (n for row in rows for n in names_among(row.values).values()))
        return [self._checked(row, found) for row in rows]

    def _checked(self, row: CheckedRow | ListedUnit, found: Mapping[str, Name]) -> Any:
        names = names_among(row.values)
        problems = tuple(self._problems(row, names, found))
        if not problems or comparable(row.name_confirmed) in map(comparable, names.values()):
            return row
        if isinstance(row, CheckedRow):
            return CheckedRow(row.line, None, problems[:1])
        return replace(row, problems=(*row.problems, problems[0]))

    def _problems(
        self, row: CheckedRow | ListedUnit, names: Mapping[str, str], found: Mapping[str, Name]
    ) -> Iterator[Problem]:
        for field, text in names.items():
            form, bearers = found[text]
            if namesake(bearers, row.unit):
                yield Problem(field, TAKEN)
            elif not bearers:
                line, unit = self._first.setdefault(form, (row.line, row.unit))
                if unit != row.unit:
                    yield Problem(field, f"the unit on line {line} has this name")

"""The rules of the register written a second time, day by day, to compare with what the service says."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date
from itertools import pairwise


@dataclass(slots=True)
class DatedValue:
    """A value that somebody set on the day ``entered``, valid from the day ``since`` on."""

    since: date
    entered: date
    value: str


@dataclass(slots=True)
class UnitRules:
    """One unit: its memberships as first day and day of leaving, and what was said about it, in the order of entry."""

    memberships: list[tuple[date, date | None]] = field(default_factory=list)
    names: list[DatedValue] = field(default_factory=list)
    chairs: list[DatedValue] = field(default_factory=list)
    leaves_on: date | None = None
    merges_into: str | None = None

    @property
    def is_member(self) -> bool:
        """True while the last membership is running."""
        return bool(self.memberships) and self.memberships[-1][1] is None

    def join(self, day: date, name: str, chair: str) -> None:
        """Begin a membership."""
        self.memberships.append((day, None))
        self.names.append(DatedValue(day, day, name))
        self.chairs.append(DatedValue(day, day, chair))

    def leave(self, day: date) -> None:
        """End the membership, and what was planned for later days."""
        self.memberships[-1] = self.memberships[-1][0], day
        self.leaves_on = self.merges_into = None
        for values in (self.names, self.chairs):
            values[:] = [one for one in values if one.since <= day]

    def was_member_on(self, day: date) -> bool:
        """True if the unit was a member at the end of ``day``."""
        return any(first <= day and (end is None or day < end) for first, end in self.memberships)


def on(day: date, values: list[DatedValue]) -> str:
    """What is valid on ``day``: what was said for the latest day, and of that the last word."""
    order = [(one.since, place, one.value) for place, one in enumerate(values) if one.since <= day]
    return max(order)[2]


def renamings(unit: UnitRules) -> Iterator[tuple[date, str, str]]:
    """The changes of the name that became valid: the day, the former and the new name.

    A plan that was replaced before its day never did.
    """
    valid = [
        one
        for place, one in enumerate(unit.names)
        if not any(o.since == one.since > o.entered for o in unit.names[place + 1 :])
    ]
    valid.sort(key=lambda one: one.since)
    for former, new in pairwise(valid):
        if former.value != new.value:
            yield new.since, former.value, new.value

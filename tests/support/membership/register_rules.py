"""An independent, day-by-day model of the member register's rules, to compare with the service's responses."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date
from itertools import pairwise


@dataclass(slots=True)
class DatedValue:
    """A value that was recorded on the date ``entered`` and takes effect on the date ``since``."""

    since: date
    entered: date
    value: str


@dataclass(slots=True)
class UnitHistory:
    """The expected register history of one organization.

    ``memberships`` holds ``(joining date, leaving date)`` pairs. ``names`` and ``chairs`` are in the order they were
    recorded.
    """

    memberships: list[tuple[date, date | None]] = field(default_factory=list)
    names: list[DatedValue] = field(default_factory=list)
    chairs: list[DatedValue] = field(default_factory=list)
    leaves_on: date | None = None
    merges_into: str | None = None

    @property
    def is_member(self) -> bool:
        """Whether the organization's latest membership is still active."""
        return bool(self.memberships) and self.memberships[-1][1] is None

    def join(self, day: date, name: str, chair: str) -> None:
        """Start a membership on ``day``."""
        self.memberships.append((day, None))
        self.names.append(DatedValue(day, day, name))
        self.chairs.append(DatedValue(day, day, chair))

    def leave(self, day: date) -> None:
        """End the membership on ``day``, and discard the changes scheduled for later dates."""
        self.memberships[-1] = self.memberships[-1][0], day
        self.leaves_on = self.merges_into = None
        for values in (self.names, self.chairs):
            values[:] = [one for one in values if one.since <= day]

    def was_member_on(self, day: date) -> bool:
        """Check whether the organization was a member at the end of ``day``."""
        return any(first <= day and (end is None or day < end) for first, end in self.memberships)


def value_on(day: date, values: list[DatedValue]) -> str:
    """Return the value in effect on ``day``. Among values with the same effective date, the last one recorded wins."""
    order = [(one.since, place, one.value) for place, one in enumerate(values) if one.since <= day]
    return max(order)[2]


def renamings(unit: UnitHistory) -> Iterator[tuple[date, str, str]]:
    """Yield ``(date, old name, new name)`` for each name change that took effect.

    A scheduled change that was replaced before its effective date is skipped.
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

"""A member's place in a matter, which passes to its successor in a merger and returns if that is reversed (Art. 28)."""

from dataclasses import dataclass, replace
from datetime import datetime


@dataclass(frozen=True, slots=True)
class Handover:
    """A merger or withdrawal by which a place's holder gave it up.

    ``successor`` is None after a withdrawal, and if a release up to 0.4.0 left no trace of the successor.
    ``period_id`` is the membership period that the merger ended, if known.
    """

    successor: str | None
    at: datetime
    is_withdrawal: bool = False
    period_id: str | None = None
    reversed_at: datetime | None = None

    def was_in_force(self, at: datetime) -> bool:
        return self.at < at and (self.reversed_at is None or at < self.reversed_at)


@dataclass(frozen=True, slots=True)
class TerminationReversal:
    """The reversal of the termination of a unit's membership period."""

    unit: str
    period_id: str | None
    period_start: datetime
    at: datetime

    def undoes(self, handover: Handover) -> bool:
        """Check whether the unit made ``handover`` in the merger that ended this period."""
        if handover.is_withdrawal:
            return False
        if handover.period_id and self.period_id:
            return handover.period_id == self.period_id
        return handover.at >= self.period_start


@dataclass(frozen=True, slots=True)
class Place:
    """One side of a matter, with its handovers in order. After mergers, a unit can hold several places."""

    first_holder: str
    handovers: tuple[Handover, ...] = ()

    @property
    def holder(self) -> str | None:
        """The unit that holds the place now, or None if it is vacant."""
        in_force = [handover for handover in self.handovers if handover.reversed_at is None]
        return in_force[-1].successor if in_force else self.first_holder

    def holder_at(self, at: datetime) -> str | None:
        in_force = [handover for handover in self.handovers if handover.was_in_force(at)]
        return in_force[-1].successor if in_force else self.first_holder

    def was_vacated_since(self, at: datetime) -> bool:
        return any(handover.successor is None and handover.at >= at for handover in self.handovers)

    def handed_over(self, *handovers: Handover) -> Place:
        return replace(self, handovers=(*self.handovers, *handovers))

    def handed_back(self, reversal: TerminationReversal) -> Place:
        """Return the place with the reversed merger and all later handovers undone, if that merger moved it."""
        handovers = list(self.handovers)
        holder: str | None = self.first_holder
        is_undone = False

        for index, handover in enumerate(self.handovers):
            if handover.reversed_at:
                continue
            is_undone = is_undone or (holder == reversal.unit and reversal.undoes(handover))
            if is_undone:
                handovers[index] = replace(handover, reversed_at=reversal.at)
            holder = handover.successor

        return replace(self, handovers=tuple(handovers))

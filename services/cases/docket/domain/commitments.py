"""Where a commitment in a dispute stands: who has reported it as unmet, and which new day is proposed or agreed."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from services.cases.docket.domain.acts import Acceptance, CommitmentReport
from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.matter import DocketEntry, Matter
from services.cases.docket.domain.place import Place
from services.cases.docket.domain.place_history import places_in
from services.cases.docket.domain.settlement import places_bound_by


@dataclass(frozen=True, slots=True)
class Proposal:
    """A proposed day, and the places whose holders have yet to agree to it."""

    due_on: date
    awaits: Sequence[Place]


@dataclass(frozen=True, slots=True)
class CommitmentHistory:
    """The reports on one commitment, in order. ``bound`` are the places of the parties to its settlement."""

    reports: Sequence[DocketEntry[CommitmentReport]]
    places: Sequence[Place]
    bound: Sequence[Place]

    @classmethod
    def of(cls, dispute: Matter, watched_day: str) -> CommitmentHistory:
        reports = [
            report
            for report in dispute.all(CommitmentReport)
            if report.payload.watched_day == watched_day
        ]
        places = places_in(dispute, Capacity.PARTY)

        number, _, _line = watched_day.partition(".")
        origin = dispute.entries[int(number) - 1]
        if isinstance(origin.payload, Acceptance):
            bound = places_bound_by(dispute, dispute.entries[origin.payload.offer - 1])
        else:  # a dated line in a report
            bound = [place for place in places if place.holder_at(origin.entered_at)]
        return cls(reports, places, bound)

    @property
    def original_day(self) -> date | None:
        """The day on which the commitment was due before its first postponement, or None if there was none."""
        days = (report.payload.postponed_from for report in self.reports)
        return next(filter(None, days), None)

    @property
    def unmet_for(self) -> list[Place]:
        """The places whose holders have reported the commitment as unmet. Only they or the mediator take that back."""
        unmet = list[Place]()
        for report in self.reports:
            own = _held_by_author(self.places, report)
            if report.payload.is_done:
                is_by_mediator = report.member_id is None
                unmet = [] if is_by_mediator else [place for place in unmet if place not in own]
            elif not report.payload.postpone_to:
                unmet += [place for place in own if place not in unmet]
        return unmet

    @property
    def proposal(self) -> Proposal | None:
        """The day that awaits agreement. Any other report by a party to the settlement or the mediator ends it."""
        proposal = None
        for report in self.reports:
            own = _held_by_author(self.bound, report)
            if report.member_id and not own:
                continue

            day = report.payload.postpone_to
            if day is None or report.payload.postponed_from:
                proposal = None
            else:
                awaits = self._awaited_for(day, proposal)
                proposal = Proposal(day, [place for place in awaits if place not in own])
        return proposal

    def can_postpone(self, member_id: str | None) -> bool:
        """Check whether a party, or else the mediator, has a say in the commitment's day."""
        return member_id is None or any(place.holder == member_id for place in self.bound)

    def is_agreed_with(self, member_id: str | None, day: date) -> bool:
        """Check whether all parties to the settlement have agreed to ``day`` once this one does."""
        awaits = self._awaited_for(day, self.proposal)
        return member_id is not None and all(place.holder == member_id for place in awaits)

    def _awaited_for(self, day: date, proposal: Proposal | None) -> Sequence[Place]:
        return proposal.awaits if proposal and proposal.due_on == day else self.bound


def _held_by_author(places: Sequence[Place], report: DocketEntry[CommitmentReport]) -> list[Place]:
    if report.member_id is None:
        return []
    return [place for place in places if place.holder_at(report.entered_at) == report.member_id]


def quoted_term(words: str, original_day: date | None, due_on: date) -> str:
    """Return a broken term as a follow-up quotes it: in its own words, with both days if it was postponed."""
    if original_day is None:
        return words
    return f"{words}（改期 Postponed: {original_day} → {due_on}）"

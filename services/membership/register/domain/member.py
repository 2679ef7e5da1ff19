"""A member: its membership periods, its pending endings and its mandates."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime

from services.membership.register.domain.facts import (
    CancellationKnown,
    CancellationMoot,
    EndingAnnounced,
    EndingNotified,
    EndingRetracted,
    EndingStage,
    Fact,
    MandateGiven,
    MandateRemoved,
    PeriodEnded,
    PeriodOpened,
)
from services.membership.register.domain.mandate import (
    APPOINTMENT_RULES,
    REMOVAL_RULES,
    Appointment,
    Mandate,
    MandateKind,
    check_legal_representative_agrees,
    superseded_by,
)
from services.membership.register.domain.particulars import Particulars, ParticularsRow, begun_anew
from services.membership.register.domain.period import (
    AccessionBasis,
    AnnouncedEnding,
    Annulment,
    AnnulmentOutcome,
    Cancellation,
    Correction,
    Ending,
    EndingOutcome,
    Moment,
    Period,
    SettledEnding,
)
from services.membership.register.domain.rules import (
    ANNULMENT_RULES,
    OPENING_RULES,
    MembershipStatus,
    Opening,
)
from services.membership.register.errors import (
    MandateUnknown,
    NoDissolutionPending,
    NoMergerPending,
    NotMember,
    NoWithdrawalPending,
    WithdrawalDayTooEarly,
)
from shared.kernel.actor import Scope, Subject
from shared.kernel.terms import Wait, start_of

NOTHING_TO_TAKE_BACK = {
    Ending.WITHDRAWN: NoWithdrawalPending,
    Ending.MERGED: NoMergerPending,
    Ending.DISSOLVED: NoDissolutionPending,
}


@dataclass(slots=True)
class Member:
    """A unit that is or was a member.

    ``periods`` are in chronological order and do not overlap; only the last one can be running.
    ``pending`` endings take effect at their instant if they are confirmed, even if ``apply_due`` has not recorded them
    yet. ``settled`` endings have no effect. ``particulars`` are in the order of their entry.
    """

    id: str
    identifier: str
    periods: list[Period] = field(default_factory=list)
    pending: list[AnnouncedEnding] = field(default_factory=list)
    settled: list[SettledEnding] = field(default_factory=list)
    mandates: list[Mandate] = field(default_factory=list)
    particulars: list[ParticularsRow] = field(default_factory=list)
    correction: Correction | None = None
    former_identifiers: list[str] = field(default_factory=list)
    version: int = 0

    @property
    def current(self) -> Period | None:
        """The last period if it has no recorded ending, otherwise None."""
        return self.periods[-1] if self.periods and self.periods[-1].is_running else None

    @property
    def memberships(self) -> list[Period]:
        """The periods as people see them: two that were joined are one."""
        return [period for period in self.periods if not period.is_joined]

    @property
    def is_member(self) -> bool:
        """True if the last period has no recorded ending."""
        return self.current is not None

    @property
    def status(self) -> MembershipStatus:
        """``member`` while a period is running, otherwise ``ceased``."""
        return MembershipStatus.MEMBER if self.is_member else MembershipStatus.CEASED

    @property
    def due_at(self) -> datetime | None:
        """When the first confirmed ending takes effect. None if there is none."""
        return min((e.effective_at for e in self.pending if not e.is_unconfirmed), default=None)

    @property
    def cancellation_deciders(self) -> frozenset[Subject]:
        """Everyone who took part in a cancellation that ended one of the periods."""
        return frozenset().union(*(p.ended.deciders for p in self.memberships if p.ended))

    def running(self, now: datetime) -> Period:
        """The period that is running at ``now``. Raises NotMember."""
        winner = self._ending_in_effect(now)
        if winner is not None:
            raise NotMember(ended_by=winner.kind.value, ended_on=winner.effective_on.isoformat())
        if self.current is None:
            raise NotMember
        return self.current

    def period_at(self, instant: datetime) -> Period | None:
        """The period that is running at ``instant``, or None."""
        for period in self.periods:
            end = period.ended.effective_at if period.ended else self.due_at
            if period.opened_at <= instant and (end is None or instant < end):
                return period
        return None

    def mandates_at(self, instant: datetime) -> list[Mandate]:
        """The mandates valid at ``instant``. Mandates of earlier periods are not valid in a later one."""
        period = self.period_at(instant)
        return [
            mandate
            for mandate in self.mandates
            if period and mandate.period_id == period.id and mandate.is_valid_at(instant)
        ]

    def accede(
        self,
        period_id: str,
        basis: AccessionBasis,
        at: Moment,
        *,
        application_id: str | None = None,
        from_day: date | None = None,
        particulars: Particulars | None = None,
    ) -> tuple[Fact, ...]:
        """Open a period, from now or from the start of an earlier ``from_day`` (Art. 26, 28).

        ``particulars``: None if the earlier ones are still valid. Raises the refusals of ``OPENING_RULES``.
        """
        day = at.today if from_day is None else from_day
        for rule in OPENING_RULES:
            rule(Opening(self.periods, day, at.today))
        opened_at = at.now if day == at.today else start_of(day, at.zone)
        last = self.periods[-1].ended if self.periods else None
        if last:
            opened_at = max(opened_at, last.effective_at)
        if particulars is not None:
            row = ParticularsRow(day, at.register_version, particulars)
            self.particulars = begun_anew(
                self.particulars, row, last.effective_on if last else None
            )
        self.periods.append(
            Period(period_id, day, opened_at, at.register_version, basis, application_id)
        )
        self.version += 1
        return (PeriodOpened(period_id, basis, application_id, day, at.register_version),)

    def announce_withdrawal(
        self, ending_id: str, day: date | None, notice: Wait, at: Moment
    ) -> tuple[Fact, ...]:
        """Withdraw on ``day``, or by default on the first day that the term of ``notice`` allows (Art. 28).

        A withdrawal needs no approval. It takes effect at once if the day is today, otherwise at
        00:00 of the day, and replaces a pending withdrawal. Raises NotMember or
        WithdrawalDayTooEarly.
        """
        self.running(at.now)
        earliest = notice.day_of_effect(at.today)
        on = earliest if day is None else day
        if on < earliest:
            raise WithdrawalDayTooEarly(earliest_on=earliest.isoformat())
        return self.announce(AnnouncedEnding.from_day(ending_id, Ending.WITHDRAWN, on, at), at)

    def announce(self, ending: AnnouncedEnding, at: Moment) -> tuple[Fact, ...]:
        """End the running period at the instant of ``ending``, which replaces a pending one of the same kind.

        An ending with the id of a pending one is its next state. Raises NotMember.
        """
        self.running(at.now)
        self.pending = [other for other in self.pending if other.id != ending.id]
        self._settle(self.waiting(ending.kind), EndingOutcome.REPLACED, at.now)
        return self._end_or_schedule(ending, at)

    def waiting(self, kind: Ending) -> list[AnnouncedEnding]:
        """The pending endings of this kind. Only cancellations can be more than one."""
        return [ending for ending in self.pending if ending.kind is kind]

    def retract(self, kind: Ending, now: datetime) -> tuple[Fact, ...]:
        """Call off a pending withdrawal, merger or dissolution (Art. 28).

        Raises NotMember, NoWithdrawalPending, NoMergerPending or NoDissolutionPending.
        """
        self.running(now)
        waiting = self.waiting(kind)
        if not waiting:
            raise NOTHING_TO_TAKE_BACK[kind]
        return self._call_off(waiting, EndingOutcome.RETRACTED, now)

    def let_merger_lapse(self, successor_id: str, now: datetime) -> tuple[Fact, ...]:
        """Call off a pending merger because its successor has ceased. The unit stays a member."""
        lost = [e for e in self.waiting(Ending.MERGED) if e.successor_id == successor_id]
        return self._call_off(lost, EndingOutcome.LAPSED, now)

    def decide_cancellation(
        self, ending_id: str, cancellation: Cancellation, at: Moment
    ) -> tuple[Fact, ...]:
        """End the membership by a decision in a case (Art. 23), at once or at a later instant.

        The same decision again changes nothing. Moot if the membership has ended. Raises NotMember if there was none.
        """
        if cancellation.case_id in self._known_cases(cancellation.decision_number):
            return (CancellationKnown(cancellation.case_id),)
        ending = AnnouncedEnding.by_decision(ending_id, cancellation, at)
        winner = self._ending_in_effect(at.now)
        if winner is not None:
            self.version += 1
            return self._make_moot([ending], winner, at.now)
        self.running(at.now)
        return self._end_or_schedule(ending, at)

    def apply_due(self, at: Moment) -> tuple[Fact, ...]:
        """End the running period by the pending ending that took effect first. The others become moot.

        Changes nothing if no ending is due.
        """
        winner = self._ending_in_effect(at.now)
        if self.current is None or winner is None:
            return ()
        return self._end(winner, at)

    def annul_cancellation(
        self, annulment: Annulment, period_id: str, at: Moment
    ) -> tuple[Fact, ...]:
        """Annul a cancellation (Art. 23): reinstate its period, or open the period ``period_id`` on the day of readmission.

        A pending cancellation is called off. Raises the refusals of ``ANNULMENT_RULES`` and ``OPENING_RULES``.
        """
        pending = [ending for ending in self.pending if ending.case_id == annulment.case_id]
        if pending:
            self.running(at.now)
            return self._call_off(pending, EndingOutcome.ANNULLED, at.now)
        for rule in ANNULMENT_RULES:
            rule(annulment, self.periods)
        if annulment.outcome is AnnulmentOutcome.READMITTED:
            day = annulment.readmitted_from
            return self.accede(period_id, AccessionBasis.READMITTED, at, from_day=day)
        return self.reinstate(at)

    def reinstate(self, at: Moment) -> tuple[Fact, ...]:
        """Reopen the last period, as if it had never ended."""
        period = self.periods[-1]
        if period.ended:
            self.settled.append(SettledEnding(period.ended, EndingOutcome.ANNULLED, at.now))
        period.ended = period.ended_version = None
        self.version += 1
        opened = period.application_id, period.opened_on, at.register_version
        return (PeriodOpened(period.id, AccessionBasis.REINSTATED, *opened),)

    def appoint(
        self, mandate_id: str, appointment: Appointment, now: datetime, by: Subject | None = None
    ) -> tuple[Fact, ...]:
        """Give a mandate in the running period. It is valid from now at the earliest.

        A new legal representative replaces the former one when the mandate begins. ``by`` is the
        representative who appoints, None outside the unit. Raises NotMember,
        NotTheLegalRepresentative or the refusals of ``APPOINTMENT_RULES``.
        """
        period = self.running(now)
        asked = replace(appointment, valid_from=max(appointment.valid_from, now))
        held = [mandate for mandate in self.mandates if mandate.period_id == period.id]
        for rule in APPOINTMENT_RULES:
            rule(asked, held)
        replaced = superseded_by(asked, held)
        check_legal_representative_agrees(replaced, held, by, now)
        removals = [_end_mandate(m, asked.valid_from) for m in replaced]
        given = Mandate.given(mandate_id, period.id, asked)
        self.mandates.append(given)
        self.version += 1
        return (*removals, MandateGiven(given))

    def claim(
        self, mandate_id: str, subject: Subject, name: str, now: datetime
    ) -> tuple[Fact, ...]:
        """Make the person who redeemed a claim code the legal representative."""
        kind, scopes = MandateKind.LEGAL_REPRESENTATIVE, frozenset({Scope.ALL})
        return self.appoint(mandate_id, Appointment(kind, subject, name, scopes, now), now)

    def remove(self, mandate_id: str, now: datetime, by: Subject | None = None) -> tuple[Fact, ...]:
        """End a mandate of the running period at once. Earlier acts under it stay valid.

        Raises NotMember, MandateUnknown, NotTheLegalRepresentative or the refusals of
        ``REMOVAL_RULES``.
        """
        mandate = self.removable(mandate_id, now, by)
        self.version += 1
        return (_end_mandate(mandate, now),)

    def removable(self, mandate_id: str, now: datetime, by: Subject | None) -> Mandate:
        """The mandate that ``remove`` would end. Raises its refusals."""
        period = self.running(now)
        held = [mandate for mandate in self.mandates if mandate.period_id == period.id]
        for mandate in held:
            if mandate.id == mandate_id:
                check_legal_representative_agrees([mandate], held, by, now)
                for rule in REMOVAL_RULES:
                    rule(mandate, held, now)
                return mandate
        raise MandateUnknown

    def _ending_in_effect(self, now: datetime) -> AnnouncedEnding | None:
        """The ending that has taken effect, recorded or not. None if the unit is a member or never was one."""
        if self.current is None:
            return self.periods[-1].ended if self.periods else None
        due = [e for e in self.pending if e.effective_at <= now and not e.is_unconfirmed]
        return min(due, key=lambda e: (e.effective_at, e.announced_at), default=None)

    def _known_cases(self, decision: str) -> set[str | None]:
        past = (*(p.ended for p in self.periods), *(fact.ending for fact in self.settled))
        same = (ending for ending in past if ending and ending.decision_number == decision)
        return {ending.case_id for ending in (*same, *self.pending)}

    def _end_or_schedule(self, ending: AnnouncedEnding, at: Moment) -> tuple[Fact, ...]:
        if ending.effective_at <= at.now and not ending.is_unconfirmed:
            return self._end(ending, at)
        self.pending.append(ending)
        self.version += 1
        return (EndingAnnounced(ending.kind, ending.effective_on),)

    def _end(self, ending: AnnouncedEnding, at: Moment) -> tuple[Fact, ...]:
        period, version = self.periods[-1], at.register_version
        period.ended, period.ended_version = ending, version
        losers = [other for other in self.pending if other is not ending]
        self.pending, self.correction = [], None
        self.version += 1
        return (
            PeriodEnded(
                period.id,
                ending.kind,
                ending.effective_on,
                ending.case_id,
                version,
                ending.successor_id,
            ),
            *self._make_moot(losers, ending, at.now),
        )

    def _call_off(
        self, endings: Sequence[AnnouncedEnding], outcome: EndingOutcome, now: datetime
    ) -> tuple[Fact, ...]:
        self._settle(endings, outcome, now)
        self.version += 1
        return (
            *(EndingRetracted(ending.kind, ending.effective_on) for ending in endings),
            *(EndingNotified(e, EndingStage.CALLED_OFF) for e in endings if e.entered_by),
        )

    def _make_moot(
        self, losers: Sequence[AnnouncedEnding], winner: AnnouncedEnding, now: datetime
    ) -> tuple[Fact, ...]:
        self._settle(losers, EndingOutcome.MOOT, now, winner)
        return tuple(
            CancellationMoot(loser.case_id, loser.decision_number, winner.kind)
            for loser in losers
            if loser.case_id is not None and loser.decision_number is not None
        )

    def _settle(
        self,
        endings: Sequence[AnnouncedEnding],
        outcome: EndingOutcome,
        now: datetime,
        winner: AnnouncedEnding | None = None,
    ) -> None:
        by, on = (winner.kind, winner.effective_on) if winner else (None, None)
        self.pending = [ending for ending in self.pending if ending not in endings]
        self.settled += [SettledEnding(ending, outcome, now, by, on) for ending in endings]


def _end_mandate(mandate: Mandate, removed_at: datetime) -> MandateRemoved:
    mandate.removed_at = removed_at
    return MandateRemoved(mandate.id, mandate.period_id, removed_at)

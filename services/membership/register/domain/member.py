"""The ``Member`` aggregate: a unit with its membership periods, pending terminations and mandates."""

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
    Appointment,
    Mandate,
    MandateKind,
    check_leaves_no_gap,
    check_legal_representative_agrees,
    check_may_hand_over,
    check_not_ended,
    due_to_be_replaced_by,
    ending_with,
    pending_revocation,
    superseded_by,
    with_contact_scopes,
)
from services.membership.register.domain.particulars import (
    Particulars,
    ParticularsRow,
    effective_rows,
    history_after_joining,
)
from services.membership.register.domain.period import (
    AccessionBasis,
    AnnouncedEnding,
    AnnulmentOutcome,
    Cancellation,
    CancellationAnnulment,
    Ending,
    EndingOutcome,
    Period,
    RegisterCorrection,
    RegisterMoment,
    SettledEnding,
)
from services.membership.register.domain.rules import (
    ANNULMENT_RULES,
    OPENING_RULES,
    MembershipStatus,
    PeriodOpening,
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
from shared.kernel.time_limits import WaitingPeriod, start_of

NOTHING_TO_RETRACT_ERRORS = {
    Ending.WITHDRAWN: NoWithdrawalPending,
    Ending.MERGED: NoMergerPending,
    Ending.DISSOLVED: NoDissolutionPending,
}


@dataclass(slots=True)
class Member:
    """An organization that is or was a member, with its complete record in the register.

    - ``periods``: the membership periods and annulled entries, in the order in which they were opened. Only
      ``latest_period`` can be active, and annulled entries can follow it.
    - ``pending``: scheduled terminations. A confirmed one takes effect at its time, even if ``apply_due`` has not
      recorded it yet.
    - ``settled``: announced terminations that have no effect.
    - ``particulars``: the history of the unit's details, in the order in which they were recorded.
    """

    id: str
    identifier: str
    periods: list[Period] = field(default_factory=list)
    pending: list[AnnouncedEnding] = field(default_factory=list)
    settled: list[SettledEnding] = field(default_factory=list)
    mandates: list[Mandate] = field(default_factory=list)
    particulars: list[ParticularsRow] = field(default_factory=list)
    correction: RegisterCorrection | None = None
    former_identifiers: list[str] = field(default_factory=list)
    version: int = 0

    @property
    def current(self) -> Period | None:
        """The current membership period: the latest period if no termination is recorded for it, otherwise None."""
        return self.latest_period if self.periods and self.latest_period.is_running else None

    @property
    def latest_period(self) -> Period:
        """The latest real period. Only for a unit that never was a member is it the last annulled entry."""
        return (self.memberships or self.periods)[-1]

    @property
    def last_ended_period(self) -> Period:
        """The period whose termination or annulment was recorded last."""
        return max(self.periods, key=lambda period: period.ended_version or 0)

    @property
    def memberships(self) -> list[Period]:
        """The membership periods that count: all but those merged into the next one or entered by mistake."""
        return [
            period for period in self.periods if not (period.is_joined or period.entered_by_mistake)
        ]

    @property
    def is_member(self) -> bool:
        """Whether the unit is a member, meaning that no termination is recorded for its last period."""
        return self.current is not None

    @property
    def status(self) -> MembershipStatus:
        """The membership status: ``member`` while a period is active, otherwise ``ceased``."""
        return MembershipStatus.MEMBER if self.is_member else MembershipStatus.CEASED

    @property
    def due_at(self) -> datetime | None:
        """The time at which the earliest confirmed pending termination takes effect, or None if there is none."""
        return min(
            (ending.effective_at for ending in self.pending if not ending.is_unconfirmed),
            default=None,
        )

    @property
    def cancellation_deciders(self) -> frozenset[Subject]:
        """The people who took part in any decision to cancel the unit's membership that ended one of its periods."""
        return frozenset().union(
            *(period.ended.deciders for period in self.memberships if period.ended)
        )

    def particulars_day(self, today: date) -> date:
        """Return the day whose details are current: today, or the day of leaving, when scheduled changes lapse."""
        ended = self.latest_period.ended
        return min(today, ended.effective_on) if ended else today

    def effective_particulars(self) -> list[ParticularsRow]:
        """Return the unit's details up to the end of its latest period, without those of other, annulled entries."""
        latest = self.latest_period
        left_on = latest.ended.effective_on if latest.ended else None
        annulled_versions = [
            range(period.opened_version, period.ended_version or 0)
            for period in self.periods
            if period.entered_by_mistake and period is not latest
        ]

        return [
            row
            for row in effective_rows(self.particulars, left_on)
            if not any(row.entered_version in versions for versions in annulled_versions)
        ]

    def find_reopenable_period(self, ending_id: str) -> Period | None:
        """Return the period that ``ending_id`` ended, if it is the latest real period or the last one to have ended."""
        if self.is_member:
            return None
        for period in (self.latest_period, self.last_ended_period):
            if period.ended and period.ended.id == ending_id:
                return period
        return None

    def require_active_period(self, now: datetime) -> Period:
        """Return the membership period that is active at ``now``, or raise ``NotMember``."""
        ending = self._ending_in_effect(now)
        if ending is not None:
            raise NotMember(ended_by=ending.kind.value, ended_on=ending.effective_on.isoformat())
        if self.current is None:
            raise NotMember
        return self.current

    def period_at(self, instant: datetime) -> Period | None:
        """Return the membership period that covers ``instant``, or None if the unit is not a member at that time."""
        for period in self.periods:
            end = period.ended.effective_at if period.ended else self.due_at
            if period.opened_at <= instant and (end is None or instant < end):
                return period
        return None

    def mandates_at(self, instant: datetime) -> list[Mandate]:
        """Return the mandates that are valid at ``instant``. Mandates do not carry over to a later membership
        period.
        """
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
        at: RegisterMoment,
        *,
        application_id: str | None = None,
        from_day: date | None = None,
        particulars: Particulars | None = None,
    ) -> tuple[Fact, ...]:
        """Make the unit a member by opening a membership period, now or from the start of a past ``from_day``
        (Art. 26, 28).

        Pass None as ``particulars`` if the unit's previous details still apply. Raises an error from ``OPENING_RULES``
        if a check fails.
        """
        day = at.today if from_day is None else from_day
        earlier = [period for period in self.periods if not period.entered_by_mistake]
        for rule in OPENING_RULES:
            rule(PeriodOpening(earlier, day, at.today))

        opened_at = at.now if day == at.today else start_of(day, at.zone)
        last_ending = earlier[-1].ended if earlier else None
        if last_ending:
            opened_at = max(opened_at, last_ending.effective_at)

        if particulars is None:
            self._restore_particulars(day, at)
        else:
            self._start_particulars(ParticularsRow(day, at.register_version, particulars))

        self.periods.append(
            Period(
                id=period_id,
                opened_on=day,
                opened_at=opened_at,
                opened_version=at.register_version,
                basis=basis,
                application_id=application_id,
            )
        )
        self.version += 1

        return (
            PeriodOpened(
                period_id=period_id,
                basis=basis,
                application_id=application_id,
                effective_on=day,
                register_version=at.register_version,
            ),
        )

    def _annulled_since_leaving(self) -> list[Period]:
        """Return the annulled entries that were made after the unit's latest real period had ended."""
        left_version = max((period.ended_version or 0 for period in self.memberships), default=0)
        return [
            period
            for period in self.periods
            if period.entered_by_mistake and period.opened_version > left_version
        ]

    def _start_particulars(self, first: ParticularsRow) -> None:
        """Add the details with which a membership starts or resumes. They replace those of annulled entries."""
        annulled = self._annulled_since_leaving()
        history = []
        for row in self.particulars:
            if annulled and row.entered_version >= annulled[0].opened_version:
                history.append(replace(row, valid_from=first.valid_from))
            else:
                history.append(row)

        ended = self.latest_period.ended if self.memberships else None
        left_on = ended.effective_on if ended else None
        self.particulars = history_after_joining(history, first, left_on)

    def _restore_particulars(self, day: date, at: RegisterMoment) -> None:
        """Make the details with which the unit left valid again from ``day``, if an annulled entry replaced them."""
        if not self._annulled_since_leaving():
            return

        rows = self.effective_particulars()
        if rows:
            self._start_particulars(ParticularsRow(day, at.register_version, rows[-1].particulars))

    def announce_withdrawal(
        self, ending_id: str, day: date | None, notice: WaitingPeriod, at: RegisterMoment
    ) -> tuple[Fact, ...]:
        """Withdraw the unit from the convention on ``day``, by default the earliest date that the notice period allows.

        A withdrawal needs no approval (Art. 28). It takes effect immediately if the date is today, otherwise at 00:00
        on that date, and replaces any pending withdrawal. Raises ``NotMember`` or ``WithdrawalDayTooEarly``.
        """
        self.require_active_period(at.now)
        earliest = notice.day_of_effect(at.today)
        effective_on = earliest if day is None else day
        if effective_on < earliest:
            raise WithdrawalDayTooEarly(earliest_on=earliest.isoformat())

        return self.announce(
            AnnouncedEnding.from_day(ending_id, Ending.WITHDRAWN, effective_on, at), at
        )

    def announce(self, ending: AnnouncedEnding, at: RegisterMoment) -> tuple[Fact, ...]:
        """Schedule the termination ``ending`` of the current membership, or apply it now if it is due and confirmed.

        It replaces any pending termination of the same kind. If it has the id of a pending termination, it is treated
        as an update of that termination. Raises ``NotMember``.
        """
        self.require_active_period(at.now)
        self.pending = [other for other in self.pending if other.id != ending.id]
        self._settle(self.pending_endings(ending.kind), EndingOutcome.REPLACED, at.now)
        return self._end_or_schedule(ending, at)

    def pending_endings(self, kind: Ending) -> list[AnnouncedEnding]:
        """Return the pending terminations of the given kind. Only for cancellations can there be more than one."""
        return [ending for ending in self.pending if ending.kind is kind]

    def retract(self, kind: Ending, now: datetime) -> tuple[Fact, ...]:
        """Retract a pending withdrawal, merger or dissolution (Art. 28).

        Raises ``NotMember``, ``NoWithdrawalPending``, ``NoMergerPending`` or ``NoDissolutionPending``.
        """
        self.require_active_period(now)
        endings = self.pending_endings(kind)
        if not endings:
            raise NOTHING_TO_RETRACT_ERRORS[kind]
        return self._call_off(endings, EndingOutcome.RETRACTED, now)

    def let_merger_lapse(self, successor_id: str, now: datetime) -> tuple[Fact, ...]:
        """Call off a pending merger into ``successor_id``, whose membership has ended. This unit remains a member."""
        mergers = [
            ending
            for ending in self.pending_endings(Ending.MERGED)
            if ending.successor_id == successor_id
        ]
        return self._call_off(mergers, EndingOutcome.LAPSED, now)

    def decide_cancellation(
        self, ending_id: str, cancellation: Cancellation, at: RegisterMoment
    ) -> tuple[Fact, ...]:
        """Cancel the membership as decided in a violation case (Art. 23), immediately or at a later time.

        Processing the same decision again changes nothing. If the membership has already ended, the cancellation is
        recorded as having no effect. Raises ``NotMember`` if the unit was never a member.
        """
        if cancellation.case_id in self._known_cases(cancellation.decision_number):
            return (CancellationKnown(cancellation.case_id),)

        ending = AnnouncedEnding.by_decision(ending_id, cancellation, at)
        earlier_ending = self._ending_in_effect(at.now)
        if earlier_ending is not None:
            self.version += 1
            return self._make_moot([ending], earlier_ending, at.now)

        self.require_active_period(at.now)
        return self._end_or_schedule(ending, at)

    def apply_due(self, at: RegisterMoment) -> tuple[Fact, ...]:
        """End the current membership period if a pending termination is due, and otherwise do nothing.

        The termination that took effect first is applied. All other pending terminations are recorded as having no
        effect.
        """
        ending = self._ending_in_effect(at.now)
        if self.current is None or ending is None:
            return ()
        return self._end(ending, at)

    def annul_cancellation(
        self, annulment: CancellationAnnulment, period_id: str, at: RegisterMoment
    ) -> tuple[Fact, ...]:
        """Annul a cancellation of the membership (Art. 23).

        Depending on the outcome, this reinstates the cancelled period or opens the new period ``period_id`` on the date
        of readmission. A cancellation that is still pending is called off. Raises an error from ``ANNULMENT_RULES`` or
        ``OPENING_RULES`` if a check fails.
        """
        pending = [ending for ending in self.pending if ending.case_id == annulment.case_id]
        if pending:
            self.require_active_period(at.now)
            return self._call_off(pending, EndingOutcome.ANNULLED, at.now)

        for rule in ANNULMENT_RULES:
            rule(annulment, self.memberships)

        if annulment.outcome is AnnulmentOutcome.READMITTED:
            day = annulment.readmitted_from
            return self.accede(period_id, AccessionBasis.READMITTED, at, from_day=day)
        return self.reinstate(self.latest_period, at)

    def reinstate(self, period: Period, at: RegisterMoment) -> tuple[Fact, ...]:
        """Reopen a membership period, as if it had never ended."""
        if period.ended:
            if not period.entered_by_mistake:
                self._restore_particulars(period.ended.effective_on, at)
            self.settled.append(SettledEnding(period.ended, EndingOutcome.ANNULLED, at.now))

        period.ended = None
        period.ended_version = None
        period.readmitted_on = None
        self.version += 1

        return (
            PeriodOpened(
                period_id=period.id,
                basis=AccessionBasis.REINSTATED,
                application_id=period.application_id,
                effective_on=period.opened_on,
                register_version=at.register_version,
            ),
        )

    def appoint(
        self, mandate_id: str, appointment: Appointment, now: datetime, by: Subject | None = None
    ) -> tuple[Fact, ...]:
        """Grant a mandate to a representative in the current membership period. The mandate cannot be backdated.

        A new legal representative replaces the previous one when the mandate begins. ``by`` is the appointing
        representative, or None if the appointment does not come from the unit. Raises ``NotMember``,
        ``NotTheLegalRepresentative`` or an error from ``APPOINTMENT_RULES``.
        """
        period = self.require_active_period(now)
        requested = replace(appointment, valid_from=max(appointment.valid_from, now))
        held = self.held_mandates(now)

        for rule in APPOINTMENT_RULES:
            rule(requested, held)
        check_may_hand_over(requested, held, by, now)

        revocation = pending_revocation(requested.subject, held, now) if by else None
        replaced = superseded_by(requested, held)
        requested = with_contact_scopes(requested, replaced)
        removals = [_end_mandate(mandate, requested.valid_from) for mandate in replaced]
        new_mandate = Mandate.from_appointment(mandate_id, period.id, requested)
        new_mandate.revocation = revocation
        self.mandates.append(new_mandate)
        self.version += 1
        return (*removals, MandateGiven(new_mandate))

    def claim(
        self, mandate_id: str, subject: Subject, name: str, now: datetime
    ) -> tuple[Fact, ...]:
        """Appoint the person who redeemed a claim code (a one-time access code) as the unit's legal representative."""
        appointment = Appointment(
            kind=MandateKind.LEGAL_REPRESENTATIVE,
            subject=subject,
            name=name,
            scopes=frozenset({Scope.ALL}),
            valid_from=now,
        )
        return self.appoint(mandate_id, appointment, now)

    def appoint_contact(
        self, mandate_id: str, appointment: Appointment, now: datetime
    ) -> tuple[Fact, ...]:
        """Grant a mandate to the unit's contact address, for as long as it is the contact address."""
        facts = self.appoint(mandate_id, appointment, now)
        self.mandates[-1].is_contact = True
        return facts

    def end_former_contacts(self, address: str, now: datetime) -> tuple[Fact, ...]:
        """End the mandates that were granted to a contact address other than the present one, ``address``."""
        former = (
            mandate
            for mandate in self.mandates_at(now)
            if mandate.is_contact and mandate.subject.sub != address.lower()
        )
        return tuple(_end_mandate(mandate, now) for mandate in former)

    def remove(self, mandate_id: str, now: datetime, by: Subject | None = None) -> tuple[Fact, ...]:
        """End a mandate immediately, and if it has begun, also its holder's later ones. Past actions remain valid.

        Raises the errors of ``require_removable_mandate``.
        """
        mandate = self.require_removable_mandate(mandate_id, now, by)
        return self.end_mandates(ending_with(mandate, self.held_mandates(now), now), now)

    def end_mandates(self, mandates: Sequence[Mandate], now: datetime) -> tuple[Fact, ...]:
        """End exactly these mandates, without any checks."""
        self.version += 1
        return tuple(_end_mandate(mandate, now) for mandate in mandates)

    def replace_mandates(
        self, mandates: Sequence[Mandate], replacement: Mandate, now: datetime
    ) -> tuple[Fact, ...]:
        """End mandates and give their holder another, without any checks. A mandate in the register is immutable."""
        removals = self.end_mandates(mandates, now)
        self.mandates.append(replacement)
        return (*removals, MandateGiven(replacement))

    def held_mandates(self, now: datetime) -> list[Mandate]:
        """Return all mandates of the current membership period, including ended ones. Raises ``NotMember``."""
        period = self.require_active_period(now)
        return [mandate for mandate in self.mandates if mandate.period_id == period.id]

    def require_mandate(self, mandate_id: str, now: datetime) -> Mandate:
        """Return a mandate of the current membership period. Raises ``NotMember`` or ``MandateUnknown``."""
        for mandate in self.held_mandates(now):
            if mandate.id == mandate_id:
                return mandate
        raise MandateUnknown

    def require_removable_mandate(
        self, mandate_id: str, now: datetime, by: Subject | None
    ) -> Mandate:
        """Return the mandate with this id if ``by`` can remove it now.

        Raises ``NotMember``, ``MandateUnknown``, ``NotTheLegalRepresentative``, ``MandateOver`` or ``LastFullMandate``.
        """
        mandate = self.require_mandate(mandate_id, now)
        held = self.held_mandates(now)
        ended = ending_with(mandate, held, now)
        check_legal_representative_agrees(ended, held, by, now)
        check_not_ended(mandate, now)

        # A mandate whose replacement is cancelled goes on: see ``keep_predecessors``.
        kept = due_to_be_replaced_by([other for other in ended if other.is_upcoming(now)], held)
        remaining = [
            replace(other, removed_at=None) if other in kept else other
            for other in held
            if other not in ended
        ]
        check_leaves_no_gap(ended, remaining, now)
        return mandate

    def _ending_in_effect(self, now: datetime) -> AnnouncedEnding | None:
        """Return the termination that has ended the membership by ``now``, even if it has not been recorded yet.

        Returns None if the unit is still a member or never was one.
        """
        if self.current is None:
            return self.latest_period.ended if self.periods else None

        due = [
            ending
            for ending in self.pending
            if ending.effective_at <= now and not ending.is_unconfirmed
        ]
        return min(due, key=lambda ending: (ending.effective_at, ending.announced_at), default=None)

    def _known_cases(self, decision_number: str) -> set[str | None]:
        """Return the ids of the cases that have a pending cancellation, or a past one with this decision number."""
        past = [period.ended for period in self.periods if period.ended]
        past += [settled.ending for settled in self.settled]
        same_decision = [ending for ending in past if ending.decision_number == decision_number]
        return {ending.case_id for ending in (*same_decision, *self.pending)}

    def _end_or_schedule(self, ending: AnnouncedEnding, at: RegisterMoment) -> tuple[Fact, ...]:
        if ending.effective_at <= at.now and not ending.is_unconfirmed:
            return self._end(ending, at)
        self.pending.append(ending)
        self.version += 1
        return (EndingAnnounced(ending.kind, ending.effective_on),)

    def _end(self, ending: AnnouncedEnding, at: RegisterMoment) -> tuple[Fact, ...]:
        """End the latest period with ``ending``. Other pending terminations and a pending correction lapse."""
        period = self.latest_period
        version = at.register_version
        period.ended = ending
        period.ended_version = version

        preempted = [other for other in self.pending if other is not ending]
        self.pending = []
        self.correction = None
        self.version += 1

        return (
            PeriodEnded(
                period_id=period.id,
                ending=ending.kind,
                effective_on=ending.effective_on,
                ground_case_id=ending.case_id,
                register_version=version,
                successor_id=ending.successor_id,
                entered_by_mistake=ending.entered_by_mistake,
            ),
            # If ``period`` was entered by mistake, ``latest_period`` is now the real one before it, if any.
            *self._make_moot(preempted, self.latest_period.ended or ending, at.now),
        )

    def _call_off(
        self, endings: Sequence[AnnouncedEnding], outcome: EndingOutcome, now: datetime
    ) -> tuple[Fact, ...]:
        """Call off pending terminations. Those that a registrar recorded also cause a notice to the units."""
        self._settle(endings, outcome, now)
        self.version += 1
        return (
            *(EndingRetracted(ending.kind, ending.effective_on) for ending in endings),
            *(
                EndingNotified(ending, EndingStage.CALLED_OFF)
                for ending in endings
                if ending.entered_by
            ),
        )

    def _make_moot(
        self, endings: Sequence[AnnouncedEnding], preempted_by: AnnouncedEnding, now: datetime
    ) -> tuple[Fact, ...]:
        """Record that ``endings`` have no effect because another came first. Return a fact for each cancellation."""
        self._settle(endings, EndingOutcome.MOOT, now, preempted_by)
        return tuple(
            CancellationMoot(ending.case_id, ending.decision_number, preempted_by.kind)
            for ending in endings
            if ending.case_id is not None and ending.decision_number is not None
        )

    def _settle(
        self,
        endings: Sequence[AnnouncedEnding],
        outcome: EndingOutcome,
        now: datetime,
        preempted_by: AnnouncedEnding | None = None,
    ) -> None:
        """Move terminations from ``pending`` to ``settled``, with the reason why they have no effect."""
        self.pending = [ending for ending in self.pending if ending not in endings]
        self.settled += [
            SettledEnding(
                ending=ending,
                outcome=outcome,
                settled_at=now,
                ended_by=preempted_by.kind if preempted_by else None,
                ended_on=preempted_by.effective_on if preempted_by else None,
            )
            for ending in endings
        ]


def _end_mandate(mandate: Mandate, removed_at: datetime) -> MandateRemoved:
    mandate.removed_at = removed_at
    return MandateRemoved(mandate.id, mandate.period_id, removed_at)

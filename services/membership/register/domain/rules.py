"""Register rules for opening a membership period, annulling a cancellation, identifiers and conflicts of interest."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from services.membership.register.domain.period import (
    AnnulmentOutcome,
    CancellationAnnulment,
    Period,
)
from services.membership.register.errors import (
    AlreadyMember,
    CaseEndedNoPeriod,
    DayInTheFuture,
    IdentifierNotValid,
    LeftAgainSince,
    PeriodsWouldOverlap,
    ReadmissionDayMissing,
)
from shared.kernel.credit_code import identifier_error, normalize_code
from shared.kernel.lifecycle import Withheld
from shared.kernel.pending import OfficerIsConcerned


class MembershipStatus(StrEnum):
    """Whether a unit is a current member (`member`) or a former one (`ceased`), as derived from its membership
    periods.
    """

    MEMBER = "member"
    CEASED = "ceased"


@dataclass(frozen=True, slots=True)
class PeriodOpening:
    """The input to ``OPENING_RULES``: the start date of a new membership period, and the unit's ``earlier`` periods."""

    earlier: Sequence[Period]
    day: date
    today: date


def check_no_active_period(opening: PeriodOpening) -> None:
    """Raise ``AlreadyMember`` if the unit has an active membership period."""
    if opening.earlier and opening.earlier[-1].is_running:
        raise AlreadyMember


def check_start_not_in_future(opening: PeriodOpening) -> None:
    """Raise ``DayInTheFuture`` if the new membership period would begin after today."""
    if opening.day > opening.today:
        raise DayInTheFuture(latest_on=opening.today.isoformat())


def check_follows_last_ending(opening: PeriodOpening) -> None:
    """Raise ``PeriodsWouldOverlap`` if the new membership period would begin before the previous one ended."""
    last_ending = opening.earlier[-1].ended if opening.earlier else None
    if last_ending and opening.day < last_ending.effective_on:
        raise PeriodsWouldOverlap(earliest_on=last_ending.effective_on.isoformat())


OPENING_RULES = (check_no_active_period, check_start_not_in_future, check_follows_last_ending)


def check_case_ended_a_period(annulment: CancellationAnnulment, periods: Sequence[Period]) -> None:
    """Raise ``CaseEndedNoPeriod`` unless the annulment's case ended one of the unit's membership periods."""
    if not any(_was_ended_by(annulment, period) for period in periods):
        raise CaseEndedNoPeriod


def check_unit_has_left(_annulment: CancellationAnnulment, periods: Sequence[Period]) -> None:
    """Raise ``AlreadyMember`` if the unit has become a member again."""
    if periods[-1].is_running:
        raise AlreadyMember


def check_unit_has_not_left_again(
    annulment: CancellationAnnulment, periods: Sequence[Period]
) -> None:
    """Raise ``LeftAgainSince`` if the unit rejoined after the cancellation and then left again."""
    if not _was_ended_by(annulment, periods[-1]):
        raise LeftAgainSince


def check_readmission_has_date(
    annulment: CancellationAnnulment, _periods: Sequence[Period]
) -> None:
    """Raise ``ReadmissionDayMissing`` if the annulment readmits the unit but gives no date."""
    if annulment.outcome is AnnulmentOutcome.READMITTED and annulment.readmitted_from is None:
        raise ReadmissionDayMissing


ANNULMENT_RULES = (
    check_case_ended_a_period,
    check_unit_has_left,
    check_unit_has_not_left_again,
    check_readmission_has_date,
)


def _was_ended_by(annulment: CancellationAnnulment, period: Period) -> bool:
    return period.ended is not None and period.ended.case_id == annulment.case_id


def checked_identifier(text: str, *pointers: str, is_confirmed: bool = False) -> str:
    """Validate a unified social credit code and return it in normalized form. Raises ``IdentifierNotValid``.

    ``pointers`` give the field's location in the request, for the error. Some certificates show a code with a wrong
    check digit, which is accepted if a registrar has confirmed it (``is_confirmed``).
    """
    identifier = normalize_code(text)
    reason = identifier_error(identifier)
    if reason is not None and not (is_confirmed and reason == "check digit"):
        raise IdentifierNotValid(reason=reason, pointers=pointers)
    return identifier


def withhold_on_conflict_of_interest(
    action: str, allowed: Sequence[str], withheld: Withheld, *, is_concerned: bool
) -> tuple[list[str], Withheld]:
    """Withhold the approval ``action`` from a registrar who has a conflict of interest (``is_concerned``).

    Returns the updated tuple of (allowed actions, withheld actions).
    """
    if is_concerned and action in allowed:
        remaining = [other for other in allowed if other != action]
        return remaining, {**withheld, action: OfficerIsConcerned()}
    return list(allowed), withheld

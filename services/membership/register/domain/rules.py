"""Rules of the register: opening a period, annulling a cancellation, identifiers, and registrars' conflicts of interest."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from services.membership.register.domain.period import Annulment, AnnulmentOutcome, Period
from services.membership.register.errors import (
    AlreadyMember,
    CaseEndedNoPeriod,
    DayInTheFuture,
    IdentifierNotValid,
    LeftAgainSince,
    PeriodsWouldOverlap,
    ReadmissionDayMissing,
)
from shared.kernel.credit_code import identifier_error, normalised
from shared.kernel.lifecycle import Withheld
from shared.kernel.pending import OfficerIsConcerned


class MembershipStatus(StrEnum):
    """Whether a unit is a member now. The status follows from its membership periods."""

    MEMBER = "member"
    CEASED = "ceased"


@dataclass(frozen=True, slots=True)
class Opening:
    """What ``OPENING_RULES`` check: a period that would begin on ``day``, and the ``earlier`` ones."""

    earlier: Sequence[Period]
    day: date
    today: date


def no_period_is_running(opening: Opening) -> None:
    """Raises AlreadyMember if a period is running."""
    if opening.earlier and opening.earlier[-1].is_running:
        raise AlreadyMember


def check_day_has_come(opening: Opening) -> None:
    """Raises DayInTheFuture if the period would begin after today."""
    if opening.day > opening.today:
        raise DayInTheFuture(latest_on=opening.today.isoformat())


def check_follows_last_ending(opening: Opening) -> None:
    """Raises PeriodsWouldOverlap if the period would begin before the last one ended."""
    last = opening.earlier[-1].ended if opening.earlier else None
    if last and opening.day < last.effective_on:
        raise PeriodsWouldOverlap(earliest_on=last.effective_on.isoformat())


OPENING_RULES = (no_period_is_running, check_day_has_come, check_follows_last_ending)


def check_case_ended_a_period(annulment: Annulment, periods: Sequence[Period]) -> None:
    """Raises CaseEndedNoPeriod if the case ended no period."""
    if not any(_was_ended_by(annulment, period) for period in periods):
        raise CaseEndedNoPeriod


def check_unit_has_left(_annulment: Annulment, periods: Sequence[Period]) -> None:
    """Raises AlreadyMember if the unit is a member again."""
    if periods[-1].is_running:
        raise AlreadyMember


def check_unit_has_not_left_again(annulment: Annulment, periods: Sequence[Period]) -> None:
    """Raises LeftAgainSince if the unit returned after the cancellation and left again."""
    if not _was_ended_by(annulment, periods[-1]):
        raise LeftAgainSince


def a_readmission_names_its_day(annulment: Annulment, _periods: Sequence[Period]) -> None:
    """Raises ReadmissionDayMissing if a readmission has no day."""
    if annulment.outcome is AnnulmentOutcome.READMITTED and annulment.readmitted_from is None:
        raise ReadmissionDayMissing


ANNULMENT_RULES = (
    check_case_ended_a_period,
    check_unit_has_left,
    check_unit_has_not_left_again,
    a_readmission_names_its_day,
)


def _was_ended_by(annulment: Annulment, period: Period) -> bool:
    return period.ended is not None and period.ended.case_id == annulment.case_id


def checked_identifier(text: str, *pointers: str, is_confirmed: bool = False) -> str:
    """The identifier in its normal form. ``pointers``: its place in a request. Raises IdentifierNotValid.

    Some certificates show a code whose check digit is wrong. It counts if a registrar has confirmed it (``is_confirmed``).
    """
    number = normalised(text)
    reason = identifier_error(number)
    if reason is not None and not (is_confirmed and reason == "check digit"):
        raise IdentifierNotValid(reason=reason, pointers=pointers)
    return number


def withheld_from_concerned(
    action: str, allowed: Sequence[str], withheld: Withheld, *, is_concerned: bool
) -> tuple[list[str], Withheld]:
    """What a registrar can do, and what another one must, if ``action`` is the second one's."""
    if is_concerned and action in allowed:
        return [a for a in allowed if a != action], {**withheld, action: OfficerIsConcerned()}
    return list(allowed), withheld

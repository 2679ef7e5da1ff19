"""Where an edition of a published result stands today. It is derived from the case, and reveals no grounds or texts."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date, datetime
from enum import StrEnum
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Effect, Reconsideration, Statement
from services.cases.docket.domain.error_marks import letters_in_error
from services.cases.docket.domain.expulsion import (
    awaits_delivery,
    effect_in_force,
    expulsion_day,
    is_stayed,
    last_appeal,
    membership_ended_on,
)
from services.cases.docket.domain.lifecycle import CaseStatus
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import outcome_of
from services.cases.docket.domain.review import open_reopening
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day

IN_FORCE = "in_force"
"""The standing of an edition without developments."""


class DevelopmentKind(StrEnum):
    """What a reader of an edition must know besides its text, most important first."""

    SET_ASIDE = "set_aside"
    CHANGED = "changed"
    MOOT = "moot"
    TOOK_EFFECT = "took_effect"
    UNDER_APPEAL = "under_appeal"
    REOPENED = "reopened"
    ON_HOLD = "on_hold"
    TAKES_EFFECT = "takes_effect"


@dataclass(frozen=True, slots=True)
class Development:
    kind: DevelopmentKind
    on: date


def case_at(case: Matter, published_at: datetime) -> Matter:
    """Return the case with the docket that it had when an edition was published."""
    entries = [entry for entry in case.entries if entry.entered_at <= published_at]
    return replace(case, entries=entries)


def developments_since(
    published_at: datetime, case: Matter, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> list[Development]:
    """Return what qualifies an edition today, most important first."""
    then = case_at(case, published_at)
    found = [
        *_later_ruling(then, case, zone),
        *_pending_review(case, zone),
        *_state_of_cancellation(then, case, rulebook, today, zone),
    ]

    order = list(DevelopmentKind)
    return sorted(found, key=lambda development: order.index(development.kind))


def ended_on(
    then: Matter, case: Matter, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> date | None:
    """Return the day on which the cancellation in the edition of ``then`` ended the membership, if it has."""
    if then.standing.measure != "cancellation":
        return None
    return membership_ended_on(case, rulebook, today, zone)


def upheld_on(then: Matter, case: Matter, zone: ZoneInfo) -> date | None:
    """Return the day of the latest review since the edition of ``then``, if all of them have upheld the decision."""
    later = [ruling for ruling in case.all(Reconsideration) if ruling.number > len(then.entries)]
    if not later or any(ruling.payload.outcome != "confirmed" for ruling in later):
        return None
    return civil_day(later[-1].entered_at, zone)


def _later_ruling(then: Matter, case: Matter, zone: ZoneInfo) -> Iterator[Development]:
    changes = [
        ruling
        for ruling in case.all(Reconsideration)
        if ruling.number > len(then.entries) and ruling.payload.outcome != "confirmed"
    ]
    had_breach = bool(then.standing.breaches)
    has_breach = bool(case.standing.breaches)

    if changes and (had_breach or has_breach):
        kind = DevelopmentKind.CHANGED if has_breach else DevelopmentKind.SET_ASIDE
        yield Development(kind, civil_day(changes[-1].entered_at, zone))


def _pending_review(case: Matter, zone: ZoneInfo) -> Iterator[Development]:
    if case.status is not CaseStatus.RECONSIDERATION:
        return

    request = open_reopening(case) or last_appeal(case)
    # A review goes on even if the letter that began it was not the member's.
    is_appeal = isinstance(request.payload, Statement)
    is_members_own = is_appeal and request.number not in letters_in_error(case)

    kind = DevelopmentKind.UNDER_APPEAL if is_members_own else DevelopmentKind.REOPENED
    yield Development(kind, civil_day(request.entered_at, zone))


def _state_of_cancellation(
    then: Matter, case: Matter, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> Iterator[Development]:
    """Yield what has become of the cancellation that was in force at the publication, unless it has been lifted."""
    is_same_measure = then.standing.imposed_in == case.standing.imposed_in
    if case.standing.measure != "cancellation" or not is_same_measure:
        return

    effect = effect_in_force(case)
    ends_on = expulsion_day(case, rulebook, zone)

    if outcome_of(then).measure is None:  # it was published as moot
        if effect and ends_on:
            yield Development(DevelopmentKind.TOOK_EFFECT, ends_on)
    elif effect and effect.outcome == "moot":
        reported_at = case.all(Effect)[-1].entered_at
        yield Development(DevelopmentKind.MOOT, civil_day(reported_at, zone))
    # An appeal from a release up to 0.5.0 does not say that it came too late, but the ending is still in force.
    elif is_stayed(case) and effect is None:
        yield Development(DevelopmentKind.ON_HOLD, civil_day(last_appeal(case).entered_at, zone))
    elif awaits_delivery(case, rulebook, zone):
        imposed_at = case.entries[case.standing.imposed_in - 1].entered_at
        yield Development(DevelopmentKind.ON_HOLD, civil_day(imposed_at, zone))
    elif ends_on and ends_on > today:
        yield Development(DevelopmentKind.TAKES_EFFECT, ends_on)

"""The rules for annulling a cancellation."""

from datetime import UTC, date, datetime

import pytest

from services.membership.register.domain.period import (
    AccessionBasis,
    AnnouncedEnding,
    AnnulmentOutcome,
    CancellationAnnulment,
    Ending,
    Period,
)
from services.membership.register.domain.rules import ANNULMENT_RULES
from services.membership.register.errors import CaseEndedNoPeriod

LEFT_ON = date(2026, 3, 1)
CASE = "cas_1"


def a_period(ended: AnnouncedEnding) -> Period:
    opened_at = datetime(2020, 1, 1, tzinfo=UTC)
    return Period("per_1", opened_at.date(), opened_at, 1, AccessionBasis.IMPORT, None, ended)


def an_ending(case_id: str) -> AnnouncedEnding:
    at = datetime(2026, 3, 1, tzinfo=UTC)
    return AnnouncedEnding("end_1", Ending.CANCELLED, at, LEFT_ON, at, case_id, "2026-1")


def try_annulment(annulment: CancellationAnnulment, *periods: Period) -> None:
    for rule in ANNULMENT_RULES:
        rule(annulment, periods)


def test_annulment_requires_a_membership_period_ended_by_the_same_case() -> None:
    never = CancellationAnnulment(CASE, AnnulmentOutcome.NEVER_CEASED)
    with pytest.raises(CaseEndedNoPeriod):
        try_annulment(never, a_period(an_ending("cas_2")))
    with pytest.raises(CaseEndedNoPeriod):
        try_annulment(never)
    try_annulment(never, a_period(an_ending(CASE)))

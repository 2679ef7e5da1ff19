"""Which entries are submissions, and whose they are."""

from dataclasses import replace
from datetime import timedelta
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.acts import Challenge
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import ASSESSMENT, DISPUTE, REPORT, VIOLATION_CASE
from services.cases.docket.domain.submissions import (
    first_entry_of_sender_on,
    is_submission,
    not_to_be_alerted,
)
from shared.kernel.time_limits import civil_day
from tests.unit.cases.examples import NOW, A, B, a_matter, an_entry

ZONE = ZoneInfo("Asia/Shanghai")
FILING = an_entry(Action.FILING, by=A)


@pytest.mark.parametrize(
    ("procedure", "action", "capacity", "expected"),
    [
        (VIOLATION_CASE, Action.RESPONSE, Capacity.RESPONDENT, True),
        (VIOLATION_CASE, Action.NOTE, Capacity.ORGAN, False),
        (REPORT, Action.RESPONSE, Capacity.INFORMANT, True),
        (REPORT, Action.RESPONSE, Capacity.ORGAN, True),
        (REPORT, Action.ANSWER, None, False),
        (DISPUTE, Action.RESPONSE, Capacity.PARTY, True),
        (DISPUTE, Action.RESPONSE, Capacity.MEDIATOR, False),
        (ASSESSMENT, Action.ANSWER, Capacity.INSPECTED, False),
    ],
)
def test_a_later_entry_is_a_submission_if_it_comes_from_outside(
    procedure, action, capacity, expected
) -> None:
    matter = a_matter(procedure, {}, FILING, an_entry(action))

    assert is_submission(matter, capacity) is expected


def test_a_first_entry_is_no_submission() -> None:
    assert not is_submission(a_matter(REPORT, {}, FILING), Capacity.REPORTER)


def test_the_senders_first_entry_of_the_day_ignores_other_days_and_other_senders() -> None:
    yesterday = replace(FILING, entered_at=NOW - timedelta(days=1))
    today = [an_entry(Action.RESPONSE, by=sender) for sender in (B, A, B, A)]
    dispute = a_matter(DISPUTE, {}, yesterday, *today)

    assert first_entry_of_sender_on(dispute, civil_day(NOW, ZONE), ZONE) == 3


def test_only_the_challenged_officer_is_not_alerted_to_a_challenge() -> None:
    officers = {"issuer zhao": Capacity.INVESTIGATOR, "issuer qian": Capacity.DECIDER}
    challenge = an_entry(Action.CHALLENGE, Challenge(Capacity.DECIDER), by=A)

    left_out = not_to_be_alerted(a_matter(VIOLATION_CASE, officers, FILING, challenge))

    assert left_out & officers.keys() == {"issuer qian"}

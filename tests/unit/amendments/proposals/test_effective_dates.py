"""The earliest day on which a proposal can take effect (Art. 27, 31)."""

from dataclasses import replace
from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.amendments.proposals.domain.effective_dates import (
    day_after_ballot,
    earliest_effective_day,
)
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import end_of
from tests.unit.amendments.ballots import a_proposal

ZONE = ZoneInfo("Asia/Shanghai")
TODAY = date(2027, 4, 1)


def earliest_in(status: ProposalStatus, last_day: date) -> date:
    proposal = replace(a_proposal(), status=status, due_at=end_of(last_day, ZONE))
    return earliest_effective_day(proposal, REFERENCE_RULEBOOK, TODAY, ZONE)


def test_a_ballot_that_is_called_on_1_april_closes_on_17_may() -> None:
    assert day_after_ballot(REFERENCE_RULEBOOK, TODAY) == date(2027, 5, 18)


def test_a_proposal_that_seeks_seconders_can_be_called_today() -> None:
    assert earliest_in(ProposalStatus.GATHERING, date(2027, 6, 1)) == date(2027, 5, 18)


def test_a_postponed_opening_moves_the_whole_ballot() -> None:
    assert earliest_in(ProposalStatus.NOTICE, date(2027, 4, 26)) == date(2027, 5, 28)


def test_an_adopted_amendment_need_not_wait_for_its_publication_deadline() -> None:
    assert earliest_in(ProposalStatus.ADOPTED, TODAY + timedelta(days=20)) == TODAY

"""Who has reported a commitment in a dispute as unmet, and whose agreement a new day needs."""

from datetime import timedelta

import pytest

from services.cases.docket.domain.acts import Acceptance, CommitmentReport, Offer
from services.cases.docket.domain.commitments import CommitmentHistory
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import DISPUTE
from tests.unit.cases.examples import OFFICER, TODAY, A, B, C, a_matter, an_entry

LATER = TODAY + timedelta(days=10)
UNMET = CommitmentReport("2.1", is_done=False)
DONE = CommitmentReport("2.1", is_done=True)
MOVE = CommitmentReport("2.1", is_done=False, postpone_to=LATER)


def history_after(*reports):
    """Return the history of a term of a settlement between A, B and C. Each report is an author and a payload."""
    dispute = a_matter(
        DISPUTE,
        dict.fromkeys((A, B, C), Capacity.PARTY),
        an_entry(Action.OFFER, Offer(), B),
        an_entry(Action.SETTLEMENT, Acceptance(1)),
        *(an_entry(Action.REMINDER, payload, by) for by, payload in reports),
    )
    return CommitmentHistory.of(dispute, "2.1")


@pytest.mark.parametrize(("closer", "expected"), [(A, [C]), (B, [A, C]), (OFFICER, [])])
def test_a_party_takes_back_only_its_own_report_and_the_mediator_all(closer, expected):
    history = history_after((A, UNMET), (C, UNMET), (closer, DONE))

    assert [place.holder for place in history.unmet_for] == expected


def test_a_new_day_needs_every_party():
    assert not history_after((B, MOVE)).is_agreed_with(A, LATER)
    assert history_after((B, MOVE), (C, MOVE)).is_agreed_with(A, LATER)

"""The public record of a ballot, recounted by the verifier (Art. 27)."""

from hypothesis import given, settings
from hypothesis import strategies as st

from services.amendments.proposals.domain.vote import Choice
from tests.unit.amendments.ballots import a_counted_ballot, verify_record


@settings(max_examples=60)
@given(st.integers(1, 60), st.data())
def test_the_verifier_and_the_service_get_the_same_result(units: int, data: st.DataObject) -> None:
    vote = st.tuples(st.integers(0, units - 1), st.sampled_from(Choice))
    ballot = a_counted_ballot(units, data.draw(st.lists(vote, max_size=120)))
    verdict = verify_record(ballot.record, receipts=ballot.receipts, seal=ballot.proposal.seal)
    assert verdict.errors == []
    tally = ballot.proposal.tally
    assert tally is not None
    assert (verdict.consenting, verdict.needed) == (tally.consenting, tally.needed)
    assert verdict.outcome == ballot.proposal.status
    assert len(verdict.receipts) == len(ballot.receipts)

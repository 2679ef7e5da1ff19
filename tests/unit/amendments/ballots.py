"""Proposals and ballots for tests. ``NOW`` is noon of 10 March 2026 in Shanghai."""

import json
from collections import Counter
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

from deploy.verify import Verdict, read, verify
from services.amendments.convention.domain.changes import (
    BaseVersion,
    ProposalContent,
    ReplaceProvision,
)
from services.amendments.proposals.domain.proposal import Proposal, VoterRoll
from services.amendments.proposals.domain.record import (
    FORMAT,
    closing_facts,
    opening_facts,
    opening_hash,
    seal_of,
    unit_facts,
    vote_facts,
)
from services.amendments.proposals.domain.tally import Tally
from services.amendments.proposals.domain.vote import Choice, VoteChain
from services.amendments.proposals.schemas.votes import ReceiptOut
from services.amendments.proposals.usecases.votes import VoteReceipt
from shared.kernel.actor import Subject
from shared.kernel.chain import roll_digest
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.amendments.texts import a_text, wording

NOW, ZONE = datetime(2026, 3, 10, 4, tzinfo=UTC), ZoneInfo("Asia/Shanghai")
MEMBER = f"mem_{'1' * 32}"


def a_proposal(member_id: str | None = MEMBER) -> Proposal:
    """Return a proposal to replace Art. 3, submitted by a member or, if ``member_id`` is None, by the organ."""
    draft = ProposalContent(
        (ReplaceProvision("art_3", wording("另行施行。")),),
        (),
        wording("修改第三条", "To change Art. 3"),
        wording("理由"),
    )
    return Proposal.submit(
        f"prp_{'1' * 32}",
        Subject("https://issuer.test", "proposer"),
        member_id,
        draft,
        BaseVersion(1, a_text(), REFERENCE_RULEBOOK),
        REFERENCE_RULEBOOK,
        now=NOW,
        zone=ZONE,
    )


def an_open_ballot(
    units: int = 4, member_id: str | None = MEMBER, digest: str = "d" * 64
) -> Proposal:
    """Return a proposal with an open ballot and ``units`` eligible voters."""
    proposal = a_proposal(member_id)
    if member_id is not None:
        proposal.call(REFERENCE_RULEBOOK, NOW, ZONE)
    opens_at = NOW + timedelta(days=15)
    proposal.open(VoterRoll(7, units, digest), REFERENCE_RULEBOOK, opens_at, ZONE)
    return proposal


def counted(ballot: Proposal, consenting: int) -> Proposal:
    """Close the ballot with ``consenting`` votes in favour, and return it."""
    assert ballot.roll is not None
    assert ballot.due_at is not None
    tally = Tally.of(ballot.roll.count, {Choice.FOR: consenting}, ballot.rule.ratio)
    ballot.close(tally, REFERENCE_RULEBOOK, ballot.due_at, ZONE)
    return ballot


class CountedBallot(NamedTuple):
    """A ballot after its close: the proposal, its public record and the receipts of all votes."""

    proposal: Proposal
    record: dict[str, Any]
    receipts: list[dict[str, Any]]


def unit(number: int) -> str:
    """Return the member id of the test unit with this number."""
    return f"mem_{number:032x}"


def a_counted_ballot(
    units: int, votes: Sequence[tuple[int, Choice]], salt: int = 0
) -> CountedBallot:
    """Return a closed and counted ballot with ``units`` eligible voters.

    ``votes`` lists (unit number, choice) pairs, cast one second apart. ``salt`` is the salt of the first vote, and is
    incremented for each later vote.
    """
    roll = [unit(n) for n in range(units)]
    ballot = an_open_ballot(units, digest=roll_digest(roll))
    assert ballot.opened_at is not None
    opening = opening_hash(ballot)
    chain = VoteChain(opening, 0, opening)
    links = [
        chain.add(
            unit(voter),
            choice,
            ballot.opened_at + timedelta(seconds=place),
            f"rep_{voter:032x}",
            (salt + place).to_bytes(16),
        )
        for place, (voter, choice) in enumerate(votes)
    ]
    last = {link.vote.unit: link.vote.choice for link in links}
    assert ballot.due_at is not None
    tally = Tally.of(units, Counter(last.values()), ballot.rule.ratio)
    ballot.close(tally, REFERENCE_RULEBOOK, ballot.due_at, ZONE)
    ballot.seal = seal_of(ballot, chain.head)
    record = {
        "format": FORMAT,
        "opening": opening_facts(ballot),
        "closing": closing_facts(ballot),
        "seal": ballot.seal,
        "votes": [vote_facts(link) for link in links],
        "roll_call": [unit_facts(member, last.get(member)) for member in roll],
    }
    receipts = [
        ReceiptOut.of(ballot.id, VoteReceipt.of(link.vote, opening, ballot)) for link in links
    ]
    return CountedBallot(ballot, record, [r.model_dump(mode="json") for r in receipts])


def verify_record(record: dict[str, Any], **evidence: Any) -> Verdict:
    """Serialize ``record`` to JSON, as another program would, and return the verdict of ``gongyue verify`` on it."""
    return verify(read(json.dumps(record).encode()), **evidence)

"""The use case for casting votes. Concurrent votes in the same ballot are stored in a single transaction."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.vote import (
    SALT_BYTES,
    ChainedVote,
    Choice,
    Vote,
    VoteChain,
)
from services.amendments.proposals.errors import NotOnTheRoll, OfficerVotes, RosterNotReady
from services.amendments.proposals.store import votes
from services.amendments.proposals.store.votes import LockedBallot, Voter
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Subject, member_of, subject_of
from shared.kernel.errors import NotFound, Refusal


@dataclass(frozen=True, slots=True)
class VoteRequest:
    """A representative's request to cast a vote on behalf of a member."""

    actor: Actor
    choice: Choice


@dataclass(frozen=True, slots=True)
class VoteReceipt:
    """The receipt for a vote.

    ``opening`` is the hash of the ballot's question, majority rule and voter roll, and is included in the vote's leaf
    hash. ``closes_at`` is the closing time that applied when the vote was cast, if it is known.
    """

    vote: Vote
    opening: bytes
    closes_at: datetime | None = None

    @classmethod
    def of(cls, vote: Vote, opening: bytes, ballot: Proposal) -> VoteReceipt:
        return cls(vote, opening, ballot.close_in_force_at(vote.acted_at))


async def take_votes(
    tx: Transaction, proposal_id: str, casts: Sequence[VoteRequest]
) -> Sequence[VoteReceipt | Refusal]:
    """Validate and store a batch of votes in order, and return a receipt or an error for each.

    Only a member's last vote counts. If a member repeats its current choice, nothing is stored and the same receipt is
    returned.
    """
    try:
        ballot = await votes.lock_ballot(tx, proposal_id)
    except NotFound as refusal:
        return [refusal] * len(casts)

    casters = [(member_of(cast.actor), subject_of(cast.actor)) for cast in casts]
    voters = await votes.voters(tx, proposal_id, casters, ballot.at)

    batch = _VoteBatch(ballot)
    results = [
        batch.take(unit, subject, voter, cast.choice)
        for cast, (unit, subject), voter in zip(casts, casters, voters, strict=True)
    ]

    if ballot.chain is not None and batch.entered:
        await votes.insert_votes(tx, proposal_id, ballot.chain, batch.entered, batch.replaced)
    return results


class _VoteBatch:
    """Collector for the votes that are stored in one transaction.

    ``entered`` holds the new votes, each with the person who cast it. ``replaced`` holds the sequence numbers of the
    votes that they supersede.
    """

    def __init__(self, ballot: LockedBallot) -> None:
        self._ballot = ballot
        self._extending_officers = {extension.by for extension in ballot.proposal.extensions}
        self._closed_error = _why_closed(ballot)
        self._current_votes: dict[str, tuple[int, Vote]] = {}
        self.entered: list[tuple[ChainedVote, Subject]] = []
        self.replaced: set[int] = set()

    def take(
        self, unit: str, subject: Subject, voter: Voter, choice: Choice
    ) -> VoteReceipt | Refusal:
        """Validate a vote and add it to the batch. Return its receipt, or the error if the vote is rejected."""
        chain = self._ballot.chain
        # The caller has no mandate to vote for this member.
        if voter.mandate_id is None:
            return NotFound()
        if self._closed_error is not None or chain is None:
            return self._closed_error or NotFound()
        if not voter.is_on_roll:
            return NotOnTheRoll()
        # An officer who extended this ballot may not vote in it.
        if subject in self._extending_officers:
            return OfficerVotes()

        # The member's earlier vote in this batch, or else its stored vote.
        current_vote = self._current_votes.get(unit, voter.present)
        if current_vote is not None:
            sequence, vote = current_vote
            if vote.choice is choice:
                return VoteReceipt.of(vote, chain.opening, self._ballot.proposal)
            self.replaced.add(sequence)

        link = self._append_to_chain(chain, unit, choice, voter.mandate_id)
        self.entered.append((link, subject))
        self._current_votes[unit] = link.sequence, link.vote
        return VoteReceipt.of(link.vote, chain.opening, self._ballot.proposal)

    def _append_to_chain(
        self, chain: VoteChain, unit: str, choice: Choice, mandate: str
    ) -> ChainedVote:
        return chain.add(unit, choice, self._ballot.at, mandate, secrets.token_bytes(SALT_BYTES))


def _why_closed(ballot: LockedBallot) -> Refusal | None:
    """Return the error that currently prevents all voting in this ballot, or None if votes are accepted."""
    try:
        ballot.proposal.check_takes_votes(ballot.at)
    except Refusal as refusal:
        return refusal
    return None if ballot.roster_is_whole else RosterNotReady()

"""Voting. Votes that arrive at about the same time for one ballot are stored in one transaction."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass

from services.amendments.proposals.domain.vote import SALT_BYTES, Choice, Link, Vote, VoteChain
from services.amendments.proposals.errors import NotOnTheRoll, OfficerVotes, RosterNotReady
from services.amendments.proposals.store import votes
from services.amendments.proposals.store.votes import LockedBallot, Voter
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Subject, member_of, subject_of
from shared.kernel.errors import NotFound, Refusal


@dataclass(frozen=True, slots=True)
class Cast:
    """A request of a representative to vote for a unit."""

    actor: Actor
    choice: Choice


@dataclass(frozen=True, slots=True)
class Receipt:
    """The receipt of a vote. ``opening`` is the hash of the question, the rule and the roll, and is part of the leaf."""

    vote: Vote
    opening: bytes


async def take_votes(
    tx: Transaction, proposal_id: str, casts: Sequence[Cast]
) -> Sequence[Receipt | Refusal]:
    """Store votes in order. Returns a receipt or a refusal for each of them.

    Only the last vote of a unit counts. If a unit repeats its current choice, nothing is stored, and the receipt is the
    same.
    """
    try:
        ballot = await votes.lock_ballot(tx, proposal_id)
    except NotFound as refusal:
        return [refusal] * len(casts)
    asked = [(member_of(cast.actor), subject_of(cast.actor)) for cast in casts]
    found = await votes.voters(tx, proposal_id, asked, ballot.at)
    batch = _Batch(ballot)
    answers = [
        batch.take(unit, by, voter, cast.choice)
        for cast, (unit, by), voter in zip(casts, asked, found, strict=True)
    ]
    if ballot.chain is not None and batch.entered:
        await votes.enter_votes(tx, proposal_id, ballot.chain, batch.entered, batch.replaced)
    return answers


class _Batch:
    """The votes of one transaction.

    ``entered``: the new votes, each with the person who voted. ``replaced``: the sequences of votes that no longer count.
    """

    def __init__(self, ballot: LockedBallot) -> None:
        self._ballot = ballot
        self._officers = {extension.by for extension in ballot.proposal.extensions}
        self._refusal = _why_closed(ballot)
        self._present: dict[str, tuple[int, Vote]] = {}
        self.entered: list[tuple[Link, Subject]] = []
        self.replaced: set[int] = set()

    def take(self, unit: str, by: Subject, voter: Voter, choice: Choice) -> Receipt | Refusal:
        """Check one vote and add it to the batch. Returns the receipt or the refusal."""
        chain = self._ballot.chain
        if voter.mandate_id is None:
            return NotFound()
        if self._refusal is not None or chain is None:
            return self._refusal or NotFound()
        if not voter.is_on_roll:
            return NotOnTheRoll()
        if by in self._officers:
            return OfficerVotes()
        present = self._present.get(unit, voter.present)
        if present is not None:
            sequence, vote = present
            if vote.choice is choice:
                return Receipt(vote, chain.opening)
            self.replaced.add(sequence)
        link = self._add(chain, unit, choice, voter.mandate_id)
        self.entered.append((link, by))
        self._present[unit] = link.sequence, link.vote
        return Receipt(link.vote, chain.opening)

    def _add(self, chain: VoteChain, unit: str, choice: Choice, mandate: str) -> Link:
        return chain.add(unit, choice, self._ballot.at, mandate, secrets.token_bytes(SALT_BYTES))


def _why_closed(ballot: LockedBallot) -> Refusal | None:
    """The refusal if nobody can vote at this instant, otherwise None."""
    try:
        ballot.proposal.check_takes_votes(ballot.at)
    except Refusal as refusal:
        return refusal
    return None if ballot.roster_is_whole else RosterNotReady()

"""Amendment proposals and their ballots."""

from datetime import date, datetime
from typing import Literal

from services.portal.client.amendments.redlines import Redline
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.lookups import Ratio, Term
from services.portal.client.models import Listing, Model, Named, NextNumber, Record, Text

Choice = Literal["for", "against", "abstain"]


class ProposedTextChange(Model):
    kind: str
    id: str
    texts: Text | None = None
    parent: str | None = None


class RuleChange(Model):
    key: str
    value: Ratio | Term


class ProposalOrDraft(Record, Named):
    """What a proposal and a draft have in common. ``member_id`` and ``name`` are empty if the association wrote it."""

    id: str
    member_id: str | None
    title: Text
    reasons: Text
    base_version: int
    changes: list[ProposedTextChange]
    rule_changes: list[RuleChange]
    in_force_on: date | None = None


class ThresholdBasis(Model):
    article: str


class Threshold(Model):
    """The number of seconders needed or, once the ballot is called, the number of votes in favour."""

    needed: int | None
    of: int
    basis: ThresholdBasis


class Tally(Model):
    units: int
    consenting: int
    against: int
    abstaining: int
    needed: int
    reached: bool


class Extension(Model):
    closes_at: datetime
    reason: str
    at: datetime


class Meeting(Model):
    held_on: date
    units: int
    consenting: int
    against: int
    abstaining: int
    minutes: str
    sha256: str | None


class WithoutBallot(Model):
    """A decision of a meeting or, if ``meeting`` is None, the correction of a misprint."""

    meeting: Meeting | None
    officers: int
    objections: int
    objections_needed: int
    is_contested: bool
    you_object: bool


class Proposal(ProposalOrDraft):
    status: str
    delayed_to: date | None = None
    supporters: int
    needed: Threshold
    due_on: date | None
    opened_at: datetime | None
    closes_at: datetime | None
    announced_closes_at: datetime | None = None
    extensions: list[Extension]
    own_vote: str | None
    tally: Tally | None
    seal: str | None
    record_url: str | None
    promulgate_by: date | None
    convention_version: int | None
    document_number: str | None = None
    created_at: datetime
    updated_at: datetime
    without_ballot: WithoutBallot | None = None
    annulled_entries: int = 0
    voters_without_access: int | None = None
    may_lack_votes: bool = False
    is_held: bool = False
    waits_for: str | None = None
    overtaken_by: str | None = None

    @property
    def has_ballot(self) -> bool:
        """Whether members vote on the proposal.

        False for a misprint or a meeting's decision, unless enough members have objected.
        """
        return not self.without_ballot or self.without_ballot.is_contested

    @property
    def is_unfinished(self) -> bool:
        return self.status in ("gathering", "notice", "open", "closed", "adopted")

    @property
    def missing_seconders(self) -> int:
        return max(1, (self.needed.needed or 0) - self.supporters)


class PromulgationDays(Model):
    """The days on which an amendment can take effect if it is published today (``as_of``)."""

    as_of: date
    earliest_on: date
    latest_on: date


class OpenBallots(Model):
    count: int


class RuleEffect(Model):
    key: str
    sentence: Text


class EffectOnPastBallots(Model):
    """How the changed rules would have affected past ballots."""

    rules: list[RuleEffect]


class ProposalsApi(Endpoints):
    async def listing(self, cursor: str | None = None, *, status: str = "") -> Listing[Proposal]:
        return await self._get(Listing[Proposal], "proposals", status=status, cursor=cursor)

    async def with_document(self, number: str, limit: int) -> Listing[Proposal]:
        return await self._get(Listing[Proposal], "proposals", document_number=number, limit=limit)

    async def open_ballots(self) -> OpenBallots:
        return await self._get(OpenBallots, "proposals", "open-ballots")

    async def next_number(self) -> NextNumber:
        return await self._get(NextNumber, "proposals", "next-document-number")

    async def get(self, id: str) -> Proposal:
        return await self._get(Proposal, "proposals", id)

    async def redline(self, id: str) -> Redline:
        return await self._get(Redline, "proposals", id, "redline")

    async def effect(self, id: str) -> EffectOnPastBallots:
        return await self._get(EffectOnPastBallots, "proposals", id, "effect")

    async def conflicts(self, id: str) -> Listing[Proposal]:
        return await self._get(Listing[Proposal], "proposals", id, "collisions")

    async def own_votes(self, id: str) -> bytes:
        """Return the member's own votes as unparsed JSON, because a receipt must be passed on exactly."""
        return (await self._request("GET", "proposals", id, "vote")).content

    async def vote(self, id: str, choice: Choice) -> None:
        await self._request("PUT", "proposals", id, "vote", body={"choice": choice})

    async def second(self, id: str) -> Proposal:
        return await self._send("PUT", Proposal, "proposals", id, "supports")

    async def stop_seconding(self, id: str) -> None:
        await self._request("DELETE", "proposals", id, "supports")

    async def object_to(self, id: str) -> None:
        await self._request("PUT", "proposals", id, "objection")

    async def retract_objection(self, id: str) -> None:
        await self._request("DELETE", "proposals", id, "objection")

    async def withdraw(self, id: str) -> None:
        """Withdraw a proposal of the association."""
        await self._request("POST", "proposals", id, "withdrawal")

    async def abandon(self, id: str) -> None:
        """Withdraw a member's own proposal."""
        await self._request("POST", "proposals", id, "abandonment")

    async def confirm_count(self, id: str) -> None:
        await self._request("POST", "proposals", id, "count-confirmation")

    async def withdraw_ballot(self, id: str) -> None:
        await self._request("POST", "proposals", id, "ballot-withdrawal")

    async def extend(self, id: str, last_day: date, reason: str) -> None:
        body = {"last_day": last_day, "reason": reason}
        await self._request("POST", "proposals", id, "extension", body=body)

    async def promulgation_days(self, id: str) -> PromulgationDays:
        return await self._get(PromulgationDays, "proposals", id, "promulgation")

    async def publish(self, id: str, in_force_on: date | None, number: str) -> None:
        body = non_empty_fields(in_force_on=in_force_on, document_number=number)
        await self._request("POST", "proposals", id, "promulgation", body=body)

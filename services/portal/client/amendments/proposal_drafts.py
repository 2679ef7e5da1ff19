"""Drafts of amendment proposals, and the version of the convention that they are based on."""

from datetime import date, datetime
from typing import Literal

from services.portal.client.amendments.proposals import (
    EffectOnPastBallots,
    Proposal,
    ProposalOrDraft,
    ProposedTextChange,
    RuleChange,
)
from services.portal.client.amendments.redlines import Redline
from services.portal.client.endpoints import Endpoints
from services.portal.client.lookups import Convention, Version
from services.portal.client.models import Input, Listing, Model, Text


class ListedDraft(Model):
    id: str
    title: Text
    updated_at: datetime


class Reference(Model):
    """The provision ``source`` cites the provision ``target``."""

    source: str
    target: str


class Draft(ProposalOrDraft):
    """A draft of a proposal. ``redline`` is None if the changes do not fit a text that was imported later."""

    url: str
    updated_at: datetime
    is_outdated: bool
    proposal_id: str | None
    redline: Redline | None
    effect: EffectOnPastBallots | None
    references_to_repealed: list[Reference] = []


class RebasedChanges(Model):
    """Changes for the latest version. ``conflicts`` has the ids and keys of those that could not be merged."""

    base_version: int
    changes: list[ProposedTextChange]
    rule_changes: list[RuleChange]
    conflicts: list[str]


class EarliestEffectiveDate(Model):
    earliest_on: date


class BaseText(Convention):
    is_in_force: bool


class TextInput(Input):
    zh: str | None = None
    en: str | None = None


class ChangeInput(Input):
    """A change to one provision. A repeal has no ``texts``, and only an insertion has a ``parent``."""

    kind: Literal["replace", "insert", "repeal"]
    id: str
    texts: TextInput | None = None
    parent: str | None = None


class RatioInput(Input):
    numerator: int
    denominator: int
    inclusive: bool
    of: str


class TermInput(Input):
    months: int
    days: int


class RuleChangeInput(Input):
    key: str
    value: RatioInput | TermInput


class DraftInput(Input):
    base_version: int
    title: TextInput
    reasons: TextInput
    changes: list[ChangeInput]
    rule_changes: list[RuleChangeInput] = []
    in_force_on: date | None = None


class RebaseInput(Input):
    base_version: int
    changes: list[ChangeInput]
    rule_changes: list[RuleChangeInput]
    written_at: datetime | None = None


class MinutesInput(Input):
    held_on: date
    consenting: int
    against: int
    abstaining: int
    minutes: str
    sha256: str | None


class ProposalDraftsApi(Endpoints):
    async def listing(self, cursor: str | None = None, *, limit: int = 50) -> Listing[ListedDraft]:
        return await self._get(Listing[ListedDraft], "proposal-drafts", cursor=cursor, limit=limit)

    async def get(self, id: str) -> Draft:
        return await self._get(Draft, "proposal-drafts", id)

    async def conflicts(self, id: str) -> Listing[Proposal]:
        return await self._get(Listing[Proposal], "proposal-drafts", id, "collisions")

    async def latest_version(self) -> Listing[Version]:
        """List only the latest version of the convention. The list is empty until a text has been imported."""
        return await self._get(Listing[Version], "convention", "versions", limit=1)

    async def base_text(self, version: int) -> BaseText:
        return await self._get(BaseText, "convention", version=version)

    async def earliest_effective_date(self) -> EarliestEffectiveDate:
        return await self._get(EarliestEffectiveDate, "proposal-drafts", "earliest-effective-date")

    async def rebase(self, changes: RebaseInput) -> RebasedChanges:
        return await self._send("POST", RebasedChanges, "proposal-drafts", "rebase", body=changes)

    async def create(self, draft: DraftInput) -> ListedDraft:
        return await self._send("POST", ListedDraft, "proposal-drafts", body=draft)

    async def change(self, id: str, draft: DraftInput) -> ListedDraft:
        return await self._send("PUT", ListedDraft, "proposal-drafts", id, body=draft)

    async def discard(self, id: str) -> None:
        await self._request("DELETE", "proposal-drafts", id)

    async def replace_address(self, id: str) -> ListedDraft:
        return await self._send("POST", ListedDraft, "proposal-drafts", id, "new-address")

    async def submit(self, id: str) -> Proposal:
        return await self._send("POST", Proposal, "proposal-drafts", id, "submission")

    async def record_misprint(self, id: str) -> Proposal:
        return await self._send("POST", Proposal, "proposal-drafts", id, "correction")

    async def record_minutes(self, id: str, minutes: MinutesInput) -> Proposal:
        return await self._send("POST", Proposal, "proposal-drafts", id, "minutes", body=minutes)

"""A proposal before its submission. It has no effect, and nobody is told of it."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import datetime

from services.amendments.convention.domain.changes import Base, Change, Draft, RepealProvision
from services.amendments.drafts.errors import DraftSubmitted
from services.amendments.proposals.errors import BaseOutdated
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.errors import NotFound


@dataclass(slots=True)
class ProposalDraft:
    """``id``: random, because whoever has it can read the draft. ``member_id``: its unit, or None for the organ.

    ``proposal_id``: the proposal that it has become.
    """

    id: str
    written_by: Subject
    member_id: str | None
    base_version: int
    draft: Draft
    updated_at: datetime
    version: int = 1
    proposal_id: str | None = None

    def is_of(self, actor: Actor) -> bool:
        """Whether ``actor`` is its author: the unit, or the one secretary who wrote it.

        If a colleague could submit it, that secretary could promulgate her own text.
        """
        if self.member_id is not None:
            return actor.member_id == self.member_id
        return actor.has(Role.SECRETARY) and actor.subject == self.written_by

    def open_to(self, actor: Actor, *, is_outdated: bool) -> list[str]:
        """The actions that ``actor`` can take."""
        if self.proposal_id is not None or not self.is_of(actor):
            return []
        always = ["change", "removal", "new-address"]
        return always if is_outdated else ["submission", *always]

    def check_open_to(self, actor: Actor) -> None:
        """Check that ``actor`` may change, submit or discard it. Raises NotFound and DraftSubmitted."""
        if not self.is_of(actor):
            raise NotFound
        if self.proposal_id is not None:
            raise DraftSubmitted


def fitted(draft: Draft, base_version: int, base: Base, annexes: Collection[str]) -> Draft:
    """``draft`` as it can be submitted: without empty lines and indents, and with free numbers for what it inserts.

    ``annexes``: the ids of those in unfinished proposals. Raises BaseOutdated and ChangesNotApplicable.
    """
    if base.number != base_version:
        raise BaseOutdated(latest_version=base.number)
    tidy = base.numbered(replace(draft, changes=tuple(map(_trimmed, draft.changes))), annexes)
    base.with_changes(tidy)
    return tidy


def _trimmed(change: Change) -> Change:
    if isinstance(change, RepealProvision):
        return change
    texts = {
        language: text and "\n".join(filter(None, map(str.strip, text.split("\n"))))
        for language, text in change.texts.items()
    }
    return replace(change, texts=texts)

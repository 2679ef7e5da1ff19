"""Drafts of amendment proposals. A draft has no effect and triggers no notifications until it is submitted."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import datetime

from services.amendments.convention.domain.changes import (
    BaseVersion,
    ProposalContent,
    RepealProvision,
    TextChange,
)
from services.amendments.drafts.errors import DraftSubmitted
from services.amendments.proposals.errors import BaseOutdated
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.errors import NotFound


@dataclass(slots=True)
class ProposalDraft:
    """An amendment proposal that is being prepared for submission.

    - ``id``: random, because anyone who knows the id can read the draft.
    - ``member_id``: the member that owns the draft, or None if a secretary wrote it for the association's office.
    - ``proposal_id``: the proposal that was created from the draft, once it has been submitted.
    """

    id: str
    written_by: Subject
    member_id: str | None
    base_version: int
    draft: ProposalContent
    updated_at: datetime
    version: int = 1
    proposal_id: str | None = None

    def is_owned_by(self, actor: Actor) -> bool:
        """Check whether ``actor`` owns the draft: a representative of its member, or the secretary who wrote it.

        Other secretaries are excluded. If a colleague could submit the draft, its author could later promulgate their
        own text.
        """
        if self.member_id is not None:
            return actor.member_id == self.member_id
        return actor.has(Role.SECRETARY) and actor.subject == self.written_by

    def allowed_actions(self, actor: Actor, *, is_outdated: bool) -> list[str]:
        """Return the names of the actions that ``actor`` can take on this draft."""
        if self.proposal_id is not None or not self.is_owned_by(actor):
            return []
        editing_actions = ["change", "removal", "new-address"]
        return editing_actions if is_outdated else ["submission", *editing_actions]

    def check_editable_by(self, actor: Actor) -> None:
        """Check that ``actor`` may edit, submit or discard this draft.

        Raises ``NotFound`` if ``actor`` does not own the draft, and ``DraftSubmitted`` if it has already been
        submitted.
        """
        if not self.is_owned_by(actor):
            raise NotFound
        if self.proposal_id is not None:
            raise DraftSubmitted


def normalize_draft(
    draft: ProposalContent, base_version: int, base: BaseVersion, annexes: Collection[str]
) -> ProposalContent:
    """Validate ``draft`` against the latest version of the convention and return it normalized for submission.

    Blank lines and indentation are removed, and inserted provisions get unused numbers. ``annexes`` lists the annex ids
    that unfinished proposals already use. Raises ``BaseOutdated`` or ``ChangesNotApplicable``.
    """
    if base.number != base_version:
        raise BaseOutdated(latest_version=base.number)

    trimmed = replace(draft, changes=tuple(map(_trimmed, draft.changes)))
    normalized = base.renumber(trimmed, annexes)
    base.with_changes(normalized)  # raises ChangesNotApplicable
    return normalized


def _trimmed(change: TextChange) -> TextChange:
    if isinstance(change, RepealProvision):
        return change
    texts = {language: _trim_lines(text) for language, text in change.texts.items()}
    return replace(change, texts=texts)


def _trim_lines(text: str | None) -> str | None:
    """Remove blank lines, and the whitespace around each line."""
    if text is None:
        return None
    lines = (line.strip() for line in text.split("\n"))
    return "\n".join(line for line in lines if line)

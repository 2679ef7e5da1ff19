"""Drafts of amendment proposals. A draft has no effect and triggers no notifications until it is submitted."""

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    ProposalContent,
    RepealProvision,
    ReplaceProvision,
    TextChange,
    with_insertions,
)
from services.amendments.convention.domain.rules import SetRule
from services.amendments.convention.errors import CitedNumberUnavailable
from services.amendments.drafts.errors import DraftSubmitted
from services.amendments.proposals.domain.rebasing import Amendment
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


@dataclass(frozen=True, slots=True)
class RebasedDraft:
    """A draft that has been brought onto the latest version of the convention, with its changes in the same order.

    ``conflicts`` lists the provision ids and rule keys that both the author and a later amendment have changed. These
    have their current wording or value in ``content``. A repeal stays as it is.
    """

    content: ProposalContent
    conflicts: tuple[str, ...] = ()


def rebase_draft(draft: ProposalContent, origin: BaseVersion, latest: BaseVersion) -> RebasedDraft:
    """Bring a draft that was written against ``origin`` onto ``latest``. The draft may be unfinished.

    Whatever the author did not change gets its current wording or value.
    """
    draft = _with_trimmed_texts(draft)
    # A cited number stays as it is. ``normalize_draft`` refuses it until the author has changed the citation.
    with suppress(CitedNumberUnavailable):
        draft = _renumbered(origin.renumber(draft), origin, latest)

    amendment = Amendment(draft, origin.text)
    conflicts = []
    changes = []
    for change in draft.changes:
        merged = amendment.rebase_change(change, latest.text)
        if merged is None:
            conflicts.append(change.id)
        changes.append(merged or _with_current_wording(change, latest))

    rules = []
    for rule in draft.rule_changes:
        old = origin.rulebook.entries.get(rule.key)
        current = latest.rulebook.entries.get(rule.key)
        if old is None or current is None or old.value == current.value:
            rules.append(rule)
            continue
        if rule.value not in (old.value, current.value):
            conflicts.append(rule.key)
        rules.append(SetRule(rule.key, current.value))

    content = replace(draft, changes=tuple(changes), rule_changes=tuple(rules))
    return RebasedDraft(content, tuple(conflicts))


def _renumbered(
    draft: ProposalContent, origin: BaseVersion, latest: BaseVersion
) -> ProposalContent:
    """Give the inserted provisions free numbers. An article that would move into another chapter names its own."""
    renumbered = latest.renumber(draft)
    as_written = with_insertions(origin.text, draft.changes)
    as_moved = with_insertions(latest.text, renumbered.changes)
    if as_written is None or as_moved is None:
        return renumbered

    changes: list[TextChange] = []
    for old, new in zip(draft.changes, renumbered.changes, strict=True):
        if isinstance(new, InsertProvision) and new.parent is None:
            parent = as_written.get(old.id).parent
            if parent in origin.text.by_id and parent != as_moved.get(new.id).parent:
                changes.append(replace(new, parent=parent))
                continue
        changes.append(new)
    return replace(renumbered, changes=tuple(changes))


def _with_current_wording(change: TextChange, latest: BaseVersion) -> TextChange:
    if not isinstance(change, ReplaceProvision):
        return change
    current = latest.text.by_id.get(change.id)
    wording = current.texts.get(latest.text.binding) if current else None
    return replace(change, texts={"zh": None, "en": None, latest.text.binding: wording})


def normalize_draft(
    draft: ProposalContent, base_version: int, base: BaseVersion, annexes: Collection[str]
) -> ProposalContent:
    """Validate ``draft`` against the latest version of the convention and return it normalized for submission.

    Blank lines and indentation are removed, and inserted provisions get unused numbers. ``annexes`` lists the annex ids
    that unfinished proposals already use. Raises ``BaseOutdated``, ``CitedNumberUnavailable`` or
    ``ChangesNotApplicable``.
    """
    if base.number != base_version:
        raise BaseOutdated(latest_version=base.number)

    normalized = base.renumber(_with_trimmed_texts(draft), annexes)
    base.with_changes(normalized)  # raises ChangesNotApplicable
    return normalized


def _with_trimmed_texts(draft: ProposalContent) -> ProposalContent:
    return replace(draft, changes=tuple(map(_trimmed, draft.changes)))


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

"""Drafts of amendment proposals. A draft has no effect and triggers no notifications until it is submitted."""

from collections.abc import Collection, Sequence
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
from services.amendments.convention.domain.provision import ConventionText, Translation
from services.amendments.convention.domain.rules import SetRule
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import CitedNumberUnavailable
from services.amendments.drafts.errors import DraftSubmitted
from services.amendments.proposals.domain.rebasing import (
    Amendment,
    translation_of,
    with_corrected_translation,
    with_corrections,
)
from services.amendments.proposals.errors import BaseOutdated
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.errors import NotFound


@dataclass(slots=True)
class ProposalDraft:
    """An amendment proposal that is being prepared for submission.

    - ``id``: random, because anyone who knows the id can read the draft.
    - ``member_id``: the member that owns the draft, or None if a secretary wrote it for the association's office.
    - ``updated_at``: when the content was last saved. Corrections of the text since then make the draft outdated.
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

    def predates_correction(self, base: Version, corrections: Sequence[Translation]) -> bool:
        """Check whether the draft would undo a later import, or later ``corrections`` of translations.

        Both change the text of the version ``base`` without changing its number.
        """
        if self.draft.changes and base.was_imported_after(self.updated_at):
            return True
        return with_corrections(self.draft, base.text, corrections) != self.draft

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


def rebase_after_import(draft: ProposalContent, latest: BaseVersion) -> RebasedDraft:
    """Bring a draft onto ``latest`` after an import has replaced the text that the draft was written against.

    Without that text, the author's changes cannot be told from the import's, so each of them is a conflict.
    """
    changes = tuple(_with_current_wording(change, latest) for change in draft.changes)
    conflicts = tuple(change.id for change in changes if not isinstance(change, InsertProvision))
    return RebasedDraft(replace(draft, changes=changes), conflicts)


def resaved_with_corrections(
    draft: ProposalContent,
    stored: ProposalContent,
    text: ConventionText,
    corrections: Sequence[Translation],
) -> ProposalContent:
    """Merge ``corrections`` into the translations that ``draft`` repeats from the ``stored`` draft.

    A translation that conflicts stays, because the author has rewritten that paragraph and saves it again.
    """
    stored_translations = {change.id: translation_of(change) for change in stored.changes}

    changes = []
    for change in draft.changes:
        is_repeated = translation_of(change) == stored_translations.get(change.id)
        merged = with_corrected_translation(change, text, corrections)
        changes.append(merged if is_repeated and translation_of(merged) else change)
    return replace(draft, changes=tuple(changes))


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

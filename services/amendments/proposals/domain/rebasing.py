"""Rebasing of an amendment onto a text that has changed since its submission, and conflict detection (Art. 27)."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from services.amendments.convention.domain.changes import (
    BY_BALLOT,
    BaseVersion,
    InsertProvision,
    ProposalContent,
    RepealProvision,
    ReplaceProvision,
    TextChange,
    apply_text_changes,
)
from services.amendments.convention.domain.provision import LANGUAGES, ConventionText, Translation
from services.amendments.convention.domain.rules import apply_rule_changes
from services.amendments.convention.errors import ChangesNotApplicable, CitedNumberUnavailable
from services.amendments.proposals.domain.merging import merge_paragraphs
from shared.kernel.rulebook import Rulebook


@dataclass(frozen=True, slots=True)
class Amendment:
    """A proposed change (``draft``) and the text of the convention that it was written against (``origin``)."""

    draft: ProposalContent
    origin: ConventionText

    def apply_to(self, text: ConventionText, latest: BaseVersion) -> ConventionText | None:
        """Return ``text`` with this amendment applied, or None if the amendment conflicts with it.

        New provisions get numbers that are unused in ``latest``, so that an id refers to the same provision in all
        versions. If the amendment cites a number that is taken, it conflicts.
        """
        try:
            draft = latest.renumber(self._with_explicit_parents())
            rebased = [self.rebase_change(change, text) for change in draft.changes]
            applicable = [change for change in rebased if change is not None]
            if len(applicable) < len(rebased):
                return None
            return apply_text_changes(text, applicable)
        except ChangesNotApplicable, CitedNumberUnavailable:
            return None

    def fits(self, latest: BaseVersion) -> bool:
        """Check whether this amendment can be applied to the latest text of the convention."""
        return self.apply_to(latest.text, latest) is not None

    def changed_rules(self, rulebook: Rulebook) -> list[str]:
        """Return the keys of the rules in ``rulebook`` whose values this amendment changes."""
        entries = apply_rule_changes(rulebook, self.draft.rule_changes, BY_BALLOT).entries
        return [key for key in entries if entries[key] != rulebook.entries[key]]

    def collides(self, other: Amendment, latest: BaseVersion) -> bool:
        """Check whether two amendments conflict: each applies on its own, but one would block the other."""
        both_fit = self.fits(latest) and other.fits(latest)
        return both_fit and (self.blocks(other, latest) or other.blocks(self, latest))

    def blocks(self, other: Amendment, latest: BaseVersion) -> bool:
        """Check whether publishing this amendment would make it impossible to publish ``other`` afterwards."""
        other_rule_keys = {rule.key for rule in other.draft.rule_changes}
        if not other_rule_keys.isdisjoint(self.changed_rules(latest.rulebook)):
            return True
        return not other.fits_after([self], latest)

    def fits_after(self, others: Iterable[Amendment], latest: BaseVersion) -> bool:
        """Check whether this amendment still applies after ``others`` have been applied.

        Those of ``others`` that do not apply are skipped. Three amendments can conflict even if every pair of them is
        compatible.
        """
        for other in others:
            amended = other.apply_to(latest.text, latest)
            if amended is not None:
                latest = replace(latest, text=amended)
        return self.fits(latest)

    def _with_explicit_parents(self) -> ProposalContent:
        """Return the draft with an explicit parent chapter for each inserted article.

        Without it, an article could follow another newly inserted article into the next chapter.
        """
        proposed = apply_text_changes(self.origin, self.draft.changes)
        changes = tuple(
            replace(change, parent=proposed.get(change.id).parent)
            if isinstance(change, InsertProvision)
            else change
            for change in self.draft.changes
        )
        return replace(self.draft, changes=changes)

    def rebase_change(self, change: TextChange, text: ConventionText) -> TextChange | None:
        """Adapt a change written against ``origin`` to the newer ``text``, or return None if they conflict.

        A repeal needs the provision and its descendants to be unchanged. A new wording is merged paragraph by
        paragraph.
        """
        if isinstance(change, InsertProvision):
            return change
        if change.id not in text.by_id or change.id not in self.origin.by_id:
            return None

        if isinstance(change, RepealProvision):
            old_content = [provision.legal_content for provision in self.origin.within(change.id)]
            current_content = [provision.legal_content for provision in text.within(change.id)]
            return change if old_content == current_content else None

        old = self.origin.get(change.id)
        current = text.get(change.id)
        if old.legal_content == current.legal_content:
            return change

        texts = {
            language: merge_paragraphs(
                old.texts.get(language), current.texts.get(language), change.texts.get(language)
            )
            for language in LANGUAGES
        }
        # Only the legally binding language has to merge without conflict.
        return replace(change, texts=texts) if texts[text.binding] else None


def with_corrections(
    draft: ProposalContent, text: ConventionText, corrections: Sequence[Translation]
) -> ProposalContent:
    """Merge the translations that were corrected after ``draft`` was written into the draft's own.

    ``text`` is the draft's version, which has the ``corrections`` already. A translation that conflicts is left out.
    """
    changes = tuple(
        with_corrected_translation(change, text, corrections) for change in draft.changes
    )
    return replace(draft, changes=changes)


def translation_of(change: TextChange) -> str | None:
    """Return the translation with which a change replaces that of a provision, if any."""
    if isinstance(change, ReplaceProvision) and change.texts.get("zh"):
        return change.texts.get("en")
    return None


def with_corrected_translation(
    change: TextChange, text: ConventionText, corrections: Sequence[Translation]
) -> TextChange:
    own = translation_of(change)
    if not (own and isinstance(change, ReplaceProvision) and change.id in text.by_id):
        return change

    # Undo the corrections, to get the translation that the author began with.
    current = text.get(change.id).texts.get("en")
    original = current
    for correction in reversed(corrections):
        if correction.provision_id == change.id and correction.after == original:
            original = correction.before

    if original is None or current in (original, own):
        return change
    return replace(change, texts={**change.texts, "en": merge_paragraphs(original, current, own)})

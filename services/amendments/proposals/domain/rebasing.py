"""Rebasing of an amendment onto a text that has changed since its submission, and conflict detection (Art. 27)."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from services.amendments.convention.domain.changes import (
    BY_BALLOT,
    Base,
    Change,
    Draft,
    InsertProvision,
    RepealProvision,
    apply,
)
from services.amendments.convention.domain.provision import LANGUAGES, ConventionText
from services.amendments.convention.domain.rules import apply_rule_changes
from services.amendments.convention.errors import ChangesNotApplicable
from services.amendments.proposals.domain.merging import merge_paragraphs
from shared.kernel.rulebook import Rulebook


@dataclass(frozen=True, slots=True)
class Amendment:
    """A proposed change (``draft``) and the text of the convention that it was written against (``origin``)."""

    draft: Draft
    origin: ConventionText

    def apply_to(self, text: ConventionText, latest: Base) -> ConventionText | None:
        """Return ``text`` with this amendment applied, or None if the amendment conflicts with it.

        New provisions get numbers that are unused in ``latest``, so that an id refers to the same provision in all
        versions.
        """
        try:
            changes = [
                self._merged(c, text)
                for c in latest.renumber(self._with_explicit_parents()).changes
            ]
            fitting = [change for change in changes if change]
            return apply(text, fitting) if fitting == changes else None
        except ChangesNotApplicable:
            return None

    def fits(self, latest: Base) -> bool:
        """Check whether this amendment can be applied to the latest text of the convention."""
        return self.apply_to(latest.text, latest) is not None

    def changed_rules(self, rulebook: Rulebook) -> list[str]:
        """Return the keys of the rules in ``rulebook`` whose values this amendment changes."""
        entries = apply_rule_changes(rulebook, self.draft.rule_changes, BY_BALLOT).entries
        return [key for key in entries if entries[key] != rulebook.entries[key]]

    def collides(self, other: "Amendment", latest: Base) -> bool:
        """Check whether two amendments conflict: each applies on its own, but one would block the other."""
        both_fit = self.fits(latest) and other.fits(latest)
        return both_fit and (self.blocks(other, latest) or other.blocks(self, latest))

    def blocks(self, other: "Amendment", latest: Base) -> bool:
        """Check whether publishing this amendment would make it impossible to publish ``other`` afterwards."""
        stated = {rule.key for rule in other.draft.rule_changes}
        if not stated.isdisjoint(self.changed_rules(latest.rulebook)):
            return True
        return not other.fits_after([self], latest)

    def fits_after(self, others: Iterable["Amendment"], latest: Base) -> bool:
        """Check whether this amendment still applies after ``others`` have been applied.

        Those of ``others`` that do not apply are skipped. Three amendments can conflict even if every pair of them is
        compatible.
        """
        for other in others:
            latest = replace(latest, text=other.apply_to(latest.text, latest) or latest.text)
        return self.fits(latest)

    def _with_explicit_parents(self) -> Draft:
        """Return the draft with an explicit parent chapter for each inserted article.

        Without it, an article could follow another newly inserted article into the next chapter.
        """
        proposed = apply(self.origin, self.draft.changes)
        changes = tuple(
            replace(c, parent=proposed.get(c.id).parent) if isinstance(c, InsertProvision) else c
            for c in self.draft.changes
        )
        return replace(self.draft, changes=changes)

    def _merged(self, change: Change, text: ConventionText) -> Change | None:
        if isinstance(change, InsertProvision):
            return change
        if change.id not in text.by_id:
            return None
        if isinstance(change, RepealProvision):
            was, now = (
                [p.legal_content for p in each.within(change.id)] for each in (self.origin, text)
            )
            return change if was == now else None
        old = self.origin.get(change.id)
        present = text.get(change.id)
        if old.legal_content == present.legal_content:
            return change
        texts = {
            each: merge_paragraphs(
                old.texts.get(each), present.texts.get(each), change.texts.get(each)
            )
            for each in LANGUAGES
        }
        return replace(change, texts=texts) if texts[text.binding] else None

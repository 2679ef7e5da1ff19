"""The changes that an amendment proposal makes to provisions and rulebook entries, and how they are applied
(Art. 27).
"""

import hashlib
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date
from typing import Any, Literal

from services.amendments.convention.domain.headings import Number, ProvisionKind
from services.amendments.convention.domain.provision import (
    LANGUAGES,
    ConventionText,
    ParsedProvisionId,
    Provision,
    Wording,
    is_valid_wording,
)
from services.amendments.convention.domain.rules import SetRule, apply_rule_changes, check_articles
from services.amendments.convention.errors import ChangesNotApplicable, ProvisionUnknown
from shared.kernel.chain import canonical
from shared.kernel.provisions import UNNUMBERED_START
from shared.kernel.rulebook import GivenBy, Rulebook
from shared.kernel.text import Language

PARENT_KINDS: Mapping[ProvisionKind, Collection[ProvisionKind]] = {
    ProvisionKind.SECTION: (ProvisionKind.CHAPTER, ProvisionKind.SECTION),
    ProvisionKind.ARTICLE: (ProvisionKind.CHAPTER, ProvisionKind.SECTION),
    ProvisionKind.ITEM: (ProvisionKind.ARTICLE, ProvisionKind.ANNEX, ProvisionKind.ITEM),
}
"""The kinds of parent that each kind of provision may have."""

BY_BALLOT: frozenset[GivenBy] = frozenset({"text", "members"})


@dataclass(frozen=True, slots=True)
class ReplaceProvision:
    """A change that replaces the text of a provision.

    If no English text is given, the existing translation is retained and marked as outdated.
    """

    id: str
    texts: Wording
    kind: Literal["replace"] = "replace"


@dataclass(frozen=True, slots=True)
class InsertProvision:
    """A change that inserts a new provision.

    The id determines the position: ``art_9-1`` follows Art. 9, and ``anx_3`` is an annex. ``parent`` is the chapter of
    a new article, and defaults to the chapter of the preceding article.
    """

    id: str
    texts: Wording
    parent: str | None = None
    kind: Literal["insert"] = "insert"


@dataclass(frozen=True, slots=True)
class RepealProvision:
    """A change that repeals a provision and all its descendants. Their numbers are never reused."""

    id: str
    kind: Literal["repeal"] = "repeal"


Change = ReplaceProvision | InsertProvision | RepealProvision


@dataclass(frozen=True, slots=True)
class Draft:
    """The content of an amendment proposal: its ordered changes, title and reasons. Immutable after submission.

    ``in_force_on`` is the effective date, if the proposal puts that date to the vote as well.
    """

    changes: tuple[Change, ...]
    rule_changes: tuple[SetRule, ...]
    title: Wording
    reasons: Wording
    in_force_on: date | None = None

    @property
    def inserted(self) -> frozenset[str]:
        """The ids of the provisions that the draft inserts."""
        return frozenset(c.id for c in self.changes if isinstance(c, InsertProvision))

    @property
    def digest(self) -> str:
        """The SHA-256 hex digest of the draft's canonical JSON.

        An unset ``in_force_on`` is omitted, so that digests match those computed by the first releases.
        """
        content = asdict(self)
        if day := content.pop("in_force_on"):
            content["in_force_on"] = day.isoformat()
        return hashlib.sha256(canonical(content)).hexdigest()

    @property
    def kind(self) -> Literal["amendment", "annex"]:
        """The kind of proposal: ``annex`` if the draft changes only annexes (Art. 29), otherwise ``amendment``."""
        is_annex = not self.rule_changes and all(c.id.startswith("anx_") for c in self.changes)
        return "annex" if is_annex else "amendment"


@dataclass(frozen=True, slots=True)
class Base:
    """The latest version of the convention (number, text and rulebook), on which proposals must be based."""

    number: int
    text: ConventionText
    rulebook: Rulebook

    def touched_by(self, draft: Draft) -> frozenset[str]:
        """Return the provision ids and rule keys that ``draft`` changes, including descendants of repealed
        provisions.
        """
        repealed = (c.id for c in draft.changes if isinstance(c, RepealProvision))
        return frozenset(
            [c.id for c in draft.changes]
            + [rule.key for rule in draft.rule_changes]
            + [p.id for i in repealed for p in self.text.within(i)]
        )

    def renumber(self, draft: Draft, taken: Collection[str] = ()) -> Draft:
        """Return ``draft`` with its inserted provisions renumbered where their numbers are already in use.

        Another amendment may have taken a number since the draft was submitted. The provision then gets the next free
        number, and provisions inserted under it move with it. ``taken`` lists additional ids to treat as used.
        """
        used = {*self.text.by_id, *taken}
        moved: dict[str | None, str] = {}
        changes: list[Change] = []
        for change in draft.changes:
            if isinstance(change, InsertProvision):
                place = ParsedProvisionId.of(change.id)
                place = replace(place, parent=moved.get(place.parent, place.parent))
                while place.id in used:
                    place = replace(place, number=place.number.successor)
                used.add(place.id)
                moved[change.id] = place.id
                parent = moved.get(change.parent, change.parent)
                changes.append(replace(change, id=place.id, parent=parent))
            else:
                changes.append(change)
        return replace(draft, changes=tuple(changes))

    def with_changes(self, draft: Draft) -> tuple[ConventionText, Rulebook]:
        """Apply ``draft`` to this version and return the resulting text and rulebook.

        The same rulebook object is returned if no value changes. Raises ``ChangesNotApplicable``.
        """
        if not draft.changes and not draft.rule_changes:
            raise ChangesNotApplicable(reason="nothing changed", pointers=["/changes"])
        text = apply(self.text, draft.changes)
        check_articles(self.rulebook, draft.rule_changes, self.touched_by(draft))
        return text, apply_rule_changes(self.rulebook, draft.rule_changes, BY_BALLOT)


class _Outline:
    """A mutable tree of the convention's provisions, so that applying a change does not rebuild the whole text.

    ``children`` maps each provision id to the ids of its children.
    """

    def __init__(self, text: ConventionText) -> None:
        self.binding = text.binding
        self.by_id = dict(text.by_id)
        self.children: defaultdict[str | None, list[str]] = defaultdict(list)
        for provision in text.provisions:
            self.children[provision.parent].append(provision.id)

    def descendants(self, parent: str | None) -> Iterator[Provision]:
        """Yield all descendants of ``parent`` in document order, or all provisions if ``parent`` is None."""
        for child in self.children.get(parent, ()):
            yield self.by_id[child]
            yield from self.descendants(child)

    def chapters_and_sections(self, parent: str | None = None) -> Iterator[str]:
        """Yield the ids of the chapters and sections, in document order."""
        for child in self.children.get(parent, ()):
            if self.by_id[child].kind in PARENT_KINDS[ProvisionKind.ARTICLE]:
                yield child
                yield from self.chapters_and_sections(child)


def apply(text: ConventionText, changes: Sequence[Change]) -> ConventionText:
    """Apply ``changes`` to the convention text in order and return the new text. Raises ``ChangesNotApplicable``."""
    outline = _Outline(text)
    changed = set[str]()
    for place, change in enumerate(changes):
        at = f"/changes/{place}"
        if change.id in changed:
            raise _not_applicable("twice", f"{at}/id")
        changed.add(change.id)
        match change:
            case ReplaceProvision():
                _replace(outline, change, at)
            case InsertProvision():
                _insert(outline, change, at)
            case RepealProvision():
                _repeal(outline, change, changed, at)
    return replace(text, provisions=tuple(outline.descendants(None)))


def changed_provisions(before: ConventionText, after: ConventionText) -> list[str]:
    """Return the ids of the provisions in ``after`` that are new or differ from ``before``, in document order.

    Only the binding text and the repeal status are compared, not translations.
    """
    was = {p.id: p.legal_content for p in before.provisions}
    return [p.id for p in after.provisions if was.get(p.id) != p.legal_content]


def _replace(text: _Outline, change: ReplaceProvision, at: str) -> None:
    present = _in_force(text, change.id, at)
    texts = _validate_texts(change.texts, present.kind, text.binding, at)
    if texts[text.binding] == present.texts[text.binding]:
        raise _not_applicable("nothing changed", f"{at}/texts/{text.binding}")
    text.by_id[change.id] = present.with_texts(texts)


def _repeal(text: _Outline, change: RepealProvision, changed: set[str], at: str) -> None:
    repealed = _in_force(text, change.id, at)
    affected = {p.id: p for p in (repealed, *text.descendants(change.id)) if not p.is_repealed}
    if not changed.isdisjoint(affected.keys() - {change.id}):
        raise _not_applicable("twice", f"{at}/id")
    changed.update(affected)
    nothing: Wording = dict.fromkeys(LANGUAGES)
    text.by_id |= {
        key: replace(p.with_texts(nothing), is_repealed=True) for key, p in affected.items()
    }


def _insert(text: _Outline, change: InsertProvision, at: str) -> None:
    try:
        place = ParsedProvisionId.of(change.id)
    except ProvisionUnknown:
        raise _not_applicable("place", f"{at}/id") from None
    if change.id in text.by_id:
        raise _not_applicable("exists", f"{at}/id")
    parent = _parent(text, place, _predecessor(text, place, at), change.parent, at)
    texts = _validate_texts(change.texts, place.kind, text.binding, at)
    text.children[parent].insert(_insertion_index(text, parent, place), change.id)
    text.by_id[change.id] = Provision(
        id=change.id, kind=place.kind, number=str(place.number), parent=parent, texts=texts
    )


def _predecessor(text: _Outline, place: ParsedProvisionId, at: str) -> Provision | None:
    """Return the provision whose number precedes that of a new provision, or None if no predecessor is required.

    The predecessor may be repealed. Annexes need none, because several can be proposed at the same time and some of
    those proposals may fail.
    """
    number = place.number.predecessor
    if number is None or place.kind is ProvisionKind.ANNEX:
        return None
    before = text.by_id.get(replace(place, number=number).id)
    if before is None:
        raise _not_applicable("place", f"{at}/id")
    return before


def _parent(
    text: _Outline, place: ParsedProvisionId, before: Provision | None, named: str | None, at: str
) -> str | None:
    parent = place.parent
    if place.kind is ProvisionKind.ARTICLE:
        parent = named or (before.parent if before else None)
    if named not in (None, parent):
        raise _not_applicable("place", f"{at}/parent")
    if parent is not None:
        holder = _in_force(text, parent, at)
        is_article = place.kind is ProvisionKind.ARTICLE
        if holder.kind not in PARENT_KINDS[place.kind]:
            raise _not_applicable("place", f"{at}/parent")
        if is_article and not _keeps_order(text, place.number, parent):
            raise _not_applicable("place", f"{at}/parent")
    elif (
        place.kind is ProvisionKind.ARTICLE
        and not before
        and any(p.kind is ProvisionKind.CHAPTER for p in text.by_id.values())
    ):
        raise _not_applicable("place", f"{at}/parent")
    return parent


def _keeps_order(text: _Outline, number: Number, chapter: str) -> bool:
    """Check whether articles remain in numerical order if an article with ``number`` is added to ``chapter``."""
    is_before = True
    for holder in text.chapters_and_sections():
        if holder == chapter:
            is_before = False
            continue
        for article in (text.by_id[child] for child in text.children.get(holder, ())):
            theirs = Number.parse(article.number)
            counts = article.kind is ProvisionKind.ARTICLE and _are_comparable(theirs, number)
            if counts and (theirs < number) != is_before:
                return False
    return True


def _insertion_index(text: _Outline, parent: str | None, place: ParsedProvisionId) -> int:
    """Return the index at which to insert a provision under ``parent``: after the last sibling with a lower number."""
    siblings = text.children[parent]
    for index in range(len(siblings), 0, -1):
        sibling = text.by_id[siblings[index - 1]]
        number = Number.parse(sibling.number)
        counts = place.kind is ProvisionKind.ANNEX or _are_comparable(number, place.number)
        if counts and _sort_key(sibling.kind, number) < _sort_key(place.kind, place.number):
            return index
    return 0


def _are_comparable(one: Number, other: Number) -> bool:
    """Check whether two provision numbers can be ordered: both are printed numbers, or both are synthetic.

    An unnumbered provision, such as a preamble, has a synthetic number in its id, which says nothing about its position
    among the numbered provisions.
    """
    return (one.whole >= UNNUMBERED_START) == (other.whole >= UNNUMBERED_START)


def _sort_key(kind: ProvisionKind, number: Number) -> tuple[bool, Number]:
    """Return the sort key of a provision. Annexes sort last."""
    return kind is ProvisionKind.ANNEX, number


def _in_force(text: _Outline, provision_id: str, at: str) -> Provision:
    found = text.by_id.get(provision_id)
    if found is None:
        raise _not_applicable("unknown", f"{at}/id")
    if found.is_repealed:
        raise _not_applicable("repealed", f"{at}/id")
    return found


def _validate_texts(
    texts: Wording, kind: ProvisionKind, binding: Language, at: str
) -> dict[Any, str | None]:
    if texts.get(binding) is None:
        raise _not_applicable("wording", f"{at}/texts/{binding}")
    for language in LANGUAGES:
        given = texts.get(language)
        if given is not None and not is_valid_wording(given, kind):
            raise _not_applicable("wording", f"{at}/texts/{language}")
    return {language: texts.get(language) for language in LANGUAGES}


def _not_applicable(reason: str, *pointers: str) -> ChangesNotApplicable:
    return ChangesNotApplicable(reason=reason, pointers=list(pointers))

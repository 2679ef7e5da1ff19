"""The changes in a proposal: to provisions of the text and to entries of the rulebook (Art. 27)."""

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
    Place,
    Provision,
    Wording,
    is_wording,
)
from services.amendments.convention.domain.rules import SetRule, check_articles, rulebook_with
from services.amendments.convention.errors import ChangesNotApplicable, ProvisionUnknown
from shared.kernel.chain import canonical
from shared.kernel.provisions import WITHOUT_NUMBER
from shared.kernel.rulebook import GivenBy, Rulebook
from shared.kernel.text import Language

HOLDERS: Mapping[ProvisionKind, Collection[ProvisionKind]] = {
    ProvisionKind.SECTION: (ProvisionKind.CHAPTER, ProvisionKind.SECTION),
    ProvisionKind.ARTICLE: (ProvisionKind.CHAPTER, ProvisionKind.SECTION),
    ProvisionKind.ITEM: (ProvisionKind.ARTICLE, ProvisionKind.ANNEX, ProvisionKind.ITEM),
}
"""For each kind of provision, the kinds that can hold it."""

BY_BALLOT: frozenset[GivenBy] = frozenset({"text", "members"})


@dataclass(frozen=True, slots=True)
class ReplaceProvision:
    """Replaces the text of a provision. Without an English text, the present one stays, marked as older."""

    id: str
    texts: Wording
    kind: Literal["replace"] = "replace"


@dataclass(frozen=True, slots=True)
class InsertProvision:
    """Inserts a provision. Its id defines its place: ``art_9-1`` follows Art. 9, and ``anx_3`` is an annex.

    ``parent``: the chapter of a new article. By default, it is the chapter of the preceding article.
    """

    id: str
    texts: Wording
    parent: str | None = None
    kind: Literal["insert"] = "insert"


@dataclass(frozen=True, slots=True)
class RepealProvision:
    """Repeals a provision and everything under it. Their numbers are never used again."""

    id: str
    kind: Literal["repeal"] = "repeal"


Change = ReplaceProvision | InsertProvision | RepealProvision


@dataclass(frozen=True, slots=True)
class Draft:
    """The content of a proposal: its changes in order, a title and the reasons. It never changes after the submission.

    ``in_force_on``: the first day on which it applies, if the members decide that, too.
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
        """SHA-256 (hex) of the canonical JSON of the draft. A day that it does not have is left out, as in the first releases."""
        content = asdict(self)
        if day := content.pop("in_force_on"):
            content["in_force_on"] = day.isoformat()
        return hashlib.sha256(canonical(content)).hexdigest()

    @property
    def kind(self) -> Literal["amendment", "annex"]:
        """``annex`` if the draft changes only annexes, to which Art. 29 applies. Otherwise ``amendment``."""
        is_annex = not self.rule_changes and all(c.id.startswith("anx_") for c in self.changes)
        return "annex" if is_annex else "amendment"


@dataclass(frozen=True, slots=True)
class Base:
    """The latest version of the convention, on which a proposal must be based: number, text and rulebook."""

    number: int
    text: ConventionText
    rulebook: Rulebook

    def touched_by(self, draft: Draft) -> frozenset[str]:
        """The provision ids and rule keys that ``draft`` changes, including everything under repealed provisions."""
        repealed = (c.id for c in draft.changes if isinstance(c, RepealProvision))
        return frozenset(
            [c.id for c in draft.changes]
            + [rule.key for rule in draft.rule_changes]
            + [p.id for i in repealed for p in self.text.within(i)]
        )

    def numbered(self, draft: Draft, taken: Collection[str] = ()) -> Draft:
        """``draft`` with the next free numbers for insertions whose numbers other amendments have taken since its submission.

        What is inserted under such a provision moves with it. ``taken``: further ids that are not free.
        """
        used = {*self.text.by_id, *taken}
        moved: dict[str | None, str] = {}
        changes: list[Change] = []
        for change in draft.changes:
            if isinstance(change, InsertProvision):
                place = Place.of(change.id)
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
        """The text and the rulebook after the changes of ``draft``. Raises ChangesNotApplicable.

        The rulebook is the same object if no value changes.
        """
        if not draft.changes and not draft.rule_changes:
            raise ChangesNotApplicable(reason="nothing changed", pointers=["/changes"])
        text = apply(self.text, draft.changes)
        check_articles(self.rulebook, draft.rule_changes, self.touched_by(draft))
        return text, rulebook_with(self.rulebook, draft.rule_changes, BY_BALLOT)


class _Outline:
    """A mutable copy of a text, so that a change does not rebuild the whole text. ``children``: the ids under each provision."""

    def __init__(self, text: ConventionText) -> None:
        self.binding = text.binding
        self.by_id = dict(text.by_id)
        self.children: defaultdict[str | None, list[str]] = defaultdict(list)
        for provision in text.provisions:
            self.children[provision.parent].append(provision.id)

    def below(self, parent: str | None) -> Iterator[Provision]:
        """Everything under ``parent``, in order. None stands for the whole text."""
        for child in self.children.get(parent, ()):
            yield self.by_id[child]
            yield from self.below(child)

    def holders(self, parent: str | None = None) -> Iterator[str]:
        """The ids of the chapters and sections, in order."""
        for child in self.children.get(parent, ()):
            if self.by_id[child].kind in HOLDERS[ProvisionKind.ARTICLE]:
                yield child
                yield from self.holders(child)


def apply(text: ConventionText, changes: Sequence[Change]) -> ConventionText:
    """``text`` after ``changes``, which are applied in order. Raises ChangesNotApplicable."""
    outline, changed = _Outline(text), set[str]()
    for place, change in enumerate(changes):
        at = f"/changes/{place}"
        if change.id in changed:
            raise _refused("twice", f"{at}/id")
        changed.add(change.id)
        match change:
            case ReplaceProvision():
                _replace(outline, change, at)
            case InsertProvision():
                _insert(outline, change, at)
            case RepealProvision():
                _repeal(outline, change, changed, at)
    return replace(text, provisions=tuple(outline.below(None)))


def changed_provisions(before: ConventionText, after: ConventionText) -> list[str]:
    """The ids of the provisions in ``after`` that are new or whose ``law`` differs from ``before``, in order."""
    was = {p.id: p.law for p in before.provisions}
    return [p.id for p in after.provisions if was.get(p.id) != p.law]


def _replace(text: _Outline, change: ReplaceProvision, at: str) -> None:
    present = _in_force(text, change.id, at)
    texts = _checked(change.texts, present.kind, text.binding, at)
    if texts[text.binding] == present.texts[text.binding]:
        raise _refused("nothing changed", f"{at}/texts/{text.binding}")
    text.by_id[change.id] = present.reworded(texts)


def _repeal(text: _Outline, change: RepealProvision, changed: set[str], at: str) -> None:
    repealed = _in_force(text, change.id, at)
    fallen = {p.id: p for p in (repealed, *text.below(change.id)) if not p.is_repealed}
    if not changed.isdisjoint(fallen.keys() - {change.id}):
        raise _refused("twice", f"{at}/id")
    changed.update(fallen)
    nothing: Wording = dict.fromkeys(LANGUAGES)
    text.by_id |= {key: replace(p.reworded(nothing), is_repealed=True) for key, p in fallen.items()}


def _insert(text: _Outline, change: InsertProvision, at: str) -> None:
    try:
        place = Place.of(change.id)
    except ProvisionUnknown:
        raise _refused("place", f"{at}/id") from None
    if change.id in text.by_id:
        raise _refused("exists", f"{at}/id")
    parent = _parent(text, place, _before(text, place, at), change.parent, at)
    texts = _checked(change.texts, place.kind, text.binding, at)
    text.children[parent].insert(_index(text, parent, place), change.id)
    text.by_id[change.id] = Provision(change.id, place.kind, str(place.number), parent, texts)


def _before(text: _Outline, place: Place, at: str) -> Provision | None:
    """The provision with the preceding number, which can be repealed.

    Annexes need no predecessor: several can be proposed at the same time, and some of them can fail.
    """
    number = place.number.predecessor
    if number is None or place.kind is ProvisionKind.ANNEX:
        return None
    before = text.by_id.get(replace(place, number=number).id)
    if before is None:
        raise _refused("place", f"{at}/id")
    return before


def _parent(
    text: _Outline, place: Place, before: Provision | None, named: str | None, at: str
) -> str | None:
    parent = place.parent
    if place.kind is ProvisionKind.ARTICLE:
        parent = named or (before.parent if before else None)
    if named not in (None, parent):
        raise _refused("place", f"{at}/parent")
    if parent is not None:
        holder = _in_force(text, parent, at)
        is_article = place.kind is ProvisionKind.ARTICLE
        if holder.kind not in HOLDERS[place.kind]:
            raise _refused("place", f"{at}/parent")
        if is_article and not _keeps_order(text, place.number, parent):
            raise _refused("place", f"{at}/parent")
    elif (
        place.kind is ProvisionKind.ARTICLE
        and not before
        and any(p.kind is ProvisionKind.CHAPTER for p in text.by_id.values())
    ):
        raise _refused("place", f"{at}/parent")
    return parent


def _keeps_order(text: _Outline, number: Number, chapter: str) -> bool:
    """Whether the articles are still in the order of their numbers if ``chapter`` gets an article with ``number``."""
    is_before = True
    for holder in text.holders():
        if holder == chapter:
            is_before = False
            continue
        for article in (text.by_id[child] for child in text.children.get(holder, ())):
            theirs = Number.parse(article.number)
            counts = article.kind is ProvisionKind.ARTICLE and _are_alike(theirs, number)
            if counts and (theirs < number) != is_before:
                return False
    return True


def _index(text: _Outline, parent: str | None, place: Place) -> int:
    """The index of a new provision among the children of ``parent``: after the last one with a lower number."""
    siblings = text.children[parent]
    for index in range(len(siblings), 0, -1):
        sibling = text.by_id[siblings[index - 1]]
        number = Number.parse(sibling.number)
        counts = place.kind is ProvisionKind.ANNEX or _are_alike(number, place.number)
        if counts and _order(sibling.kind, number) < _order(place.kind, place.number):
            return index
    return 0


def _are_alike(one: Number, other: Number) -> bool:
    """The id of a provision without a printed number, such as a preamble, says nothing of its place among the numbered ones."""
    return (one.whole >= WITHOUT_NUMBER) == (other.whole >= WITHOUT_NUMBER)


def _order(kind: ProvisionKind, number: Number) -> tuple[bool, Number]:
    """The sort key of a provision. Annexes come last."""
    return kind is ProvisionKind.ANNEX, number


def _in_force(text: _Outline, provision_id: str, at: str) -> Provision:
    found = text.by_id.get(provision_id)
    if found is None:
        raise _refused("unknown", f"{at}/id")
    if found.is_repealed:
        raise _refused("repealed", f"{at}/id")
    return found


def _checked(
    texts: Wording, kind: ProvisionKind, binding: Language, at: str
) -> dict[Any, str | None]:
    if texts.get(binding) is None:
        raise _refused("wording", f"{at}/texts/{binding}")
    for language in LANGUAGES:
        given = texts.get(language)
        if given is not None and not is_wording(given, kind):
            raise _refused("wording", f"{at}/texts/{language}")
    return {language: texts.get(language) for language in LANGUAGES}


def _refused(reason: str, *pointers: str) -> ChangesNotApplicable:
    return ChangesNotApplicable(reason=reason, pointers=list(pointers))

"""The changes that an amendment proposal makes to provisions and rulebook entries, and how they are applied
(Art. 27).
"""

import hashlib
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date
from typing import Any, Literal

from services.amendments.convention.domain.headings import ProvisionKind, ProvisionNumber
from services.amendments.convention.domain.provision import (
    LANGUAGES,
    ConventionText,
    ParsedProvisionId,
    Provision,
    Wording,
    is_valid_wording,
)
from services.amendments.convention.domain.references import contains_label, labels_under_other_ids
from services.amendments.convention.domain.rules import SetRule, apply_rule_changes, check_articles
from services.amendments.convention.errors import (
    ChangesNotApplicable,
    CitedNumberUnavailable,
    ProvisionUnknown,
)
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
"""The kinds of rulebook entries that a ballot can change."""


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


TextChange = ReplaceProvision | InsertProvision | RepealProvision


@dataclass(frozen=True, slots=True)
class ProposalContent:
    """The content of an amendment proposal: its ordered changes, title and reasons. Immutable after submission.

    ``in_force_on`` is the effective date, if the proposal puts that date to the vote as well.
    """

    changes: tuple[TextChange, ...]
    rule_changes: tuple[SetRule, ...]
    title: Wording
    reasons: Wording
    in_force_on: date | None = None

    @property
    def inserted(self) -> frozenset[str]:
        """The ids of the provisions that the draft inserts."""
        return frozenset(
            change.id for change in self.changes if isinstance(change, InsertProvision)
        )

    @property
    def digest(self) -> str:
        """The SHA-256 hex digest of the draft's canonical JSON."""
        return hashlib.sha256(canonical(self._hashed_content())).hexdigest()

    def _hashed_content(self) -> dict[str, Any]:
        """Return the draft's fields for hashing, without ``in_force_on`` if it is unset.

        Ballot records have digests of drafts without that field, and they must still match.
        """
        content = asdict(self)
        in_force_on = content.pop("in_force_on")
        if in_force_on:
            content["in_force_on"] = in_force_on.isoformat()
        return content

    @property
    def kind(self) -> Literal["amendment", "annex"]:
        """The kind of proposal: ``annex`` if the draft changes only annexes (Art. 29), otherwise ``amendment``."""
        is_annex = not self.rule_changes and all(
            change.id.startswith("anx_") for change in self.changes
        )
        return "annex" if is_annex else "amendment"


@dataclass(frozen=True, slots=True)
class BaseVersion:
    """The latest version of the convention (number, text and rulebook), on which proposals must be based."""

    number: int
    text: ConventionText
    rulebook: Rulebook

    def touched_by(self, draft: ProposalContent) -> frozenset[str]:
        """Return the provision ids and rule keys that ``draft`` changes, including descendants of repealed
        provisions.
        """
        touched = [change.id for change in draft.changes]
        touched += [rule.key for rule in draft.rule_changes]
        for change in draft.changes:
            if isinstance(change, RepealProvision):
                touched += [provision.id for provision in self.text.within(change.id)]
        return frozenset(touched)

    def renumber(self, draft: ProposalContent, taken: Collection[str] = ()) -> ProposalContent:
        """Return ``draft`` with the next free number for each inserted provision whose own is in use or leaves a gap.

        Another amendment may have taken a number since the draft was written. Provisions inserted under a renumbered
        one move with it. ``taken`` lists additional ids to treat as used. Raises ``CitedNumberUnavailable`` if the
        draft cites a number that would change.
        """
        used_ids = {*self.text.by_id, *taken}
        later_ids = set(draft.inserted)
        new_ids: dict[str | None, str] = {}
        changes: list[TextChange] = []

        for change in draft.changes:
            if isinstance(change, InsertProvision):
                later_ids.discard(change.id)
                parsed_id = ParsedProvisionId.of(change.id)
                parsed_id = replace(
                    parsed_id, parent=new_ids.get(parsed_id.parent, parsed_id.parent)
                )
                parsed_id = _without_gap(parsed_id, used_ids | later_ids)
                while parsed_id.id in used_ids:
                    parsed_id = replace(parsed_id, number=parsed_id.number.successor)

                used_ids.add(parsed_id.id)
                new_ids[change.id] = parsed_id.id
                parent = new_ids.get(change.parent, change.parent)
                changes.append(replace(change, id=parsed_id.id, parent=parent))
            else:
                changes.append(change)

        _check_citations(self.text, draft.changes, changes)
        return replace(draft, changes=tuple(changes))

    def with_changes(self, draft: ProposalContent) -> tuple[ConventionText, Rulebook]:
        """Apply ``draft`` to this version and return the resulting text and rulebook.

        The same rulebook object is returned if no value changes. Raises ``ChangesNotApplicable``.
        """
        if not draft.changes and not draft.rule_changes:
            raise ChangesNotApplicable(reason="nothing changed", pointers=["/changes"])

        text = apply_text_changes(self.text, draft.changes)
        check_articles(self.rulebook, draft.rule_changes, self.touched_by(draft))
        return text, apply_rule_changes(self.rulebook, draft.rule_changes, BY_BALLOT)


def _without_gap(parsed_id: ParsedProvisionId, ids: Collection[str]) -> ParsedProvisionId:
    """Lower the number of a new provision until it directly follows one of ``ids``. Annexes may have gaps."""
    while parsed_id.kind is not ProvisionKind.ANNEX and parsed_id.number.inserted != 1:
        number = parsed_id.number.predecessor
        if number is None or parsed_id.id in ids or replace(parsed_id, number=number).id in ids:
            break
        parsed_id = replace(parsed_id, number=number)
    return parsed_id


def _check_citations(
    text: ConventionText, written: Sequence[TextChange], renumbered: Sequence[TextChange]
) -> None:
    """Raise ``CitedNumberUnavailable`` if the binding text of the changes contains a label that renumbering changes."""
    pairs = zip(written, renumbered, strict=True)
    old_ids = {new.id: old.id for old, new in pairs if new.id != old.id}
    placed = with_insertions(text, renumbered) if old_ids else None
    if placed is None:
        return

    wording = "\n".join(
        change.texts.get(text.binding) or ""
        for change in written
        if not isinstance(change, RepealProvision)
    )
    free_labels = {new_id: placed.label(placed.get(new_id), text.binding) for new_id in old_ids}
    cited_labels = {
        old_ids[new_id]: label
        for new_id, label in labels_under_other_ids(placed, old_ids).items()
        if label != free_labels[new_id] and contains_label(wording, label)
    }
    if not cited_labels:
        return

    new_ids = {old_id: new_id for new_id, old_id in old_ids.items()}
    cited_id, ids_to_move = _next_citation(list(cited_labels), new_ids)
    free_id = new_ids[cited_id]
    index = [change.id for change in renumbered].index(free_id)
    raise CitedNumberUnavailable(
        label=cited_labels[cited_id],
        free_label=free_labels[free_id],
        free_id=free_id,
        ids_to_move=ids_to_move,
        pointers=[f"/changes/{index}/id"],
    )


def _next_citation(
    cited_ids: Sequence[str], new_ids: Mapping[str, str]
) -> tuple[str, dict[str, str]]:
    """Return the cited provision whose citation must change first, and the new ids of the others that are in its way.

    While a neighbor in the draft has a provision's free number, a citation of that number would mean the neighbor.
    """
    cited_id = cited_ids[0]
    in_the_way: dict[str, str] = {}

    waiting = dict(new_ids)
    neighbor = waiting.pop(cited_id)
    while neighbor in waiting:
        with_items = [id for id in new_ids if id == neighbor or id.startswith(f"{neighbor}_")]
        if cited_neighbor := next((id for id in with_items if id in cited_ids), None):
            cited_id = cited_neighbor
            in_the_way = {}
        else:
            in_the_way |= {id: new_ids[id] for id in with_items}
        neighbor = waiting.pop(neighbor)
    return cited_id, in_the_way


def with_insertions(text: ConventionText, changes: Sequence[TextChange]) -> ConventionText | None:
    """Return ``text`` with a placeholder for each inserted provision, or None if one of them has no valid place.

    The other changes and all wordings are ignored, so they may be unfinished.
    """
    insertions = [
        replace(change, texts={text.binding: "…"})
        for change in changes
        if isinstance(change, InsertProvision)
    ]
    try:
        return apply_text_changes(text, insertions)
    except ChangesNotApplicable:
        return None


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

    def has_chapters(self) -> bool:
        return any(provision.kind is ProvisionKind.CHAPTER for provision in self.by_id.values())

    def chapters_and_sections(self, parent: str | None = None) -> Iterator[str]:
        """Yield the ids of the chapters and sections, in document order."""
        for child in self.children.get(parent, ()):
            if self.by_id[child].kind in PARENT_KINDS[ProvisionKind.ARTICLE]:
                yield child
                yield from self.chapters_and_sections(child)


def apply_text_changes(text: ConventionText, changes: Sequence[TextChange]) -> ConventionText:
    """Apply ``changes`` to the convention text in order and return the new text. Raises ``ChangesNotApplicable``."""
    outline = _Outline(text)
    changed_ids = set[str]()

    for index, change in enumerate(changes):
        pointer = f"/changes/{index}"
        if change.id in changed_ids:
            raise _not_applicable("twice", f"{pointer}/id")
        changed_ids.add(change.id)

        match change:
            case ReplaceProvision():
                _replace(outline, change, pointer)
            case InsertProvision():
                _insert(outline, change, pointer)
            case RepealProvision():
                _repeal(outline, change, changed_ids, pointer)

    return replace(text, provisions=tuple(outline.descendants(None)))


def changed_provisions(before: ConventionText, after: ConventionText) -> list[str]:
    """Return the ids of the provisions in ``after`` that are new or differ from ``before``, in document order.

    Only the binding text and the repeal status are compared, not translations.
    """
    old_content = {provision.id: provision.legal_content for provision in before.provisions}
    return [
        provision.id
        for provision in after.provisions
        if old_content.get(provision.id) != provision.legal_content
    ]


def _replace(outline: _Outline, change: ReplaceProvision, pointer: str) -> None:
    provision = _get_unrepealed(outline, change.id, pointer)
    texts = _validate_texts(change.texts, provision.kind, outline.binding, pointer)
    if texts[outline.binding] == provision.texts[outline.binding]:
        raise _not_applicable("nothing changed", f"{pointer}/texts/{outline.binding}")

    outline.by_id[change.id] = provision.with_texts(texts)


def _repeal(
    outline: _Outline, change: RepealProvision, changed_ids: set[str], pointer: str
) -> None:
    """Mark a provision and its descendants as repealed, and add their ids to ``changed_ids``.

    The repeal is rejected if an earlier change of the same proposal affects one of the descendants.
    """
    repealed = _get_unrepealed(outline, change.id, pointer)
    affected = {
        provision.id: provision
        for provision in (repealed, *outline.descendants(change.id))
        if not provision.is_repealed
    }
    if not changed_ids.isdisjoint(affected.keys() - {change.id}):
        raise _not_applicable("twice", f"{pointer}/id")

    changed_ids.update(affected)
    no_texts: Wording = dict.fromkeys(LANGUAGES)
    outline.by_id |= {
        provision_id: replace(provision.with_texts(no_texts), is_repealed=True)
        for provision_id, provision in affected.items()
    }


def _insert(outline: _Outline, change: InsertProvision, pointer: str) -> None:
    """Validate a new provision and add it to the outline, at the position that its id determines."""
    try:
        parsed_id = ParsedProvisionId.of(change.id)
    except ProvisionUnknown:
        raise _not_applicable("place", f"{pointer}/id") from None
    if change.id in outline.by_id:
        raise _not_applicable("exists", f"{pointer}/id")

    predecessor = _predecessor(outline, parsed_id, pointer)
    parent = _resolve_parent(outline, parsed_id, predecessor, change.parent, pointer)
    texts = _validate_texts(change.texts, parsed_id.kind, outline.binding, pointer)

    outline.children[parent].insert(_insertion_index(outline, parent, parsed_id), change.id)
    outline.by_id[change.id] = Provision(
        id=change.id, kind=parsed_id.kind, number=str(parsed_id.number), parent=parent, texts=texts
    )


def _predecessor(outline: _Outline, parsed_id: ParsedProvisionId, pointer: str) -> Provision | None:
    """Return the provision whose number precedes that of a new provision, or None if no predecessor is required.

    The predecessor may be repealed. Annexes need none, because several can be proposed at the same time and some of
    those proposals may fail.
    """
    number = parsed_id.number.predecessor
    if number is None or parsed_id.kind is ProvisionKind.ANNEX:
        return None

    predecessor = outline.by_id.get(replace(parsed_id, number=number).id)
    if predecessor is None:
        raise _not_applicable("place", f"{pointer}/id")
    return predecessor


def _resolve_parent(
    outline: _Outline,
    parsed_id: ParsedProvisionId,
    predecessor: Provision | None,
    requested_parent: str | None,
    pointer: str,
) -> str | None:
    """Return the id of a new provision's parent, or None at the top level. Raises ``ChangesNotApplicable``.

    An article goes into ``requested_parent``, or else into the chapter of its predecessor. For other provisions, the id
    determines the parent.
    """
    is_article = parsed_id.kind is ProvisionKind.ARTICLE
    parent = parsed_id.parent
    if is_article:
        default_chapter = predecessor.parent if predecessor else None
        parent = requested_parent or default_chapter

    if requested_parent not in (None, parent):
        raise _not_applicable("place", f"{pointer}/parent")

    if parent is not None:
        parent_kind = _get_unrepealed(outline, parent, pointer).kind
        if parent_kind not in PARENT_KINDS[parsed_id.kind]:
            raise _not_applicable("place", f"{pointer}/parent")
        if is_article and not _keeps_order(outline, parsed_id.number, parent):
            raise _not_applicable("place", f"{pointer}/parent")
    elif is_article and not predecessor and outline.has_chapters():
        # In a text with chapters, an article without a predecessor must name its chapter.
        raise _not_applicable("place", f"{pointer}/parent")

    return parent


def _keeps_order(outline: _Outline, number: ProvisionNumber, chapter: str) -> bool:
    """Check whether articles remain in numerical order if an article with ``number`` is added to ``chapter``."""
    is_earlier_chapter = True
    for other_chapter in outline.chapters_and_sections():
        if other_chapter == chapter:
            is_earlier_chapter = False
            continue

        for child_id in outline.children.get(other_chapter, ()):
            child = outline.by_id[child_id]
            child_number = ProvisionNumber.parse(child.number)
            if child.kind is ProvisionKind.ARTICLE and _are_comparable(child_number, number):
                has_lower_number = child_number < number
                if has_lower_number != is_earlier_chapter:
                    return False

    return True


def _insertion_index(outline: _Outline, parent: str | None, parsed_id: ParsedProvisionId) -> int:
    """Return the index at which to insert a provision under ``parent``: after the last sibling with a lower number."""
    new_key = _sort_key(parsed_id.kind, parsed_id.number)
    siblings = outline.children[parent]
    for index in range(len(siblings), 0, -1):
        sibling = outline.by_id[siblings[index - 1]]
        number = ProvisionNumber.parse(sibling.number)
        is_comparable = parsed_id.kind is ProvisionKind.ANNEX or _are_comparable(
            number, parsed_id.number
        )
        if is_comparable and _sort_key(sibling.kind, number) < new_key:
            return index
    return 0


def _are_comparable(first: ProvisionNumber, second: ProvisionNumber) -> bool:
    """Check whether two provision numbers can be ordered: both are printed numbers, or both are synthetic.

    An unnumbered provision, such as a preamble, has a synthetic number in its id, which says nothing about its position
    among the numbered provisions.
    """
    return (first.whole >= UNNUMBERED_START) == (second.whole >= UNNUMBERED_START)


def _sort_key(kind: ProvisionKind, number: ProvisionNumber) -> tuple[bool, ProvisionNumber]:
    """Return the sort key of a provision. Annexes sort last."""
    return kind is ProvisionKind.ANNEX, number


def _get_unrepealed(outline: _Outline, provision_id: str, pointer: str) -> Provision:
    provision = outline.by_id.get(provision_id)
    if provision is None:
        raise _not_applicable("unknown", f"{pointer}/id")
    if provision.is_repealed:
        raise _not_applicable("repealed", f"{pointer}/id")
    return provision


def _validate_texts(
    texts: Wording, kind: ProvisionKind, binding: Language, pointer: str
) -> dict[Any, str | None]:
    """Validate a provision's new texts and return them with a key for each language. The binding text is required."""
    if texts.get(binding) is None:
        raise _not_applicable("wording", f"{pointer}/texts/{binding}")
    for language in LANGUAGES:
        text = texts.get(language)
        if text is not None and not is_valid_wording(text, kind):
            raise _not_applicable("wording", f"{pointer}/texts/{language}")

    return {language: texts.get(language) for language in LANGUAGES}


def _not_applicable(reason: str, *pointers: str) -> ChangesNotApplicable:
    return ChangesNotApplicable(reason=reason, pointers=list(pointers))

"""The text of a convention, divided into provisions. The id of a provision never changes and is never used again."""

import hashlib
import re
import unicodedata
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property

from services.amendments.convention.domain.headings import (
    REFERENCE_HEADINGS,
    Headings,
    Number,
    ProvisionKind,
    written,
)
from services.amendments.convention.domain.labels import labels_of
from services.amendments.convention.errors import ProvisionUnknown
from shared.kernel.actor import Subject
from shared.kernel.chain import canonical
from shared.kernel.provisions import PROVISION_ID_PATTERN
from shared.kernel.text import Language, is_unseen

LANGUAGES: tuple[Language, ...] = ("zh", "en")
Wording = Mapping[Language, str | None]
"""A text by language. The Chinese text is legally binding, if there is one. The English text is then a translation."""


def binding_language(titles: Wording) -> Language:
    """The language of the binding text, which the title of a convention has."""
    return "en" if titles.get("en") and not titles.get("zh") else "zh"


def binding_text(texts: Wording) -> str | None:
    """The text in the binding language."""
    return texts.get("zh") or texts.get("en")


WORDING_CHARACTERS = 20_000
_WITHOUT_MEANING = frozenset({"Co", "Cn"})

_ID = re.compile(PROVISION_ID_PATTERN, re.ASCII)
_DECIMALS = re.compile(r"(?:\d+\.)+(?=\{)")
_KINDS = {"ch": ProvisionKind.CHAPTER, "art": ProvisionKind.ARTICLE, "anx": ProvisionKind.ANNEX}
PREFIXES = {kind: prefix for prefix, kind in _KINDS.items()}


def is_wording(text: str, kind: ProvisionKind = ProvisionKind.ARTICLE) -> bool:
    """Whether ``text`` can be the text of a provision: 1 to 20,000 visible characters. Each paragraph is a trimmed line.

    The title of a chapter or a section is one line. Private-use and unassigned characters do not count as visible, because each font may
    show them differently.
    """
    paragraphs = text.split("\n")
    return (
        len(text) <= WORDING_CHARACTERS
        and (len(paragraphs) == 1 or kind not in (ProvisionKind.CHAPTER, ProvisionKind.SECTION))
        and all(paragraph and paragraph == paragraph.strip() for paragraph in paragraphs)
        and not any(
            is_unseen(c) or unicodedata.category(c) in _WITHOUT_MEANING for c in set(text) - {"\n"}
        )
    )


@dataclass(frozen=True, slots=True)
class Provision:
    """A chapter, section, article, item or annex. The text of a chapter, section or annex is its title. A repealed provision has no text.

    ``older_translation``: the English text of an earlier wording, until the present one is translated. It is not in ``texts``,
    because the first releases would show it there without a warning. ``labels``: its printed number, where this is not the
    one that ``ConventionText.label`` would give it. It is empty for a provision without a number.
    """

    id: str
    kind: ProvisionKind
    number: str
    parent: str | None
    texts: Wording
    is_repealed: bool = False
    older_translation: str | None = None
    labels: Mapping[Language, str] = field(default_factory=dict)

    @property
    def shown(self) -> Wording:
        """The texts that people read. The English one can be older than the Chinese one."""
        return {**self.texts, "en": self.texts.get("en") or self.older_translation}

    def reworded(self, texts: Wording) -> "Provision":
        """The provision with other texts. If they have no English one, the present one stays as an older translation."""
        older = None if texts.get("en") or not texts.get("zh") else self.shown["en"]
        return replace(self, texts=texts, older_translation=older)

    @property
    def law(self) -> tuple[str | None, bool]:
        """The legally relevant part: the binding text, and whether the provision is repealed."""
        return binding_text(self.texts), self.is_repealed


class Numbering:
    """Writes the numbers of provisions in their order. A list goes on in the form of its last number that was given.

    So an inserted provision looks like those before it, and an ordinary text needs no ``Provision.labels``.
    """

    def __init__(self, headings: Headings, language: Language) -> None:
        self._usual = {**REFERENCE_HEADINGS[language], **headings[language]}
        self._language = language
        self._lists: dict[tuple[str | None, ProvisionKind], str] = {}

    def next(self, provision: Provision) -> str:
        """The printed number of the next provision."""
        key, number = (provision.parent, provision.kind), Number.parse(provision.number)
        own = provision.labels.get(self._language)
        if own is not None:
            ways = sorted(labels_of(f"{own} A"), key=lambda way: way.number != number)
            self._lists[key] = ways[0].pattern if ways else ""
            return own
        above = "".join(f"{part}." for part in provision.id.split("_")[1:-1])
        usual = self._usual[provision.kind]
        return written(
            self._lists.get(key, _DECIMALS.sub(above, usual) if above else usual), number
        )


@dataclass(frozen=True)
class ConventionText:
    """All provisions in order. A chapter is followed by its articles, and an article by its items. Annexes come last."""

    provisions: tuple[Provision, ...]
    titles: Wording
    headings: Headings = field(default_factory=lambda: REFERENCE_HEADINGS)

    @property
    def binding(self) -> Language:
        """The language of the binding text."""
        return binding_language(self.titles)

    @cached_property
    def by_id(self) -> Mapping[str, Provision]:
        """All provisions by id, including repealed ones."""
        return {provision.id: provision for provision in self.provisions}

    @cached_property
    def digest(self) -> str:
        """SHA-256 (hex) of the legally binding text, as canonical JSON. A new translation does not change it."""
        law = {
            "title": binding_text(self.titles),
            "provisions": [[p.id, p.parent, *p.law] for p in self.provisions],
        }
        return hashlib.sha256(canonical(law)).hexdigest()

    def without_unused_headings(self) -> "ConventionText":
        """The same text without the default heading of sections, if it has none. Release 0.1.0 cannot read that heading."""
        section = ProvisionKind.SECTION
        if any(provision.kind is section for provision in self.provisions):
            return self
        headings = {
            language: {
                kind: pattern
                for kind, pattern in patterns.items()
                if kind is not section or pattern != REFERENCE_HEADINGS[language][section]
            }
            for language, patterns in self.headings.items()
        }
        return replace(self, headings=headings)

    def get(self, provision_id: str) -> Provision:
        """One provision. Raises ProvisionUnknown."""
        try:
            return self.by_id[provision_id]
        except KeyError:
            raise ProvisionUnknown from None

    def label(self, provision: Provision, language: Language) -> str:
        """The printed number of a provision, such as ``Article 9`` or ``2.1``. It is empty if there is none."""
        known = self._labels[language].get(provision.id)
        return Numbering(self.headings, language).next(provision) if known is None else known

    @cached_property
    def _labels(self) -> Mapping[Language, Mapping[str, str]]:
        """Without a translation, a missing number stays missing, and one such as ``2.1`` stays as it is."""
        found: dict[Language, dict[str, str]] = {}
        for language in LANGUAGES:
            numbering = Numbering(self.headings, language)
            found[language] = {p.id: numbering.next(p) for p in self.provisions}
        other: Language = "en" if self.binding == "zh" else "zh"
        for p in self.provisions:
            binding = found[self.binding][p.id]
            if not p.shown.get(other) and re.fullmatch(r"|(\d+\.)+\d+\.?", binding):
                found[other][p.id] = binding
        return found

    def of_kind(self, kind: ProvisionKind) -> Iterator[Provision]:
        """All provisions of one kind, in order."""
        return (provision for provision in self.provisions if provision.kind is kind)

    def children(self, parent: str | None) -> list[Provision]:
        """The provisions directly under ``parent``, in order. None stands for the top level."""
        return [*self._children.get(parent, ())]

    @cached_property
    def _children(self) -> Mapping[str | None, list[Provision]]:
        found: dict[str | None, list[Provision]] = {}
        for provision in self.provisions:
            found.setdefault(provision.parent, []).append(provision)
        return found

    def within(self, provision_id: str) -> list[Provision]:
        """A provision and everything under it, in order. Raises ProvisionUnknown."""
        below = (each for child in self.children(provision_id) for each in self.within(child.id))
        return [self.get(provision_id), *below]


@dataclass(frozen=True, slots=True)
class Place:
    """The parts of a provision id. ``parent``: for an item or a section, the id of the provision in which it stands."""

    kind: ProvisionKind
    number: Number
    parent: str | None = None

    @classmethod
    def of(cls, provision_id: str) -> "Place":
        """Parse an id such as ``ch_1``, ``art_9-1``, ``art_9_2_1`` or ``anx_1_2``. Raises ProvisionUnknown."""
        if not _ID.fullmatch(provision_id):
            raise ProvisionUnknown
        above, _, number = provision_id.rpartition("_")
        if above in _KINDS:
            return cls(_KINDS[above], Number.parse(number))
        kind = ProvisionKind.SECTION if above.startswith("ch") else ProvisionKind.ITEM
        return cls(kind, Number.parse(number), above)

    @property
    def id(self) -> str:
        """The provision id."""
        return f"{self.parent or PREFIXES[self.kind]}_{self.number}"


def citation(provision_id: str) -> str:
    """A short reference: ``9(2)`` for ``art_9_2``, ``9`` for ``art_9``, ``chapter 1``, ``annex 1(2)``."""
    place = Place.of(provision_id)
    if place.kind is ProvisionKind.SECTION:
        return f"{citation(str(place.parent))}, section {place.number}"
    if place.parent is not None:
        return f"{citation(place.parent)}({place.number})"
    return (
        str(place.number) if place.kind is ProvisionKind.ARTICLE else f"{place.kind} {place.number}"
    )


@dataclass(frozen=True, slots=True)
class Translation:
    """A change of the English text of a provision. The English text is not legally binding."""

    number: int
    provision_id: str
    before: str | None
    after: str
    reasons: str
    translated_by: Subject
    translated_at: datetime

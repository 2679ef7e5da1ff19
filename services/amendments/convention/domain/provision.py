"""The text of a convention, structured as provisions. A provision's id never changes and is never reused."""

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
    format_heading,
)
from services.amendments.convention.domain.labels import parse_labels
from services.amendments.convention.errors import ProvisionUnknown
from shared.kernel.actor import Subject
from shared.kernel.chain import canonical
from shared.kernel.provisions import PROVISION_ID_PATTERN
from shared.kernel.text import Language, is_invisible

LANGUAGES: tuple[Language, ...] = ("zh", "en")
Wording = Mapping[Language, str | None]
"""A text by language. If there is a Chinese text, it is legally binding and the English text is a translation."""


def binding_language(titles: Wording) -> Language:
    """Return a convention's legally binding language: English if its title is only in English, otherwise Chinese."""
    return "en" if titles.get("en") and not titles.get("zh") else "zh"


def binding_text(texts: Wording) -> str | None:
    """Return the legally binding text: the Chinese one if there is one, otherwise the English one."""
    return texts.get("zh") or texts.get("en")


MAX_WORDING_LENGTH = 20_000
_UNDEFINED_CATEGORIES = frozenset({"Co", "Cn"})

_ID = re.compile(PROVISION_ID_PATTERN, re.ASCII)
_DECIMALS = re.compile(r"(?:\d+\.)+(?=\{)")
_KINDS = {"ch": ProvisionKind.CHAPTER, "art": ProvisionKind.ARTICLE, "anx": ProvisionKind.ANNEX}
PREFIXES = {kind: prefix for prefix, kind in _KINDS.items()}


def is_valid_wording(text: str, kind: ProvisionKind = ProvisionKind.ARTICLE) -> bool:
    """Check whether ``text`` is valid as the text of a provision.

    It must have 1 to 20,000 visible characters, and each paragraph must be one non-empty line without surrounding
    whitespace. The title of a chapter or section must be a single line. Private-use and unassigned characters do not
    count as visible, because fonts may render them differently.
    """
    paragraphs = text.split("\n")
    return (
        len(text) <= MAX_WORDING_LENGTH
        and (len(paragraphs) == 1 or kind not in (ProvisionKind.CHAPTER, ProvisionKind.SECTION))
        and all(paragraph and paragraph == paragraph.strip() for paragraph in paragraphs)
        and not any(
            is_invisible(c) or unicodedata.category(c) in _UNDEFINED_CATEGORIES
            for c in set(text) - {"\n"}
        )
    )


@dataclass(frozen=True, slots=True)
class Provision:
    """A chapter, section, article, item or annex of the convention.

    The text of a chapter, section or annex is its title. A repealed provision has no text.

    ``older_translation`` holds the English text of an earlier wording until the current wording is translated. It is
    separate from ``texts`` because the first releases would display it from there without a warning.

    ``labels`` holds the printed number by language, only where it differs from the one that ``ConventionText.label``
    would generate. An empty string marks an unnumbered provision.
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
    def display_texts(self) -> Wording:
        """The provision's texts for display, falling back to the outdated English translation if there is no current
        one.
        """
        return {**self.texts, "en": self.texts.get("en") or self.older_translation}

    def with_texts(self, texts: Wording) -> "Provision":
        """Return a copy of the provision with new texts.

        If the new texts have no English version, the existing one is retained as ``older_translation``.
        """
        older = None if texts.get("en") or not texts.get("zh") else self.display_texts["en"]
        return replace(self, texts=texts, older_translation=older)

    @property
    def legal_content(self) -> tuple[str | None, bool]:
        """The legally relevant content of the provision: a tuple of its binding text and whether it is repealed."""
        return binding_text(self.texts), self.is_repealed


class Numbering:
    """A generator of the printed numbers of provisions, which must be passed to it in document order.

    Each list continues in the style of its last explicit label. An inserted provision therefore looks like the ones
    before it, and a regularly numbered text needs no ``Provision.labels``.
    """

    def __init__(self, headings: Headings, language: Language) -> None:
        self._usual = {**REFERENCE_HEADINGS[language], **headings[language]}
        self._language = language
        self._lists: dict[tuple[str | None, ProvisionKind], str] = {}

    def next(self, provision: Provision) -> str:
        """Return the printed number of ``provision``, which must be the next provision in document order."""
        key = (provision.parent, provision.kind)
        number = Number.parse(provision.number)
        own = provision.labels.get(self._language)
        if own is not None:
            candidates = sorted(parse_labels(f"{own} A"), key=lambda way: way.number != number)
            self._lists[key] = candidates[0].pattern if candidates else ""
            return own
        above = "".join(f"{part}." for part in provision.id.split("_")[1:-1])
        usual = self._usual[provision.kind]
        return format_heading(
            self._lists.get(key, _DECIMALS.sub(above, usual) if above else usual), number
        )


@dataclass(frozen=True)
class ConventionText:
    """The full text of a convention: its title, heading patterns and all provisions in document order.

    A chapter is followed by its articles, and an article by its items. Annexes come last.
    """

    provisions: tuple[Provision, ...]
    titles: Wording
    headings: Headings = field(default_factory=lambda: REFERENCE_HEADINGS)

    @property
    def binding(self) -> Language:
        """The language of the legally binding text."""
        return binding_language(self.titles)

    @cached_property
    def by_id(self) -> Mapping[str, Provision]:
        """All provisions by id, including repealed ones."""
        return {provision.id: provision for provision in self.provisions}

    @cached_property
    def digest(self) -> str:
        """The SHA-256 hex digest of the legally binding text as canonical JSON. Translations do not affect it."""
        law = {
            "title": binding_text(self.titles),
            "provisions": [[p.id, p.parent, *p.legal_content] for p in self.provisions],
        }
        return hashlib.sha256(canonical(law)).hexdigest()

    def without_unused_headings(self) -> "ConventionText":
        """Return the text without the default heading pattern for sections, unless the text has sections.

        Release 0.1.0 cannot read a stored text that contains this pattern.
        """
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
        """Return the provision with the given id, or raise ``ProvisionUnknown``."""
        try:
            return self.by_id[provision_id]
        except KeyError:
            raise ProvisionUnknown from None

    def label(self, provision: Provision, language: Language) -> str:
        """Return the printed number of a provision, such as ``Article 9`` or ``2.1``, or "" if it is unnumbered."""
        known = self._labels[language].get(provision.id)
        return Numbering(self.headings, language).next(provision) if known is None else known

    @cached_property
    def _labels(self) -> Mapping[Language, Mapping[str, str]]:
        """The printed numbers of all provisions, by language and provision id.

        An untranslated provision that is unnumbered, or has a decimal number such as ``2.1``, uses the label of the
        binding language in both languages.
        """
        found: dict[Language, dict[str, str]] = {}
        for language in LANGUAGES:
            numbering = Numbering(self.headings, language)
            found[language] = {p.id: numbering.next(p) for p in self.provisions}
        other: Language = "en" if self.binding == "zh" else "zh"
        for p in self.provisions:
            binding = found[self.binding][p.id]
            if not p.display_texts.get(other) and re.fullmatch(r"|(\d+\.)+\d+\.?", binding):
                found[other][p.id] = binding
        return found

    def of_kind(self, kind: ProvisionKind) -> Iterator[Provision]:
        """Iterate over the provisions of one kind, in document order."""
        return (provision for provision in self.provisions if provision.kind is kind)

    def children(self, parent: str | None) -> list[Provision]:
        """Return the direct children of ``parent`` in order, or the top-level provisions if ``parent`` is None."""
        return [*self._children.get(parent, ())]

    @cached_property
    def _children(self) -> Mapping[str | None, list[Provision]]:
        found: dict[str | None, list[Provision]] = {}
        for provision in self.provisions:
            found.setdefault(provision.parent, []).append(provision)
        return found

    def within(self, provision_id: str) -> list[Provision]:
        """Return a provision and all its descendants, in document order. Raises ``ProvisionUnknown``."""
        below = (each for child in self.children(provision_id) for each in self.within(child.id))
        return [self.get(provision_id), *below]


@dataclass(frozen=True, slots=True)
class ParsedProvisionId:
    """A parsed provision id. ``parent`` is the id of the enclosing provision, and is set only for items and
    sections.
    """

    kind: ProvisionKind
    number: Number
    parent: str | None = None

    @classmethod
    def of(cls, provision_id: str) -> "ParsedProvisionId":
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
        """The provision id built from these parts, such as ``art_9_2``."""
        return f"{self.parent or PREFIXES[self.kind]}_{self.number}"


def citation(provision_id: str) -> str:
    """Return the short citation of a provision: ``9(2)`` for ``art_9_2``, ``9``, ``chapter 1``, ``annex 1(2)``."""
    place = ParsedProvisionId.of(provision_id)
    if place.kind is ProvisionKind.SECTION:
        return f"{citation(str(place.parent))}, section {place.number}"
    if place.parent is not None:
        return f"{citation(place.parent)}({place.number})"
    return (
        str(place.number) if place.kind is ProvisionKind.ARTICLE else f"{place.kind} {place.number}"
    )


@dataclass(frozen=True, slots=True)
class Translation:
    """The record of a change to a provision's English translation, which is not legally binding."""

    number: int
    provision_id: str
    before: str | None
    after: str
    reasons: str
    translated_by: Subject
    translated_at: datetime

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
    ProvisionKind,
    ProvisionNumber,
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
            is_invisible(character) or unicodedata.category(character) in _UNDEFINED_CATEGORIES
            for character in set(text) - {"\n"}
        )
    )


@dataclass(frozen=True, slots=True)
class Provision:
    """A chapter, section, article, item or annex of the convention.

    The text of a chapter, section or annex is its title. A repealed provision has no text.

    ``older_translation`` holds the English text of an earlier wording until the current wording is translated. It is
    separate from ``texts`` so that it is never shown without a warning.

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

    def with_texts(self, texts: Wording) -> Provision:
        """Return a copy of the provision with new texts.

        If the new texts have no English version, the existing one is retained as ``older_translation``.
        """
        lacks_translation = texts.get("zh") and not texts.get("en")
        older = self.display_texts["en"] if lacks_translation else None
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
        self._default_patterns = {**REFERENCE_HEADINGS[language], **headings[language]}
        self._language = language
        self._pattern_by_list: dict[tuple[str | None, ProvisionKind], str] = {}

    def next(self, provision: Provision) -> str:
        """Return the printed number of ``provision``, which must be the next provision in document order.

        An explicit label also sets the numbering style for the later provisions of the same list.
        """
        list_key = (provision.parent, provision.kind)
        number = ProvisionNumber.parse(provision.number)

        explicit_label = provision.labels.get(self._language)
        if explicit_label is not None:
            # Prefer the parse that gives this provision's number. "A" stands in for the text after the label.
            parses = parse_labels(f"{explicit_label} A")
            candidates = sorted(parses, key=lambda label: label.number != number)
            self._pattern_by_list[list_key] = candidates[0].pattern if candidates else ""
            return explicit_label

        # A decimal pattern starts with the numbers of the enclosing provisions, such as "2." for art_2_1.
        default_pattern = self._default_patterns[provision.kind]
        parent_numbers = "".join(f"{part}." for part in provision.id.split("_")[1:-1])
        if parent_numbers:
            default_pattern = _DECIMALS.sub(parent_numbers, default_pattern)
        return format_heading(self._pattern_by_list.get(list_key, default_pattern), number)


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
        content = {
            "title": binding_text(self.titles),
            "provisions": [
                [provision.id, provision.parent, *provision.legal_content]
                for provision in self.provisions
            ],
        }
        return hashlib.sha256(canonical(content)).hexdigest()

    def get(self, provision_id: str) -> Provision:
        """Return the provision with the given id, or raise ``ProvisionUnknown``."""
        try:
            return self.by_id[provision_id]
        except KeyError:
            raise ProvisionUnknown from None

    def label(self, provision: Provision, language: Language) -> str:
        """Return the printed number of a provision, such as ``Article 9`` or ``2.1``, or "" if it is unnumbered."""
        label = self._labels[language].get(provision.id)
        return Numbering(self.headings, language).next(provision) if label is None else label

    @cached_property
    def _labels(self) -> Mapping[Language, Mapping[str, str]]:
        """The printed numbers of all provisions, by language and provision id.

        An untranslated provision that is unnumbered, or has a decimal number such as ``2.1``, uses the label of the
        binding language in both languages.
        """
        labels: dict[Language, dict[str, str]] = {}
        for language in LANGUAGES:
            numbering = Numbering(self.headings, language)
            labels[language] = {
                provision.id: numbering.next(provision) for provision in self.provisions
            }

        translation: Language = "en" if self.binding == "zh" else "zh"
        for provision in self.provisions:
            binding_label = labels[self.binding][provision.id]
            is_translated = provision.display_texts.get(translation)
            if not is_translated and re.fullmatch(r"|(\d+\.)+\d+\.?", binding_label):
                labels[translation][provision.id] = binding_label

        return labels

    def of_kind(self, kind: ProvisionKind) -> Iterator[Provision]:
        """Iterate over the provisions of one kind, in document order."""
        return (provision for provision in self.provisions if provision.kind is kind)

    def children(self, parent: str | None) -> list[Provision]:
        """Return the direct children of ``parent`` in order, or the top-level provisions if ``parent`` is None."""
        return [*self._children.get(parent, ())]

    @cached_property
    def _children(self) -> Mapping[str | None, list[Provision]]:
        by_parent: dict[str | None, list[Provision]] = {}
        for provision in self.provisions:
            by_parent.setdefault(provision.parent, []).append(provision)
        return by_parent

    def within(self, provision_id: str) -> list[Provision]:
        """Return a provision and all its descendants, in document order. Raises ``ProvisionUnknown``."""
        descendants = (
            provision
            for child in self.children(provision_id)
            for provision in self.within(child.id)
        )
        return [self.get(provision_id), *descendants]


@dataclass(frozen=True, slots=True)
class ParsedProvisionId:
    """A parsed provision id. ``parent`` is the id of the enclosing provision, and is set only for items and
    sections.
    """

    kind: ProvisionKind
    number: ProvisionNumber
    parent: str | None = None

    @classmethod
    def of(cls, provision_id: str) -> ParsedProvisionId:
        """Parse an id such as ``ch_1``, ``art_9-1``, ``art_9_2_1`` or ``anx_1_2``. Raises ProvisionUnknown."""
        if not _ID.fullmatch(provision_id):
            raise ProvisionUnknown

        prefix, _, number = provision_id.rpartition("_")
        if prefix in _KINDS:
            return cls(_KINDS[prefix], ProvisionNumber.parse(number))
        kind = ProvisionKind.SECTION if prefix.startswith("ch") else ProvisionKind.ITEM
        return cls(kind, ProvisionNumber.parse(number), prefix)

    @property
    def id(self) -> str:
        """The provision id built from these parts, such as ``art_9_2``."""
        return f"{self.parent or PREFIXES[self.kind]}_{self.number}"


def citation(provision_id: str) -> str:
    """Return the short citation of a provision: ``9(2)`` for ``art_9_2``, ``9``, ``chapter 1``, ``annex 1(2)``."""
    parsed_id = ParsedProvisionId.of(provision_id)
    if parsed_id.kind is ProvisionKind.SECTION:
        return f"{citation(str(parsed_id.parent))}, section {parsed_id.number}"
    if parsed_id.parent is not None:
        return f"{citation(parsed_id.parent)}({parsed_id.number})"
    if parsed_id.kind is ProvisionKind.ARTICLE:
        return str(parsed_id.number)
    return f"{parsed_id.kind} {parsed_id.number}"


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

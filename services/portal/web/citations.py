"""How pages cite the provisions of the convention."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from services.portal.client.amendments.interpretations import Interpretation
from services.portal.client.cases.violation_cases import Allegation, CaseFinding
from services.portal.client.lookups import Convention, Provision
from services.portal.client.models import Text
from services.portal.web.i18n import _, localized
from shared.kernel.text import shortened


@dataclass(frozen=True)
class Citation:
    """A provision as it read in one version. The ``label`` of an item includes its article."""

    id: str
    version: int
    label: Text
    text: Text


@dataclass(frozen=True)
class AppliedCitation:
    """A provision in the version that applied. ``is_amended`` is true if it reads differently today."""

    citation: Citation
    is_amended: bool


@dataclass(frozen=True)
class Quotation:
    """A provision as a paper quotes it. It ``names_version`` if it read differently when the paper was issued."""

    citation: Citation
    names_version: bool


@dataclass(frozen=True)
class Charge:
    """An allegation with the provision and the finding that apply to it, and the provision's interpretations."""

    allegation: Allegation
    provision: AppliedCitation
    finding: CaseFinding | None
    interpretations: Sequence[Interpretation] = ()


def interpretations_of(provision: str, issued: Sequence[Interpretation]) -> list[Interpretation]:
    """Return the interpretations of a provision, of its items and of the article that it is an item of, oldest first.

    Replaced ones are included, because they may have applied at the time of the conduct.
    """

    def contains(outer: str, inner: str) -> bool:
        return f"{inner}_".startswith(f"{outer}_")

    related = (
        interpretation
        for interpretation in issued
        if contains(provision, interpretation.provision_id)
        or contains(interpretation.provision_id, provision)
    )
    return sorted(related, key=lambda interpretation: interpretation.number)


def citations_of(convention: Convention) -> dict[str, Citation]:
    """Return the citation of every provision, by id."""
    labels = full_labels(convention.provisions)
    version = convention.version.version
    return {
        provision.id: Citation(provision.id, version, labels[provision.id], provision.texts)
        for provision in convention.provisions
    }


def provision_choices(convention: Convention) -> dict[str, str]:
    """Return the provisions that a form can offer, by id: each with its label and its first words."""
    labels = full_labels(convention.provisions)
    choices = {}
    for provision in convention.provisions:
        if provision.kind not in ("chapter", "section"):
            text = _("(repealed)") if provision.is_repealed else localized(provision.texts)
            excerpt = shortened(text, 48 if text.isascii() else 21)
            choices[provision.id] = f"{localized(labels[provision.id])} {excerpt}".strip()
    return choices


def full_labels(provisions: Sequence[Provision]) -> dict[str, Text]:
    """Return the printed number of each provision with those of its parents, or its first words if it has none."""
    is_english = not any(provision.texts.zh for provision in provisions)

    labels: dict[str, Text] = {}
    for provision in provisions:
        zh, en = _in_both_languages(Text(en=provision.label.en) if is_english else provision.label)
        if not zh:
            text_zh, text_en = _in_both_languages(provision.texts)
            zh = _first_words(text_zh)
            en = _first_words(text_en)

        if provision.kind in ("item", "section") and provision.parent in labels:
            parent_zh, parent_en = _in_both_languages(labels[provision.parent])
            zh = _with_parent_label(parent_zh, zh, " " if is_english else "")
            en = _with_parent_label(parent_en, en, " ")
        labels[provision.id] = Text(zh=zh, en=en)
    return labels


def _first_words(text: str) -> str:
    first_line = text.partition("\n")[0]
    return shortened(first_line, 20)


def _with_parent_label(parent: str, label: str, gap: str) -> str:
    """Put the parent's label before a label. A number such as 2.1 already names its parent."""
    return label if re.search(r"\d\.\d", label) else f"{parent}{gap}{label}"


def _in_both_languages(text: Text) -> tuple[str, str]:
    """Return the Chinese and the English text. Each stands in for the other if that is missing."""
    zh = text.zh or ""
    en = text.en or ""
    return zh or en, en or zh

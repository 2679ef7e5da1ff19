"""How pages cite the provisions of the convention."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from services.portal.client.cases.violation_cases import Allegation, Finding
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
class Applied:
    """A provision in the version that applied. ``is_amended`` is true if it reads differently today."""

    citation: Citation
    is_amended: bool


@dataclass(frozen=True)
class Charge:
    """An allegation with the provision and the finding that apply to it."""

    allegation: Allegation
    provision: Applied
    finding: Finding | None


def citations_of(convention: Convention) -> dict[str, Citation]:
    """Return the citation of every provision, by id."""
    labels = full_labels(convention.provisions)
    version = convention.version.version
    return {p.id: Citation(p.id, version, labels[p.id], p.texts) for p in convention.provisions}


def provision_choices(convention: Convention) -> dict[str, str]:
    """Return the provisions that a form can offer, by id: each with its label and its first words."""
    labels = full_labels(convention.provisions)
    choices = {}
    for one in convention.provisions:
        if one.kind not in ("chapter", "section"):
            words = _("(repealed)") if one.is_repealed else localized(one.texts)
            start = shortened(words, 48 if words.isascii() else 21)
            choices[one.id] = f"{localized(labels[one.id])} {start}".strip()
    return choices


def full_labels(provisions: Sequence[Provision]) -> dict[str, Text]:
    """Return the printed number of each provision with those of its parents, or its first words if it has none."""
    is_english = not any(one.texts.zh for one in provisions)
    labels: dict[str, Text] = {}
    for one in provisions:
        zh, en = _both(Text(en=one.label.en) if is_english else one.label)
        if not zh:
            zh, en = (shortened(words.partition("\n")[0], 20) for words in _both(one.texts))
        if one.kind in ("item", "section") and one.parent in labels:
            parent_zh, parent_en = _both(labels[one.parent])
            zh = _below(parent_zh, zh, " " if is_english else "")
            en = _below(parent_en, en, " ")
        labels[one.id] = Text(zh=zh, en=en)
    return labels


def _below(parent: str, label: str, gap: str) -> str:
    """A number such as 2.1 already names its parent."""
    return label if re.search(r"\d\.\d", label) else f"{parent}{gap}{label}"


def _both(text: Text) -> tuple[str, str]:
    zh = text.zh or ""
    en = text.en or ""
    return zh or en, en or zh

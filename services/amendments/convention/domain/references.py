"""Cross-references between provisions. A text cites a provision if it contains the provision's printed label."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import (
    ConventionText,
    Numbering,
    ParsedProvisionId,
    Provision,
)


@dataclass(frozen=True, slots=True)
class Reference:
    """The provision ``source`` contains the label of the provision ``target``."""

    source: str
    target: str


def contains_label(wording: str, label: str) -> bool:
    """Check whether ``wording`` contains ``label``, other than as part of a longer one: 第九条之一, ``Article 90``."""
    if not label or label.casefold() not in wording.casefold():
        return False

    before = "(?<![0-9a-z])" if re.match("[0-9A-Za-z]", label) else ""
    after = r"(?![0-9]|[-.][0-9]|[a-z])" if re.match("[0-9A-Za-z]", label[-1]) else ""
    pattern = f"{before}{re.escape(label)}{after}(?!之[一二三四五六七八九十])"
    return re.search(pattern, wording, re.IGNORECASE) is not None


def labels_under_other_ids(text: ConventionText, other_ids: Mapping[str, str]) -> dict[str, str]:
    """Return the binding label that each provision in ``other_ids`` would have with its other id, by its present id."""
    numbering = Numbering(text.headings, text.binding)
    labels = {}
    for provision in text.provisions:
        if other_id := other_ids.get(provision.id):
            number = str(ParsedProvisionId.of(other_id).number)
            labels[provision.id] = numbering.next(replace(provision, id=other_id, number=number))
        else:
            numbering.next(provision)  # it may set the style of the later labels
    return labels


def references_to_repealed(before: ConventionText, after: ConventionText) -> list[Reference]:
    """Return the references in ``after`` to the provisions that were in force in ``before``, and are repealed."""
    labels = {
        provision.id: before.label(provision, before.binding)
        for provision in _newly_repealed(before, after)
    }
    return [
        Reference(provision.id, target)
        for provision in after.provisions
        for target, label in labels.items()
        if contains_label(provision.texts.get(after.binding) or "", label)
    ]


def _newly_repealed(before: ConventionText, after: ConventionText) -> Iterator[Provision]:
    """Yield the repealed provisions, except the items of one: a reference to an item also names its parent."""
    for provision in before.provisions:
        if provision.is_repealed or not after.get(provision.id).is_repealed:
            continue

        is_item = provision.kind is ProvisionKind.ITEM
        goes_with_parent = is_item and after.get(str(provision.parent)).is_repealed
        is_decimal = re.search(r"\d\.\d", before.label(provision, before.binding))
        if is_decimal or not goes_with_parent:
            yield provision

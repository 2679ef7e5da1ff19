"""Lays out the convention for the page on which an organization signs it."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from services.portal.client.membership.applications import ProvisionToSign
from services.portal.client.models import Text


@dataclass(frozen=True)
class Passage:
    """A provision up to its list of items, or the rest of it, which has no ``label``."""

    label: Text
    text: Text
    is_heading: bool = False
    is_item: bool = False
    is_translation_older: bool = False


def passages_of(provisions: Sequence[ProvisionToSign]) -> list[Passage]:
    """Return the provisions in force in reading order, with each list of items inside its provision."""
    by_parent: dict[str | None, list[ProvisionToSign]] = defaultdict(list)
    for provision in provisions:
        if not provision.is_repealed:
            by_parent[provision.parent if provision.kind == "item" else None].append(provision)

    def walk(provision: ProvisionToSign) -> Iterator[Passage]:
        if provision.id in by_parent:
            start, rest = provision.texts.around_items()
        else:
            start = provision.texts
            rest = Text()

        is_heading = provision.kind in ("chapter", "section", "annex")
        is_item = provision.kind == "item"
        yield Passage(
            label=provision.label,
            text=start,
            is_heading=is_heading,
            is_item=is_item,
            is_translation_older=provision.is_translation_older,
        )

        for list_item in by_parent.get(provision.id, ()):
            yield from walk(list_item)
        if rest.zh or rest.en:
            yield Passage(Text(), rest, is_item=is_item)

    return [passage for provision in by_parent[None] for passage in walk(provision)]

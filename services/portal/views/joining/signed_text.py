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
    items: dict[str | None, list[ProvisionToSign]] = defaultdict(list)
    for one in provisions:
        if not one.is_repealed:
            items[one.parent if one.kind == "item" else None].append(one)

    def walk(one: ProvisionToSign) -> Iterator[Passage]:
        start, rest = one.texts.around_items() if one.id in items else (one.texts, Text())
        is_heading = one.kind in ("chapter", "section", "annex")
        is_item = one.kind == "item"
        yield Passage(
            label=one.label,
            text=start,
            is_heading=is_heading,
            is_item=is_item,
            is_translation_older=one.is_translation_older,
        )
        for item in items.get(one.id, ()):
            yield from walk(item)
        if rest.zh or rest.en:
            yield Passage(Text(), rest, is_item=is_item)

    return [passage for one in items[None] for passage in walk(one)]

"""Arranges the provisions of the convention in reading order."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from services.portal.client.amendments.convention import AnnotatedProvision
from services.portal.client.models import Text


@dataclass(frozen=True)
class Block:
    """A provision with its items. ``start`` is its text before the items, and ``rest`` its text after them."""

    provision: AnnotatedProvision
    start: Text
    items: list["Block"]
    rest: Text


def blocks_of(provisions: Sequence[AnnotatedProvision], whole: Collection[str] = ()) -> list[Block]:
    """Nest each item in its provision. The provisions in ``whole`` keep all their text before their items."""
    items: dict[str | None, list[AnnotatedProvision]] = defaultdict(list)
    for one in provisions:
        items[one.parent if one.kind == "item" else None].append(one)

    def block(one: AnnotatedProvision) -> Block:
        own = [block(item) for item in items.get(one.id, ())]
        start, rest = (
            one.texts.around_items() if own and one.id not in whole else (one.texts, Text())
        )
        return Block(one, start, own, rest)

    return [block(one) for one in items[None]]

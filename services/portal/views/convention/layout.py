"""Arranges the provisions of the convention in reading order."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from services.portal.client.amendments.convention import AnnotatedProvision
from services.portal.client.models import Text


@dataclass(frozen=True)
class ProvisionBlock:
    """A provision with its items. ``start`` is its text before the items, and ``rest`` its text after them."""

    provision: AnnotatedProvision
    start: Text
    items: list[ProvisionBlock]
    rest: Text


def blocks_of(
    provisions: Sequence[AnnotatedProvision], whole: Collection[str] = ()
) -> list[ProvisionBlock]:
    """Nest each item in its provision. The provisions in ``whole`` keep all their text before their items."""
    items_by_parent: dict[str | None, list[AnnotatedProvision]] = defaultdict(list)
    for provision in provisions:
        parent = provision.parent if provision.kind == "item" else None
        items_by_parent[parent].append(provision)

    def block(provision: AnnotatedProvision) -> ProvisionBlock:
        items = [block(child) for child in items_by_parent.get(provision.id, ())]
        if items and provision.id not in whole:
            start, rest = provision.texts.around_items()
            return ProvisionBlock(provision, start=start, items=items, rest=rest)
        return ProvisionBlock(provision, start=provision.texts, items=items, rest=Text())

    return [block(provision) for provision in items_by_parent[None]]

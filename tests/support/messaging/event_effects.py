"""Compare published events with their effects on a consumer, to find lost, unexpected, duplicate and reordered
events.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Effect:
    """A record that a consumer handled an event. ``number`` is the event's position within its aggregate."""

    aggregate_id: str
    number: int


@dataclass(slots=True)
class EffectComparison:
    """The differences between the expected and the actual effects of published events."""

    lost: set[Effect] = field(default_factory=set)
    unexpected: set[Effect] = field(default_factory=set)
    doubled: set[Effect] = field(default_factory=set)
    out_of_order: list[Effect] = field(default_factory=list)

    @property
    def is_consistent(self) -> bool:
        """Whether each published event had exactly one effect, in order within its aggregate, and there were no other
        effects.
        """
        return not (self.lost or self.unexpected or self.doubled or self.out_of_order)


def compare_effects(expected: Iterable[Effect], effects: Iterable[Effect]) -> EffectComparison:
    """Compare the ``expected`` effects of published events with the actual ``effects``, given in the order they
    occurred.
    """
    wanted, verdict = set(expected), EffectComparison()
    seen: Counter[Effect] = Counter()
    last: dict[str, int] = defaultdict(int)
    for effect in effects:
        seen[effect] += 1
        if effect.number < last[effect.aggregate_id]:
            verdict.out_of_order.append(effect)
        last[effect.aggregate_id] = max(last[effect.aggregate_id], effect.number)
    verdict.lost = wanted - seen.keys()
    verdict.unexpected = seen.keys() - wanted
    verdict.doubled = {effect for effect, count in seen.items() if count > 1}
    return verdict

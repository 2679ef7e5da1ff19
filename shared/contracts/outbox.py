"""Base event for the lists with which a service notices that the broker has lost an event."""

from shared.contracts.base import Event, Value

LIST_PREFIX = "listed_for_"
"""The id of a consumer's lists is this prefix and the consumer's name."""


class ListedAggregate(Value):
    """An aggregate, and the sequence numbers of its listed events."""

    aggregate_id: str
    sequences: list[int]


class OutboxListed(Event):
    """The events that a service has published for one consumer since its last list. Only that consumer gets it."""

    name: str
    aggregates: list[ListedAggregate]


def addressee_of(aggregate_id: str) -> str | None:
    """Return the consumer whose lists form this aggregate, or None for any other aggregate."""
    return aggregate_id.removeprefix(LIST_PREFIX) if aggregate_id.startswith(LIST_PREFIX) else None

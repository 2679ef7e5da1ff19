"""Checks the databases of all services for lost events and undelivered webhooks."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Literal

from shared.contracts.cases import RegisterChangeRefused
from shared.contracts.catalog import CATALOG, bindings_of
from shared.messaging.bus import topic_matches

Rows = Callable[[str, str], set[str]]
"""A function that takes a database name and an SQL query, and returns each result row as a string."""

Pair = tuple[str, str]
"""The names of a publishing service and a consuming service."""

REPLAY_REQUESTED = ".replay.requested.v1"
"""Type suffix of replay requests, which are not counted: a service may miss one before it starts, but they are
repeated.
"""

_UNDELIVERED: Mapping[Literal["webhook", "message"], str] = {
    "webhook": "SELECT id FROM webhook_deliveries WHERE status <> 'delivered'",
    "message": "SELECT id FROM webhook_messages WHERE NOT is_expanded",
}


def subscribed_event_types() -> Mapping[Pair, Sequence[str]]:
    """Return the event types for each ``(publisher, consumer)`` pair, according to the event catalog."""
    types: dict[Pair, list[str]] = defaultdict(list)
    publishers = {t: e.publisher for t, e in CATALOG.items() if not t.endswith(REPLAY_REQUESTED)}
    for consumer in {name for entry in CATALOG.values() for name in entry.listeners}:
        bindings = bindings_of(consumer)
        for type, publisher in publishers.items():
            if any(topic_matches(binding, type) for binding in bindings):
                types[publisher, consumer].append(type)
    return types


def find_losses(rows: Rows) -> list[str]:
    """Return a message for each problem: unhandled events, handled events that were never published, undelivered
    webhooks.

    A publisher with no events for one of its consumers is also reported, because then nothing was tested.
    """
    return [*_lost_events(rows), *_lost_webhooks(rows)]


def delivery_summary(rows: Rows) -> str:
    """Return a one-line summary of the numbers of published events and webhook deliveries."""
    events = ", ".join(
        f"{len(_published_ids(rows, publisher, types))} of {publisher} by {consumer}"
        for (publisher, consumer), types in sorted(subscribed_event_types().items())
    )
    webhooks = len(rows("notifications", "SELECT id FROM webhook_deliveries"))
    return f"events published and handled: {events}; webhooks delivered: {webhooks}"


def _lost_events(rows: Rows) -> Iterator[str]:
    for (publisher, consumer), types in sorted(subscribed_event_types().items()):
        published = _published_ids(rows, publisher, types)
        handled = rows(
            consumer,
            f"SELECT event_id FROM incoming_events WHERE type IN ({_quoted(types)})"
            f" AND source = '{publisher}' AND status = 'done'",
        )
        if published - handled:
            yield f"{consumer} has not handled {len(published - handled)} events of {publisher}"
        if handled - published:
            yield f"{consumer} has handled {len(handled - published)} events that {publisher} did not publish"
        if not published and types != [RegisterChangeRefused.type]:  # published only after an error
            yield f"{publisher} has published no events for {consumer}"


def _published_ids(rows: Rows, publisher: str, types: Sequence[str]) -> set[str]:
    return rows(publisher, f"SELECT event_id FROM outgoing_events WHERE type IN ({_quoted(types)})")


def _lost_webhooks(rows: Rows) -> Iterator[str]:
    for kind, query in _UNDELIVERED.items():
        if left := rows("notifications", query):
            yield f"{len(left)} {kind}s have not been delivered"
    if not rows("notifications", "SELECT id FROM webhook_deliveries"):
        yield "there were no webhooks"


def _quoted(types: Sequence[str]) -> str:
    return ", ".join(f"'{type}'" for type in types)

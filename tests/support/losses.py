"""Checks the databases of all services for lost events and undelivered webhooks."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Literal

from shared.contracts.cases import RegisterChangeRefused
from shared.contracts.catalog import CATALOG, bindings_of
from shared.messaging.bus import topic_matches

Rows = Callable[[str, str], set[str]]
"""Runs a query in a service's database. Arguments: database, SQL. Returns each row as a string."""

Pair = tuple[str, str]
"""A publisher and a consumer."""

REPLAY_REQUESTED = ".replay.requested.v1"
"""These events are not counted. A service that has not started yet may miss one, but they are repeated."""

_UNDELIVERED: Mapping[Literal["webhook", "message"], str] = {
    "webhook": "SELECT id FROM webhook_deliveries WHERE status <> 'delivered'",
    "message": "SELECT id FROM webhook_messages WHERE NOT is_expanded",
}


def heard() -> Mapping[Pair, Sequence[str]]:
    """The event types that each consumer gets from each publisher, according to the catalogue."""
    types: dict[Pair, list[str]] = defaultdict(list)
    publishers = {t: e.publisher for t, e in CATALOG.items() if not t.endswith(REPLAY_REQUESTED)}
    for listener in {name for entry in CATALOG.values() for name in entry.listeners}:
        bindings = bindings_of(listener)
        for type, publisher in publishers.items():
            if any(topic_matches(binding, type) for binding in bindings):
                types[publisher, listener].append(type)
    return types


def losses(rows: Rows) -> list[str]:
    """One line per problem: events that were not handled or never published, and webhooks that were not delivered.

    It is also a problem if a publisher has no events for one of its consumers, because then nothing was tested.
    """
    return [*_lost_events(rows), *_lost_webhooks(rows)]


def counted(rows: Rows) -> str:
    """One line with the numbers of events and webhooks."""
    events = ", ".join(
        f"{len(_announced(rows, publisher, types))} of {publisher} by {listener}"
        for (publisher, listener), types in sorted(heard().items())
    )
    webhooks = len(rows("notifications", "SELECT id FROM webhook_deliveries"))
    return f"events published and handled: {events}; webhooks delivered: {webhooks}"


def _lost_events(rows: Rows) -> Iterator[str]:
    for (publisher, listener), types in sorted(heard().items()):
        announced = _announced(rows, publisher, types)
        handled = rows(
            listener,
            f"SELECT event_id FROM incoming_events WHERE type IN ({_quoted(types)})"
            f" AND source = '{publisher}' AND status = 'done'",
        )
        if announced - handled:
            yield f"{listener} has not handled {len(announced - handled)} events of {publisher}"
        if handled - announced:
            yield f"{listener} has handled {len(handled - announced)} events that {publisher} did not publish"
        if not announced and types != [RegisterChangeRefused.type]:  # only after an error
            yield f"{publisher} has published no events for {listener}"


def _announced(rows: Rows, publisher: str, types: Sequence[str]) -> set[str]:
    return rows(publisher, f"SELECT event_id FROM outgoing_events WHERE type IN ({_quoted(types)})")


def _lost_webhooks(rows: Rows) -> Iterator[str]:
    for kind, query in _UNDELIVERED.items():
        if left := rows("notifications", query):
            yield f"{len(left)} {kind}s have not been delivered"
    if not rows("notifications", "SELECT id FROM webhook_deliveries"):
        yield "there were no webhooks"


def _quoted(types: Sequence[str]) -> str:
    return ", ".join(f"'{type}'" for type in types)

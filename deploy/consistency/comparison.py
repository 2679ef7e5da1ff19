"""Compares what a service has published with what a consumer has received. This module does no I/O."""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from shared.contracts.catalog import CATALOG, is_bookkeeping, is_later_subscription, is_sent_to
from shared.contracts.outbox import addressee_of

_OFFICER_PREFIX = "ofc_"
"""An officer's changes and 2FA reports share one sequence, but have different consumers."""


class SentEvent(NamedTuple):
    id: str
    type: str
    is_retained: bool
    recorded_at: datetime
    published_at: datetime | None


@dataclass(slots=True)
class SentAggregate:
    """An aggregate at its publisher. ``last`` never expires, unlike the ``events``, which are keyed by sequence."""

    last: int = 0
    events: dict[int, SentEvent] = field(default_factory=dict)


@dataclass(slots=True)
class ReceivedAggregate:
    """An aggregate at a consumer. ``handled`` never expires, unlike the ``event_ids``, which are keyed by sequence.

    ``requested`` has the sequence numbers that a list has shown to be missing.
    """

    handled: int = 0
    event_ids: dict[int, str] = field(default_factory=dict)
    requested: set[int] = field(default_factory=set)


Outbox = dict[str, SentAggregate]


@dataclass
class Inbox:
    """A consumer's aggregates, by publisher and id.

    ``since`` is when its oldest stored event arrived, and ``since_by_type`` has that time for each type.
    """

    consumer: str
    since: datetime | None
    aggregates: dict[str, dict[str, ReceivedAggregate]] = field(
        default_factory=lambda: defaultdict(lambda: defaultdict(ReceivedAggregate))
    )
    since_by_type: dict[str, datetime] = field(default_factory=dict)


@dataclass(frozen=True)
class Difference:
    """How a consumer's copy of one aggregate differs from the publisher's. All numbers are sequence numbers.

    - ``lost``: the consumer has had these events, but the publisher no longer has them.
    - ``missing``: the consumer lacks these events, and they can be sent again.
    - ``expired``: the consumer lacks these events, and they are too old to be sent again.
    """

    consumer: str
    publisher: str
    aggregate_id: str
    lost: list[int]
    missing: dict[int, SentEvent]
    expired: list[int]


def compare(
    inbox: Inbox, publisher: str, outbox: Outbox, awaited_types: Collection[str] = ()
) -> list[Difference]:
    """Compare the events that a service received with those that ``publisher`` sent, and return the differences by
    aggregate. Events of ``awaited_types`` are being fetched again, so they do not count as missing.

    Read the inbox first, or a new event would look lost. A ``missing`` event may still be on its way.
    """
    received_aggregates = inbox.aggregates[publisher]
    differences = []
    for aggregate_id in sorted(outbox.keys() | received_aggregates.keys()):
        sent = outbox.get(aggregate_id) or SentAggregate()
        received = received_aggregates.get(aggregate_id) or ReceivedAggregate()

        # Lost: only the consumer has the event. Missing: only the publisher has it. Expired: it is too old to resend.
        lost = _lost(sent, received)
        expired = _expired(aggregate_id, sent, received)
        missing = {
            number: event
            for number, event in sent.events.items()
            # The publisher may have reused a lost event's number for a new event.
            if (number in lost or _is_missing(number, event, received, inbox))
            and is_sent_to(inbox.consumer, event.type, aggregate_id)
            and event.type not in awaited_types
        }

        if lost or missing or expired:
            difference = Difference(
                consumer=inbox.consumer,
                publisher=publisher,
                aggregate_id=aggregate_id,
                lost=lost,
                missing=missing,
                expired=expired,
            )
            differences.append(difference)
    return differences


def _lost(sent: SentAggregate, received: ReceivedAggregate) -> list[int]:
    """Return the sequence numbers of events that the consumer has had, but the publisher no longer has."""
    lost = set(range(sent.last + 1, received.handled + 1))
    for number, event_id in received.event_ids.items():
        is_replaced = number in sent.events and sent.events[number].id != event_id
        if is_replaced or number > sent.last:
            lost.add(number)
    return sorted(lost)


def _is_missing(number: int, event: SentEvent, received: ReceivedAggregate, inbox: Inbox) -> bool:
    """Check whether the consumer should have received a published event, but has not."""
    if number in received.event_ids or event.published_at is None or is_bookkeeping(event.type):
        return False
    if number in received.requested:
        return True
    if not _was_subscribed(inbox, event):
        return False
    if event.is_retained or inbox.since is None:
        return number > received.handled

    # An inbox keeps these events longer than the outbox does, so this also finds one that a replay has skipped. A
    # service that was enabled later is not owed the earlier ones.
    return event.recorded_at > inbox.since


def _was_subscribed(inbox: Inbox, event: SentEvent) -> bool:
    """Check whether a consumer is owed an event, although an earlier release may not have sent it that type.

    The first event of the type that arrived shows that the installation had been upgraded. A type that the consumer only
    gets to avoid gaps is never owed: it has no effect, and stored data has stretches without it.
    """
    if not is_later_subscription(inbox.consumer, event.type):
        return True

    is_handled = event.type in CATALOG and inbox.consumer in CATALOG[event.type].listeners
    first_at = inbox.since_by_type.get(event.type)
    return is_handled and first_at is not None and event.recorded_at > first_at


def _expired(aggregate_id: str, sent: SentAggregate, received: ReceivedAggregate) -> list[int]:
    """Return the sequence numbers of events that the consumer lacks, and that are too old to be sent again.

    The type of an expired event is unknown. So it counts only if the consumer is known to be a subscriber.
    """
    owed = {number for number in received.requested if number <= sent.last}
    is_exempt = aggregate_id.startswith(_OFFICER_PREFIX) or addressee_of(aggregate_id)
    if received.handled and not is_exempt:
        owed.update(range(received.handled + 1, sent.last + 1))
    return sorted(owed - sent.events.keys() - received.event_ids.keys())

"""Makes a consumer's database agree with its publishers again. The services must be stopped."""

import json
from collections.abc import Collection, Sequence
from typing import cast

from deploy.consistency.comparison import Difference
from deploy.consistency.survey import REGISTER, ROSTER_TYPES, Databases, Survey
from shared.contracts.base import SEQUENCE_DIGITS, Envelope, RegisterChange
from shared.contracts.catalog import CATALOG, is_sent_to
from shared.contracts.membership_officers import OfficerChanged
from shared.db.database import Database
from shared.db.event_tables import LOST_SOURCE
from shared.db.transaction import Transaction
from shared.messaging.ingestor import SEQUENCE_TAKEN, store_messages
from shared.stores.officers.officers import save_officer_copy
from shared.stores.roster.changes import replace_roster


async def repair_consumer(consumer: str, databases: Databases, survey: Survey) -> None:
    """Bring a service's database back in line with the publishers of its events, in one transaction.

    Events that their publisher no longer has (``lost``) are discarded, and the affected copies of officers and of the
    member register (the roster) are rebuilt. Events that the service lacks are queued for its next start.
    """
    differences = [
        difference for difference in survey.differences if difference.consumer == consumer
    ]
    if not differences and consumer not in survey.wrong_rosters:
        return

    async with databases[consumer].begin() as tx:
        lost_events = []
        for difference in differences:
            lost_events += await _repair_aggregate(tx, databases[difference.publisher], difference)
        await _clear_poison(tx, [difference for difference in differences if difference.lost])
        await tx.run(
            "DELETE FROM missing_events WHERE source = ANY (CAST(:names AS text[]))",
            names=list(databases),
        )

        officer_ids = {
            event.partitionkey for event in lost_events if event.type == OfficerChanged.type
        }
        for officer_id in officer_ids:
            await _rebuild_officer(tx, databases[REGISTER], officer_id, consumer)

        lost_versions = [
            event.data["register_version"] for event in lost_events if event.type in ROSTER_TYPES
        ]
        if lost_versions or consumer in survey.wrong_rosters:
            await _rebuild_roster(tx, databases[REGISTER], lost_versions)


async def _repair_aggregate(
    tx: Transaction, publisher: Database, difference: Difference
) -> list[Envelope]:
    """Repair a consumer's inbox for one aggregate. Discard and return the events that the publisher no longer has.

    Events that the consumer lacks are queued (``missing``), or skipped if they are too old to resend (``expired``).
    """
    lost = await _discard_lost_events(tx, difference) if difference.lost else []

    if difference.expired:
        await tx.run(
            "UPDATE incoming_aggregates SET handled = greatest(handled, :last) WHERE source = :source AND aggregate_id = :id",
            source=difference.publisher,
            id=difference.aggregate_id,
            last=max(difference.expired),
        )

    if difference.missing:
        events = await _events_for(difference.consumer, publisher, difference.aggregate_id)
        await store_messages(
            tx, [event.to_json() for event in events if int(event.sequence) in difference.missing]
        )
    return lost


async def _discard_lost_events(tx: Transaction, difference: Difference) -> list[Envelope]:
    """Discard and return the received events that their publisher no longer has, freeing their sequence numbers.

    They stay in the inbox, where erasure and retention find them.
    """
    rows = await tx.rows(
        """
        UPDATE incoming_events
        SET source = :lost_source, aggregate_id = event_id, status = 'discarded', last_error = 'lost_by_publisher',
            handled_at = coalesce(handled_at, clock_timestamp())
        WHERE source = :source AND aggregate_id = :id AND sequence = ANY (CAST(:lost AS integer[]))
        RETURNING body
        """,
        lost_source=LOST_SOURCE,
        source=difference.publisher,
        id=difference.aggregate_id,
        lost=difference.lost,
    )

    # The publisher may have gone on beyond the lost numbers. Those events stay handled.
    await tx.run(
        """
        UPDATE incoming_aggregates AS a SET handled = least(handled, greatest(:shared, (
            SELECT max(sequence) FROM incoming_events AS e
            WHERE e.source = a.source AND e.aggregate_id = a.aggregate_id AND e.sequence <= a.handled)))
        WHERE source = :source AND aggregate_id = :id
        """,
        source=difference.publisher,
        id=difference.aggregate_id,
        shared=min(difference.lost) - 1,
    )
    return [Envelope.model_validate_json(row.body) for row in rows]


async def _events_for(consumer: str, publisher: Database, aggregate_id: str) -> list[Envelope]:
    """Return the events of an aggregate that ``consumer`` subscribes to.

    As in a replay, ``follows`` names the previous returned event, so that the omitted ones leave no gap.
    """
    async with publisher.read() as db:
        rows = await db.rows(
            "SELECT type, body FROM outgoing_events WHERE aggregate_id = :id ORDER BY sequence",
            id=aggregate_id,
        )

    events = []
    previous = "0" * SEQUENCE_DIGITS
    for row in rows:
        if is_sent_to(consumer, row.type, aggregate_id):
            event = Envelope.model_validate_json(row.body)
            events.append(event.model_copy(update={"follows": previous}))
            previous = event.sequence
    return events


async def _clear_poison(tx: Transaction, forked: Sequence[Difference]) -> None:
    """Delete the messages that were refused because a lost event had their sequence number."""
    aggregates = {(f"/{difference.publisher}", difference.aggregate_id) for difference in forked}
    messages = await tx.rows(
        "SELECT sha256, body FROM poison_messages WHERE reason = :reason", reason=SEQUENCE_TAKEN
    )

    for message in messages:
        event = json.loads(message.body)
        if (event["source"], event["partitionkey"]) in aggregates:
            await tx.run("DELETE FROM poison_messages WHERE sha256 = :id", id=message.sha256)


async def _rebuild_officer(
    tx: Transaction, register: Database, officer_id: str, consumer: str
) -> None:
    """Rebuild the consumer's copy of an officer from the handled events that the ``register`` still has.

    A copy that is ahead of the register would ignore a change when it is entered again.
    """
    await tx.run(
        """
        WITH officer AS (DELETE FROM officers WHERE id = :id RETURNING subject)
        DELETE FROM officer_appointments WHERE subject IN (SELECT subject FROM officer)
        """,
        id=officer_id,
    )
    handled = await tx.value(
        "SELECT handled FROM incoming_aggregates WHERE source = :source AND aggregate_id = :id",
        source=REGISTER,
        id=officer_id,
    )

    for event in await _events_for(consumer, register, officer_id):
        if event.type == OfficerChanged.type and int(event.sequence) <= handled:
            tx.event_time = event.time
            await save_officer_copy(tx, OfficerChanged.model_validate(event.data))


async def _rebuild_roster(
    tx: Transaction, register: Database, lost_versions: Collection[int]
) -> None:
    """Rebuild a service's copy of the member register up to the last version that both share, and queue later changes.

    The service may have taken those for duplicates, so they are handled again. ``lost_versions`` are versions that the
    service received, but that the register no longer has.
    """
    # `reached` is the roster's highest version, and `differs_from` the first that arrived with two contents.
    trusted_version = (
        await tx.value("SELECT least(reached, differs_from - 1) FROM roster_state") or 0
    )
    last_shared_version = min([trusted_version, *(version - 1 for version in lost_versions)])

    async with register.read() as db:
        rows = await db.rows(
            "SELECT body FROM outgoing_events WHERE type = ANY (CAST(:types AS text[]))",
            types=ROSTER_TYPES,
        )
    events = [Envelope.model_validate_json(row.body) for row in rows]
    earlier = [event for event in events if event.data["register_version"] <= last_shared_version]
    later = [event for event in events if event.data["register_version"] > last_shared_version]

    changes = [CATALOG[event.type].event.model_validate(event.data) for event in earlier]
    await replace_roster(tx, cast("list[RegisterChange]", changes))

    await tx.run(
        "DELETE FROM incoming_events WHERE source = :source AND event_id = ANY (CAST(:ids AS text[])) AND status <> 'pending'",
        source=REGISTER,
        ids=[event.id for event in later],
    )
    await store_messages(tx, [event.to_json() for event in later])

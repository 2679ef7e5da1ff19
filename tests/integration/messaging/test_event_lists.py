"""Lists of published events let a consumer notice and request what the broker has lost."""

import asyncio
import json
from dataclasses import replace
from datetime import timedelta

import aio_pika
import pytest

from deploy.trial.suite import build_services
from shared.contracts.cases import CasesReplayRequested
from shared.contracts.catalog import published_examples
from shared.contracts.membership import BulletinPublished
from shared.contracts.membership_officers import OfficerChanged
from shared.kernel.ids import new_id
from shared.messaging.event_lists import MAX_EVENTS_PER_LIST, list_handlers, send_lists
from shared.messaging.handler import EventDispatcher
from shared.messaging.ingestor import Ingestor
from shared.messaging.rabbit import RabbitBus, declare_topology, queue_name
from shared.messaging.replay import replay_events
from shared.settings import SERVICE_NAMES
from tests.support.deployment.topologies import clone_databases
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.events import a_numbered_event
from tests.support.notifications.notice_events import example_event
from tests.support.postgres import read_value
from tests.support.suite import SUITE, running

MINUTE = timedelta(minutes=1)


async def publish(database, *events):
    async with database.begin() as tx:
        envelopes = await tx.publish(*events)
        await tx.run("UPDATE outgoing_events SET published_at = now() WHERE published_at IS NULL")
    return envelopes


async def lists_after(database, minutes):
    """Let time pass, run the timer, and return the messages that it sends."""
    async with database.begin() as tx:
        await tx.run(
            "UPDATE outgoing_events SET recorded_at = recorded_at - CAST(:span AS interval),"
            " published_at = published_at - CAST(:span AS interval)",
            span=minutes * MINUTE,
        )
        await send_lists(tx, "membership", SERVICE_NAMES, MINUTE)
        return await tx.rows("DELETE FROM outgoing_replays RETURNING asker, body")


async def test_a_list_goes_out_at_most_once_a_minute_and_is_repeated_after_five(new_database):
    database = await new_database()
    await publish(database, a_numbered_event("bul_1", 1))
    (first,) = await lists_after(database, 0)
    assert first.asker == "notifications"

    await publish(database, a_numbered_event("bul_1", 2))
    assert await lists_after(database, 0) == []
    (second,) = await lists_after(database, 1)
    assert json.loads(second.body)["data"]["aggregates"] == [
        {"aggregate_id": "bul_1", "sequences": [2]}
    ]

    assert await lists_after(database, 4) == []
    assert await lists_after(database, 1) == [second]


async def test_an_event_that_its_consumer_may_have_forgotten_is_not_listed(new_database):
    database = await new_database()
    await publish(database, a_numbered_event("bul_1", 1))
    assert await lists_after(database, 91 * 24 * 60) == []


async def test_the_longest_lists_show_every_missing_event_even_if_a_replay_has_skipped_it(
    new_database,
):
    publisher, consumer = await new_database(), await new_database()
    _, second = await publish(publisher, a_numbered_event("bul_1", 1), a_numbered_event("bul_1", 2))
    await publish(publisher, *(a_numbered_event(f"{n:064}", 1) for n in range(MAX_EVENTS_PER_LIST)))

    ingestor = Ingestor(consumer, EventDispatcher(consumer, list_handlers("notifications")))
    await ingestor.deliver([second.model_copy(update={"follows": "0" * 12}).to_json()])
    await ingestor.store_and_handle([row.body.encode() for row in await lists_after(publisher, 0)])

    assert (
        await read_value(consumer, "SELECT count(*) FROM missing_events") == MAX_EVENTS_PER_LIST + 1
    )


async def test_a_replay_skips_what_the_asker_does_not_subscribe_to_and_leaves_no_gap(new_database):
    """Cases gets neither a bulletin event of the same aggregate, nor the lists for another consumer."""
    database = await new_database()
    changed = OfficerChanged(**published_examples()[OfficerChanged.type]["data"])
    unsubscribed = example_event(BulletinPublished).model_copy(
        update={BulletinPublished.about: changed.officer_id}
    )
    await publish(database, unsubscribed, changed)
    await lists_after(database, 0)

    async with database.begin() as tx:
        for missing in (changed.officer_id, "listed_for_notifications"):
            request = CasesReplayRequested(
                replay_id=new_id("rpl"), publisher="membership", asker="cases", missing=missing
            )
            await replay_events(tx, request)
        (replayed,) = await tx.rows("SELECT type, body FROM outgoing_replays")

    assert replayed.type == OfficerChanged.type
    assert int(json.loads(replayed.body)["follows"]) == 0, (
        "the asker must not wait for the skipped event"
    )


@pytest.mark.slow
async def test_a_purged_queue_heals_with_each_effect_once(postgres, rabbit):
    await asyncio.to_thread(clone_databases, postgres)
    await fresh_topology(rabbit.url, SERVICE_NAMES)
    await declare_topology(rabbit.url, SERVICE_NAMES, bound=SERVICE_NAMES)
    hasty = {
        service.name: replace(service, replay_delay=timedelta(seconds=0.4))
        for service in build_services(postgres.server, SUITE, None)
    }

    bus = RabbitBus(rabbit.url)
    async with running(hasty["membership"], bus) as publisher:
        all_are_sent = """
            SELECT bool_and(is_listed) AND NOT EXISTS (SELECT FROM outgoing_replays) FROM outgoing_events
        """
        for number in (1, 2):  # two lists, of which only the newest is repeated
            async with publisher.database.begin() as tx:
                await tx.publish(a_numbered_event(new_id("bul"), number))
            await eventually(lambda: read_value(publisher.database, all_are_sent))

        async with await aio_pika.connect(rabbit.url) as connection:
            queue = await (await connection.channel()).get_queue(queue_name("notifications"))
            assert (await queue.purge()).message_count >= 4, "both events and both lists are lost"

        async with running(hasty["notifications"], bus) as consumer:
            has_both_notices_once = """
                SELECT count(*) = 2 AND NOT EXISTS (SELECT FROM missing_events)
                FROM notices WHERE kind = 'membership.bulletin.published.v1'
            """
            await eventually(lambda: read_value(consumer.database, has_both_notices_once))
    await bus.close()

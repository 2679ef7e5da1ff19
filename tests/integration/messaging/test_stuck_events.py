"""Operators list events that are stuck, and retry or discard them."""

import asyncio
from collections.abc import AsyncIterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime

import pytest
from pydantic import SecretStr
from sqlalchemy import select, text

from deploy.demo.caller import Caller
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared import logs
from shared.contracts.amendments import RollRequested
from shared.contracts.base import envelope
from shared.db.event_tables import incoming_events
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.errors import Conflict
from shared.kernel.ids import new_id
from shared.messaging.handler import EventDispatcher, each
from shared.messaging.ingestor import Ingestor
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from tests.support.messaging.events import add_poison_message, an_event
from tests.support.postgres import TestPostgres
from tests.support.suite import SUITE, RunningApp, running

POISON_MESSAGES = "/operations/membership/poison-messages"


@pytest.fixture
async def app(postgres: TestPostgres) -> AsyncIterator[RunningApp]:
    url = await asyncio.to_thread(postgres.new_database)
    service = replace(
        membership(MembershipSettings(database_url=SecretStr(url)), SUITE),
        timers=(),
        gauges={},
        pending_event=None,
    )
    async with running(service, MemoryBus(), parts=[ServicePart.API]) as app:
        yield app


class Listener:
    """A consumer of fake events that rejects them while ``refuses`` is true."""

    def __init__(self, app: RunningApp) -> None:
        self._app = app
        self.refuses = True
        self.origins: list[str | None] = []
        self._handler = EventDispatcher(app.database, {RollRequested: [each(self._handle)]})
        self._ingestor = Ingestor(app.database, self._handler)

    async def _handle(self, _tx: Transaction, _event: RollRequested) -> None:
        if self.refuses:
            raise Conflict
        self.origins.append(logs.request_id.get())

    async def receive(self, aggregate: str, sequence: int) -> str:
        async with self._app.database.begin() as tx:
            event = envelope(
                an_event(aggregate),
                id=new_id("evt"),
                sequence=sequence,
                time=tx.now,
                requestid="req-7",
            )
        await self._ingestor.ingest([event.to_json()])
        return event.id

    async def handle(self) -> None:
        while await self._handler.handle_waiting():
            pass


async def assert_the_refusal_is_listed_and_counted_without_the_content(
    operator: Caller, event_id: str
) -> None:
    page = await operator.get(
        "/operations/membership/incoming-events", params={"status": "refused"}
    )
    assert [(e["id"], e["last_error"]) for e in page["items"]] == [(event_id, "conflict")]
    assert "data" not in page["items"][0]

    state = await operator.get("/operations/membership/gauges")
    assert state["gauges"]["incoming_refused"] == 1


async def test_refused_event_is_shown_to_the_operator_and_retried_with_its_request_id(
    app: RunningApp,
) -> None:
    operator, listener = app.as_("operator", Role.OPERATOR), Listener(app)
    event_id = await listener.receive("app_1", 1)
    await listener.handle()
    await assert_the_refusal_is_listed_and_counted_without_the_content(operator, event_id)

    listener.refuses = False
    await operator.post(f"/operations/membership/incoming-events/{event_id}/retry")
    await listener.handle()

    assert listener.origins == ["req-7"], "the request ID that the event carries"
    assert await _status(app, event_id) == "done"


async def test_discarding_a_dead_event_unblocks_its_aggregate(app: RunningApp) -> None:
    operator, listener = app.as_("operator", Role.OPERATOR), Listener(app)
    dead = await listener.receive("app_1", 1)
    async with app.database.begin() as tx:
        await tx.run(text("UPDATE incoming_events SET status = 'dead'"))
    listener.refuses = False
    next_event = await listener.receive("app_1", 2)
    await listener.handle()
    assert await _status(app, next_event) == "pending"
    await operator.post(f"/operations/membership/incoming-events/{dead}/discarding")
    await listener.handle()
    assert (await _status(app, dead), await _status(app, next_event)) == ("discarded", "done")


async def simulate_failures_with_the_next_attempt_in_an_hour(app: RunningApp) -> None:
    async with app.database.begin() as tx:
        await tx.run("""
            UPDATE incoming_events
            SET attempts = 6, last_error = 'LookupError', next_attempt_at = now() + interval '1 hour'
            """)


async def test_a_failed_event_can_be_retried_before_its_next_attempt(app: RunningApp) -> None:
    """Otherwise the event could wait for an hour after the cause of its failure was fixed."""
    operator, listener = app.as_("operator", Role.OPERATOR), Listener(app)
    event_id = await listener.receive("app_1", 1)
    await simulate_failures_with_the_next_attempt_in_an_hour(app)

    listener.refuses = False
    await listener.handle()
    assert await _status(app, event_id) == "pending"

    await operator.post(f"/operations/membership/incoming-events/{event_id}/retry")
    await listener.handle()
    assert await _status(app, event_id) == "done"


async def test_handled_event_can_be_neither_retried_nor_discarded(app: RunningApp) -> None:
    operator, listener = app.as_("operator", Role.OPERATOR), Listener(app)
    listener.refuses = False
    event_id = await listener.receive("app_1", 1)
    await listener.handle()
    path = f"/operations/membership/incoming-events/{event_id}"
    await operator.post(f"{path}/retry", expect=404)
    await operator.post(f"{path}/discarding", expect=404)
    assert await _status(app, event_id) == "done"


async def test_unpublished_events_are_listed(app: RunningApp) -> None:
    operator = app.as_("operator", Role.OPERATOR)
    async with app.database.begin() as tx:
        await tx.publish(an_event("app_9"))
    page = await operator.get("/operations/membership/outgoing-events")
    assert [(e["aggregate_id"], e["sequence"]) for e in page["items"]] == [("app_9", 1)]


@dataclass
class PoisonMessages:
    """The ids of three poison messages, and of the event in the valid one."""

    valid: str
    unusable: list[str]
    event_id: str


@pytest.fixture
async def poison(app: RunningApp) -> PoisonMessages:
    event = envelope(
        an_event("app_1"), id=new_id("evt"), sequence=1, time=datetime(2026, 3, 10, tzinfo=UTC)
    )
    unstorable = event.model_copy(update={"id": new_id("evt"), "sequence": "9" * 12})
    async with app.database.begin() as tx:
        valid, *unusable = [
            await add_poison_message(tx, body)
            for body in (event.to_json(), b"no event", unstorable.to_json())
        ]
    return PoisonMessages(valid, unusable, event.id)


async def test_poison_messages_are_listed_with_their_reason_until_they_are_resolved(
    app: RunningApp, poison: PoisonMessages
) -> None:
    operator = app.as_("operator", Role.OPERATOR)
    page = await operator.get(POISON_MESSAGES)
    assert {listed["id"] for listed in page["items"]} == {poison.valid, *poison.unusable}
    assert page["items"][0]["reason"] == "it crashed a process"

    await operator.post(f"{POISON_MESSAGES}/{poison.valid}/retry")
    for message in poison.unusable:
        await operator.post(f"{POISON_MESSAGES}/{message}/discarding")

    assert (await operator.get(POISON_MESSAGES))["items"] == []


@pytest.mark.slow
async def test_retrying_a_valid_poison_message_handles_its_event(
    app: RunningApp, poison: PoisonMessages
) -> None:
    operator, listener = app.as_("operator", Role.OPERATOR), Listener(app)
    listener.refuses = False

    retried = await operator.post(f"{POISON_MESSAGES}/{poison.valid}/retry")
    await listener.handle()

    assert retried["status"] == "retried"
    assert await _status(app, poison.event_id) == "done"


@pytest.mark.slow
async def test_an_unusable_poison_message_stays_after_a_retry_until_it_is_discarded(
    app: RunningApp, poison: PoisonMessages
) -> None:
    operator = app.as_("operator", Role.OPERATOR)

    for message in poison.unusable:
        assert (await operator.post(f"{POISON_MESSAGES}/{message}/retry"))["status"] == "put_aside"
        assert (await operator.post(f"{POISON_MESSAGES}/{message}/discarding"))[
            "status"
        ] == "discarded"

    page = await operator.get(POISON_MESSAGES)
    assert [listed["id"] for listed in page["items"]] == [poison.valid]


@pytest.mark.slow
async def test_a_poison_message_can_be_discarded_only_once(
    app: RunningApp, poison: PoisonMessages
) -> None:
    operator = app.as_("operator", Role.OPERATOR)

    for message in poison.unusable:
        await operator.post(f"{POISON_MESSAGES}/{message}/discarding")
        await operator.post(f"{POISON_MESSAGES}/{message}/discarding", expect=404)


async def _status(app: RunningApp, event_id: str) -> str:
    async with app.database.begin() as tx:
        status = await tx.value(
            select(incoming_events.c.status).where(incoming_events.c.event_id == event_id)
        )
    return str(status)

"""The four services and the pages in one process, without background tasks. The caller moves events and runs timers."""

import asyncio
import json
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from datetime import datetime
from typing import Any

import asyncpg
import httpx

from deploy.sign_in_provider import create_sign_in
from deploy.trial.suite import SERVICES, build_services
from deploy.whole.host import ServiceDispatcher
from services.portal.app import portal_routes
from services.portal.web.site import Site
from shared.contracts.catalog import is_sent_to
from shared.http.app_state import service_state
from shared.messaging.bus import BusMessage, PublishResult
from shared.messaging.handler import EventDispatcher
from shared.messaging.ingestor import Ingestor
from shared.messaging.relay import Relay
from shared.service.app import create_app
from shared.service.background import ServicePart
from shared.service.declaration import Service
from shared.timers import LONG_AGO
from tests.support.deployment.topologies import clone_databases
from tests.support.postgres import ZONE, TestPostgres, raw_connection
from tests.support.reused_databases import reset_script
from tests.support.suite import SUITE, issuer


class Row(asyncpg.Record):
    """A database row whose columns are attributes."""

    def __getattr__(self, name: str) -> Any:
        return self[name]


class QueueBus:
    """A bus that only collects each consumer's messages."""

    has_queues = False

    def __init__(self) -> None:
        self.queues: dict[str, list[bytes]] = {name: [] for name in SERVICES}

    async def ready(self) -> None:
        pass

    async def publish(self, messages: Sequence[BusMessage]) -> list[PublishResult]:
        for message in messages:
            subscribers = [name for name in SERVICES if is_sent_to(name, message.routing_key, "")]
            for name in [message.to] if message.to else subscribers:
                self.queues[name].append(message.body)
        return [PublishResult.ACCEPTED] * len(messages)


class DrivenService:
    """One service, with a separate connection through which the checks read its tables."""

    def __init__(
        self, service: Service, bus: QueueBus, connection: asyncpg.Connection, reset: str
    ) -> None:
        self.app = create_app(service, bus, parts=[ServicePart.API], tokens=issuer.verifier())
        self.database = service_state(self.app).database
        self._connection = connection
        self._reset = reset
        self._timers = service.procedure_timers()
        self._relay = Relay(self.database, bus, has_consumer=lambda _type: True)
        self._dispatcher = EventDispatcher(self.database, service.all_handlers())
        self._ingestor = Ingestor(self.database, self._dispatcher)

    async def rows(self, query: str, *values: Any) -> list[Row]:
        return await self._connection.fetch(query, *values, record_class=Row)

    async def reset(self) -> None:
        await self._connection.execute(self._reset)

    async def publish(self) -> None:
        while await self.rows("SELECT FROM outgoing_events WHERE published_at IS NULL LIMIT 1"):
            assert await self._relay.publish_waiting(), "the outbox is stuck"

    async def consume(self, bodies: Sequence[bytes]) -> None:
        """Handle the messages. An event that waits for a retry is tried again at once."""
        await self._ingestor.store_and_handle(bodies)
        retry = "UPDATE incoming_events SET next_attempt_at = now() WHERE status = 'pending' RETURNING 1"
        while await self.rows(retry) and await self._dispatcher.handle_waiting():
            pass

    async def run_due_timers(self) -> int:
        """Run the timers that say that they are due, and return the number of items that they processed."""
        async with self.database.begin() as tx:
            now = tx.now
            tx.now = LONG_AGO  # makes next_due include overdue items
            times = [(timer, await timer.next_due(tx)) for timer in self._timers if timer.next_due]
        return sum([await timer.run(self.database) for timer, at in times if at and at <= now])

    async def run_periodic_timers(self) -> None:
        for timer in self._timers:
            if timer.next_due is None:
                await timer.run(self.database)


class Stack:
    """All services behind one HTTP client. ``held`` is a service and its ``inbox`` or ``outbox``, which stands still."""

    def __init__(self, services: dict[str, DrivenService], bus: QueueBus) -> None:
        self.services = services
        self.held: tuple[str, str] | None = None
        self._bus = bus
        self.http = httpx.AsyncClient(
            transport=httpx.ASGITransport(self._serve, raise_app_exceptions=False),
            base_url=SUITE.public_url,
            headers={"Accept-Encoding": "identity"},
        )
        sign_in = create_sign_in(SUITE, self.http, self.http, is_own=True)
        self._site = Site(self.http, SUITE.public_url, ZONE, sign_in)
        self._host = ServiceDispatcher(
            [service.app for service in services.values()], portal_routes(self._site)
        )

    async def _serve(self, scope, receive, send) -> None:
        await self._host(scope, receive, send)

    async def reset(self) -> None:
        self.held = None
        self.forget_cached_texts()
        for name, service in self.services.items():
            self._bus.queues[name].clear()
            await service.reset()

    def forget_cached_texts(self) -> None:
        """Empty the pages' caches, which expire by real time."""
        self._site.texts.forget()
        self._site.versions_at.clear()

    async def set_clock(self, instant: datetime) -> None:
        (row,) = await self.services["membership"].rows("SELECT $1 - now() AS advance", instant)
        for service in self.services.values():
            await service.rows("UPDATE test_clock SET advance = $1", row.advance)

    async def move_events(self) -> set[str]:
        """Publish and handle events until only held ones are left. Return the services that received any."""
        receivers: set[str] = set()
        active = list(SERVICES)
        while active:
            for name in active:
                if self.held != (name, "outbox"):
                    await self.services[name].publish()

            queues = self._bus.queues
            active = [name for name in SERVICES if queues[name] and self.held != (name, "inbox")]
            for name in active:
                await self.services[name].consume(queues[name])
                queues[name].clear()
            receivers.update(active)
        return receivers

    async def run_timers(self, names: Sequence[str] = SERVICES) -> None:
        """Run the due timers of these services, and move their events, until nothing more happens."""
        active = set(names)
        while active:
            busy = {name for name in sorted(active) if await self.services[name].run_due_timers()}
            active = (busy | await self.move_events()) & set(names)


@asynccontextmanager
async def driven_stack(postgres: TestPostgres) -> AsyncIterator[Stack]:
    await asyncio.to_thread(clone_databases, postgres)
    bus = QueueBus()
    services = {}
    async with AsyncExitStack() as exits:
        for service in build_services(postgres.server, SUITE, keys=None):
            url = service.settings.database_url.get_secret_value()
            connection = await exits.enter_async_context(raw_connection(url))
            for name in ("json", "jsonb"):
                await connection.set_type_codec(
                    name, encoder=json.dumps, decoder=json.loads, schema="pg_catalog"
                )

            driven = DrivenService(service, bus, connection, await reset_script(connection))
            exits.push_async_callback(driven.database.close)
            services[service.name] = driven

        stack = Stack(services, bus)
        async with stack.http:
            yield stack

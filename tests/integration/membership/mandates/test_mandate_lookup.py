"""Frequent reads take one SQL statement, or at least no transaction."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from typing import Any

from fastapi import APIRouter, Depends
from sqlalchemy import event, text

from services.membership.register.api import OWN_REPRESENTATIVE, MemberId
from shared.http.dependencies import CurrentReading
from shared.http.route import WorkRoute
from shared.messaging.memory import MemoryBus
from shared.service import Part, Service
from tests.integration.membership.office import Office
from tests.support.suite import RunningApp, running

router = APIRouter(prefix="/v1", tags=["tests"], route_class=WorkRoute)
MEMBER_ID = text("SELECT CAST(:member_id AS text)")


@router.get("/members/{member_id}/own", dependencies=[Depends(OWN_REPRESENTATIVE)])
async def read_own(member_id: MemberId, reading: CurrentReading) -> str:
    """A route that only representatives may read."""
    shown: str = await reading.value(MEMBER_ID, member_id=member_id)
    return shown


@asynccontextmanager
async def reading_only(service: Service) -> AsyncIterator[tuple[RunningApp, list[str]]]:
    """Run only the API of the service. Also returns a list of every SQL statement that it runs."""
    statements: list[str] = []

    def listen(connection: Any, *_: object) -> None:
        connection.driver_connection.add_query_logger(lambda run: statements.append(run.query))

    async with running(service, MemoryBus(), parts={Part.API}) as app:
        event.listen(app.database.engine.sync_engine, "connect", listen)
        yield app, statements


async def test_mandate_is_checked_without_a_transaction(office: Office, service: Service) -> None:
    unit, other = await office.member(), await office.member()
    async with reading_only(replace(service, routers=[router])) as (app, statements):
        path = f"{unit.path}/own"
        assert await app.as_(unit.chair, member=unit.member_id).get(path) == unit.member_id
        await app.as_(other.chair, member=unit.member_id).get(path, expect=403)
        await app.as_(other.chair, member=other.member_id).get(path, expect=403)
        await asyncio.sleep(0)
        assert statements
        assert not any(statement.startswith("BEGIN") for statement in statements)

"""Only the process that could not save knows that PostgreSQL's disk is full, so the operator's tools ask it."""

import httpx
import pytest
import pytest_asyncio
from starlette.responses import HTMLResponse

from deploy.checks.errors import CheckFailed
from deploy.checks.web import check_database_disk
from deploy.gateway.hub import create_hub
from deploy.whole.host import ServiceDispatcher
from shared.kernel.actor import Role
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from tests.support.cases.fixtures import service
from tests.support.full_disk import fail_on_full_disk
from tests.support.ports import free_port
from tests.support.sockets import listening
from tests.support.suite import running

__all__ = ["service"]

pytestmark = pytest.mark.asyncio(loop_scope="session")


@pytest_asyncio.fixture(loop_scope="session")
async def api(service):
    async with running(service, MemoryBus(), parts={ServicePart.API}) as app:
        yield app


@pytest_asyncio.fixture(loop_scope="session")
async def worker(service):
    async with running(service, MemoryBus(), parts={ServicePart.RELAY}) as app:
        yield app


@pytest.fixture
def hub(service, api, worker):
    apps = {"cases-api": api.app, "cases-worker": worker.app}

    async def network(scope, receive, send):
        host, _port = scope["server"]
        await apps[host](scope, receive, send)

    return create_hub([service], httpx.ASGITransport(network))


async def check_disk_at(app):
    async with listening(app) as server:
        return await check_database_disk(f"http://127.0.0.1:{server.port}")


async def test_the_gauges_report_a_full_disk(api):
    operator = api.as_("operator", Role.OPERATOR)
    before = await operator.get("/operations/cases/gauges")

    await fail_on_full_disk(api.database)

    after = await operator.get("/operations/cases/gauges")
    assert (before["gauges"]["database_full"], after["gauges"]["database_full"]) == (0, 1)


async def test_check_passes_while_saving_works(api):
    assert await check_disk_at(api.app) == "no service reports that it is full"


async def test_check_reports_a_full_disk_of_a_single_process(api):
    await fail_on_full_disk(api.database)

    with pytest.raises(CheckFailed, match="it is full, so cases could not save"):
        await check_disk_at(ServiceDispatcher([api.app]))


@pytest.mark.parametrize("role", ["api", "worker"])
async def test_check_reports_a_full_disk_of_any_process_behind_the_hub(hub, api, worker, role):
    await fail_on_full_disk({"api": api, "worker": worker}[role].database)

    with pytest.raises(CheckFailed, match="it is full, so cases could not save"):
        await check_disk_at(hub)


async def test_the_hub_still_calls_a_process_with_a_full_disk_unavailable(hub, api):
    await fail_on_full_disk(api.database)

    async with httpx.AsyncClient(transport=httpx.ASGITransport(hub)) as http:
        answer = await http.get("http://hub/readyz")

    assert answer.status_code == 503
    assert answer.json()["services"] == {
        "cases": {"api": "unavailable", "worker": "ok", "database": "full"}
    }


async def test_a_stopped_gateway_is_not_reported_as_a_full_disk():
    assert "not checked" in await check_database_disk(f"http://127.0.0.1:{free_port()}")


async def test_an_error_page_of_the_gateway_is_not_reported_as_a_full_disk():
    assert "not checked" in await check_disk_at(HTMLResponse("<h1>Bad Gateway</h1>", 502))

"""The hub behind the gateway serves combined API docs and a combined readiness check for all services."""

import re
from collections.abc import AsyncIterator

import httpx
import pytest
import pytest_asyncio

from deploy.gateway.configuration import upstreams
from deploy.gateway.settings import PeerSettings
from tests.support.deployment.hub import (
    CONTAINERS,
    DECLARED_SERVICES,
    PROVIDER,
    UNAVAILABLE,
    container_address,
    running_hub,
)

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def hub() -> AsyncIterator[httpx.AsyncClient]:
    """A hub shared by all tests, because generating the API docs takes seconds."""
    async with running_hub() as http:
        yield http


@pytest.fixture(autouse=True)
def _all_containers_are_ready() -> None:
    UNAVAILABLE.update(down="", not_ready="")


@pytest.mark.asyncio(loop_scope="module")
async def test_suite_is_ready_when_every_container_is_ready(hub: httpx.AsyncClient) -> None:
    answer = await hub.get("/readyz")
    assert answer.status_code == 200
    assert answer.json()["services"] == {
        service.name: {"api": "ok", "worker": "ok"} for service in DECLARED_SERVICES
    }


@pytest.mark.parametrize("container", CONTAINERS)
@pytest.mark.asyncio(loop_scope="module")
async def test_suite_is_not_ready_while_one_container_is_unavailable(
    hub: httpx.AsyncClient, container: str
) -> None:
    service, role = container.partition(":")[0].split("-")
    for state in ("down", "not_ready"):
        UNAVAILABLE.update({"down": "", "not_ready": "", state: container})
        answer = await hub.get("/readyz")
        assert answer.status_code == 503
        assert answer.json()["services"][service][role] == "unavailable"


@pytest.mark.asyncio(loop_scope="module")
async def test_metrics_name_the_service_that_the_gateway_does_not_reach(
    hub: httpx.AsyncClient,
) -> None:
    UNAVAILABLE["down"] = "cases-api:8000"
    shown = (await hub.get("/metrics")).text
    assert set(re.findall(r'^gateway_reaches{service="(\w+)"} 0.0$', shown, re.M)) == {"cases"}
    assert shown.count("1.0") == len(DECLARED_SERVICES)


@pytest.mark.asyncio(loop_scope="module")
async def test_metrics_report_whether_sign_in_is_available(hub: httpx.AsyncClient) -> None:
    assert "\nsign_in_up 1.0" in (await hub.get("/metrics")).text
    UNAVAILABLE["down"] = PROVIDER
    assert "\nsign_in_up 0.0" in (await hub.get("/metrics")).text


@pytest.mark.asyncio(loop_scope="module")
async def test_hub_is_alive_while_a_service_is_down(hub: httpx.AsyncClient) -> None:
    UNAVAILABLE["down"] = CONTAINERS[0]
    assert (await hub.get("/livez")).status_code == 200


@pytest.mark.asyncio(loop_scope="module")
async def test_documentation_covers_all_services(hub: httpx.AsyncClient) -> None:
    page = (await hub.get("/docs")).text
    documents = [await hub.get(f"/openapi/{service.name}.json") for service in DECLARED_SERVICES]
    joined = (await hub.get("/openapi.json")).json()
    for service, document in zip(DECLARED_SERVICES, documents, strict=True):
        assert document.json()["paths"].keys() <= joined["paths"].keys()
        assert service.title in page
        paths = {path.split("/")[2] for path in document.json()["paths"] if path.startswith("/v1/")}
        assert paths <= set(service.paths)


@pytest.mark.asyncio(loop_scope="module")
async def test_every_error_code_has_a_documentation_page(hub: httpx.AsyncClient) -> None:
    codes = {kind.code for service in DECLARED_SERVICES for kind in service.all_errors()}
    missing = [c for c in codes if (await hub.get(f"/docs/problems/{c}")).status_code != 200]
    assert missing == []


@pytest.mark.asyncio(loop_scope="module")
async def test_unknown_path_returns_a_problem(hub: httpx.AsyncClient) -> None:
    answer = await hub.get("/v1/nothing")
    assert answer.status_code == 404
    assert answer.headers["content-type"] == "application/problem+json"


def test_every_path_has_one_upstream() -> None:
    rows = [
        line.split()
        for line in upstreams(DECLARED_SERVICES, PeerSettings()).splitlines()
        if line.startswith("    ")
    ]
    paths = [path for path, _ in rows]
    assert len(set(paths)) == len(paths)
    served = {path: upstream.rstrip(";") for path, upstream in rows}
    assert (served.pop("default"), served.pop("issuer")) == ("hub:8000", "issuer:8000")
    assert set(served.values()) == {
        container_address(service.name, "api") for service in DECLARED_SERVICES
    }

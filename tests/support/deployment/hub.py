"""Runs the hub with mock containers and a mock identity provider."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace

import httpx

from deploy.gateway.hub import create_hub
from deploy.gateway.settings import ROLES
from deploy.service_definitions import services

PROVIDER = "provider.example"
DECLARED_SERVICES = [
    replace(
        service,
        suite=service.suite.model_copy(
            update={"issuer": f"https://{PROVIDER}", "client_id": "pages"}
        ),
    )
    for service in services()
]

UNAVAILABLE = {"down": "", "not_ready": ""}


def container_address(service, role):
    return f"{service}-{role}:8000"


CONTAINERS = [
    container_address(service.name, role) for service in DECLARED_SERVICES for role in ROLES
]


def _mock_response(request: httpx.Request) -> httpx.Response:
    host = request.url.netloc.decode()
    if host == "gateway:8000":
        service = request.url.path.split("/")[2]
        return httpx.Response(
            502 if UNAVAILABLE["down"] == container_address(service, "api") else 401
        )
    if host == PROVIDER:
        found = {
            f"{name}_endpoint": f"https://{PROVIDER}/{name}" for name in ("authorization", "token")
        }
        return httpx.Response(502 if UNAVAILABLE["down"] == PROVIDER else 200, json=found)
    assert host in CONTAINERS
    assert request.url.path == "/readyz"
    if host == UNAVAILABLE["down"]:
        raise httpx.ConnectError("connection refused")
    return httpx.Response(503 if host == UNAVAILABLE["not_ready"] else 200)


@asynccontextmanager
async def running_hub() -> AsyncIterator[httpx.AsyncClient]:
    """An HTTP client of the hub. All its containers are ready except those in ``UNAVAILABLE``."""
    app = create_hub(DECLARED_SERVICES, httpx.MockTransport(_mock_response))
    async with (
        app.router.lifespan_context(app),
        httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://suite.test") as http,
    ):
        yield http

"""CORS: any origin can read public resources, and only allowed origins can send tokens."""

import httpx
import pytest
from structlog.testing import capture_logs

from services.membership.service import membership
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from shared.service.background import ServicePart
from shared.settings import SuiteSettings
from tests.support.checks.declared_responses import declaration_mismatch
from tests.support.requests.registry import REQUESTS
from tests.support.requests.world import World

PORTAL = "https://portal.example"
TRACING = ("traceparent", "tracestate", "baggage", "x-request-id", "x-requested-with")


def preflight(origin: str, method: str, *headers: str) -> dict[str, str]:
    """Build the headers of a CORS preflight request from ``origin``."""
    return {
        "Origin": origin,
        "Access-Control-Request-Method": method,
        "Access-Control-Request-Headers": ", ".join(headers),
    }


@pytest.mark.parametrize(
    ("origin", "status"), [(PORTAL, 200), ("https://evil.example", 400), ("null", 400)]
)
async def test_only_allowed_origins_can_send_tokens(origin: str, status: int) -> None:
    suite = SuiteSettings(allowed_origins=f"https://other.example, {PORTAL.upper()}/")
    app = create_app(membership(suite=suite), MemoryBus(), parts={ServicePart.API})
    asked = preflight(
        origin, "PUT", "authorization", "gongyue-member", "if-match", "if-none-match", *TRACING
    )
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app=app), base_url="http://suite.test"
    ) as http:
        answer = await http.options("/v1/members/mem_1", headers=asked)
    assert answer.status_code == status
    assert ("GONGYUE_ALLOWED_ORIGINS" in answer.text) == (status == 400)
    assert answer.headers.get("access-control-allow-origin") == (PORTAL if status == 200 else None)


def test_an_origin_that_can_never_match_is_logged_at_startup() -> None:
    suite = SuiteSettings(allowed_origins=f"{PORTAL}:443 {PORTAL}/app")
    with capture_logs() as lines:
        create_app(membership(suite=suite), MemoryBus(), parts={ServicePart.API})
    assert [(line["setting"], line["origin"]) for line in lines] == [
        ("GONGYUE_ALLOWED_ORIGINS", f"{PORTAL}/app")
    ]


@pytest.mark.asyncio(loop_scope="session")
async def test_every_origin_can_read_public_resources(world: World) -> None:
    """No origin is allowed by default."""
    origin = {"Origin": PORTAL}
    answer = await world.http.get("/v1/members", headers=origin)
    assert answer.headers["access-control-allow-origin"] == "*"
    assert "ETag" in answer.headers["access-control-expose-headers"]
    refused = await world.http.options("/v1/members", headers=preflight(PORTAL, "GET", "x"))
    assert refused.status_code == 400


@pytest.mark.asyncio(loop_scope="session")
async def test_a_page_on_another_origin_can_read_the_name_of_a_download(world: World) -> None:
    download = await REQUESTS["cases", "download_document"](world)
    response = await world.send(download, headers={"Origin": PORTAL})
    exposed = response.headers["access-control-expose-headers"].lower().split(", ")
    assert {"content-disposition", "x-request-id"} <= set(exposed) & set(response.headers)


def test_a_header_that_is_not_exposed_fails_the_test_that_receives_it(received_responses) -> None:
    response = httpx.Response(200, headers={"X-Content-Type-Options": "nosniff", "Sunset": "soon"})
    with httpx.Client(transport=httpx.MockTransport(lambda _request: response)) as client:
        client.get("http://suite.test/v1/members")
    assert "['sunset'] to EXPOSED_HEADERS" in declaration_mismatch(received_responses.pop())

"""CORS: any origin can read public resources, and only allowed origins can send tokens."""

import httpx
import pytest
from structlog.testing import capture_logs

from services.membership.service import membership
from shared.messaging.memory import MemoryBus
from shared.service import Part, create_app
from shared.settings import SuiteSettings
from tests.support.requests.world import World

PORTAL = "https://portal.example"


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
    app = create_app(membership(suite=suite), MemoryBus(), parts={Part.API})
    asked = preflight(origin, "PUT", "authorization", "gongyue-member", "if-match", "if-none-match")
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
        create_app(membership(suite=suite), MemoryBus(), parts={Part.API})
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

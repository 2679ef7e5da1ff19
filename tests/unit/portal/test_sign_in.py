"""How the pages sign visitors in, and read their tokens."""

import re
from typing import Any

import httpx
import jwt
import pytest
from starlette.applications import Starlette

from services.portal.api import Visitor
from services.portal.sign_in import SignIn
from services.portal.sign_in.cookies import TOKEN_COOKIES


@pytest.mark.parametrize(
    ("claim", "claims"),
    [
        ("https://a.example/roles", {"https://a.example/roles": ["registrar"]}),
        ("realm_access.roles", {"realm_access": {"roles": ["registrar", "uma"]}}),
        ("roles", {"roles": "registrar"}),
    ],
)
def test_pages_find_the_roles_where_the_api_does(claim: str, claims: dict[str, Any]) -> None:
    token = jwt.encode(claims, None, algorithm="none")
    assert Visitor(token, roles_claim=claim).roles == {"registrar"}


async def signing_in(token: str, parameters: str = "") -> tuple[httpx.AsyncClient, list[str]]:
    """A visitor who has signed in at a provider that gives ``token``, and what the provider was asked."""
    asked: list[str] = []

    def network(request: httpx.Request) -> httpx.Response:
        if "openid-configuration" in request.url.path:
            ends = ("authorization_endpoint", "token_endpoint", "end_session_endpoint")
            return httpx.Response(200, json={end: f"http://p/{end}" for end in ends})
        asked.append(request.content.decode())
        return httpx.Response(200, json={"access_token": token, "items": []})

    http = httpx.AsyncClient(transport=httpx.MockTransport(network), base_url="http://api.test")
    sign_in = SignIn(
        http,
        http,
        provider="http://p",
        client_id="pages",
        audience="gongyue",
        url="http://x",
        roles_claim="roles",
        parameters=parameters,
    )
    app = Starlette(routes=sign_in.routes())
    visitor = httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://x")
    to = (await visitor.get("/sign-in?to=/en/inbox")).headers["location"]
    asked.append(to)
    (state,) = re.findall(r"state=([\w-]+)", to)
    back = await visitor.get(f"/signed-in?code=1&state={state}")
    assert back.headers["location"] == "/en/inbox"
    return visitor, asked


async def test_each_provider_is_asked_in_its_own_way() -> None:
    _, asked = await signing_in("a.b.c", "scope=openid%20api://g/use&resource=https://g.example")
    assert "scope=openid+api%3A%2F%2Fg%2Fuse" in asked[0]
    assert all("resource=https%3A%2F%2Fg.example" in request for request in asked[:2])


async def test_long_tokens_are_kept_in_several_cookies() -> None:
    token = f"a.{'b' * 8000}.c"
    visitor, _ = await signing_in(token)
    assert all(len(f"{name}={value}") < 4000 for name, value in visitor.cookies.items())
    assert "".join(visitor.cookies[name] for name in TOKEN_COOKIES) == token
    await visitor.get("/sign-out?to=/en/")
    assert not set(TOKEN_COOKIES) & set(visitor.cookies)


async def test_signing_out_ends_the_session_at_the_provider_too() -> None:
    visitor, _ = await signing_in("a.b.c")
    left = await visitor.get("/sign-out?to=/en/members")
    assert left.headers["location"].startswith("http://p/end_session_endpoint?client_id=pages&")
    assert (await visitor.get("/signed-in")).headers["location"] == "/en/members"

"""The gateway accepts long access tokens."""

import pytest
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from services.portal.sign_in.cookies import TOKEN_COOKIES, TOKEN_PIECE_LENGTH
from tests.support.deployment.gateway_client import gateway_client

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]


async def signed_in(request: Request) -> Response:
    """Set the cookies for the longest token that the API accepts, and respond with the number of cookies received."""
    response = Response(str(len(request.cookies)))
    for name in TOKEN_COOKIES:
        response.set_cookie(name, "a" * TOKEN_PIECE_LENGTH, httponly=True)
    return response


APP = Starlette(routes=[Route("/signed-in", signed_in)])


async def test_long_tokens_pass_in_both_directions() -> None:
    async with gateway_client(APP) as http:
        for cookies in ("0", "3"):
            answer = await http.get("/signed-in")
            assert (answer.status_code, answer.text) == (200, cookies)
    async with gateway_client(
        APP, change=lambda text: text.replace("proxy_buffer_size", "#")
    ) as http:
        assert (await http.get("/signed-in")).status_code == 502

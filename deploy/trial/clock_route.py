"""The ``/v1/test-clock`` endpoint, which returns the test clock's time and lets an operator advance it."""

from datetime import timedelta
from typing import Annotated

from pydantic import Field, ValidationError
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

from deploy.trial.clock import ClockError, TestClock
from shared.http.access.rules import RoleMissing
from shared.http.errors.problems import BodyTooLarge, InvalidRequest, SignInRequired
from shared.http.strict import Body, parse_json
from shared.http.tokens.verifier import BadToken, TokenVerifier
from shared.kernel.actor import Role
from shared.kernel.errors import Conflict
from shared.kernel.headers import credentials_in
from shared.kernel.text import Text

PATH = "/v1/test-clock"
MAX_BODY_BYTES = 1024


class ClockNotAdvanced(Conflict):
    """The test clock can only move forward, and only after all events have been published and handled."""

    title = Text("测试时钟未推进", "The test clock was not advanced")


class AdvanceClock(Body):
    """The amount of time by which to advance the test clock."""

    days: Annotated[int, Field(ge=0, le=3660)] = 0
    seconds: Annotated[int, Field(ge=0, le=86_400)] = 0


def clock_routes(clock: TestClock, tokens: TokenVerifier) -> list[Route]:
    """Return the routes of the test clock. Reading the clock is public; advancing it requires the operator role."""

    async def read_clock(_: Request) -> Response:
        return JSONResponse({"object": "test_clock", "now": (await clock.now()).isoformat()})

    async def advance_clock(request: Request) -> Response:
        token = credentials_in(request.headers.get("authorization"), "Bearer")
        try:
            actor = await tokens.verify(token or "")
        except BadToken:
            raise SignInRequired from None
        if not actor.has(Role.OPERATOR):
            raise RoleMissing

        if int(request.headers.get("content-length", "0")) > MAX_BODY_BYTES:
            raise BodyTooLarge(MAX_BODY_BYTES)
        try:
            body = AdvanceClock.model_validate(parse_json(await request.body()))
        except ValidationError:
            raise InvalidRequest from None

        step = timedelta(days=body.days, seconds=body.seconds)
        try:
            now = await clock.advance_to(await clock.now() + step)
        except ClockError:
            raise ClockNotAdvanced from None
        return JSONResponse({"object": "test_clock", "now": now.isoformat()})

    return [
        Route(PATH, read_clock, methods=["GET"]),
        Route(PATH, advance_clock, methods=["POST"]),
    ]

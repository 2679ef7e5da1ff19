"""Runs the demo against a deployment through its gateway, retrying requests during outages."""

import asyncio
import socket
from pathlib import Path

import httpx
from rich.console import Console

from deploy.demo.caller import Caller, UnexpectedResponse
from deploy.demo.scenario import Demo
from deploy.demo.systems import MembersSystems
from deploy.docker.advance_clock import advance_deployed
from deploy.issuer import DevelopmentIssuer
from deploy.service_definitions import services
from shared.http.writes.idempotency import HEADER
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from shared.settings import SuiteSettings

RETRY_TIMEOUT_SECONDS = 120
PAUSE_SECONDS = 0.5
RETRYABLE_STATUSES = (502, 503, 504)
"""HTTP status codes that the gateway or a service returns while one of its dependencies is down."""


class RetryingTransport(httpx.AsyncHTTPTransport):
    """An HTTP transport that retries requests during an outage.

    Each POST gets an idempotency key, so it takes effect only once.
    """

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        if request.method == "POST":
            # An idempotency key makes the retries below safe.
            request.headers[HEADER] = new_id("key")

        async with asyncio.timeout(RETRY_TIMEOUT_SECONDS):
            while True:
                try:
                    response = await super().handle_async_request(request)
                    await response.aread()
                except httpx.TransportError:
                    await asyncio.sleep(PAUSE_SECONDS)
                    continue

                is_in_progress = response.status_code == 409 and "retry-after" in response.headers
                if response.status_code not in RETRYABLE_STATUSES and not is_in_progress:
                    return response
                await asyncio.sleep(PAUSE_SECONDS)


async def play(
    url: str, key_file: Path, console: Console, *, member_list: bytes | None, messy: bytes | None
) -> None:
    """Run the demo against the deployment at ``url``, then check that all events were handled.

    The member register must be empty. ``key_file`` is the signing key of the development token issuer. The demo
    advances the test clock by writing to the service databases configured in the environment. It also runs an HTTP
    server on this machine that receives the members' webhooks. Raises ``UnexpectedResponse`` if a step or the final check
    fails.
    """
    suite = SuiteSettings()
    issuer = DevelopmentIssuer(key_file, issuer=suite.issuer, environment=suite.environment)
    async with (
        httpx.AsyncClient(transport=RetryingTransport(), base_url=url, timeout=60) as http,
        MembersSystems(host="0.0.0.0", name=socket.gethostname()) as systems,  # noqa: S104 - runs in a container
    ):
        operator = Caller(http, issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
        if (await operator.get("/v1/register"))["members_count"]:
            console.print(
                "The register already has members. The demonstration needs a new installation with an empty register."
            )
            return

        demo = Demo(
            http=http,
            issuer=issuer,
            advance=_advance,
            systems=systems,
            console=console,
            member_list=member_list,
            messy=messy,
        )
        await demo.play()

        # Advancing the clock waits until every event has been handled.
        await _advance(1)
        await _check_all_events_handled(operator)
        await demo.wait_for_webhooks()
    console.print("[green]✓[/] Every event between the services was published and handled")


async def _advance(days: int) -> None:
    await advance_deployed(days)


async def _check_all_events_handled(operator: Caller) -> None:
    for service in services():
        unhandled = await operator.list_all(f"/operations/{service.name}/outgoing-events")
        for status in ("pending", "refused", "dead"):
            path = f"/operations/{service.name}/incoming-events?status={status}"
            unhandled += await operator.list_all(path)
        if unhandled:
            raise UnexpectedResponse(f"{service.name} has unhandled events: {unhandled[:3]}")

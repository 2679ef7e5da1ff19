"""A mock of the members' own systems: an HTTP server that receives webhooks and verifies their signatures."""

import asyncio
import base64
import hashlib
import hmac
import json
import socket
from collections import defaultdict
from dataclasses import dataclass
from datetime import UTC, datetime
from types import TracebackType
from typing import Any

from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

from shared.serve import server

TOLERANCE_SECONDS = 300
VERIFICATION = "notifications.endpoint.verification_requested.v1"


class InvalidWebhook(Exception):
    """The webhook's signature is invalid, or its timestamp is outside the tolerance."""


@dataclass(frozen=True, slots=True)
class Webhook:
    """A received webhook and the HTTP status code that the receiver returned."""

    webhook_id: str
    type: str
    data: dict[str, Any]
    status: int


class MembersSystems:
    """A mock webhook receiver with one URL path for each member's system. Use it as an async context manager.

    ``host`` is the address to listen on, and ``name`` is the host name used in the webhook URLs. ``told`` maps each
    system to the webhooks it has received. A system listed in ``out_of_order`` responds to its next webhook with status
    500.
    """

    def __init__(self, *, host: str = "127.0.0.1", name: str = "127.0.0.1") -> None:
        self._host = host
        self._name = name
        self._port = 0
        self._secrets: dict[str, asyncio.Future[bytes]] = defaultdict(asyncio.Future)
        self.out_of_order: set[str] = set()
        self.told: dict[str, list[Webhook]] = defaultdict(list)
        routes = [Route("/{system}", self._receive, methods=["POST"])]
        self._server = server(Starlette(routes=routes))
        self._running: asyncio.Task[None] | None = None

    async def __aenter__(self) -> MembersSystems:
        listener = socket.socket()
        listener.bind((self._host, 0))
        self._port = listener.getsockname()[1]
        self._running = asyncio.create_task(self._server.serve(sockets=[listener]))
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._server.should_exit = True
        if self._running is not None:
            await self._running

    def url(self, system: str) -> str:
        """Return the webhook URL of a member's system."""
        return f"http://{self._name}:{self._port}/{system}"

    def set_secret(self, system: str, secret: str) -> None:
        """Set the signing secret of a system's webhook endpoint. Webhooks that arrive earlier block until it is set."""
        self._secrets[system].set_result(base64.b64decode(secret.removeprefix("whsec_")))

    async def _receive(self, request: Request) -> Response:
        """Verify a webhook, then answer its challenge or record it."""
        system = request.path_params["system"]
        body = await request.body()
        try:
            check_signature(await self._secrets[system], request.headers, body)
        except InvalidWebhook:
            return Response(status_code=401)

        event = json.loads(body)
        if event["type"] == VERIFICATION:
            return JSONResponse({"challenge": event["data"]["challenge"]})

        # A system that is out of order fails only once, so the retry succeeds.
        status = 500 if system in self.out_of_order else 204
        self.out_of_order.discard(system)
        webhook_id = request.headers["webhook-id"]
        self.told[system].append(Webhook(webhook_id, event["type"], event["data"], status))
        return Response(status_code=status)


def check_signature(key: bytes, headers: Any, body: bytes) -> None:
    """Verify a webhook's signature and timestamp according to Standard Webhooks, or raise ``InvalidWebhook``."""
    webhook_id = headers.get("webhook-id", "")
    timestamp = headers.get("webhook-timestamp", "")
    now = datetime.now(UTC).timestamp()  # noqa: TID251 - a receiver does not use the test clock
    if not timestamp.isdigit() or abs(now - int(timestamp)) > TOLERANCE_SECONDS:
        raise InvalidWebhook

    signed = f"{webhook_id}.{timestamp}.".encode() + body
    expected = "v1," + base64.b64encode(hmac.digest(key, signed, hashlib.sha256)).decode()
    signatures = headers.get("webhook-signature", "").split(" ")
    if not any(hmac.compare_digest(expected, signature) for signature in signatures):
        raise InvalidWebhook

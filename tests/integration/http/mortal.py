"""Runs membership in a process that kills itself after the commit of a POST, before it sends the response."""

import argparse
import asyncio
import os
import signal
from pathlib import Path

from pydantic import SecretStr
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from deploy.issuer import DevelopmentIssuer
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared import logs
from shared.messaging.memory import MemoryBus
from shared.serve import server
from shared.service.app import create_app
from shared.service.background import ServicePart
from tests.support.suite import ISSUER, SUITE


class KillBeforeResponse:
    """Wraps ``app`` and kills the process when the response to a POST starts."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        async def send_or_die(message: Message) -> None:
            if message["type"] == "http.response.start" and scope["method"] == "POST":
                os.kill(os.getpid(), signal.SIGKILL)
            await send(message)

        await self._app(scope, receive, send_or_die if scope["type"] == "http" else send)


def main() -> None:
    """Serve on the given port until the process is killed."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--database", required=True)
    parser.add_argument("--keys", type=Path, required=True)
    parser.add_argument("--mortal", action="store_true")
    options = parser.parse_args()
    logs.configure(json=False, level="ERROR")
    issuer = DevelopmentIssuer(options.keys, issuer=ISSUER, environment="development")
    app = create_app(
        membership(MembershipSettings(database_url=SecretStr(options.database)), SUITE),
        MemoryBus(),
        parts=[ServicePart.API],
        tokens=issuer.verifier(),
    )
    serving = server(KillBeforeResponse(app) if options.mortal else app, port=options.port)
    asyncio.run(serving.serve())


if __name__ == "__main__":
    main()

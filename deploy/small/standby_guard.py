"""Keeps the service of a small server from acting on standby, and finds out whether it has been replaced."""

import asyncio
import json
from collections.abc import Sequence
from pathlib import Path

from fastapi import FastAPI
from starlette.responses import Response
from starlette.types import ASGIApp, Receive, Scope, Send

from deploy.small import mail, server_id, standby
from deploy.small.officers import OFFICERS_QUERY, Rows
from deploy.small.settings import OFFICERS
from deploy.small.system import Stop
from services.notifications.settings import NotificationsSettings
from shared.http.app_state import service_state
from shared.logs import get_logger

log = get_logger(__name__)

ASK_SECONDS = 600
HINT = "No notice is sent and no deadline runs until: sudo gongyue-server take-over"
SUBJECT = "公约系统发现了另一台服务器 · Gongyue has found another server"


class StandbyGuard:
    """ASGI middleware that answers with this server's id, and asks the public address for its id.

    The timers and workers of ``apps`` start only if ``marker`` does not exist and no other server answers. If one
    does, then or later, they stop for good and ``marker`` is created. Requests and events are handled either way.
    """

    def __init__(self, app: ASGIApp, apps: Sequence[FastAPI], marker: Path) -> None:
        self._app = app
        self._marker = marker
        self._states = {service_state(app).service.name: service_state(app) for app in apps}
        self._suite = service_state(apps[0]).service.suite
        self._id = server_id.new_server_id()
        self._may_act = asyncio.Event()
        for state in self._states.values():
            state.background.hold_actions_until(self._may_act)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            watch = asyncio.create_task(self._watch())
            try:
                await self._app(scope, receive, send)
            finally:
                watch.cancel()
        elif scope["type"] == "http" and scope["path"] == server_id.PATH:
            headers = {server_id.HEADER: self._id, "Cache-Control": "no-store"}
            await Response(status_code=204, headers=headers)(scope, receive, send)
        else:
            await self._app(scope, receive, send)

    async def _watch(self) -> None:
        if self._marker.exists():
            log.warning("on_standby", hint=HINT)
            return

        tls = self._suite.tls()
        while await server_id.fetch_server_id(self._suite.public_url, tls) in (None, self._id):
            self._may_act.set()
            await asyncio.sleep(ASK_SECONDS)

        for state in self._states.values():
            state.background.stop_actions()
        log.error("another_server_found", hint=HINT)
        await self._save_and_tell()

    async def _save_and_tell(self) -> None:
        try:
            standby.create_marker(self._marker)
        except OSError as error:  # the next start asks again
            log.error("standby_not_saved", reason=str(error))

        try:
            await self._tell_operators()
        except Stop as error:  # the morning check tells them
            log.error("operators_not_told", reason=str(error))

    async def _tell_operators(self) -> None:
        notifications = self._states["notifications"].service.settings
        if not isinstance(notifications, NotificationsSettings) or not notifications.sends_mail:
            return

        settings = {
            OFFICERS: self._suite.officers,
            "GONGYUE_PUBLIC_URL": self._suite.public_url,
            "GONGYUE_CA_FILE": self._suite.ca_file,
            "NOTIFICATIONS_SMTP_URL": notifications.smtp_url.get_secret_value(),
            "NOTIFICATIONS_MAIL_FROM": notifications.mail_from,
        }
        officers = await self._read_officers()
        text = str(standby.explanation())
        await asyncio.to_thread(mail.notify_operators, settings, SUBJECT, text, officers)

    async def _read_officers(self) -> Rows:
        try:
            async with self._states["membership"].database.read() as db:
                rows: Rows = json.loads(await db.value(OFFICERS_QUERY))
        except Exception as error:  # the operators in the settings are still told
            log.warning("officers_not_read", fault=type(error).__name__)
            return []
        return rows

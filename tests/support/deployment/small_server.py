"""Run a real ``gongyue serve`` process in production mode, with its own PostgreSQL."""

import asyncio
import os
import secrets
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import httpx

from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.suite import SERVICES
from services.signin.signer import Signer
from shared.settings import OWN_ISSUER
from tests.support.ports import free_port

PUBLIC_URL = "https://gongyue.association.cn"
"""The server's configured public URL. Nothing connects to this host."""

OFFICER = "li@association.example"
START_SECONDS = 180
COMMAND = (sys.executable, "-m", "deploy.cli")


class SmallServer:
    """A ``gongyue serve`` subprocess and its settings. ``folder`` holds its signing key and log file."""

    def __init__(self, postgres: EmbeddedPostgres, folder: Path, smtp_url: str) -> None:
        self.postgres, self.log = postgres, folder / "serve.log"
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.key_file = folder / "keys" / "issuer.json"
        self.signer = Signer(self.key_file, issuer=OWN_ISSUER)
        self.process: subprocess.Popen[bytes] | None = None
        self.options: list[str] = []
        self.settings = {
            "GONGYUE_ENVIRONMENT": "production",
            "GONGYUE_PUBLIC_URL": PUBLIC_URL,
            "GONGYUE_OFFICERS": f"{OFFICER} secretary registrar operator",
            "CASES_RECEIPT_KEY": secrets.token_hex(32),
            "NOTIFICATIONS_WEBHOOK_KEYS": secrets.token_hex(32),
            "NOTIFICATIONS_LOG_KEYS": secrets.token_hex(32),
            "NOTIFICATIONS_SMTP_URL": smtp_url,
            "NOTIFICATIONS_MAIL_FROM": "Association <office@association.example>",
        }
        for name in SERVICES:
            self.settings[f"{name.upper()}_DATABASE_URL"] = postgres.url(name, name)
            self.settings[f"{name.upper()}_POOL_SIZE"] = "5"

    def run(self, *arguments: str, **settings: str) -> subprocess.CompletedProcess[str]:
        """Run a ``gongyue`` command with the server's environment variables, overridden by ``settings``."""
        return subprocess.run(
            [*COMMAND, *arguments],
            env=self._environment(settings),
            capture_output=True,
            text=True,
            check=False,
            timeout=START_SECONDS,
        )

    def start(self, **settings: str) -> None:
        """Start the server process without waiting until it is ready."""
        options = ["--port", str(self.port), "--key-file", str(self.key_file), *self.options]
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [*COMMAND, "serve", *options],
                env=self._environment(settings),
                stdout=log,
                stderr=log,
            )

    async def wait_until_ready(self) -> None:
        """Wait until ``/readyz`` succeeds. If the process exits first, fail with the end of its log."""
        async with asyncio.timeout(START_SECONDS), self.client() as http:
            while self.process and self.process.poll() is None:
                with suppress(httpx.TransportError):
                    if (await http.get("/readyz")).is_success:
                        return
                await asyncio.sleep(0.2)
        raise AssertionError(self.log.read_text()[-3000:])

    def kill(self) -> None:
        """Kill the server process with SIGKILL."""
        if self.process:
            self.process.kill()
            self.process.wait()

    def client(self, visitor: str = "") -> httpx.AsyncClient:
        """Return an HTTP client for the server. With ``visitor``, it acts as a reverse proxy for that client IP
        address.
        """
        headers = {"X-Forwarded-For": visitor} if visitor else {}
        return httpx.AsyncClient(
            base_url=self.url,
            headers=headers,
            timeout=60,
            trust_env=False,
            verify=False,
        )

    def _environment(self, settings: dict[str, str]) -> dict[str, str]:
        own = ("GONGYUE_", *(f"{name.upper()}_" for name in SERVICES))
        present = os.environ.items()  # noqa: TID251 - passed to a child process
        inherited = {name: value for name, value in present if not name.startswith(own)}
        return inherited | self.settings | settings


@contextmanager
def small_server(folder: Path, smtp_url: str, *, durable: bool = False) -> Iterator[SmallServer]:
    """Yield a ``SmallServer`` that has migrated databases but is not started yet."""
    with EmbeddedPostgres(durable=durable) as postgres:
        server = SmallServer(postgres, folder, smtp_url)
        administrator = postgres.url().replace("+asyncpg", "")
        migrated = server.run("migrate", GONGYUE_DATABASE_ADMINISTRATOR_URL=administrator)
        assert migrated.returncode == 0, migrated.stderr
        try:
            yield server
        finally:
            server.kill()

"""TLS connections to servers with certificates from the organization's own CA (``GONGYUE_CA_FILE``)."""

import asyncio
import json
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import httpx
import pytest

from services.notifications.mail.outbound import Mailer
from services.notifications.notices.domain.attempt import AttemptOutcome
from shared.http.tokens.jwks import fetch_key_set
from shared.mail_pool import MailPool
from shared.settings import SuiteSettings
from tests.support.deployment.certificates import authority, pem
from tests.support.notifications.mailbox import mailbox
from tests.support.sign_in.access_tokens import KEY_SET

EMAIL = b"To: b@unit.example\r\nMessage-ID: <1@office.example>\r\n\r\nx\r\n"


@pytest.fixture
def certificates(tmp_path: Path) -> tuple[ssl.SSLContext, SuiteSettings]:
    """A TLS context for a local server, and settings that trust the CA that signed its certificate."""
    own = authority(tmp_path)
    file = tmp_path / "authority.pem"
    file.write_text(pem(own.certificate))
    return own.server_context("localhost"), SuiteSettings(ca_file=str(file))


@asynccontextmanager
async def issuer(tls: ssl.SSLContext) -> AsyncIterator[str]:
    """Serve a key set until the block ends. Yields its URL."""
    body = json.dumps(KEY_SET).encode()

    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        writer.close()

    async with await asyncio.start_server(answer, "127.0.0.1", 0, ssl=tls) as server:
        yield f"https://localhost:{server.sockets[0].getsockname()[1]}/jwks"


async def test_issuer_keys_are_fetched_only_if_custom_ca_is_trusted(
    certificates: tuple[ssl.SSLContext, SuiteSettings],
) -> None:
    tls, suite = certificates
    async with issuer(tls) as url:
        assert json.loads(await fetch_key_set(url, tls=suite.tls())) == KEY_SET
        with pytest.raises(httpx.ConnectError):
            await fetch_key_set(url, tls=SuiteSettings().tls())


async def test_email_is_sent_only_if_custom_ca_is_trusted(
    certificates: tuple[ssl.SSLContext, SuiteSettings],
) -> None:
    tls, suite = certificates
    async with mailbox(tls=tls) as box:
        for settings, outcome in (
            (suite, AttemptOutcome.DELIVERED),
            (SuiteSettings(), AttemptOutcome.FAULT),
        ):
            mailer = Mailer(MailPool(box.url, settings.tls()))
            answer = await mailer.send("a@office.example", "b@unit.example", EMAIL)
            mailer.close()
            assert answer.outcome is outcome


def test_empty_ca_file_is_accepted(tmp_path: Path) -> None:
    """``docker-compose.yml`` mounts an empty file if no CA file is configured."""
    (tmp_path / "empty.pem").touch()
    assert SuiteSettings(ca_file=str(tmp_path / "empty.pem")).tls().check_hostname

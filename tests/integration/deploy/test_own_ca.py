"""``GONGYUE_CA_FILE`` applies to PostgreSQL, RabbitMQ and its management API, unless a URL names its own CA."""

import asyncio
import socket
from contextlib import suppress

import pytest

from deploy.docker.broker_users import management_api
from shared.db.connections import connect
from shared.messaging.rabbit import read_queues
from tests.support.deployment.certificates import authority, pem


def receives_request(listener, tls, is_postgres):
    """Accept one client, and return whether it trusts the certificate enough to send something."""
    with listener.accept()[0] as plain, suppress(OSError):
        if is_postgres:
            plain.recv(8)
            plain.send(b"S")
        with tls.wrap_socket(plain, server_side=True) as secure:
            return bool(secure.recv(1))
    return False


async def call(url):
    if url.startswith("postgresql"):
        await connect(url)
    elif url.startswith("amqps"):
        await read_queues(url, [])
    else:
        async with management_api(url) as http:
            await http.get("/")


TRUST = {
    "PostgreSQL trusts the file": ("postgresql://a@HOST/b?sslmode=verify-full", "right", True),
    "PostgreSQL with the ssl option": ("postgresql://a@HOST/b?ssl=verify-ca", "right", True),
    "PostgreSQL refuses another CA": ("postgresql://a@HOST/b?sslmode=verify-full", "other", False),
    "PostgreSQL prefers the URL's CA": (
        "postgresql://a@HOST/b?sslmode=verify-full&sslrootcert=right",
        "other",
        True,
    ),
    "PostgreSQL without verification": ("postgresql://a@HOST/b?sslmode=require", "other", True),
    "broker trusts the file": ("amqps://HOST/", "right", True),
    "broker refuses an unknown CA": ("amqps://HOST/", "empty", False),
    "broker prefers the URL's CA": ("amqps://HOST/?cafile=right", "other", True),
    "broker without verification": ("amqps://HOST/?no_verify_ssl=1", "other", True),
    "management API trusts the file": ("https://HOST", "right", True),
    "management API refuses an unknown CA": ("https://HOST", "empty", False),
}


@pytest.mark.parametrize(("url", "setting", "connects"), TRUST.values(), ids=TRUST)
async def test_a_client_trusts_the_ca_file_unless_its_url_sets_its_own_trust(
    url, setting, connects, tmp_path, monkeypatch
):
    """``setting`` is the value of ``GONGYUE_CA_FILE``. Only the file "right" has the CA of the server's certificate."""
    issuer = authority(tmp_path)
    (tmp_path / "right").write_text(pem(issuer.certificate))
    (tmp_path / "other").write_text(pem(authority(tmp_path).certificate))
    (tmp_path / "empty").touch()
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("GONGYUE_CA_FILE", setting)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(30)
        server = asyncio.to_thread(
            receives_request, listener, issuer.server_context("localhost"), "postgresql" in url
        )
        client = call(url.replace("HOST", f"localhost:{listener.getsockname()[1]}"))
        has_connected, error = await asyncio.gather(server, client, return_exceptions=True)

    assert has_connected is connects, error

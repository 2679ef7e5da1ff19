"""Webhooks over TLS: the sender checks the host name, the certificate and the protocol version."""

import asyncio
import ssl
import warnings
from pathlib import Path

import pytest

from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient, strict_tls
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from tests.integration.notifications.delivery.outbound.targets import (
    BODY,
    HEADERS,
    LOOPBACK,
    fake_dns,
    post,
    target,
)
from tests.support.deployment.certificates import Authority, authority
from tests.support.notifications.hostile_receivers import MockReceivers, running_receivers

HOST = "hooks.example.com"


def tls_failure(reason):
    return AttemptResponse(AttemptOutcome.TLS_FAILED, tls_error=reason)


@pytest.fixture
def trusted_ca(tmp_path: Path) -> Authority:
    return authority(tmp_path)


def sender(trusted: Authority) -> WebhookHttpClient:
    """A sender that resolves every name to this machine."""
    resolver = Resolver(allowed=LOOPBACK, lookup=fake_dns({}, otherwise=["127.0.0.1"]))
    return WebhookHttpClient(resolver, tls=trusted.client_context(), deadline_seconds=5)


async def post_to(receivers: MockReceivers, trusted: Authority) -> AttemptResponse:
    """Send one request over TLS to the receiver that returns 200."""
    return await post(sender(trusted), receivers.url("ok", HOST))


async def test_a_valid_certificate_is_accepted(trusted_ca: Authority) -> None:
    async with running_receivers(trusted_ca.server_context(HOST)) as receivers:
        answer = await post_to(receivers, trusted_ca)
        (request,) = receivers.requests("ok")
    assert answer.outcome is AttemptOutcome.DELIVERED
    assert request.headers["host"] == f"{HOST}:{receivers.port}"


async def test_an_encrypted_connection_is_reused(trusted_ca: Authority) -> None:
    async with running_receivers(trusted_ca.server_context(HOST)) as receivers:
        connection = sender(trusted_ca).connection(target(receivers.url("ok", HOST)))
        answers = [await connection.post(HEADERS, BODY) for _ in range(3)]
        connection.close()
        assert receivers.connections == 1
    assert {answer.status for answer in answers} == {200}


async def test_a_certificate_for_another_name_is_refused(trusted_ca: Authority) -> None:
    async with running_receivers(trusted_ca.server_context("other.example.com")) as receivers:
        assert await post_to(receivers, trusted_ca) == tls_failure("hostname_mismatch")
        assert receivers.received == []


async def test_an_expired_certificate_is_refused(trusted_ca: Authority) -> None:
    async with running_receivers(trusted_ca.server_context(HOST, expired=True)) as receivers:
        assert await post_to(receivers, trusted_ca) == tls_failure("certificate_expired")
        assert receivers.received == []


async def test_a_self_signed_certificate_is_refused(trusted_ca: Authority) -> None:
    async with running_receivers(trusted_ca.server_context(HOST, self_signed=True)) as receivers:
        assert await post_to(receivers, trusted_ca) == tls_failure("self_signed")
        assert receivers.received == []


async def test_an_unknown_certificate_authority_is_refused(trusted_ca: Authority) -> None:
    async with running_receivers(trusted_ca.server_context(HOST)) as receivers:
        resolver = Resolver(allowed=LOOPBACK, lookup=fake_dns({}, otherwise=["127.0.0.1"]))
        assert await post(WebhookHttpClient(resolver), receivers.url("ok", HOST)) == tls_failure(
            "unknown_issuer"
        )


async def test_a_server_that_supports_only_tls_1_0_is_refused(trusted_ca: Authority) -> None:
    async with running_receivers(only_tls_1_0(trusted_ca.server_context(HOST))) as receivers:
        if not await can_connect(only_tls_1_0(trusted_ca.client_context()), receivers.port):
            pytest.skip("this OpenSSL does not support TLS 1.0")
        assert await post_to(receivers, trusted_ca) == tls_failure("handshake_failed")
        assert receivers.received == []


async def test_a_server_without_tls_is_refused(trusted_ca: Authority) -> None:
    plain = await asyncio.start_server(answer_without_tls, "127.0.0.1", 0)
    async with plain:
        port = plain.sockets[0].getsockname()[1]
        assert await post(sender(trusted_ca), f"https://{HOST}:{port}/") == tls_failure(
            "handshake_failed"
        )


def test_the_sender_rejects_an_insecure_tls_context() -> None:
    blind = ssl.create_default_context()
    blind.check_hostname = False
    trusting = ssl.create_default_context()
    trusting.check_hostname = False
    trusting.verify_mode = ssl.CERT_NONE
    for context in (blind, trusting, only_tls_1_0(ssl.create_default_context())):
        with pytest.raises(ValueError, match="must verify certificates"):
            WebhookHttpClient(Resolver(), tls=context)


def test_the_default_tls_context_is_strict() -> None:
    context = strict_tls()
    assert context.check_hostname
    assert context.verify_mode is ssl.CERT_REQUIRED
    assert context.minimum_version is ssl.TLSVersion.TLSv1_2


def only_tls_1_0(context: ssl.SSLContext) -> ssl.SSLContext:
    """Restrict the context to TLS 1.0."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        context.minimum_version = ssl.TLSVersion.TLSv1
        context.maximum_version = ssl.TLSVersion.TLSv1
    context.set_ciphers("ALL:@SECLEVEL=0")
    return context


async def answer_without_tls(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Answer the first byte, even of a TLS handshake, with plain HTTP."""
    await reader.read(1)
    writer.write(b"HTTP/1.1 400 This is plain HTTP\r\nConnection: close\r\n\r\n")
    writer.close()


async def can_connect(context: ssl.SSLContext, port: int) -> bool:
    """True if a client with this context can connect to the receivers."""
    try:
        _, writer = await asyncio.open_connection(
            "127.0.0.1", port, ssl=context, server_hostname=HOST
        )
    except OSError:
        return False
    writer.close()
    return True

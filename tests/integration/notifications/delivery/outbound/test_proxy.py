"""Webhooks through an HTTP proxy. TLS is end to end, and the proxy gets the host name."""

from pathlib import Path

import pytest
from structlog.testing import capture_logs

from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from services.notifications.settings import NotificationsSettings
from tests.integration.notifications.delivery.outbound.targets import post
from tests.support.deployment.certificates import Authority, authority
from tests.support.notifications.connect_proxy import proxy
from tests.support.notifications.hostile_receivers import running_receivers

HOST = "hooks.example.com"


@pytest.fixture
def trusted_ca(tmp_path: Path) -> Authority:
    return authority(tmp_path)


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ("200 OK", AttemptOutcome.DELIVERED),
        ("204 No Content", AttemptOutcome.DELIVERED),
        ("299", AttemptOutcome.DELIVERED),
        ("403 Forbidden", AttemptOutcome.UNREACHABLE),
    ],
)
async def test_webhooks_go_through_the_proxy(
    trusted_ca: Authority, status: str, expected: AttemptOutcome
) -> None:
    async with (
        running_receivers(trusted_ca.server_context(HOST)) as receivers,
        proxy(receivers.port, status) as (port, asked),
    ):
        sender = WebhookHttpClient(
            Resolver(), tls=trusted_ca.client_context(), proxy=("127.0.0.1", port)
        )
        answer = await post(sender, receivers.url("ok", HOST))
        assert answer.outcome is expected
        assert asked == [f"{HOST}:{receivers.port}"]
        is_received = bool(receivers.requests("ok"))
    assert is_received == (expected is AttemptOutcome.DELIVERED)


async def test_ipv6_target_and_proxy_addresses_use_brackets() -> None:
    async with running_receivers(None) as receivers, proxy(receivers.port) as (port, asked):
        sender = WebhookHttpClient(Resolver(), proxy=("127.0.0.1", port))
        assert (await post(sender, "http://[2001:db8::1]:8080/ok")).status == 200
    assert asked == ["[2001:db8::1]:8080"]
    assert NotificationsSettings(webhook_proxy="[::1]:3128").webhook_proxy_address == ("::1", 3128)


async def test_a_proxy_that_is_down_is_an_unreachable_target() -> None:
    sender = WebhookHttpClient(Resolver(), proxy=("127.0.0.1", 9))
    assert await post(sender, f"https://{HOST}/") == AttemptResponse(AttemptOutcome.UNREACHABLE)


async def test_a_refusal_by_the_proxy_is_logged_for_the_operator():
    status = "407 Proxy Authentication Required"
    async with running_receivers(None) as receivers, proxy(receivers.port, status) as (port, _):
        with capture_logs() as lines:
            await post(
                WebhookHttpClient(Resolver(), proxy=("127.0.0.1", port)), f"https://{HOST}/secret"
            )

    (line,) = lines
    assert line["event"] == "webhook_proxy_failed"
    assert line["host"] == HOST
    assert line["reason"] == f"HTTP/1.1 {status}"

"""Webhooks through an HTTP proxy. TLS is end to end, and the proxy gets the host name."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import Sender
from services.notifications.notices.domain.attempt import Answer, AttemptOutcome
from services.notifications.settings import NotificationsSettings
from tests.integration.notifications.delivery.outbound.targets import post
from tests.support.certificates import Authority, authority
from tests.support.hostile_receivers import running_receivers
from tests.support.tunnels import proxy

HOST = "hooks.example.com"


@pytest.fixture
def trusted(tmp_path: Path) -> Authority:
    return authority(tmp_path, datetime.fromtimestamp(tmp_path.stat().st_mtime, UTC))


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
    trusted: Authority, status: str, expected: AttemptOutcome
) -> None:
    async with (
        running_receivers(trusted.serving(HOST)) as zoo,
        proxy(zoo.port, status) as (port, asked),
    ):
        sender = Sender(Resolver(), tls=trusted.trusting(), proxy=("127.0.0.1", port))
        answer = await post(sender, zoo.url("ok", HOST))
        assert answer.outcome is expected
        assert asked == [f"{HOST}:{zoo.port}"]
        is_received = bool(zoo.requests("ok"))
    assert is_received == (expected is AttemptOutcome.DELIVERED)


async def test_an_ipv6_address_stands_in_brackets() -> None:
    async with running_receivers(None) as zoo, proxy(zoo.port) as (port, asked):
        sender = Sender(Resolver(), proxy=("127.0.0.1", port))
        assert (await post(sender, "http://[2001:db8::1]:8080/ok")).status == 200
    assert asked == ["[2001:db8::1]:8080"]
    assert NotificationsSettings(webhook_proxy="[::1]:3128").webhook_proxy_address == ("::1", 3128)


async def test_a_proxy_that_is_down_is_an_unreachable_target() -> None:
    sender = Sender(Resolver(), proxy=("127.0.0.1", 9))
    assert await post(sender, f"https://{HOST}/") == Answer(AttemptOutcome.UNREACHABLE)

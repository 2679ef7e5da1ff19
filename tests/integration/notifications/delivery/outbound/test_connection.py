"""Requests to receivers: what is sent, when a connection is reused, and the outcome of each attempt."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import pytest

from services.notifications.delivery.outbound.http1 import MAX_BODY_BYTES
from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.notices.domain.attempt import (
    ATTEMPT_TIMEOUT,
    AttemptOutcome,
    AttemptResponse,
)
from tests.integration.notifications.delivery.outbound.targets import (
    BODY,
    HEADERS,
    LOOPBACK,
    fake_dns,
    post,
    target,
)
from tests.support.notifications.hostile_receivers import SCRIPTS, MockReceivers, running_receivers

SECONDS = 0.5
"""The deadline of attempts that must time out."""

PATIENT_SECONDS = 3
"""The deadline of attempts that must get a response, even on a busy machine. Slow-drip receivers use all of it."""

CLOSED_PORT = 9
"""The port of the discard protocol, on which no server listens."""

OUTCOMES = {
    "ok": (AttemptOutcome.DELIVERED, 200),
    "status/204": (AttemptOutcome.DELIVERED, 204),
    "status/304": (AttemptOutcome.REDIRECTED, 304),
    "status/404": (AttemptOutcome.REFUSED, 404),
    "status/410": (AttemptOutcome.GONE, 410),
    "status/503": (AttemptOutcome.REFUSED, 503),
    "status/600": (AttemptOutcome.MALFORMED, None),
    "late/0.01": (AttemptOutcome.DELIVERED, 200),
    "until_closed": (AttemptOutcome.DELIVERED, 200),
    "hangs_up": (AttemptOutcome.DELIVERED, 200),
    "closes_early": (AttemptOutcome.DELIVERED, 200),
    "two_answers": (AttemptOutcome.DELIVERED, 200),
    "drip": (AttemptOutcome.DELIVERED, 200),
    "drip_failure": (AttemptOutcome.REFUSED, 500),
    "endless_body": (AttemptOutcome.DELIVERED, 200),
    "endless_chunk_size": (AttemptOutcome.DELIVERED, 200),
    "ten_gigabytes": (AttemptOutcome.DELIVERED, 200),
    "gzip_bomb": (AttemptOutcome.DELIVERED, 200),
    "closes": (AttemptOutcome.UNREACHABLE, None),
    "closes_midway": (AttemptOutcome.MALFORMED, None),
    "http09": (AttemptOutcome.MALFORMED, None),
    "garbage": (AttemptOutcome.MALFORMED, None),
    "switching": (AttemptOutcome.MALFORMED, None),
    "endless_headers": (AttemptOutcome.MALFORMED, None),
    "endless_header": (AttemptOutcome.MALFORMED, None),
    "endless_interim": (AttemptOutcome.MALFORMED, None),
    "never": (AttemptOutcome.TIMED_OUT, None),
    "late/9": (AttemptOutcome.TIMED_OUT, None),
    "drip_headers": (AttemptOutcome.TIMED_OUT, None),
    "slow_tls": (AttemptOutcome.TIMED_OUT, None),
}


@pytest.fixture
async def receivers() -> AsyncIterator[MockReceivers]:
    async with running_receivers() as zoo:
        yield zoo


@pytest.fixture
def sender() -> WebhookHttpClient:
    return WebhookHttpClient(Resolver(allowed=LOOPBACK))


@pytest.mark.parametrize(("behaviour", "expected"), OUTCOMES.items())
@pytest.mark.slow
async def test_each_behaviour_of_a_receiver_has_its_outcome(
    behaviour: str, expected: tuple[AttemptOutcome, int | None], receivers: MockReceivers
) -> None:
    seconds = SECONDS if expected[0] is AttemptOutcome.TIMED_OUT else PATIENT_SECONDS
    sender = WebhookHttpClient(Resolver(allowed=LOOPBACK), deadline_seconds=seconds)
    answer = await post(sender, receivers.url(behaviour))
    assert (answer.outcome, answer.status) == expected
    assert len(answer.body) <= MAX_BODY_BYTES


@pytest.mark.parametrize("behaviour", [name for name in SCRIPTS if name.startswith("endless")])
@pytest.mark.slow
async def test_endless_responses_hit_the_size_limit_long_before_the_deadline(
    behaviour: str, receivers: MockReceivers
) -> None:
    patient = WebhookHttpClient(Resolver(allowed=LOOPBACK), deadline_seconds=60)
    async with asyncio.timeout(20):
        answer = await post(patient, receivers.url(behaviour))
    assert (answer.outcome, answer.status) == OUTCOMES[behaviour]


@pytest.mark.slow
async def test_a_request_has_the_given_path_and_body_and_exactly_the_expected_headers(
    receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    await post(sender, receivers.url("ok/a%20path?with=a&query"))

    (request,) = receivers.received
    assert request.argument == "a path"
    assert request.body == BODY
    assert request.headers == {
        "host": f"127.0.0.1:{receivers.port}",
        "user-agent": "Gongyue-Webhooks/1",
        "content-type": "application/json",
        "content-length": str(len(BODY)),
        "accept-encoding": "identity",
        "connection": "keep-alive",
        **dict(HEADERS),
    }


@pytest.mark.slow
async def test_a_connection_is_reused_for_the_next_request(
    receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    connection = sender.connection(target(receivers.url("echo")))
    answers = [await connection.post(HEADERS, b'{"n":%d}' % n) for n in range(5)]
    connection.close()
    assert [b'{\\"n\\":%d}' % n in answer.body for n, answer in enumerate(answers)] == [True] * 5
    assert receivers.connections == 1


@pytest.mark.parametrize(
    "behaviour", ["until_closed", "closes_early", "two_answers", "endless_body"]
)
async def test_a_connection_is_not_reused_after_an_incomplete_or_extra_response(
    behaviour: str, receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    connection = sender.connection(target(receivers.url(behaviour)))
    answers = [await connection.post(HEADERS, BODY) for _ in range(2)]
    connection.close()
    assert [answer.outcome for answer in answers] == [AttemptOutcome.DELIVERED] * 2
    assert receivers.connections == 2


async def test_a_connection_closed_by_the_receiver_is_replaced(
    receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    connection = sender.connection(target(receivers.url("hangs_up")))
    answers = [await connection.post(HEADERS, BODY) for _ in range(4)]
    connection.close()
    assert {answer.outcome for answer in answers} == {AttemptOutcome.DELIVERED}
    assert receivers.connections == 4


async def test_1xx_responses_and_their_headers_are_ignored(
    receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    answer = await post(sender, receivers.url("interim"))
    assert answer == AttemptResponse(AttemptOutcome.DELIVERED, 200, shown=False)


@pytest.mark.slow
async def test_retry_after_is_returned_and_cut_at_64_characters(
    receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    assert (await post(sender, receivers.url("retry_after/120"))).retry_after == "120"
    long = await post(sender, receivers.url(f"retry_after/{'9' * 1500}"))
    assert long.retry_after == "9" * 64


@pytest.mark.parametrize("header", [("a", "b\r\nc: d"), ("a\r\nb", "c"), ("a", "\n"), ("a", "é")])
async def test_a_header_with_a_line_break_or_non_ascii_character_is_not_sent(
    header: tuple[str, str], receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    with pytest.raises(ValueError, match="header"):
        await sender.connection(target(receivers.url("ok"))).post([header], BODY)
    assert receivers.connections == 0


@pytest.mark.slow
async def test_the_next_address_is_tried_if_one_is_unreachable(receivers: MockReceivers) -> None:
    lookup = fake_dns({"two.example.com": ["127.0.0.9", "127.0.0.1"]})
    sender = WebhookHttpClient(Resolver(allowed=LOOPBACK, lookup=lookup))
    answer = await post(sender, receivers.url("ok", "two.example.com"))
    assert answer.outcome is AttemptOutcome.DELIVERED


@pytest.mark.slow
async def test_a_closed_port_is_unreachable(sender: WebhookHttpClient) -> None:
    answer = await post(sender, f"http://127.0.0.1:{CLOSED_PORT}/")
    assert answer == AttemptResponse(AttemptOutcome.UNREACHABLE)


@pytest.mark.slow
async def test_an_address_that_never_connects_leaves_time_for_the_next_one(
    receivers: MockReceivers, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Connecting to 127.0.0.9 hangs. A host with only that address times out; a host with a second one is reached."""
    loop = asyncio.get_running_loop()
    connect: Any = loop.create_connection

    async def create_connection(factory: Any, host: str, port: int) -> Any:
        return await (
            connect(factory, host, port) if host == "127.0.0.1" else asyncio.Event().wait()
        )

    monkeypatch.setattr(loop, "create_connection", create_connection)
    lookup = fake_dns({"hole.example.com": ["127.0.0.9"]}, otherwise=["127.0.0.9", "127.0.0.1"])
    sender = WebhookHttpClient(Resolver(allowed=LOOPBACK, lookup=lookup), connect_seconds=0.1)

    swallowed = await post(sender, receivers.url("ok", "hole.example.com"))
    assert swallowed == AttemptResponse(AttemptOutcome.TIMED_OUT)
    assert (await post(sender, receivers.url("ok", "two.example.com"))).status == 200


async def test_cancelling_a_request_closes_its_connection(
    receivers: MockReceivers, sender: WebhookHttpClient
) -> None:
    connection = sender.connection(target(receivers.url("ok")))
    await connection.post(HEADERS, BODY)
    cancelled = asyncio.create_task(connection.post(HEADERS, BODY))
    await asyncio.sleep(0)
    cancelled.cancel()
    with pytest.raises(asyncio.CancelledError):
        await cancelled
    assert (await connection.post(HEADERS, BODY)).status == 200
    connection.close()
    assert receivers.connections == 2


@pytest.mark.slow
def test_the_deadline_of_an_attempt_is_twenty_seconds() -> None:
    assert WebhookHttpClient(Resolver()).deadline_seconds == ATTEMPT_TIMEOUT.total_seconds() == 20

"""Webhooks work with receivers of any framework, and the delivery log shows what was sent."""

import json
from dataclasses import dataclass

import pytest
import pytest_asyncio
from standardwebhooks import Webhook

from deploy.demo.caller import Caller
from tests.support.deployment.certificates import authority
from tests.support.notifications.endpoint_owners import owners_of, path_of, webhook_body
from tests.support.notifications.webhook_receiver import Received, Reply, running_receiver

CHECKPOINT = "suite.test/log/1\n1\nAAAA\n\n— suite.test/log/1 BBBB\n"


def like_fastapi(request):
    return Reply(200, json.dumps(webhook_body(request)["data"].get("challenge")).encode())


async def put_non_ascii_text_into_the_messages(office):
    """The checkpoint of the public log has an em dash."""
    await office.execute("UPDATE webhook_messages SET checkpoint = :text", text=CHECKPOINT)


@dataclass
class SentWebhook:
    request: Received
    secret: str
    owner: Caller
    log_path: str


@pytest_asyncio.fixture(loop_scope="session")
async def webhook(office):
    """A delivered webhook with non-ASCII text. The message is older than the endpoint, so it needs a recovery."""
    member = await office.add_member()
    await office.issue()
    await put_non_ascii_text_into_the_messages(office)

    async with owners_of(office, like_fastapi) as owners:
        endpoint = await owners.endpoint(member)
        await owners.recover(member, endpoint, "2020-01-01T00:00:00Z")

    (request,) = owners.requests()
    delivery, _check = await owners.log(member, endpoint)
    return SentWebhook(request, endpoint["secret"], owners.of(member), path_of(delivery))


async def test_a_webhook_with_non_ascii_text_verifies_in_any_charset(webhook):
    as_a_servlet_reads_it = webhook.request.body.decode("iso-8859-1")

    event = Webhook(webhook.secret).verify(as_a_servlet_reads_it, dict(webhook.request.headers))

    assert event["checkpoint"] == CHECKPOINT


@pytest.mark.slow
async def test_the_log_shows_non_ascii_text_exactly_as_it_was_sent(webhook):
    logged = await webhook.owner.get(webhook.log_path)

    assert logged["request"]["body"].encode() == webhook.request.body


async def mark_the_attempts_as_made_by_release_0_4_0(office):
    await office.execute("UPDATE webhook_attempts SET is_ascii = NULL")


@pytest.mark.slow
async def test_the_log_shows_a_webhook_of_release_0_4_0_unescaped(office, webhook):
    """The log must show what the receiver got, and that release sent UTF-8 instead of ASCII escapes."""
    await mark_the_attempts_as_made_by_release_0_4_0(office)

    logged = await webhook.owner.get(webhook.log_path)

    assert "—" in logged["request"]["body"]


async def test_an_attempt_says_why_tls_failed(office, tmp_path):
    member = await office.add_member()
    tls = authority(tmp_path).server_context("localhost")

    async with owners_of(office) as owners, running_receiver(tls=tls) as receiver:
        body = {"target_url": f"https://{receiver.address}/"}
        endpoint = await owners.of(member).post("/v1/webhook-endpoints", body, expect=201)
        await owners.idle()

    (check,) = await owners.log(member, endpoint)
    attempt = (await owners.of(member).get(path_of(check)))["attempts"][0]
    assert attempt["outcome"] == "tls_failed"
    assert attempt["tls_error"] == "unknown_issuer"

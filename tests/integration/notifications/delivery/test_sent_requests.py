"""Webhooks work with receivers of any framework, and the delivery log shows what was sent."""

import json

from standardwebhooks import Webhook

from tests.support.deployment.certificates import authority
from tests.support.notifications.endpoint_owners import owners_of, path_of, webhook_body
from tests.support.notifications.webhook_receiver import Reply, running_receiver

CHECKPOINT = "suite.test/log/1\n1\nAAAA\n\n— suite.test/log/1 BBBB\n"


def like_fastapi(request):
    return Reply(200, json.dumps(webhook_body(request)["data"].get("challenge")).encode())


async def put_non_ascii_text_into_the_messages(office):
    """The checkpoint of the public log has an em dash."""
    await office.execute("UPDATE webhook_messages SET checkpoint = :text", text=CHECKPOINT)


def assert_the_signature_holds_in_another_charset(request, secret):
    as_a_servlet_reads_it = request.body.decode("iso-8859-1")
    event = Webhook(secret).verify(as_a_servlet_reads_it, dict(request.headers))
    assert event["checkpoint"] == CHECKPOINT


async def assert_the_log_has_the_bytes_that_were_sent(api, delivery, request):
    logged = await api.get(path_of(delivery))
    assert logged["request"]["body"].encode() == request.body


async def assert_the_log_shows_attempts_of_release_0_4_0_unescaped(office, api, delivery):
    """That release sent UTF-8, and stored no ``is_ascii``."""
    await office.execute("UPDATE webhook_attempts SET is_ascii = NULL")

    logged = await api.get(path_of(delivery))
    assert "—" in logged["request"]["body"]


async def test_a_webhook_with_non_ascii_text_verifies_in_any_charset_and_is_logged_as_sent(office):
    """Non-ASCII text is now sent escaped, and release 0.4.0 sent it as UTF-8. The log shows the form that was used.

    The message is older than the endpoint, which gets it through a recovery.
    """
    member = await office.add_member()
    await office.issue()
    await put_non_ascii_text_into_the_messages(office)

    async with owners_of(office, like_fastapi) as owners:
        endpoint = await owners.endpoint(member)
        await owners.recover(member, endpoint, "2020-01-01T00:00:00Z")

    (request,) = owners.requests()
    delivery, _check = await owners.log(member, endpoint)
    api = owners.of(member)
    assert_the_signature_holds_in_another_charset(request, endpoint["secret"])
    await assert_the_log_has_the_bytes_that_were_sent(api, delivery, request)
    await assert_the_log_shows_attempts_of_release_0_4_0_unescaped(office, api, delivery)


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

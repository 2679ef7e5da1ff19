"""The bodies of webhooks, test events and ownership checks."""

import html
import json
from datetime import UTC, datetime, timedelta, timezone
from typing import Any
from urllib.parse import quote

import pytest

from services.notifications.notices.domain import message
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from services.notifications.notices.domain.message import (
    CHECK_SCHEDULE,
    WebhookMessage,
    echoes_challenge,
    message_of_member_change,
    message_of_notice,
    verification_message,
)
from tests.unit.notifications.examples import NOW, draft, issue

HOST = "https://suite.example"
MEMBER = f"mem_{'b' * 32}"
ENDED = "membership.member.ended.v1"
CHECK = verification_message("whm_1", "mem_1", "whe_1", "the-challenge", NOW)


def body_of(sent: WebhookMessage) -> dict[str, Any]:
    body: dict[str, Any] = json.loads(sent.body(HOST, MEMBER))
    return body


def test_webhook_of_a_notice_is_for_its_audience_and_not_for_one_member_or_endpoint() -> None:
    message = message_of_notice("whm_1", issue(draft()))

    assert (message.notice_id, message.member_id, message.endpoint_id) == ("ntc_1", None, None)


def test_webhook_of_a_notice_does_not_contain_its_text() -> None:
    notice = issue(draft())

    message = message_of_notice("whm_1", notice)

    assert body_of(message) == {
        "type": "notifications.circular.issued.v1",
        "timestamp": "2026-03-10T04:00:00Z",
        "data": {
            "notice_id": "ntc_1",
            "about_id": "cir_1",
            "number": "C-2026-031",
            "category": "regulation",
            "register_version": 48,
            "acknowledge_by": "2026-03-20",
            "last_day": "2026-03-20",
            "url": "https://suite.example/v1/inbox/ntc_1",
        },
        "member_id": MEMBER,
    }

    text = message.body(HOST, MEMBER).decode()
    assert notice.title.zh not in text
    assert notice.body.zh not in text


def test_change_to_a_members_data_is_sent_to_that_member() -> None:
    data: message.WebhookData = {"member_id": "mem_1", "register_version": 3}
    sent = message_of_member_change("whm_1", ENDED, data, "/v1/x", NOW)
    assert sent.member_id == "mem_1"
    assert body_of(sent)["data"] == {
        "member_id": "mem_1",
        "register_version": 3,
        "url": "https://suite.example/v1/x",
    }


def test_timestamp_is_in_utc() -> None:
    in_shanghai = NOW.astimezone(timezone(timedelta(hours=8)))
    sent = verification_message("whm_1", "mem_1", "whe_1", "c", in_shanghai)
    assert body_of(sent)["timestamp"] == "2026-03-10T04:00:00Z"
    precise = datetime(2026, 3, 10, 4, 0, 0, 537120, tzinfo=UTC)
    sent = verification_message("whm_1", "mem_1", "whe_1", "c", precise)
    assert body_of(sent)["timestamp"] == "2026-03-10T04:00:00.537120Z"


def test_only_test_events_are_marked_as_test() -> None:
    sent = message.test_event("whm_1", "whe_1", ENDED, {"member_id": "0"}, NOW)
    assert body_of(sent)["test"] is True
    assert body_of(sent)["data"] == {"member_id": "0", "url": "https://suite.example/docs/webhooks"}
    assert "test" not in body_of(CHECK)


def test_body_is_compact_and_the_same_in_every_attempt() -> None:
    assert CHECK.body(HOST, MEMBER) == CHECK.body(HOST, MEMBER)
    assert b" " not in CHECK.body(HOST, MEMBER)


def test_delivery_log_hides_the_challenge() -> None:
    shown = CHECK.redacted_body(HOST, MEMBER)
    assert "the-challenge" not in shown
    assert json.loads(shown)["data"]["challenge"] == "…"
    member_change = message_of_member_change("whm_1", ENDED, {"member_id": "mem_1"}, "/v1/x", NOW)
    assert member_change.redacted_body(HOST, MEMBER).encode() == member_change.body(HOST, MEMBER)


@pytest.mark.parametrize(
    ("body", "is_echo"),
    [
        (b"the-challenge", True),
        (b"  the-challenge\r\n", True),
        (b'{"challenge": "the-challenge"}', True),
        (b'{"challenge": "the-challenge", "ok": true}', True),
        (b"", False),
        (b"the-challenge and more", False),
        (b'{"challenge": "another"}', False),
        (b'{"data": {"challenge": "the-challenge"}}', False),
        (b'["the-challenge"]', False),
        (b'"the-challenge"', False),
        (b'{"challenge": "the-challenge"', False),
        (b"\xff\xfe", False),
        (b"[" * 100_000, False),
    ],
)
def test_challenge_is_accepted_as_text_or_json_field(body: bytes, *, is_echo: bool) -> None:
    """A receiver that only echoes the whole request, such as a debugging page, does not pass."""
    assert echoes_challenge(body, "the-challenge") is is_echo


def test_ownership_check_without_returned_challenge_is_unconfirmed() -> None:
    assert CHECK.check_challenge(AttemptResponse.of(204)).outcome is AttemptOutcome.UNCONFIRMED
    echoed = AttemptResponse.of(200, body=b"the-challenge")
    assert CHECK.check_challenge(echoed) is echoed
    failed = AttemptResponse.of(500, body=b"the-challenge")
    assert CHECK.check_challenge(failed) is failed


def test_other_messages_are_delivered_with_any_2xx() -> None:
    member_change = message_of_member_change("whm_1", ENDED, {"member_id": "mem_1"}, "/v1/x", NOW)
    assert (
        member_change.check_challenge(AttemptResponse.of(204)).outcome is AttemptOutcome.DELIVERED
    )


def test_unverified_url_gets_at_most_three_requests() -> None:
    assert CHECK.schedule is CHECK_SCHEDULE
    assert len(CHECK.schedule) + 1 == 3


REAL_CHECK = verification_message("whm_1", MEMBER, f"whe_{'c' * 32}", "Xy7Challenge", NOW)
REQUEST = REAL_CHECK.body(HOST, MEMBER).decode()


def passes_check(body):
    answer = REAL_CHECK.check_challenge(AttemptResponse.of(200, body=body))
    return answer.outcome is AttemptOutcome.DELIVERED


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "gb18030"])
@pytest.mark.parametrize(
    "text",
    [
        '"Xy7Challenge"',
        '{"Challenge": "Xy7Challenge"}',
        '{"code": 0, "msg": "成功", "data": {"challenge": "Xy7Challenge"}}',
        json.dumps('{"challenge": "Xy7Challenge"}'),
        "<string>Xy7Challenge</string>",
        "challenge=%22Xy7Challenge%22",
    ],
)
def test_the_right_challenge_is_accepted_in_any_wrapping(text, encoding):
    assert passes_check(text.encode(encoding))
    assert not passes_check(text.replace("Xy7", "aXy7").encode(encoding))


@pytest.mark.parametrize(
    "echo",
    [
        REQUEST,
        json.dumps({"body": REQUEST}),
        json.dumps(json.loads(REQUEST), indent=2, sort_keys=True),
        f"<pre>{html.escape(REQUEST)}</pre>",
        quote(REQUEST),
        '{"data": {"challenge": "Xy7Challenge",'.rjust(16 * 1024, "-"),
    ],
    ids=["plain", "nested", "sorted", "html", "quoted", "truncated"],
)
def test_an_echo_of_the_whole_request_does_not_pass_the_check(echo):
    assert not passes_check(echo.encode())

"""The headers of a webhook, verified with the reference library of Standard Webhooks."""

import secrets
from datetime import UTC, datetime

import pytest
from hypothesis import given
from hypothesis import strategies as st
from standardwebhooks import Webhook, WebhookVerificationError

from services.notifications.endpoints.domain.signing import (
    SECRET_BYTES,
    format_secret,
    signed_headers,
    webhook_id,
)

KEY = bytes(range(SECRET_BYTES))
ID = webhook_id("whm_1", "mem_1")


def current_timestamp() -> int:
    return int(datetime.now(UTC).timestamp())  # noqa: TID251 - the library compares with its own clock


def test_signature_matches_the_example_of_the_specification() -> None:
    key = Webhook("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")._whsecret
    body = b'{"test": 2432232314}'
    headers = dict(signed_headers("msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, body, [key]))
    assert headers == {
        "webhook-id": "msg_p5jXN8AQM9LWM0D4loKWxJek",
        "webhook-timestamp": "1614265330",
        "webhook-signature": "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
    }


@given(st.text(min_size=1).filter(lambda text: text.isprintable()))
def test_reference_library_accepts_the_signature_with_the_shown_secret(text: str) -> None:
    body = text.encode()
    headers = dict(signed_headers(ID, current_timestamp(), body, [KEY]))
    Webhook(format_secret(KEY)).verify(body, headers, json_parse=False)


def test_changed_body_id_or_timestamp_is_refused() -> None:
    now = current_timestamp()
    headers = dict(signed_headers(ID, now, b"{}", [KEY]))
    library = Webhook(format_secret(KEY))
    for body, changes in (
        (b"{ }", {}),
        (b"{}", {"webhook-id": "msg_other"}),
        (b"{}", {"webhook-timestamp": str(now + 1)}),
        (b"{}", {"webhook-timestamp": str(now - 3600)}),
    ):
        with pytest.raises(WebhookVerificationError):
            library.verify(body, headers | changes)


def test_webhook_is_signed_with_every_given_secret() -> None:
    keys = [secrets.token_bytes(SECRET_BYTES) for _ in range(3)]
    headers = dict(signed_headers(ID, current_timestamp(), b"{}", keys))
    assert headers["webhook-signature"].count("v1,") == 3
    for key in keys:
        Webhook(format_secret(key)).verify(b"{}", headers)
    with pytest.raises(WebhookVerificationError):
        Webhook(format_secret(KEY)).verify(b"{}", headers)


def test_webhook_id_depends_only_on_message_and_member() -> None:
    assert webhook_id("whm_1", "mem_1") == ID
    assert len({ID, webhook_id("whm_1", "mem_2"), webhook_id("whm_2", "mem_1")}) == 3
    assert ID.startswith("msg_")
    assert "." not in ID


def test_displayed_secret_has_the_whsec_prefix() -> None:
    assert format_secret(KEY).startswith("whsec_")
    assert Webhook(format_secret(KEY))._whsecret == KEY

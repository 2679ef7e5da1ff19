"""The password of the mail server is only sent over TLS."""

from pathlib import Path

import httpx
import pytest
from pydantic import SecretStr

from services.notifications.mail.outbound import Mailer
from services.notifications.notices.domain.attempt import AttemptOutcome
from services.notifications.settings import NotificationsSettings
from services.notifications.workers import check_mail_server
from services.signin.by_mail import create_provider
from shared.mail import PasswordNeedsTls
from shared.mail_pool import MailPool
from shared.settings import SuiteSettings
from tests.support.deployment.certificates import Authority
from tests.support.notifications.mailbox import mailbox
from tests.support.notifications.smtp_login import (
    EMAIL,
    RECIPIENT,
    SENDER,
    trusted_ca,
    with_password,
)
from tests.support.sign_in.provider_settings import NO_API

__all__ = ["trusted_ca"]


URL = "https://gongyue.association.example"


class PasswordRecorder:
    """An SMTP authentication callback that accepts every login and records the passwords."""

    def __init__(self) -> None:
        self.passwords: list[bytes] = []

    def __call__(self, _mechanism: str, _user: bytes, password: bytes) -> bool:
        self.passwords.append(password)
        return True


async def test_a_server_without_encryption_gets_no_password(
    caplog: pytest.LogCaptureFixture,
) -> None:
    recorder = PasswordRecorder()
    async with mailbox(auth_callback=recorder, auth_require_tls=False) as box:
        settings = NotificationsSettings(
            smtp_url=SecretStr(with_password(box.url)), mail_from=SENDER
        )
        with pytest.raises(PasswordNeedsTls, match="NOTIFICATIONS_SMTP_URL") as refusal:
            await check_mail_server(settings, SuiteSettings())
        answer = await Mailer(MailPool(with_password(box.url))).send(SENDER, RECIPIENT, EMAIL)
    assert answer.outcome is AttemptOutcome.FAULT
    assert (recorder.passwords, box.received) == ([], [])
    assert "NOTIFICATIONS_SMTP_URL" in caplog.text
    assert "hunter2" not in f"{refusal.value}{caplog.text}"


async def test_sign_in_emails_do_not_send_the_smtp_password_in_plaintext(tmp_path: Path) -> None:
    recorder = PasswordRecorder()
    async with mailbox(auth_callback=recorder, auth_require_tls=False) as box:
        mail = NotificationsSettings(smtp_url=SecretStr(with_password(box.url)), mail_from=SENDER)
        provider = create_provider(
            tmp_path / "key.json", SuiteSettings(public_url=URL), mail, NO_API
        )
        form = f"/issuer/authorize?redirect_uri={URL}/signed-in&code_challenge=x&code_challenge_method=S256"
        async with httpx.AsyncClient(
            transport=httpx.ASGITransport(provider), base_url=URL
        ) as visitor:
            page = await visitor.post(form, data={"address": RECIPIENT})
    assert (page.status_code, recorder.passwords, box.received) == (503, [], [])


async def test_the_password_is_sent_after_starttls(trusted_ca: Authority) -> None:
    recorder = PasswordRecorder()
    async with mailbox(
        auth_callback=recorder, tls_context=trusted_ca.server_context("localhost")
    ) as box:
        mailer = Mailer(MailPool(with_password(box.url), trusted_ca.client_context()))
        answer = await mailer.send(SENDER, RECIPIENT, EMAIL)
        mailer.close()
    assert (answer.outcome, recorder.passwords) == (AttemptOutcome.DELIVERED, [b"hunter2"])


async def test_a_wrong_password_and_an_unavailable_server_are_mailbox_errors(
    trusted_ca: Authority,
) -> None:
    tls = trusted_ca.server_context("localhost")
    async with mailbox(auth_callback=lambda *_: False, tls_context=tls) as box:
        mailer = Mailer(MailPool(with_password(box.url), trusted_ca.client_context()))
        assert (await mailer.send(SENDER, RECIPIENT, EMAIL)).mailbox_fault == "password"
    assert (await mailer.send(SENDER, RECIPIENT, EMAIL)).mailbox_fault == "away"

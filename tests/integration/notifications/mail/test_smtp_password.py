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
from tests.integration.signin.test_sign_in_by_mail import NO_API
from tests.support.deployment.certificates import Authority, authority
from tests.support.notifications.mailbox import mailbox

SENDER, RECIPIENT = "notices@gongyue.example", "a@unit.example"
EMAIL = f"To: {RECIPIENT}\r\nMessage-ID: <1@gongyue.example>\r\n\r\nx\r\n".encode()
URL = "https://gongyue.association.example"


@pytest.fixture
def trusted_ca(tmp_path: Path) -> Authority:
    return authority(tmp_path)


class PasswordRecorder:
    """An SMTP authentication callback that accepts every login and records the passwords."""

    def __init__(self) -> None:
        self.passwords: list[bytes] = []

    def __call__(self, _mechanism: str, _user: bytes, password: bytes) -> bool:
        self.passwords.append(password)
        return True


def with_password(url: str) -> str:
    """Add credentials to a mail server's URL, and replace its IP address with a host name that certificates can
    match.
    """
    return url.replace("//127.0.0.1", "//office:hunter2@localhost")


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

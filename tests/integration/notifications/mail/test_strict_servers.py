"""Every sender greets a mail server and names itself in a way that a strict server accepts."""

import asyncio

import httpx
import pytest
from pydantic import SecretStr

from deploy.small import mail as operator_mail
from services.notifications.mail.usecases.emails import queue_urgent_email
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from services.signin.by_mail import create_provider
from shared import mail_pool
from shared.settings import SuiteSettings
from tests.support.notifications.mailbox import mailbox
from tests.support.sign_in.oauth_client import authorization_url
from tests.support.sign_in.provider_settings import LI, NO_API, PROVIDER_SUITE, mail_settings
from tests.support.timers import run_timer

CHINESE_URL = "https://公约.协会.cn"
HOST = "xn--55q951i.xn--6oq65h.cn"
SENDER = "Lakeside Guild, Secretariat <post@guild.example>"


def settings_for(box):
    return NotificationsSettings(smtp_url=SecretStr(box.url), mail_from=SENDER)


async def ask_for_code(folder, suite, settings):
    provider = create_provider(folder / "key.json", suite, settings, NO_API)
    form = authorization_url(redirect_uri=f"{suite.public_url}/signed-in")
    transport = httpx.ASGITransport(provider)
    async with httpx.AsyncClient(transport=transport, base_url=suite.public_url) as visitor:
        return await visitor.post(form, data={"address": LI})


async def send_queued_email(box, office, _folder):
    service = notifications(settings_for(box), SuiteSettings(public_url=CHINESE_URL))
    async with office.database.begin() as tx:
        await queue_urgent_email(tx, "letter", LI, [("a", "b")], "/v1/")
    await run_timer(service, office.database, "send_letters")


async def send_sign_in_code(box, _office, folder):
    suite = SuiteSettings(public_url=CHINESE_URL, officers=f"{LI} secretary")
    await ask_for_code(folder, suite, settings_for(box))


async def send_to_operator(box, _office, _folder):
    settings = {
        "GONGYUE_PUBLIC_URL": CHINESE_URL,
        "NOTIFICATIONS_SMTP_URL": box.url,
        "NOTIFICATIONS_MAIL_FROM": SENDER,
    }
    await asyncio.to_thread(operator_mail.send, settings, LI, "a", "b")


@pytest.mark.parametrize("send", [send_queued_email, send_sign_in_code, send_to_operator])
async def test_a_sender_greets_with_the_public_host_and_uses_the_address(send, office, tmp_path):
    async with mailbox() as box:
        await send(box, office, tmp_path)

    (email,) = box.received
    assert box.greetings == {HOST}
    assert box.senders == {"post@guild.example"}
    assert [sender.addr_spec for sender in email["From"].addresses] == ["post@guild.example"]


@pytest.mark.slow
async def test_a_visitor_is_asked_for_the_code_without_waiting_for_a_late_confirmation(
    tmp_path, monkeypatch
):
    monkeypatch.setattr(mail_pool, "TIMEOUT_SECONDS", 1)
    async with mailbox(seconds=100) as box, asyncio.timeout(30):
        page = await ask_for_code(tmp_path, PROVIDER_SUITE, mail_settings(box.url))

    assert page.status_code == 200
    assert len(box.received) == 1

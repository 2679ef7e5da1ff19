"""E-mail through the mailboxes of 163.com, qq.com and Microsoft 365, with their limits and their replies."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

import httpx
import pytest
import pytest_asyncio
from aiosmtpd.smtp import AuthResult
from pydantic import SecretStr

from services.notifications.mail.domain.bounces import parse_bounces
from services.notifications.mail.domain.contents import HOME_LINK
from services.notifications.mail.outbound import Mailer
from services.notifications.mail.usecases.emails import queue_urgent_email
from services.notifications.mail.usecases.mailbox_alarm import watch_mailbox
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from services.signin.by_mail import create_provider
from shared.contracts.membership import Contact, ContactsAnnounced
from shared.db.wakeups import Topic
from shared.kernel.actor import Role
from shared.kernel.mailbox import MailboxFault
from shared.mail_pool import MailPool
from tests.support.deployment.certificates import Authority
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import Owners, owners_of
from tests.support.notifications.hosted_mailbox import Provider
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.smtp_login import (
    EMAIL,
    RECIPIENT,
    SENDER,
    trusted_ca,
    with_password,
)
from tests.support.sign_in.oauth_client import authorization_url
from tests.support.sign_in.provider_settings import NO_API, PROVIDER_SUITE, URL
from tests.support.suite import SUITE
from tests.support.timers import run_timer

pytestmark = pytest.mark.slow

__all__ = ["trusted_ca"]

BARRED = "421 HL:ICC 163 smtp7"
FAILED_PROBES = 12
FAILURES = "SELECT max(failures) FROM webhook_deliveries"


@dataclass
class Sending:
    """Test harness that runs the service's e-mail worker against a simulated mail provider."""

    office: NotificationsOffice
    owners: Owners
    box: Mailbox
    provider: Provider
    settings: NotificationsSettings

    async def circular_to(self, count: int) -> None:
        units = [self.office.register.accede() for _ in range(count)]
        await self.office.sync_roster()
        contacts = [Contact(member_id=u, email=f"{n}@unit.example") for n, u in enumerate(units)]
        await self.owners.announce(ContactsAnnounced(contacts_id="con_1", contacts=contacts))
        await self.office.issue()

    async def alarm(self) -> dict:
        return await self.office.secretary.get("/v1/mailbox")

    async def wait_for_open_breaker(self) -> None:
        """Wait until the circuit breaker is open, its next probe is not due, and no e-mail is being sent."""
        await eventually(
            lambda: self.office.scalar(
                "SELECT EXISTS (SELECT FROM mailbox_faults WHERE next_probe_at > procedure_now())"
                " AND NOT EXISTS (SELECT FROM webhook_queues WHERE running <> '{}')"
            )
        )

    async def next_probe(self) -> timedelta:
        """Advance the clock to the circuit breaker's next probe, and return the time skipped."""
        pause = await self.office.scalar(
            "SELECT next_probe_at - procedure_now() FROM mailbox_faults"
        )
        await self.office.execute("UPDATE test_clock SET advance = advance + :pause", pause=pause)
        self.office.database.wakeups.wake({Topic.DELIVERIES})
        return pause

    async def have_arrived(self, count: int, within: int = 60) -> None:
        async def all_are_there() -> bool:
            return len({email["To"] for email in self.box.received}) >= count

        await eventually(all_are_there, within=within)

    async def ask_for_code(self, folder: Path, *addresses: str) -> list[int]:
        """Request a sign-in code for each address and return the HTTP statuses. The sign-in page runs in this
        process.
        """
        app = create_provider(folder / "key.json", PROVIDER_SUITE, self.settings, NO_API)
        form = authorization_url(redirect_uri=f"{URL}/signed-in")
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=URL) as http:
            return [(await http.post(form, data={"address": one})).status_code for one in addresses]


@asynccontextmanager
async def sending(
    office: NotificationsOffice, provider: Provider, seconds: float = 0
) -> AsyncIterator[Sending]:
    await office.go_to_office_hours()
    async with (
        mailbox(seconds, protocol=provider) as box,
        owners_of(office, with_mail=True) as owners,
    ):
        settings = NotificationsSettings(
            database_url=office.service.settings.database_url,
            smtp_url=SecretStr(box.url),
            mail_from=SENDER,
        )
        (worker,) = (w for w in notifications(settings, SUITE).workers if w.name == "deliver_mail")
        running = asyncio.create_task(worker.run(office.database))
        try:
            yield Sending(office, owners, box, provider, settings)
        finally:
            running.cancel()
            await asyncio.gather(running, return_exceptions=True)


@pytest_asyncio.fixture(
    loop_scope="session",
    params=[
        "554 DT:SPM 163 smtp7",
        "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException",
    ],
    ids=["163.com", "Exchange"],
)
async def paused_mail(
    office: NotificationsOffice, request: pytest.FixtureRequest
) -> AsyncIterator[Sending]:
    """A circular to 30 members is paused, because the server rejects every e-mail after SMTP DATA."""
    async with sending(office, Provider()) as mail:
        mail.box.refusals["DATA"] = request.param
        await mail.circular_to(30)
        await mail.wait_for_open_breaker()
        yield mail


async def let_probes_fail(mail: Sending) -> None:
    for _ in range(FAILED_PROBES):
        await mail.next_probe()
        await mail.wait_for_open_breaker()


@pytest.mark.soak
async def test_rejections_after_smtp_data_raise_an_alert_about_the_content(
    paused_mail: Sending,
) -> None:
    alarm = await paused_mail.alarm()

    assert (alarm["fault"], alarm["refuses_content"], alarm["emails_waiting"]) == (
        "sender",
        True,
        30,
    )


@pytest.mark.soak
async def test_each_probe_tries_one_new_address_and_uses_no_retry(
    office: NotificationsOffice, paused_mail: Sending
) -> None:
    most_before_the_alert = 6

    await let_probes_fail(paused_mail)

    tried = paused_mail.provider.recipients
    assert len(tried) == len(set(tried)) <= most_before_the_alert + FAILED_PROBES
    assert await office.scalar(FAILURES) == 1, "only the rejections before the alert count"


@pytest.mark.soak
async def test_a_successful_login_does_not_clear_an_alert_about_the_content(
    office: NotificationsOffice, paused_mail: Sending
) -> None:
    await let_probes_fail(paused_mail)

    await watch_mailbox(office.database, Mailer(paused_mail.settings.mail_pool(SUITE)), SENDER)

    assert (await paused_mail.alarm())["is_refusing"]


@pytest.mark.soak
async def test_an_accepted_probe_ends_the_pause_and_its_alert(paused_mail: Sending) -> None:
    await let_probes_fail(paused_mail)

    paused_mail.box.refusals.clear()
    await paused_mail.next_probe()

    await paused_mail.have_arrived(30)
    assert not (await paused_mail.alarm())["is_refusing"]


async def test_rejections_between_successful_deliveries_raise_no_alert(
    office: NotificationsOffice,
) -> None:
    async with sending(office, Provider()) as mail:
        service = notifications(mail.settings, SUITE)
        for number in range(12):
            mail.box.refusals = {"DATA": "554 DT:SPM"} if number % 4 else {}
            async with office.database.begin() as tx:
                await queue_urgent_email(
                    tx, str(number), f"{number}@unit.example", [("a", "b")], HOME_LINK
                )
            await run_timer(service, office.database, "send_letters")
        assert not (await mail.alarm())["is_refusing"]


@pytest.mark.parametrize("reply", ["535 Login fail", "535 Error: daily login frequency limited"])
async def test_the_first_535_means_a_wrong_password(trusted_ca: Authority, reply: str) -> None:
    provider, refused = (
        Provider(hangs_up_after_535=True),
        AuthResult(success=False, handled=False, message=reply),
    )
    tls = {
        "tls_context": trusted_ca.server_context("localhost"),
        "authenticator": lambda *_: refused,
    }
    async with mailbox(protocol=provider, **tls) as box:
        mailer = Mailer(MailPool(with_password(box.url), trusted_ca.client_context()))
        answer = await mailer.send(SENDER, RECIPIENT, EMAIL)
    assert (answer.mailbox_fault, provider.logins) == (MailboxFault.PASSWORD, 1)


async def assert_an_urgent_email_waits_too(mail: Sending) -> None:
    office = mail.office
    async with office.database.begin() as tx:
        await queue_urgent_email(tx, "letter", "person@unit.example", [("a", "b")], HOME_LINK)

    service = notifications(mail.settings, SUITE)
    assert await run_timer(service, office.database, "send_letters") == 0


async def assert_sign_in_codes_are_unavailable(mail: Sending, tmp_path: Path) -> None:
    visitors = [f"visitor{number}@unit.example" for number in range(10)]
    assert set(await mail.ask_for_code(tmp_path, *visitors)) == {503}


async def assert_a_minute_has_few_connections_with_growing_pauses(mail: Sending) -> None:
    pauses = []
    while sum(pauses, timedelta()) < timedelta(minutes=1):
        pauses.append(await mail.next_probe())
        await mail.wait_for_open_breaker()

    assert mail.provider.connections <= 10
    assert pauses == sorted(pauses)


async def assert_no_email_used_a_retry(office: NotificationsOffice) -> None:
    """A probe may repeat an e-mail, because the server may be greylisting."""
    assert await office.scalar(FAILURES) == 0


@pytest.mark.soak
async def test_connections_are_throttled_until_the_server_unblocks_the_sender(
    office: NotificationsOffice, tmp_path: Path
) -> None:
    async with sending(office, Provider(greeting=BARRED)) as mail:
        await mail.circular_to(150)
        await mail.wait_for_open_breaker()

        await assert_an_urgent_email_waits_too(mail)
        await assert_sign_in_codes_are_unavailable(mail, tmp_path)
        await assert_a_minute_has_few_connections_with_growing_pauses(mail)
        await assert_no_email_used_a_retry(office)

        mail.provider.greeting = None
        await mail.next_probe()
        await mail.have_arrived(150)


@pytest.mark.soak
async def test_a_connection_at_its_message_limit_is_replaced_without_an_alert(
    office: NotificationsOffice,
) -> None:
    async with sending(office, Provider(emails_per_connection=5)) as mail:
        await mail.circular_to(150)
        await mail.have_arrived(150, within=90)
        await mail.owners.idle()
        assert await office.scalar("SELECT max(attempts) FROM webhook_deliveries") == 1
        assert not (await mail.alarm())["is_refusing"]


async def test_a_circular_uses_three_connections_and_does_not_delay_sign_in_codes(
    office: NotificationsOffice, tmp_path: Path
) -> None:
    async with sending(office, Provider(connections_at_a_time=3), seconds=0.1) as mail:
        await mail.circular_to(100)
        await mail.have_arrived(1)
        visitors = (mail.ask_for_code(tmp_path, f"visitor{n}@unit.example") for n in range(6))
        assert await asyncio.gather(*visitors) == [[200]] * 6
        await mail.have_arrived(106)
        assert mail.provider.most_at_a_time == 3
        assert not any("visitor" in email["To"] for email in mail.box.received[-20:])


async def test_a_connection_over_the_providers_limit_is_retried() -> None:
    """Another process uses the same mail account."""
    async with mailbox(0.2, protocol=Provider(connections_at_a_time=1)) as box:
        first, second = (Mailer(MailPool(box.url)) for _ in range(2))

        async def send(mailer: Mailer) -> None:
            assert (await mailer.send(SENDER, RECIPIENT, EMAIL)).status == 250
            mailer.close()

        await asyncio.gather(send(first), send(second))


async def test_rejected_sign_in_emails_do_not_open_the_circuit_breaker(
    office: NotificationsOffice, tmp_path: Path
) -> None:
    async with sending(office, Provider()) as mail:
        visitors = [f"visitor{number}@unit.example" for number in range(8)]
        mail.box.refusals = dict.fromkeys(visitors, "550 Sender frequency limited")
        assert await mail.ask_for_code(tmp_path, *visitors, RECIPIENT) == [503] * 8 + [200]
        await office.app.as_("sign-in", Role.OPERATOR).request(
            "POST", "/v1/mailbox/reports", {"fault": "limit"}, expect=204
        )
        assert await office.scalar("SELECT next_probe_at IS NULL FROM mailbox_faults")
        await mail.circular_to(3)
        await mail.have_arrived(4)


@pytest.mark.parametrize("encoding", ["gbk", "utf-8"])
@pytest.mark.parametrize(
    ("where", "reply", "status", "error"),
    [
        ("DATA", "250 邮件已进入队列", 250, None),
        (RECIPIENT, "550 用户不存在", 550, None),
        (SENDER, "553 发件人不被允许", 553, MailboxFault.SENDER),
        ("greeting", "421 连接过于频繁", 421, MailboxFault.AWAY),
    ],
    ids=["delivered", "recipient", "sender", "greeting"],
)
async def test_smtp_replies_in_chinese_are_decoded(encoding, where, reply, status, error) -> None:
    provider = Provider(encoding=encoding, greeting=reply if where == "greeting" else None)
    async with mailbox(protocol=provider) as box:
        box.refusals[where] = reply
        mailer = Mailer(MailPool(box.url))
        answer = await mailer.send(SENDER, RECIPIENT, EMAIL)
        mailer.close()
    assert (answer.status, answer.body.decode(), answer.mailbox_fault) == (status, reply[4:], error)


def test_a_bounce_in_gbk_is_decoded() -> None:
    report = (
        "Content-Type: message/delivery-status\n\nReporting-MTA: dns; mail.test\n\n"
        f"Final-Recipient: rfc822; {RECIPIENT}\nAction: failed\nStatus: 5.0.0\n"
        "Diagnostic-Code: smtp;\n 550 用户不存在\n"
    )
    (returned,) = parse_bounces(report.encode("gbk"))
    assert returned.words == "5.0.0 smtp; 550 用户不存在"

"""Advancing the test clock does not stop at every retry of an undeliverable e-mail."""

import pytest

from services.notifications.mail.domain.contents import HOME_LINK
from services.notifications.mail.usecases.emails import queue_urgent_email
from shared.db.transaction import Transaction
from tests.support.deployment.topologies import embedded
from tests.support.eventually import eventually
from tests.support.membership.deletion_office import DeletionOffice
from tests.support.notifications.mailbox import mailbox
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow


async def test_advancing_the_clock_does_not_run_every_email_retry(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with mailbox() as mails:
        mails.refusals["office@association.example"] = "421 4.3.2 Try again later"
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
        async with embedded(postgres) as suite:
            office = DeletionOffice(suite, postgres, mails)
            await office.run("notifications", queue_email)
            await eventually(lambda: office.run("notifications", has_failed))
            before = mails.attempts
            await suite.advance(5)
            assert mails.attempts - before < 10


async def queue_email(tx: Transaction) -> None:
    await queue_urgent_email(tx, "letter", "a@unit.example", [("标题", "正文")], HOME_LINK)


async def has_failed(tx: Transaction) -> bool:
    return bool(await tx.value("SELECT count(*) FROM letters WHERE refusal IS NOT NULL"))

"""Advancing the test clock does not stop at every retry of an undeliverable e-mail."""

import pytest

from services.notifications.mail.usecases.emails import HOME, write_at_once
from shared.db.transaction import Transaction
from tests.support.deleting import Office
from tests.support.eventually import eventually
from tests.support.mailbox import mailbox
from tests.support.postgres import TestPostgres
from tests.support.topologies import embedded

pytestmark = pytest.mark.slow


async def test_days_pass_without_a_stop_for_each_retry(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with mailbox() as mails:
        mails.refusals["office@association.example"] = "421 4.3.2 Try again later"
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
        async with embedded(postgres) as suite:
            office = Office(suite, postgres, mails)
            await office.run("notifications", write)
            await eventually(lambda: office.run("notifications", has_failed))
            before = mails.attempts
            await suite.advance(5)
            assert mails.attempts - before < 10


async def write(tx: Transaction) -> None:
    await write_at_once(tx, "letter", "a@unit.example", [("标题", "正文")], HOME)


async def has_failed(tx: Transaction) -> bool:
    return bool(await tx.value("SELECT count(*) FROM letters WHERE refusal IS NOT NULL"))

"""Fixtures that give the notifications service a mail server, and e-mail addresses as user ids."""

from collections.abc import AsyncIterator

import pytest
import pytest_asyncio
from pydantic import SecretStr

from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.kernel.actor import Subject
from shared.service.declaration import Service
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.suite import ISSUER, SUITE


@pytest_asyncio.fixture(loop_scope="session")
async def mail_server() -> AsyncIterator[Mailbox]:
    async with mailbox() as box:
        yield box


@pytest.fixture
def service(service: Service, mail_server: Mailbox) -> Service:
    """The notifications service with a mail server, with e-mail addresses as user ids."""
    settings = NotificationsSettings(
        database_url=service.settings.database_url,
        smtp_url=SecretStr(mail_server.url),
        mail_from="Association <office@association.example>",
    )
    return notifications(settings, SUITE.model_copy(update={"subject_claim": "email"}))


def subject_for(address: str) -> Subject:
    return Subject(ISSUER, address)

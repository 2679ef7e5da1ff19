"""A running suite and sample requests for tests that delete personal data."""

from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from tests.support.deployment.topologies import embedded
from tests.support.membership.deletion_office import DeletionOffice
from tests.support.notifications.mailbox import mailbox
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import TestPostgres
from tests.support.scenario import ensure_convention

LONG_AGO = "2020-01-01T00:00:00Z"

ACCOUNT_COLUMNS = {
    *(f"{service}.roster_mandates.subject" for service in ("cases", "amendments", "notifications")),
    *(f"{service}.incoming_events.body" for service in ("cases", "amendments", "notifications")),
    "membership.outgoing_events.body",
    "membership.mandates.subject",
    "membership.mandates.searched_person",
    "membership.acts.subject",
    "membership.deletion_requests.subject",
    "membership.deletion_requests.entered_by",
    "membership.idempotency_keys.principal",
    "notifications.webhook_messages.data",
    "notifications.letters.address",
}
"""The columns that retain a former representative's account: the register and its copies, the audit log, and the e-mail
log.
"""


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def office(postgres: TestPostgres) -> AsyncIterator[DeletionOffice]:
    """A running suite with a mail server, in which users sign in by e-mail."""
    officers = "li@association.example secretary registrar, wang@association.example registrar"
    async with mailbox() as mails:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("GONGYUE_OFFICERS", officers)
            patch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
            patch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
            async with embedded(postgres) as suite:
                await ensure_convention(suite)
                yield DeletionOffice(suite, postgres, mails)


async def request_deletion(person: PortalClient, **fields: str) -> str:
    sent = await person.submit("/deletion-requests/new", fields)
    assert sent.status_code == 303, sent.text
    return sent.headers["location"].removeprefix("/en")

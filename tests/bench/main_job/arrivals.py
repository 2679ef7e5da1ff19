"""Finds a notice in the inboxes and at the receivers, and counts that each member got it once."""

from collections.abc import Sequence
from dataclasses import dataclass
from email import message_from_string

from sqlalchemy import select

from deploy.demo.caller import Caller
from services.notifications.endpoints.domain.signing import webhook_id
from services.notifications.notices.store.audiences import was_addressed
from services.notifications.notices.tables import notices
from shared.contracts.cases import ResultPublished
from shared.stores.roster.roster import roster_mandates
from tests.bench.goal import Count, once_each
from tests.bench.mail_server import ReceivedEmail, received_emails
from tests.bench.main_job.installation import Installation
from tests.bench.sink import ReceivedWebhook
from tests.support.suite import token


@dataclass(frozen=True, slots=True)
class Arrivals:
    """The webhooks and e-mails of the result, without those that the respondent gets about its case."""

    webhooks: Sequence[ReceivedWebhook]
    emails: Sequence[ReceivedEmail]
    counts: Sequence[Count]


async def find_arrivals(installation: Installation, notice_id: str) -> Arrivals:
    members = installation.members
    webhooks = await _webhooks(installation, notice_id)
    emails = [
        email for email in received_emails(installation.mail_log) if _links_to(email, notice_id)
    ]

    counts = [
        *once_each(
            "results in inboxes",
            expected=[member.id for member in members],
            found=await _addressees(installation),
        ),
        Count("results that the API shows to the last member", 1, await _listed(installation)),
        *once_each(
            "results by webhook",
            expected=[f"/{member.id}" for member in members if member.has_webhook],
            found=[webhook.path for webhook in webhooks],
        ),
        *once_each(
            "results by e-mail",
            expected=[member.address for member in members],
            found=[email.recipient for email in emails],
        ),
    ]
    return Arrivals(webhooks, emails, counts)


async def _addressees(installation: Installation) -> list[str]:
    """Return a member's id for each result in its inbox, with the SQL condition that inboxes use."""
    member_id = roster_mandates.c.member_id
    results = select(member_id).join(notices, notices.c.kind == ResultPublished.type)
    async with installation.database.read() as db:
        return [row.member_id for row in await db.rows(results.where(was_addressed(member_id)))]


async def _listed(installation: Installation) -> int:
    """Count the results that the last member sees when it opens its inbox."""
    member = installation.members[-1]
    reader = Caller(installation.notifications_api, token(member.representative), member.id)
    inbox = await reader.list_all("/v1/inbox")
    return sum(notice["kind"] == ResultPublished.type for notice in inbox)


async def _webhooks(installation: Installation, notice_id: str) -> list[ReceivedWebhook]:
    messages = await installation.observer.fetch(
        "SELECT id FROM webhook_messages WHERE notice_id = $1", notice_id
    )
    ids = {
        webhook_id(message["id"], member.id)
        for message in messages
        for member in installation.members
    }
    return [webhook for webhook in await installation.sink.received() if webhook.id in ids]


def _links_to(email: ReceivedEmail, notice_id: str) -> bool:
    plain_text = message_from_string(email.content).get_payload(0)
    return notice_id.encode() in plain_text.get_payload(decode=True)

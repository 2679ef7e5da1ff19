"""Sending of queued e-mails to individuals, and handling of failures and bounces."""

import random
from collections.abc import Mapping, Sequence
from datetime import datetime
from email.utils import parseaddr
from urllib.parse import urlsplit

from services.notifications.association.store import association_at
from services.notifications.encryption import Keyring
from services.notifications.mail.domain.email_layout import (
    MailingList,
    add_recipient_headers,
    render_email,
    render_notice_email,
)
from services.notifications.mail.outbound import Mailer
from services.notifications.mail.store import emails, last_contacts, officer_emails
from services.notifications.mail.store.emails import QueuedEmail
from services.notifications.mail.store.mailbox import (
    cap_attempts,
    is_probe_due,
    schedule_next_probe,
)
from services.notifications.mail.store.mandates import find_mandate, with_recent_notices
from services.notifications.mail.store.notice_emails import find_recipient
from services.notifications.mail.usecases.breaker import update_breaker
from services.notifications.mail.usecases.unsubscription import (
    OFFICER,
    officer_token,
    unsubscribe_token,
)
from services.notifications.notices.domain.attempt import (
    AttemptOutcome,
    AttemptResponse,
    retry_delay,
)
from services.notifications.notices.domain.coverage import AFTER_EXIT, scope_for
from services.notifications.notices.domain.notice import Notice, NoticeCategory
from services.notifications.notices.store.notices import names_of, read_notice
from shared.contracts.notifications import (
    ApplicantUnreachable,
    FormerUnitUnreachable,
    RepresentativeUnreachable,
)
from shared.db.database import Database
from shared.db.mandates import find_represented_members
from shared.db.planner import begin_with_indexes
from shared.db.transaction import Transaction
from shared.kernel.actor import Scope
from shared.kernel.association import SenderIdentity


async def report_unreachable_former_members(tx: Transaction, units: Sequence[str]) -> None:
    """Notify the registrars that these former members cannot be reached by e-mail. Units that have rejoined are
    skipped.
    """
    former_ids = await last_contacts.former_member_ids(tx, units)
    names_by_member = await names_of(tx, former_ids)
    for member_id, names in names_by_member.items():
        await tx.publish(FormerUnitUnreachable(member_id=member_id, **names))


APPLICATION_LINK_PREFIX = "/v1/applications/"
"""Prefix of the links in e-mails to membership applicants."""

MAX_CACHED_NOTICES = 10


class EmailQueue:
    """Sends the queued e-mails to individuals one at a time.

    This uses a single connection and so does not delay e-mail to members' contact addresses.
    """

    def __init__(self, mailer: Mailer, keyring: Keyring, sender: str, public_url: str) -> None:
        self._mailer = mailer
        self._keyring = keyring
        self._sender = sender
        self._public_url = public_url.rstrip("/")
        _, self._sender_address = parseaddr(sender)
        self._notice_cache: dict[str, tuple[Notice, SenderIdentity]] = {}

    async def send(self, database: Database) -> int:
        """Send the e-mails that are due and return how many were processed. Stop if the association's own mailbox
        fails.
        """
        count = 0
        while await self._send_next(database):
            count += 1
        return count

    async def _send_next(self, database: Database) -> bool:
        """Lease and send the next due e-mail, record the result, and return whether to continue with another e-mail.

        An e-mail that its recipient must not receive any more is deleted. A failure of our own mail account pauses
        sending (the circuit breaker), except for an occasional probe: a queued e-mail that tests the account.
        """
        async with begin_with_indexes(database) as tx:
            queued = await emails.lease_email(tx)
            is_probe = queued is None and await is_probe_due(tx)
            if is_probe:
                queued = await emails.lease_email(tx, is_probe=True)
            if queued is None:
                return False

            email = await self._render(tx, queued)
            if email is None:
                await emails.delete_queued_email(tx, queued.id)
                return True

            if is_probe:
                await schedule_next_probe(tx)

        response = await self._mailer.send(self._sender_address, queued.address, email)
        if response.outcome is AttemptOutcome.DELIVERED:
            await _record_success(database, queued, response)
            return True

        response = await update_breaker(database, response, queued.address)
        async with begin_with_indexes(database) as tx:
            await _record_failure(tx, queued, response)
        return response.mailbox_fault is None

    async def _render(self, tx: Transaction, queued: QueuedEmail) -> bytes | None:
        """Render a queued e-mail, or return None if the recipient must not receive it any more."""
        if queued.notice_id is not None and queued.representative_id is not None:
            return await self._render_notice(tx, queued)

        mailing_list = None
        if queued.officer is not None:
            if not await officer_emails.should_email(tx, queued.officer, queued.address):
                return None
            mailing_list = self._mailing_list(OFFICER, officer_token(self._keyring, queued.officer))

        if queued.representative_id is not None:
            mandate = await find_mandate(tx, queued.representative_id)
            if mandate is None or mandate.is_over:
                return None

        texts = [(title, body) for title, body in queued.texts]
        sender = SenderIdentity(self._sender, await association_at(tx), self._public_url)
        email = render_email(texts, self._page_url(queued), sender, mailing_list=mailing_list)
        return self._add_headers(email, queued, mailing_list)

    async def _render_notice(self, tx: Transaction, queued: QueuedEmail) -> bytes | None:
        """Render the queued e-mail that delivers a notice to a representative.

        Return None if the representative may not read the notice any more, or already receives it as the member's
        contact address. Both are checked at send time, because an e-mail can stay queued for a week. The subject names
        the unit, because a person can represent several units.
        """
        representative_id = queued.representative_id
        member_id = queued.member_id
        notice_id = queued.notice_id
        if representative_id is None or member_id is None or notice_id is None:
            raise ValueError(f"{queued.id} is not about a notice to a representative")

        recipient = await find_recipient(
            tx,
            notice_id=notice_id,
            member_id=member_id,
            representative_id=representative_id,
            address=queued.address,
        )
        if recipient is None or recipient.is_contact:
            return None

        notice, sender = await self._notice_and_sender(tx, notice_id, recipient.notice_digest)
        # Any scope allows reading a notice about the representative's own mandate.
        is_about_own_mandate = notice.about_id == representative_id
        scope = Scope(recipient.scopes[0]) if is_about_own_mandate else scope_for(notice.kind)
        # A former member still counts for a grace period, or if it recently got a notice about a case or petition.
        if not await find_represented_members(
            tx, recipient.subject, scope, member_id, AFTER_EXIT, concerned=with_recent_notices
        ):
            return None

        mailing_list = None
        if not notice.category.is_mandatory:
            token = unsubscribe_token(self._keyring, representative_id, notice.category)
            mailing_list = self._mailing_list(notice.category.value, token)

        email = render_notice_email(
            notice,
            link=self._page_url(queued),
            sender=sender,
            zone=tx.zone,
            unit=recipient.legal_name_zh,
            checkpoint=recipient.checkpoint,
            mailing_list=mailing_list,
        )
        return self._add_headers(email, queued, mailing_list)

    async def _notice_and_sender(
        self, tx: Transaction, notice_id: str, digest: str
    ) -> tuple[Notice, SenderIdentity]:
        """Return a notice and the sender at the time of its issue. Both are cached by the notice's ``digest``."""
        if digest not in self._notice_cache:
            notice = await read_notice(tx, notice_id)
            association = await association_at(tx, notice.issued_at)
            if len(self._notice_cache) >= MAX_CACHED_NOTICES:
                self._notice_cache.clear()
            self._notice_cache[digest] = (
                notice,
                SenderIdentity(self._sender, association, self._public_url),
            )
        return self._notice_cache[digest]

    def _page_url(self, queued: QueuedEmail) -> str:
        return f"{self._public_url}/zh{queued.link.removeprefix('/v1')}"

    def _add_headers(
        self, email: bytes, queued: QueuedEmail, mailing_list: MailingList | None
    ) -> bytes:
        message_id = f"{queued.id}@{urlsplit(self._public_url).hostname}"
        return add_recipient_headers(email, queued.address, message_id, mailing_list)

    def _mailing_list(self, name: str, token: str) -> MailingList:
        return MailingList(name, f"{self._public_url}/v1/inbox/unsubscriptions/{token}")


async def _record_success(
    database: Database, queued: QueuedEmail, response: AttemptResponse
) -> None:
    """Mark an e-mail as sent, and clear any earlier failures of the officer's address and of our own mailbox."""
    async with begin_with_indexes(database) as tx:
        if queued.officer is not None:
            await officer_emails.record_rejection(
                tx, queued.officer, queued.address, response=None, is_gone=False
            )
        has_mailbox_failures = await emails.record_sent_email(tx, queued.id)

    if has_mailbox_failures:
        await update_breaker(database, response, queued.address)


async def _record_failure(tx: Transaction, queued: QueuedEmail, response: AttemptResponse) -> None:
    """Record a failed attempt and schedule the retry. After the last attempt, report the recipient as unreachable.

    An interrupted attempt does not count: the e-mail simply returns to the queue.
    """
    if response.outcome is AttemptOutcome.INTERRUPTED:
        await emails.release_email(tx, queued.id)
        return

    reason = response.body.decode("utf-8", "replace")
    retry_at = _next_try_at(response, queued.attempts, tx.now)
    if retry_at is None:
        await _notify_registrars(tx, queued)

    if queued.officer is not None:
        is_gone = response.outcome is AttemptOutcome.GONE  # the address does not exist
        await officer_emails.record_rejection(
            tx, queued.officer, queued.address, reason, is_gone=is_gone
        )

    await emails.record_email_attempt(tx, queued.id, retry_at, reason)
    if response.mailbox_fault:
        # A failure of our own mailbox must not use up the e-mail's retries.
        await cap_attempts(tx, queued.id)


async def record_bounced_emails(tx: Transaction, bounces: Mapping[str, str]) -> None:
    """Record bounces for the sent e-mails to nonexistent addresses.

    ``bounces`` maps each address to the mail server's response.
    """
    for address, response in bounces.items():
        for sent in await emails.lock_emails_sent_to(tx, address):
            await _notify_registrars(tx, sent)
            if sent.officer is not None:
                await officer_emails.record_rejection(tx, sent.officer, sent.address, response)
            await emails.record_email_attempt(tx, sent.id, next_at=None, response=response)


async def _notify_registrars(tx: Transaction, failed: QueuedEmail) -> None:
    """Notify the registrars that an applicant, a former member or a representative cannot be reached by e-mail.

    A representative is reported only once per mandate, however many e-mails fail.
    """
    if failed.link.startswith(APPLICATION_LINK_PREFIX):
        application_id = failed.link.removeprefix(APPLICATION_LINK_PREFIX)
        await tx.publish(ApplicantUnreachable(application_id=application_id))

    representative_id = failed.representative_id
    member_id = failed.member_id
    if representative_id is None and member_id is not None and failed.notice_id is not None:
        # The e-mail went to the last contact address of a former member.
        notice = await read_notice(tx, failed.notice_id)
        if notice.category in (NoticeCategory.CASE, NoticeCategory.PETITION):
            await report_unreachable_former_members(tx, [member_id])

    if representative_id is None or await emails.has_failed(tx, member_id, representative_id):
        return
    mandate = await find_mandate(tx, representative_id)
    if mandate is not None and not mandate.is_over:
        await tx.publish(
            RepresentativeUnreachable(
                representative_id=representative_id,
                member_id=mandate.member_id,
                legal_name_zh=mandate.legal_name_zh,
                legal_name_en=mandate.legal_name_en,
            )
        )


def _next_try_at(response: AttemptResponse, attempts: int, now: datetime) -> datetime | None:
    """Return when to retry a failed e-mail, or None if the address does not exist or all attempts are used up."""
    pause = retry_delay(response, attempts, now=now, random_factor=random.uniform(-1, 1))
    return None if pause is None else now + pause

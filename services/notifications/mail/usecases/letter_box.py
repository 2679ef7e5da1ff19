"""Send the letters, which are all e-mail to people, and act on those that do not arrive."""

import random
from collections.abc import Mapping, Sequence
from datetime import datetime
from email.utils import parseaddr
from urllib.parse import urlsplit

from services.notifications.association.store import association_at
from services.notifications.mail.domain.email_layout import (
    MailingList,
    addressed,
    email_about,
    laid_out,
)
from services.notifications.mail.outbound import Mailer
from services.notifications.mail.store import last_contacts, letters, officer_emails
from services.notifications.mail.store.letters import QueuedEmail
from services.notifications.mail.store.mailbox import note_probe, sendable, spare_attempts
from services.notifications.mail.store.mandates import find_mandate, with_recent_news
from services.notifications.mail.store.notice_letters import gets_it_as_contact
from services.notifications.mail.usecases.breaker import judged
from services.notifications.mail.usecases.unsubscription import (
    OFFICER,
    officer_token,
    unsubscribe_token,
)
from services.notifications.notices.domain.attempt import Answer, AttemptOutcome, pause_after
from services.notifications.notices.domain.coverage import AFTER_EXIT, scope_for
from services.notifications.notices.domain.notice import NoticeCategory
from services.notifications.notices.store.log_entries import newest_checkpoint
from services.notifications.notices.store.notices import names_of, read_notice
from services.notifications.sealing import Keyring
from shared.contracts.notifications import (
    ApplicantUnreachable,
    FormerUnitUnreachable,
    RepresentativeUnreachable,
)
from shared.db.database import Database
from shared.db.mandates import represented
from shared.db.transaction import Work
from shared.kernel.actor import Scope
from shared.kernel.association import Sender


async def tell_of_unreached(work: Work, units: Sequence[str]) -> None:
    """Tell the registrars that no e-mail brings news to ``units``, unless they are members again."""
    left = await last_contacts.left_among(work, units)
    for unit, names in (await names_of(work, left)).items():
        await work.announce(FormerUnitUnreachable(member_id=unit, **names))


OF_APPLICATIONS = "/v1/applications/"
"""What the links in letters to applicants begin with."""


class LetterBox:
    """Sends letters one after the other. So they take one connection, and delay no e-mail to contact addresses."""

    def __init__(self, mailer: Mailer, keyring: Keyring, sender: str, public_url: str) -> None:
        self._mailer = mailer
        self._keyring = keyring
        self._sender = sender
        self._url = public_url.rstrip("/")

    async def send(self, database: Database) -> int:
        """Send the letters that are due. Stops if our own mailbox is at fault."""
        count = 0
        while await self._send_next(database):
            count += 1
        return count

    async def _send_next(self, database: Database) -> bool:
        async with database.begin() as work:
            taken = await letters.take_letter(work) if await sendable(work, 1) else None
            if taken is None:
                return False
            email = await self._email_of(work, taken)
            if email is None:
                await letters.forget(work, taken.id)
                return True
            await note_probe(work)
        answer = await self._mailer.send(parseaddr(self._sender)[1], taken.address, email)
        answer = await judged(database, answer, taken.address)
        async with database.begin() as work:
            await _record(work, taken, answer)
        return answer.mailbox_fault is None

    async def _email_of(self, work: Work, taken: QueuedEmail) -> bytes | None:
        """The e-mail of a letter. None if its addressee must not get it any more."""
        if taken.notice_id is not None and taken.representative_id is not None:
            return await self._notice_in(work, taken)
        part_of = None
        if taken.officer is not None:
            if not await officer_emails.writes_to(work, taken.officer, taken.address):
                return None
            part_of = self._list(OFFICER, officer_token(self._keyring, taken.officer))
        if taken.representative_id is not None:
            mandate = await find_mandate(work, taken.representative_id)
            if mandate is None or mandate.is_over:
                return None
        texts = [(title, body) for title, body in taken.texts]
        sender = Sender(self._sender, await association_at(work), self._url)
        email = laid_out(texts, self._page(taken), sender, part_of=part_of)
        return self._addressed(email, taken, part_of)

    async def _notice_in(self, work: Work, taken: QueuedEmail) -> bytes | None:
        """The e-mail about a notice, if the person can still read it, and does not get it as the contact address.

        Both are asked this late, because a letter can wait for a week. The subject names the unit, because a person can act for several.
        """
        id, member_id, notice_id = taken.representative_id, taken.member_id, taken.notice_id
        if id is None or member_id is None or notice_id is None:
            raise ValueError(f"{taken.id} is not about a notice to a representative")
        sent = notice_id, member_id, taken.address
        if await gets_it_as_contact(work, *sent) or await letters.has_last_letter(work, *sent):
            return None
        notice, mandate = await read_notice(work, notice_id), await find_mandate(work, id)
        if mandate is None:
            return None
        scope = Scope(mandate.scopes[0]) if notice.about_id == id else scope_for(notice.kind)
        if not await represented(
            work, mandate.subject, scope, member_id, AFTER_EXIT, concerned=with_recent_news
        ):
            return None
        unit, signed = mandate.legal_name_zh, await newest_checkpoint(work)
        sender = Sender(self._sender, await association_at(work, notice.issued_at), self._url)
        part_of = None
        if not notice.category.is_mandatory:
            token = unsubscribe_token(self._keyring, id, notice.category)
            part_of = self._list(notice.category.value, token)
        email = email_about(notice, self._page(taken), sender, work.zone, unit, signed, part_of)
        return self._addressed(email, taken, part_of)

    def _page(self, taken: QueuedEmail) -> str:
        return f"{self._url}/zh{taken.link.removeprefix('/v1')}"

    def _addressed(self, email: bytes, taken: QueuedEmail, part_of: MailingList | None) -> bytes:
        return addressed(
            email, taken.address, f"{taken.id}@{urlsplit(self._url).hostname}", part_of
        )

    def _list(self, name: str, token: str) -> MailingList:
        return MailingList(name, f"{self._url}/v1/inbox/unsubscriptions/{token}")


async def _record(work: Work, taken: QueuedEmail, answer: Answer) -> None:
    if answer.outcome is AttemptOutcome.INTERRUPTED:
        await letters.put_back(work, taken.id)
        return
    is_sent = answer.outcome is AttemptOutcome.DELIVERED
    said = None if is_sent else answer.body.decode("utf-8", "replace")
    next_at = None if is_sent else _next_try_at(answer, taken.attempts, work.now)
    if next_at is None and not is_sent:
        await _tell_registrars(work, taken)
    if taken.officer is not None:
        is_gone = answer.outcome is AttemptOutcome.GONE
        await officer_emails.note_refusal(work, taken.officer, taken.address, said, is_gone=is_gone)
    await letters.settle(work, taken.id, next_at, said)
    if answer.mailbox_fault:
        await spare_attempts(work, taken.id)


async def take_returned_letters(work: Work, returned: Mapping[str, str]) -> None:
    """Record that letters to these addresses came back, with the words of the mail server, because they do not exist."""
    for address, said in returned.items():
        for sent in await letters.sent_to(work, address):
            await _tell_registrars(work, sent)
            if sent.officer is not None:
                await officer_emails.note_refusal(work, sent.officer, sent.address, said)
            await letters.settle(work, sent.id, None, said)


async def _tell_registrars(work: Work, failed: QueuedEmail) -> None:
    """Tell the registrars that no e-mail reaches an applicant, a unit that has left, or a representative: once for all letters to one mandate."""
    if failed.link.startswith(OF_APPLICATIONS):
        application_id = failed.link.removeprefix(OF_APPLICATIONS)
        await work.announce(ApplicantUnreachable(application_id=application_id))
    id, member_id = failed.representative_id, failed.member_id
    if id is None and member_id is not None and failed.notice_id is not None:
        notice = await read_notice(work, failed.notice_id)
        if notice.category in (NoticeCategory.CASE, NoticeCategory.PETITION):
            await tell_of_unreached(work, [member_id])
    if id is None or await letters.has_failed(work, member_id, id):
        return
    mandate = await find_mandate(work, id)
    if mandate is not None and not mandate.is_over:
        await work.announce(
            RepresentativeUnreachable(
                representative_id=id,
                member_id=mandate.member_id,
                legal_name_zh=mandate.legal_name_zh,
                legal_name_en=mandate.legal_name_en,
            )
        )


def _next_try_at(answer: Answer, attempts: int, now: datetime) -> datetime | None:
    """When to write again after a failed attempt. None if the address does not exist, or did not take it in all attempts."""
    pause = pause_after(answer, attempts, now=now, lot=random.uniform(-1, 1))
    return None if pause is None else now + pause

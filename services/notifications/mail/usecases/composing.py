"""Composing e-mails, for people and for members' contact addresses alike."""

from collections.abc import Iterable
from dataclasses import dataclass
from email.utils import parseaddr
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo

from services.notifications.association.store import association_at
from services.notifications.mail.domain.email_layout import (
    MailingList,
    add_recipient_headers,
    render_notice_email,
)
from services.notifications.notices.domain.notice import Notice
from services.notifications.notices.store.log_entries import newest_checkpoint
from services.notifications.notices.store.notices import read_notice
from shared.db.transaction import Reader
from shared.kernel.association import Association, SenderIdentity


@dataclass(frozen=True, slots=True)
class NoticeEmail:
    """What the e-mails about a notice have in common. It is read for each batch, so a blocked text is not sent."""

    notice: Notice
    sender: SenderIdentity
    zone: ZoneInfo
    checkpoint: str | None

    def render(self, link: str, unit: str | None, mailing_list: MailingList | None) -> bytes:
        """Render the e-mail without the recipient-specific headers."""
        return render_notice_email(
            self.notice,
            link=link,
            sender=self.sender,
            zone=self.zone,
            unit=unit,
            checkpoint=self.checkpoint,
            mailing_list=mailing_list,
        )


class Composer:
    """Adds the association's sender and links to e-mails."""

    def __init__(self, sender: str, public_url: str) -> None:
        self._sender = sender
        _, self.sender_address = parseaddr(sender)
        self._public_url = public_url.rstrip("/")
        self._host = urlsplit(public_url).hostname

    async def read_notices(self, db: Reader, notice_ids: Iterable[str]) -> dict[str, NoticeEmail]:
        """Return these notices by id, each with its sender at the time of its issue."""
        checkpoint = await newest_checkpoint(db)
        emails = {}
        for notice_id in set(notice_ids):
            notice = await read_notice(db, notice_id)
            association = await association_at(db, notice.issued_at)
            emails[notice_id] = NoticeEmail(notice, self.identity(association), db.zone, checkpoint)
        return emails

    def identity(self, association: Association) -> SenderIdentity:
        """Return the sender of e-mails, with the name and signature of ``association``."""
        return SenderIdentity(self._sender, association, self._public_url)

    def page_url(self, link: str) -> str:
        """Return the URL of the web page for an API path."""
        return f"{self._public_url}/zh{link.removeprefix('/v1')}"

    def mailing_list(self, name: str, token: str) -> MailingList:
        """Return a mailing list whose unsubscribe link contains ``token``."""
        return MailingList(name, f"{self._public_url}/v1/inbox/unsubscriptions/{token}")

    def add_headers(
        self, email: bytes, address: str, id: str, mailing_list: MailingList | None
    ) -> bytes:
        """Prepend the recipient-specific headers. ``id`` must be the same for all attempts."""
        return add_recipient_headers(email, address, f"{id}@{self._host}", mailing_list)

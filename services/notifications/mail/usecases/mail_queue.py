"""What the sending loop needs from a queue of e-mails, and the values that the two exchange."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import Enum, auto
from typing import Generic, Protocol, TypeVar

from services.notifications.mail.domain.blame import Verdict
from services.notifications.notices.domain.attempt import AttemptResponse
from shared.db.transaction import Transaction

Item = TypeVar("Item")


class QueueName(Enum):
    """The queues of e-mails: to individuals, and to members' contact addresses."""

    PEOPLE = auto()
    CONTACTS = auto()


@dataclass(frozen=True, slots=True, eq=False)
class LeasedEmail(Generic[Item]):
    """An e-mail that may be sent now. ``item`` identifies it in its queue.

    E-mails with the same ``recipient_key`` are sent one after the other, in the order of their queue.
    """

    item: Item
    address: str
    recipient_key: str
    render: Callable[[], bytes]


@dataclass(frozen=True, slots=True)
class MailBatch(Generic[Item]):
    """The e-mails that were leased together. ``dropped`` counts the due rows that needed no e-mail after all."""

    emails: Sequence[LeasedEmail[Item]] = ()
    dropped: int = 0


@dataclass(frozen=True, slots=True)
class MailAttempt(Generic[Item]):
    """The result of sending an e-mail, which started ``delay`` after the time at which it was leased."""

    email: LeasedEmail[Item]
    response: AttemptResponse
    leased_at: datetime
    delay: timedelta
    duration: timedelta


class MailQueue(Protocol[Item]):
    """A queue of e-mails in the database."""

    async def lease(
        self, tx: Transaction, limit: int, *, busy: Collection[str], address: str | None = None
    ) -> MailBatch[Item]:
        """Lease up to ``limit`` due e-mails, and check that their recipients may still get them.

        Those with a ``busy`` recipient key are left out. ``address`` limits them to one recipient.
        """

    async def due_addresses(self, tx: Transaction) -> Mapping[str, bool]:
        """Return the addresses that have a due e-mail, each with whether that e-mail is urgent."""

    async def record(
        self,
        tx: Transaction,
        attempts: Sequence[tuple[MailAttempt[Item], Verdict]],
        unsent: Sequence[Item],
    ) -> None:
        """Record the attempts, and return the ``unsent`` e-mails to their places in the queue."""

    async def restart_retries(self, tx: Transaction, digests: Collection[str]) -> None:
        """Make the e-mails to these addresses that wait for a retry due now, with all their attempts."""

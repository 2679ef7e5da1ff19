"""What the sending loop needs from a queue of e-mails, and the values that the two exchange."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import Enum, auto
from typing import Protocol

from services.notifications.mail.domain.blame import Assessment
from services.notifications.mail.store.emails import WaitingEmail
from services.notifications.notices.domain.attempt import AttemptResponse
from shared.db.transaction import Transaction


class QueueName(Enum):
    """The queues of e-mails: to individuals, and to members' contact addresses."""

    PEOPLE = auto()
    CONTACTS = auto()


@dataclass(frozen=True, slots=True, eq=False)
class LeasedEmail[Item]:
    """An e-mail that may be sent now. ``item`` identifies it in its queue.

    E-mails with the same ``recipient_key`` are sent one after the other, in the order of their queue. ``text`` is
    the id of the notice, or ``NO_NOTICE``.
    """

    item: Item
    address: str
    recipient_key: str
    text: str
    render: Callable[[], bytes]


@dataclass(frozen=True, slots=True)
class MailBatch[Item]:
    """The e-mails that were leased together. ``dropped`` counts the due rows that needed no e-mail after all.

    ``has_postponed`` is true if some of those only wait for the decision on a withdrawal.
    """

    emails: Sequence[LeasedEmail[Item]] = ()
    dropped: int = 0
    has_postponed: bool = False


@dataclass(frozen=True, slots=True)
class MailAttempt[Item]:
    """The result of sending an e-mail, which started ``delay`` after the time at which it was leased."""

    email: LeasedEmail[Item]
    response: AttemptResponse
    leased_at: datetime
    delay: timedelta
    duration: timedelta


class MailQueue[Item](Protocol):
    """A queue of e-mails in the database."""

    async def lease(
        self,
        tx: Transaction,
        limit: int,
        *,
        busy: Collection[str],
        only: WaitingEmail | None = None,
    ) -> MailBatch[Item]:
        """Lease up to ``limit`` due e-mails, and check that their recipients may still get them.

        Those with a ``busy`` recipient key are left out. ``only`` selects one e-mail.
        """

    async def due_emails(self, tx: Transaction) -> Sequence[WaitingEmail]:
        """Return the e-mails that can be leased now, oldest first."""

    async def unsent_emails(self, tx: Transaction, notice_id: str) -> Sequence[WaitingEmail]:
        """Return the e-mails of a notice that have not been sent, whether they are due or not."""

    async def postpone(
        self, tx: Transaction, leased: Sequence[Item], delay: timedelta, reason: str
    ) -> None:
        """Return leased e-mails to the queue, to wait for ``delay``. This uses none of their attempts."""

    async def resume(
        self, tx: Transaction, notice_id: str, only: WaitingEmail | None = None
    ) -> None:
        """Make the postponed e-mails of a notice due now. ``only`` selects one of them."""

    async def record(
        self,
        tx: Transaction,
        attempts: Sequence[tuple[MailAttempt[Item], Assessment]],
        unsent: Sequence[Item],
    ) -> None:
        """Record the attempts, and return the ``unsent`` e-mails to their places in the queue."""

    async def restart_retries(self, tx: Transaction, digests: Collection[str]) -> None:
        """Make the e-mails to these addresses that wait for a retry due now, with all their attempts."""

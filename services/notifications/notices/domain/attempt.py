"""One attempt to deliver a webhook: its outcome, and when the next attempt is due.

Sources: the Standard Webhooks specification (schedule, 410, ``Retry-After``); RFC 9110 sections 5.6.7, 10.2.3 and 15.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime
from enum import StrEnum

from services.notifications.notices.domain.lifecycle import DELIVERY, DeliveryAction, DeliveryStatus
from shared.kernel.mailbox import LONGEST_PAUSE_AFTER, MailboxFault

DEADLINE = timedelta(seconds=20)
"""Time limit of one attempt, including the DNS lookup, the connection, TLS and the response."""

STORED_BYTES = 1024
"""How much of a response body the delivery log keeps."""

_SECONDS, _MINUTES, _HOURS = timedelta(seconds=1), timedelta(minutes=1), timedelta(hours=1)

SCHEDULE: Sequence[timedelta] = (
    5 * _SECONDS,
    5 * _MINUTES,
    30 * _MINUTES,
    2 * _HOURS,
    5 * _HOURS,
    10 * _HOURS,
    14 * _HOURS,
    20 * _HOURS,
    24 * _HOURS,
)
"""The delays after the first, second, … failed attempt: ten attempts over 75.6 hours."""

JITTER = 0.2
WITNESSED = timedelta(minutes=1)
OVERLOADED_PAUSE = 60 * _SECONDS
LONGEST_RETRY_AFTER = 24 * _HOURS
FIFTY_YEARS = timedelta(days=50 * 365.2425)
"""How far a year of two digits can be ahead."""

_SHORT_YEAR = re.compile(r"-\d\d ")
_OVERLOADED = frozenset({502, 504})
_MAY_ASK_TO_WAIT = frozenset({429, 503})


class AttemptOutcome(StrEnum):
    """How an attempt ended.

    ``interrupted``: Gongyue stopped the attempt; the webhook may have arrived. ``unconfirmed``: the receiver answered an
    ownership check without the challenge. ``unsigned``: the endpoint's secret cannot be decrypted, so nothing was sent;
    rotate the secret. ``fault``: an unexpected error in Gongyue, which is in the server log.
    """

    DELIVERED = "delivered"
    REFUSED = "refused"
    REDIRECTED = "redirected"
    GONE = "gone"
    TIMED_OUT = "timed_out"
    UNREACHABLE = "unreachable"
    UNRESOLVED = "unresolved"
    FORBIDDEN_ADDRESS = "forbidden_address"
    TLS_FAILED = "tls_failed"
    MALFORMED = "malformed"
    INTERRUPTED = "interrupted"
    UNCONFIRMED = "unconfirmed"
    UNSIGNED = "unsigned"
    FAULT = "fault"

    @property
    def is_failure(self) -> bool:
        """True if the attempt counts towards the delivery's limit of ten attempts."""
        return self not in (AttemptOutcome.DELIVERED, AttemptOutcome.INTERRUPTED)


_NOT_THE_RECEIVERS = frozenset(
    {AttemptOutcome.INTERRUPTED, AttemptOutcome.UNSIGNED, AttemptOutcome.FAULT}
)


def failing_since(
    before: datetime | None, outcome: AttemptOutcome, at: datetime
) -> datetime | None:
    """Since when all attempts at a receiver have failed, after an attempt at the time ``at``. None after a success.

    Errors of Gongyue itself change nothing.
    """
    if outcome is AttemptOutcome.DELIVERED:
        return None
    return before if outcome in _NOT_THE_RECEIVERS else before or at


@dataclass(slots=True)
class WayOut:
    """Tells receivers that fail from a fault of Gongyue's own network, during which none of them answers.

    ``answered_at``: the latest attempt that any receiver answered, with whatever status. ``is_certain``: the network is
    taken to work, as in a trial, whose only receiver is stopped on purpose.
    """

    answered_at: datetime | None = None
    is_certain: bool = False

    def blames_receiver(self, status: int | None, at: datetime) -> bool:
        """Whether an attempt at the time ``at`` says something about its receiver. ``status``: None if it did not answer.

        Silence does so only if some receiver has answered within the last minute.
        """
        if status is not None or self.is_certain:
            self.answered_at = max(at, self.answered_at or at)
        return self.answered_at is not None and at - self.answered_at <= WITNESSED


@dataclass(frozen=True, slots=True)
class Answer:
    """The result of one request. ``body`` is at most 16 KiB. ``status`` is None if there was no response.

    ``shown``: whether the endpoint's owner may see the body. False if the target is in an allowed private network.
    ``is_missing``: a mail server said that there is no such address, with or without the code for it.
    ``mailbox_fault``: the association's own mailbox is the cause, so the attempt does not count.
    ``is_after_data``: a mail server accepted the recipient, and refused the content.
    """

    outcome: AttemptOutcome
    status: int | None = None
    retry_after: str | None = None
    body: bytes = b""
    shown: bool = True
    is_missing: bool = False
    mailbox_fault: MailboxFault | None = None
    is_after_data: bool = False

    @staticmethod
    def of(
        status: int, retry_after: str | None = None, body: bytes = b"", *, shown: bool = True
    ) -> "Answer":
        """The result for an HTTP ``status``: 2xx means delivered, 3xx is not followed, 410 disables the endpoint."""
        if 200 <= status < 300:
            outcome = AttemptOutcome.DELIVERED
        elif 300 <= status < 400:
            outcome = AttemptOutcome.REDIRECTED
        elif status == 410:
            outcome = AttemptOutcome.GONE
        else:
            outcome = AttemptOutcome.REFUSED
        return Answer(outcome, status, retry_after, body, shown)


def pause_after(
    answer: Answer,
    failures: int,
    *,
    now: datetime,
    lot: float,
    schedule: Sequence[timedelta] = SCHEDULE,
) -> timedelta | None:
    """The delay before the next attempt, or None if there is none.

    ``failures``: the number of failed attempts, including this one. ``lot``: a random number from -1 to 1 for the jitter
    of ±20 %, which spreads the retries of endpoints that failed at the same time. The delay is at least what the receiver
    asks for by ``Retry-After``, up to one day.
    """
    if answer.mailbox_fault:
        failures = min(failures, LONGEST_PAUSE_AFTER, len(schedule))
    if failures > len(schedule) or answer.outcome is AttemptOutcome.GONE:
        return None
    pause = schedule[failures - 1] * (1 + JITTER * lot)
    if answer.outcome is AttemptOutcome.TIMED_OUT or answer.status in _OVERLOADED:
        pause = max(pause, OVERLOADED_PAUSE)
    return max(pause, hold_asked_by(answer, now))


def hold_asked_by(answer: Answer, now: datetime) -> timedelta:
    """How long the receiver asks for no requests by ``Retry-After``: up to one day, or zero.

    After a failure of our own mailbox, the address goes to the end of the queue, so that the next probe is for another one.
    """
    if answer.mailbox_fault:
        return _SECONDS
    if answer.status not in _MAY_ASK_TO_WAIT or answer.retry_after is None:
        return timedelta(0)
    return _asked_for(answer.retry_after, now)


@dataclass(frozen=True, slots=True)
class Verdict:
    """The status of a delivery after an attempt. ``pause``: the delay before the next attempt, None if there is none."""

    status: DeliveryStatus
    pause: timedelta | None


def verdict(
    answer: Answer, failures: int, *, now: datetime, lot: float, schedule: Sequence[timedelta]
) -> Verdict:
    """Decide whether a delivery succeeded, failed or is retried. ``failures``: the number of earlier failed attempts.

    An interrupted attempt is retried at once and does not count as a failure.
    """
    pause = None
    if answer.outcome is AttemptOutcome.DELIVERED:
        action = DeliveryAction.DELIVERY
    elif answer.outcome is AttemptOutcome.INTERRUPTED:
        action, pause = DeliveryAction.RETRY, timedelta(0)
    else:
        pause = pause_after(answer, failures + 1, now=now, lot=lot, schedule=schedule)
        action = DeliveryAction.FAILURE if pause is None else DeliveryAction.RETRY
    return Verdict(DELIVERY.after(DeliveryStatus.PENDING, action), pause)


def _asked_for(retry_after: str, now: datetime) -> timedelta:
    """The delay that a ``Retry-After`` header asks for; zero if it is neither seconds nor a date."""
    text = retry_after.strip()
    if len(text) > 40:
        return timedelta(0)
    if text.isascii() and text.isdigit():
        return min(timedelta(seconds=min(int(text), 10**6)), LONGEST_RETRY_AFTER)
    try:
        wait = _instant(text, now) - now
    except (ValueError, TypeError, OverflowError):
        return timedelta(0)
    return max(timedelta(0), min(wait, LONGEST_RETRY_AFTER))


def _instant(http_date: str, now: datetime) -> datetime:
    """A date in one of the three forms of HTTP. Raises ValueError, TypeError or OverflowError."""
    instant = parsedate_to_datetime(http_date)
    if instant.tzinfo is None:
        instant = instant.replace(tzinfo=UTC)  # the form of asctime() names no zone
    if _SHORT_YEAR.search(http_date):
        latest = now + FIFTY_YEARS
        instant = instant.replace(year=latest.year - (latest.year - instant.year) % 100)
        if instant > latest:
            instant = instant.replace(year=instant.year - 100)
    return instant

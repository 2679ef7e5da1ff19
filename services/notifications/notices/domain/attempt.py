"""Outcomes of webhook delivery attempts, and the retry schedule.

Based on the Standard Webhooks specification (schedule, 410, ``Retry-After``) and RFC 9110, sections 5.6.7, 10.2.3 and
15.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime
from enum import StrEnum

from services.notifications.notices.domain.lifecycle import DELIVERY, DeliveryAction, DeliveryStatus
from shared.kernel.mailbox import MailboxFault, SmtpStep

ATTEMPT_TIMEOUT = timedelta(seconds=20)
"""Timeout for one delivery attempt, including the DNS lookup, the connection, TLS and the response."""

MAX_STORED_RESPONSE_BYTES = 1024
"""Maximum number of bytes of a response body that are stored in the delivery log."""

_SECONDS = timedelta(seconds=1)
_MINUTES = timedelta(minutes=1)
_HOURS = timedelta(hours=1)

RETRY_SCHEDULE: Sequence[timedelta] = (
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
"""The retry delay after each failed delivery attempt, for a total of ten attempts over 75.6 hours."""

JITTER = 0.2
NETWORK_CHECK_WINDOW = timedelta(minutes=1)
OVERLOADED_PAUSE = 60 * _SECONDS
MAX_RETRY_AFTER = 24 * _HOURS
FIFTY_YEARS = timedelta(days=50 * 365.2425)
"""How far in the future an HTTP date with a two-digit year may be before it is read as a past date."""

_SHORT_YEAR = re.compile(r"-\d\d ")
_OVERLOADED = frozenset({502, 504})
_RETRY_AFTER_STATUSES = frozenset({429, 503})


class AttemptOutcome(StrEnum):
    """The outcome of a webhook delivery attempt.

    - `interrupted`: Gongyue aborted the attempt. The webhook may have arrived.
    - `unconfirmed`: the receiver responded to an ownership check without returning the challenge.
    - `unsigned`: nothing was sent, because the endpoint's secret cannot be decrypted. Rotate the secret.
    - `fault`: an unexpected error occurred in Gongyue. See the server log.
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
        """Whether the attempt counts as a failure toward the delivery's limit of ten attempts."""
        return self not in (AttemptOutcome.DELIVERED, AttemptOutcome.INTERRUPTED)


class TlsError(StrEnum):
    """The reason why a TLS connection to a receiver failed."""

    CERTIFICATE_EXPIRED = "certificate_expired"
    CERTIFICATE_NOT_YET_VALID = "certificate_not_yet_valid"
    HOSTNAME_MISMATCH = "hostname_mismatch"
    SELF_SIGNED = "self_signed"
    UNKNOWN_ISSUER = "unknown_issuer"
    CERTIFICATE_INVALID = "certificate_invalid"
    HANDSHAKE_FAILED = "handshake_failed"


_INTERNAL_OUTCOMES = frozenset(
    {AttemptOutcome.INTERRUPTED, AttemptOutcome.UNSIGNED, AttemptOutcome.FAULT}
)


def failing_since(
    before: datetime | None, outcome: AttemptOutcome, at: datetime
) -> datetime | None:
    """Return the start of a webhook receiver's current run of failures, updated for an attempt made at ``at``.

    ``before`` is the previous value. Return None after a successful attempt. Errors in Gongyue itself leave the value
    unchanged.
    """
    if outcome is AttemptOutcome.DELIVERED:
        return None
    if outcome in _INTERNAL_OUTCOMES:
        return before
    return before or at


@dataclass(slots=True)
class NetworkMonitor:
    """Distinguishes failing webhook receivers from an outage of Gongyue's own network, in which no receiver responds.

    ``answered_at`` is the time of the latest attempt that got a response from any receiver, with any status. If
    ``is_certain`` is true, the network is assumed to work, as in a trial installation whose only receiver is stopped on
    purpose.
    """

    answered_at: datetime | None = None
    is_certain: bool = False

    def blames_receiver(self, status: int | None, at: datetime) -> bool:
        """Record a delivery attempt, and return whether its result is due to the receiver rather than our own network.

        ``status`` is the response status, or None if there was no response. A missing response is attributed to the
        receiver only if some receiver has responded within the last minute.
        """
        if status is not None or self.is_certain:
            self.answered_at = max(at, self.answered_at or at)
        return self.answered_at is not None and at - self.answered_at <= NETWORK_CHECK_WINDOW


@dataclass(frozen=True, slots=True)
class AttemptResponse:
    """The result of one attempt to deliver a webhook or e-mail.

    - ``status``: the response status, or None if there was no response.
    - ``body``: the response body, at most 16 KiB.
    - ``shown``: whether the endpoint's owner may see the body. False if the target is in an allowed private network.
    - ``is_missing``: the mail server reported that the address does not exist, with or without the matching status
      code.
    - ``names_recipient``: the mail server said that the reason is the address, which may be missing or full.
    - ``mailbox_fault``: the failure of the association's own e-mail account that the response suggests.
    - ``step``: where the mail server failed an e-mail. None if the server was not the reason.
    """

    outcome: AttemptOutcome
    status: int | None = None
    retry_after: str | None = None
    body: bytes = b""
    shown: bool = True
    is_missing: bool = False
    names_recipient: bool = False
    mailbox_fault: MailboxFault | None = None
    step: SmtpStep | None = None
    tls_error: TlsError | None = None

    @staticmethod
    def of(
        status: int, retry_after: str | None = None, body: bytes = b"", *, shown: bool = True
    ) -> AttemptResponse:
        """Build the result of a webhook delivery attempt from an HTTP response.

        A 2xx status means delivered, a 3xx redirect is not followed, and 410 disables the endpoint.
        ``shown`` is whether the endpoint's owner may see ``body``.
        """
        if 200 <= status < 300:
            outcome = AttemptOutcome.DELIVERED
        elif 300 <= status < 400:
            outcome = AttemptOutcome.REDIRECTED
        elif status == 410:
            outcome = AttemptOutcome.GONE
        else:
            outcome = AttemptOutcome.REFUSED

        return AttemptResponse(outcome, status, retry_after, body, shown)


def retry_delay(
    result: AttemptResponse,
    failures: int,
    *,
    now: datetime,
    random_factor: float,
    schedule: Sequence[timedelta] = RETRY_SCHEDULE,
) -> timedelta | None:
    """Return the delay before retrying a failed delivery, or None if it must not be retried.

    ``failures`` is the number of failed attempts, including this one. ``random_factor`` is a random number from -1 to 1
    that adds up to ±20% jitter, which spreads out the retries of endpoints that failed at the same time. The delay is
    at least as long as the receiver's ``Retry-After`` header requests, up to one day.
    """
    if failures > len(schedule) or result.outcome is AttemptOutcome.GONE:
        return None

    pause = schedule[failures - 1] * (1 + JITTER * random_factor)
    if result.outcome is AttemptOutcome.TIMED_OUT or result.status in _OVERLOADED:
        pause = max(pause, OVERLOADED_PAUSE)
    return max(pause, endpoint_pause(result, now))


def endpoint_pause(result: AttemptResponse, now: datetime) -> timedelta:
    """Return how long to pause all requests to an endpoint, based on ``Retry-After``: from zero up to one day."""
    if result.status not in _RETRY_AFTER_STATUSES or result.retry_after is None:
        return timedelta(0)
    return _parse_retry_after(result.retry_after, now)


@dataclass(frozen=True, slots=True)
class RetryDecision:
    """The status of a delivery after an attempt. ``pause`` is the delay before the retry, or None if there is no
    retry.
    """

    status: DeliveryStatus
    pause: timedelta | None


def decide_retry(
    result: AttemptResponse,
    failures: int,
    *,
    now: datetime,
    random_factor: float,
    schedule: Sequence[timedelta],
) -> RetryDecision:
    """Decide whether a delivery has succeeded, has failed permanently or will be retried.

    ``failures`` is the number of earlier failed attempts. An interrupted attempt is retried immediately and does not
    count as a failure.
    """
    pause = None
    if result.outcome is AttemptOutcome.DELIVERED:
        action = DeliveryAction.DELIVERY
    elif result.outcome is AttemptOutcome.INTERRUPTED:
        action = DeliveryAction.RETRY
        pause = timedelta(0)
    else:
        pause = retry_delay(
            result, failures + 1, now=now, random_factor=random_factor, schedule=schedule
        )
        action = DeliveryAction.FAILURE if pause is None else DeliveryAction.RETRY

    return RetryDecision(DELIVERY.after(DeliveryStatus.PENDING, action), pause)


def _parse_retry_after(retry_after: str, now: datetime) -> timedelta:
    """Parse a ``Retry-After`` header into a delay of at most one day. Return zero if the value is invalid."""
    text = retry_after.strip()
    if len(text) > 40:
        return timedelta(0)

    if text.isascii() and text.isdigit():
        return min(timedelta(seconds=min(int(text), 10**6)), MAX_RETRY_AFTER)

    try:
        wait = _parse_http_date(text, now) - now
    except ValueError, TypeError, OverflowError:
        return timedelta(0)
    return max(timedelta(0), min(wait, MAX_RETRY_AFTER))


def _parse_http_date(http_date: str, now: datetime) -> datetime:
    """Parse a date in any of the three HTTP date formats.

    Raise ``ValueError``, ``TypeError`` or ``OverflowError`` if the date is invalid.
    """
    instant = parsedate_to_datetime(http_date)
    if instant.tzinfo is None:
        instant = instant.replace(tzinfo=UTC)  # the asctime() format has no time zone

    if _SHORT_YEAR.search(http_date):
        # A two-digit year means the latest such year that is at most 50 years ahead.
        latest = now + FIFTY_YEARS
        instant = instant.replace(year=latest.year - (latest.year - instant.year) % 100)
        if instant > latest:
            instant = instant.replace(year=instant.year - 100)
    return instant

"""Rules for deciding that a member's contact address is dead when no mail server returned a status code that says so.

Large providers return no such code. They also send the same text to senders they do not trust, so a single rejection
proves nothing.
"""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from shared.kernel.time_limits import civil_day

MAX_BOUNCE_DELAY = timedelta(hours=4)
"""Time within which a rejected e-mail bounces, even if the receiving server first defers it.

An e-mail that was accepted longer ago than this and has not bounced counts as delivered.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class MissingContact:
    """A member's contact e-mail address that mail servers have reported as nonexistent.

    ``since`` is the time of the first such rejection after the last delivered e-mail, and ``latest_at`` that of the
    most recent one. ``told_at`` is when the registrars were notified. All are machine time, not the time of the test
    clock.
    """

    endpoint_id: str
    url: str
    since: datetime
    latest_at: datetime
    told_at: datetime | None = None

    def with_rejection(self, url: str, at: datetime, arrived_at: datetime | None) -> MissingContact:
        """Return the record updated for another "no such address" rejection of ``url``.

        The record starts over if the address has changed or an e-mail was delivered since the last rejection.
        ``arrived_at`` is when a server accepted the most recent e-mail that has had time to bounce.
        """
        has_worked = arrived_at is not None and arrived_at > self.latest_at
        if url != self.url or has_worked:
            return MissingContact(endpoint_id=self.endpoint_id, url=url, since=at, latest_at=at)
        return replace(self, latest_at=at)

    def is_dead(self, now: datetime, zone: ZoneInfo, *, others: int, reached: int) -> bool:
        """Check whether the address is dead: it was rejected on different days, while its provider accepts our other
        e-mail.

        ``others`` is the number of members with another address at the same provider, and ``reached`` is how many of
        them receive e-mail.
        """
        is_repeated = civil_day(self.latest_at, zone) > civil_day(self.since, zone)
        provider_accepts_email = reached > 0 or others == 0
        return is_repeated and provider_accepts_email and now - self.latest_at >= MAX_BOUNCE_DELAY

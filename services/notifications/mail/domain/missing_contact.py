"""When the contact address of a member counts as dead, although no mail server gave a code for it.

Large providers give none. They also use the same words for senders that they do not trust, so one answer proves nothing.
"""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from shared.kernel.terms import civil_day

RETURN_TIME = timedelta(hours=4)
"""By then, servers have returned what others refuse, even if these ask them to come again first. An e-mail that was taken
earlier has arrived.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class MissingContact:
    """A contact address that does not exist, as mail servers say. Its times are machine time.

    ``since``: the first such answer after which no e-mail arrived. ``latest_at``: the last one. ``told_at``: when the
    registrars heard of it.
    """

    endpoint_id: str
    url: str
    since: datetime
    latest_at: datetime
    told_at: datetime | None = None

    def said_again(self, url: str, at: datetime, arrived_at: datetime | None) -> "MissingContact":
        """After another such answer about ``url``. ``arrived_at``: when the latest e-mail was taken that had time to come back."""
        has_worked = arrived_at is not None and arrived_at > self.latest_at
        if url != self.url or has_worked:
            return MissingContact(endpoint_id=self.endpoint_id, url=url, since=at, latest_at=at)
        return replace(self, latest_at=at)

    def is_dead(self, now: datetime, zone: ZoneInfo, *, others: int, reached: int) -> bool:
        """Whether the answers came on different days, while the provider takes e-mail from us.

        ``others``: the number of members with another address there. ``reached``: how many of them e-mail reaches.
        """
        is_repeated = civil_day(self.latest_at, zone) > civil_day(self.since, zone)
        takes_email = reached > 0 or others == 0
        return is_repeated and takes_email and now - self.latest_at >= RETURN_TIME

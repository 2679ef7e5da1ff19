"""The record that the replies to a circular were sent to a department (Art. 19)."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime

from services.notifications.circulars.errors import ForwardingDayImpossible, ForwardingRecorded
from shared.kernel.actor import Subject


@dataclass(frozen=True, slots=True, kw_only=True)
class ForwardingErrorMark:
    """The mark that a forwarding was recorded in error."""

    reason: str
    at: datetime
    by: Subject


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplyForwarding:
    """One sending of a circular's replies to a department.

    ``member_ids`` are the members that had replied when it was recorded, and were told. They are stored, because the
    replies are erased if the circular's text is blocked.
    """

    department: str
    sent_on: date
    receipt: str
    at: datetime
    by: Subject
    member_ids: tuple[str, ...] = ()
    error_mark: ForwardingErrorMark | None = None

    def check_day(self, issued_on: date, today: date) -> None:
        """Raise ``ForwardingDayImpossible`` if the day is before the circular was issued, or in the future."""
        if not issued_on <= self.sent_on <= today:
            raise ForwardingDayImpossible(earliest_on=issued_on.isoformat())

    def check_is_new(self, recorded: Iterable[ReplyForwarding]) -> None:
        """Raise ``ForwardingRecorded`` if one that is not in error has the same department, day and receipt."""
        sending = (self.department, self.sent_on, self.receipt)
        for other in recorded:
            if not other.error_mark and (other.department, other.sent_on, other.receipt) == sending:
                raise ForwardingRecorded

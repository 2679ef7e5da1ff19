"""Rules for papers that are sent by post."""

from datetime import date
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Effect
from services.cases.docket.domain.expulsion import cancellation_date, is_stayed
from services.cases.docket.domain.matter import Matter
from services.cases.postings.errors import PostingOutOfRange
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day


def check_posting_day(posted_on: date, *, issued_on: date, today: date) -> None:
    """Raise ``PostingOutOfRange`` if the day is before the paper was issued, or in the future."""
    if not issued_on <= posted_on <= today:
        raise PostingOutOfRange(earliest_on=issued_on.isoformat(), latest_on=today.isoformat())


def expulsion_day(matter: Matter, rulebook: Rulebook, zone: ZoneInfo) -> date | None:
    """Return the day on which a case ends or ended the membership. None if it does not, or that is on hold."""
    standing = matter.standing
    if standing.measure != "cancellation":
        return None

    effect = matter.last(Effect)
    if effect and effect.number > standing.imposed_in:
        return effect.payload.effective_on if effect.payload.outcome == "ended" else None
    if is_stayed(matter):
        return None

    imposed = matter.entries[standing.imposed_in - 1]
    return cancellation_date(matter, rulebook, zone) or civil_day(imposed.entered_at, zone)

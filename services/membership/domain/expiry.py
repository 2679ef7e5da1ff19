"""What is news about a mandate that runs out by itself."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from services.membership.domain.mandate import Mandate
from services.membership.domain.member import Member
from shared.kernel.actor import Scope

WARNING = timedelta(days=14)
"""How long before the end people hear of it: longer than any holiday. For a short mandate, it is half of its term."""

NEWS = timedelta(days=30)
"""An end that is longer ago came before the suite told of ends."""


@dataclass(frozen=True, slots=True)
class Expiry:
    """A mandate runs out ``at`` an instant. ``leaves_nobody``: nobody has a mandate for all matters then."""

    at: datetime
    is_over: bool
    leaves_nobody: bool


def expiry_of(member: Member, mandate: Mandate, now: datetime) -> Expiry | None:
    """None if the end changes nothing: the mandate or its membership ends before, or another mandate continues it."""
    end = mandate.valid_until
    if end is None or now - end > NEWS or member.period_at(now) is None:
        return None
    if mandate not in member.mandates_at(end - end.resolution):
        return None
    after = member.mandates_at(end)
    own = [other for other in after if other.subject == mandate.subject]
    if all(any(other.allows(scope) for other in own) for scope in mandate.scopes):
        return None
    return Expiry(end, end <= now, not any(other.allows(Scope.ALL) for other in after))

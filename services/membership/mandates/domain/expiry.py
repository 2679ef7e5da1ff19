"""Rules for the notices of expiring mandates."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from services.membership.register.domain.mandate import (
    Mandate,
)
from services.membership.register.domain.member import Member
from shared.kernel.actor import Scope

EXPIRY_WARNING_PERIOD = timedelta(days=14)
"""How long before a mandate expires the warning is sent. This is longer than any holiday.

For a short mandate, half of its validity period is used instead.
"""

MAX_EXPIRY_AGE = timedelta(days=30)
"""Maximum age of a mandate expiry that is still reported. A notice of an older one would only confuse."""


@dataclass(frozen=True, slots=True)
class MandateExpiry:
    """The upcoming or past expiry of a representative's mandate at the time ``at``.

    ``leaves_nobody`` is true if the member then has no representative with all scopes.
    """

    at: datetime
    is_over: bool
    leaves_nobody: bool


def expiry_of(member: Member, mandate: Mandate, now: datetime) -> MandateExpiry | None:
    """Return the expiry of ``mandate`` to notify people about, or None if there is nothing to report.

    There is nothing to report if the mandate has no end date or expired long ago, if the mandate or the membership ends
    earlier, or if other mandates give the holder the same scopes.
    """
    expires_at = mandate.valid_until
    if expires_at is None or now - expires_at > MAX_EXPIRY_AGE or member.period_at(now) is None:
        return None
    if mandate not in member.mandates_at(expires_at - expires_at.resolution):
        return None

    remaining = member.mandates_at(expires_at)
    holders_remaining = [other for other in remaining if other.subject == mandate.subject]
    if all(any(other.allows(scope) for other in holders_remaining) for scope in mandate.scopes):
        return None

    leaves_nobody = not any(other.allows(Scope.ALL) for other in remaining)
    return MandateExpiry(at=expires_at, is_over=expires_at <= now, leaves_nobody=leaves_nobody)

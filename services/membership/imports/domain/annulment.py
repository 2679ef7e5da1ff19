"""Rules for annulling an imported entry as entered by mistake.

The limits keep an annulment from becoming a quiet way to expel a member.
"""

from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from services.membership.register.domain.facts import EndingNotified, EndingStage, Fact
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import AnnouncedEnding, Ending, RegisterMoment
from shared.kernel.actor import Subject
from shared.kernel.time_limits import civil_day

ANNULMENT_PERIOD = timedelta(days=30)


class AnnulmentBar(StrEnum):
    """The reason why an imported entry cannot be annulled.

    `ended`: the membership that the import opened has ended or is annulled. `too_late`: the import is more than 30 days
    old. `signed_in`: somebody has signed in or acted for the member.
    """

    ENDED = "ended"
    TOO_LATE = "too_late"
    SIGNED_IN = "signed_in"


@dataclass(frozen=True, slots=True)
class ImportedEntry:
    """A membership period that an import opened, as it is on ``today``."""

    member_id: str
    legal_name_zh: str
    legal_name_en: str
    has_email: bool
    imported_on: date
    today: date
    has_ended: bool
    has_signed_in: bool

    @property
    def annullable_until(self) -> date:
        return self.imported_on + ANNULMENT_PERIOD

    @property
    def barred_because(self) -> AnnulmentBar | None:
        if self.has_ended:
            return AnnulmentBar.ENDED
        if self.today > self.annullable_until:
            return AnnulmentBar.TOO_LATE
        return AnnulmentBar.SIGNED_IN if self.has_signed_in else None


def detach_earlier_membership(unit: Member, at: RegisterMoment) -> bool:
    """Separate an entry from the membership that a successful appeal joined to it. Return whether there was one.

    That membership is real, so it must be reinstated once the entry is annulled.
    """
    *earlier, imported = (period for period in unit.periods if not period.entered_by_mistake)
    if not earlier or not earlier[-1].is_joined:
        return False

    previous = earlier[-1]
    previous.is_joined = False
    previous.opened_on = imported.opened_on
    imported.opened_on = civil_day(imported.opened_at, at.zone)
    return True


def annul(
    unit: Member, ending_id: str, reason: str, by: Subject, approver: Subject, at: RegisterMoment
) -> tuple[Fact, ...]:
    """Annul a membership that was imported by mistake: record a withdrawal at its very start, so that it covers no
    date.
    """
    period = unit.require_active_period(at.now)
    ending = AnnouncedEnding(
        id=ending_id,
        kind=Ending.WITHDRAWN,
        effective_at=period.opened_at,
        effective_on=period.opened_on,
        announced_at=at.now,
        evidence=reason,
        entered_by=by,
        confirmed_by=approver,
        entered_by_mistake=True,
    )
    return (*unit.announce(ending, at), EndingNotified(ending, EndingStage.CONFIRMED))

"""Rules for officers who disclaim a mandate that a member gave them without their consent."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta

from services.membership.mandates.errors import (
    MandateIsOwn,
    NoMandateToDisclaim,
)
from services.membership.register.domain.member import Member
from shared.kernel.actor import Subject


@dataclass(frozen=True, slots=True)
class OfficerRecord:
    """A person's record as an officer.

    ``since`` is the time of their appointment, if it is known. ``disclaimed`` has the ids of the members whose mandates
    they have disclaimed.
    """

    name: str | None
    account: str | None
    only_case: str | None
    since: datetime | None
    disclaimed: list[str]


def check_disclaimer(
    member: Member,
    officer: Subject,
    office: OfficerRecord,
    given_at: Mapping[str, datetime],
    now: datetime,
    *,
    has_acted: bool,
) -> None:
    """Raise unless the officer may declare that the member made them its representative without their consent. That
    requires a mandate (authorization) that they got only after taking office.

    ``given_at`` has the time at which each mandate was recorded. If the time of the appointment is unknown, the officer
    must never have acted for the member (``has_acted``). An ended mandate then counts too, because it still excludes
    the officer from the matters that were opened while it was valid.
    """
    accounts = {officer, Subject(officer.issuer, office.account or officer.sub)}
    mandates = [mandate for mandate in member.mandates if mandate.subject in accounts]
    predates_office = has_acted

    if office.since:
        period = member.latest_period
        checked_at = now
        if period.ended:  # For a former member, use the last moment of its membership.
            checked_at = min(now, period.ended.effective_at - timedelta.resolution)
        mandates = [
            mandate
            for mandate in mandates
            if mandate.period_id == period.id and not mandate.is_over_at(checked_at)
        ]
        predates_office = any(
            given_at.get(mandate.id, mandate.valid_from) <= office.since for mandate in mandates
        )

    if not mandates:
        raise NoMandateToDisclaim
    if predates_office:
        raise MandateIsOwn

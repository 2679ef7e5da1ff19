"""What a member's own withdrawal will do, as its confirmation says it.

A termination that a registrar records has no confirmation, because it can be cancelled during the objection period.
"""

import asyncio
from datetime import date

from fastapi import APIRouter, Response

from services.portal.client.lookups import RulebookRule
from services.portal.client.membership.members import Member
from services.portal.web.effects import (
    EffectPage,
    EffectPreview,
    effect_response,
    last_day_of,
    past_date_warning,
    read_today,
    rule_in,
)
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized
from services.portal.web.params import OptionalDate
from services.portal.web.rules import describe_rule

router = APIRouter(prefix="/members")

NOTICE = "withdrawal.notice_term"


@router.get("/{id}/withdrawal/effect")
async def withdrawal_effect(
    page: EffectPage, id: str, effective_on: OptionalDate = None
) -> Response:
    page.require("member")
    member, rulebook, today = await asyncio.gather(
        page.api.members.get(id), page.api.lookups.rulebook(), read_today(page)
    )

    sentence = describe_withdrawal(
        localized(member.name),
        effective_on,
        notice=rule_in(rulebook, NOTICE),
        today=today,
        formats=page.formats,
    )
    return effect_response([sentence])


def withdrawal_preview(member: Member) -> EffectPreview:
    fallback = _(
        "%(name)s leaves the convention on the date that you have entered. Without a date, it leaves as early as "
        "possible, which can be today.",
        name=localized(member.name),
    )
    return EffectPreview(fallback, fields=["effective_on"])


def describe_withdrawal(
    name: str, day: date | None, *, notice: RulebookRule, today: date, formats: Formats
) -> str:
    """Describe a withdrawal on ``day``. The end of a notice period is not named, because holidays can move it."""
    if day and day < today:
        return past_date_warning(day, formats)

    notice_until = last_day_of(notice, today)
    has_notice = notice_until > today
    term = describe_rule(notice.key, notice.value)
    if has_notice and day is None:
        return _(
            "Membership of %(name)s ends after the notice period of %(term)s, which starts today.",
            name=name,
            term=term,
        )
    if has_notice and day and day <= notice_until:
        return _(
            "%(date)s is within the notice period of %(term)s. Go back and change the date.",
            date=formats.day(day),
            term=term,
        )

    if day is None or day == today:
        return _("Membership of %(name)s ends today, as soon as you confirm.", name=name)
    return _("Membership of %(name)s is set to end on %(date)s.", name=name, date=formats.day(day))

"""What a member's own withdrawal will do, as its confirmation says it.

A termination that a registrar records has no confirmation, because it can be cancelled during the objection period.
"""

import asyncio
from datetime import date

from fastapi import APIRouter, Response

from services.portal.client.membership.endings import EarliestWithdrawal
from services.portal.client.membership.members import Member
from services.portal.web.effects import (
    EffectPage,
    EffectPreview,
    effect_response,
    past_date_warning,
)
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized
from services.portal.web.params import OptionalDate

router = APIRouter(prefix="/members")


@router.get("/{id}/withdrawal/effect")
async def withdrawal_effect(
    page: EffectPage, id: str, effective_on: OptionalDate = None
) -> Response:
    page.require("member")
    member, earliest = await asyncio.gather(
        page.api.members.get(id), page.api.endings.earliest_withdrawal()
    )

    sentence = describe_withdrawal(localized(member.name), effective_on, earliest, page.formats)
    return effect_response([sentence])


def withdrawal_preview(member: Member) -> EffectPreview:
    fallback = _(
        "%(name)s leaves the convention on the date that you have entered. Without a date, it leaves as early as "
        "possible, which can be today.",
        name=localized(member.name),
    )
    return EffectPreview(fallback, fields=["effective_on"])


def describe_withdrawal(
    name: str, entered_on: date | None, earliest: EarliestWithdrawal, formats: Formats
) -> str:
    day = entered_on or earliest.earliest_on
    if day < earliest.as_of:
        return past_date_warning(day, formats)
    if day < earliest.earliest_on:
        return _(
            "Because of the notice period, the earliest date is %(date)s. Go back and change the date.",
            date=formats.day(earliest.earliest_on),
        )

    if day == earliest.as_of:
        return _("Membership of %(name)s ends today, as soon as you confirm.", name=name)
    return _("Membership of %(name)s is set to end on %(date)s.", name=name, date=formats.day(day))

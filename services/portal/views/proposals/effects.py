"""What the publication of an amendment will do, as its confirmation says it."""

from datetime import date

from fastapi import APIRouter, Response

from services.portal.client.amendments.proposals import PromulgationDays, Proposal
from services.portal.web.effects import EffectPage, EffectPreview, effect_response
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized
from services.portal.web.params import OptionalDate

router = APIRouter(prefix="/proposals")


@router.get("/{id}/promulgation/effect")
async def promulgation_effect(
    page: EffectPage, id: str, in_force_on: OptionalDate = None
) -> Response:
    proposal = await page.api.proposals.get(id)
    if "promulgation" not in proposal.allowed_actions:  # the form can be days old
        return effect_response([_("The amendment cannot be published now. Go back to its page.")])

    days = await page.api.proposals.promulgation_days(id)
    return effect_response(
        describe_promulgation(localized(proposal.title), in_force_on, days, page.formats)
    )


def promulgation_preview(proposal: Proposal) -> EffectPreview:
    fallback = _(
        "The amendment “%(title)s” is published to all members, which cannot be undone. Unless a later date is set, "
        "it takes effect as early as possible, which can be today.",
        title=localized(proposal.title),
    )
    return EffectPreview(fallback, fields=["in_force_on"])


def describe_possible_days(days: PromulgationDays, formats: Formats) -> str:
    first = formats.day(days.earliest_on)
    if days.earliest_on == days.latest_on:
        return _("It can take effect only on %(date)s.", date=first)
    return _(
        "It can take effect on a day from %(first)s to %(last)s.",
        first=first,
        last=formats.day(days.latest_on),
    )


def describe_promulgation(
    title: str, entered_on: date | None, days: PromulgationDays, formats: Formats
) -> list[str]:
    day = entered_on or days.earliest_on
    if not days.earliest_on <= day <= days.latest_on:
        warning = _(
            "The amendment cannot take effect on %(date)s. Go back and change the date.",
            date=formats.day(day),
        )
        return [warning, describe_possible_days(days, formats)]

    if day == days.as_of:
        effect = _("The amendment “%(title)s” takes effect today.", title=title)
    else:
        effect = _(
            "The amendment “%(title)s” takes effect on %(date)s.",
            title=title,
            date=formats.day(day),
        )
    return [effect, _("It is published to all members now, which cannot be undone.")]

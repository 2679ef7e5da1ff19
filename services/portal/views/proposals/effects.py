"""What the publication of an amendment will do, as its confirmation says it."""

import asyncio
from datetime import date

from fastapi import APIRouter, Response

from services.portal.client.amendments.proposals import Proposal
from services.portal.web.effects import (
    EffectPage,
    EffectPreview,
    effect_response,
    past_date_warning,
    read_today,
)
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized
from services.portal.web.params import OptionalDate

router = APIRouter(prefix="/proposals")


@router.get("/{id}/promulgation/effect")
async def promulgation_effect(
    page: EffectPage, id: str, in_force_on: OptionalDate = None
) -> Response:
    proposal, today = await asyncio.gather(page.api.proposals.get(id), read_today(page))

    sentences = describe_promulgation(
        localized(proposal.title),
        voted_on=proposal.in_force_on,
        entered_on=in_force_on,
        today=today,
        formats=page.formats,
    )
    return effect_response(sentences)


def promulgation_preview(proposal: Proposal) -> EffectPreview:
    fallback = _(
        "The amendment “%(title)s” is published to all members, which cannot be undone. Unless a later date is set, "
        "it takes effect today.",
        title=localized(proposal.title),
    )
    return EffectPreview(fallback, fields=["in_force_on"])


def describe_promulgation(
    title: str, *, voted_on: date | None, entered_on: date | None, today: date, formats: Formats
) -> list[str]:
    """Describe the publication. ``voted_on`` is the effective date in the proposal, which binds unless it has passed."""
    day = max(voted_on, today) if voted_on else entered_on or today
    if day < today:
        return [past_date_warning(day, formats)]

    if day == today:
        effect = _("The amendment “%(title)s” takes effect today.", title=title)
    else:
        effect = _(
            "The amendment “%(title)s” takes effect on %(date)s.",
            title=title,
            date=formats.day(day),
        )
    return [effect, _("It is published to all members now, which cannot be undone.")]

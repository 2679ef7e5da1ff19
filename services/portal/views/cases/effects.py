"""What a ruling or the publication of a result will do, as its confirmation says it."""

import asyncio
from dataclasses import dataclass
from datetime import date
from typing import Annotated

from fastapi import APIRouter, Query, Response
from pydantic import BaseModel

from services.portal.views.cases.loading import LoadedCase, load_case
from services.portal.web.effects import (
    EffectPage,
    EffectPreview,
    effect_response,
    past_date_warning,
    read_today,
)
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized
from services.portal.web.page import Page
from services.portal.web.params import OptionalDate

router = APIRouter(prefix="/violation-cases")


class RulingChoices(BaseModel):
    """The fields of a ruling's form. Those that an option hides are sent too."""

    outcome: str = ""
    measure: str = ""
    effective_on: OptionalDate = None
    cancellation: str = ""
    readmitted_from: OptionalDate = None


@dataclass(frozen=True)
class RulingContext:
    """What the effect of a ruling depends on, besides its form.

    ``measure`` is the sanction in force. ``pending_on`` is the date of a cancellation in force that has yet to end the
    membership. The API gives a new cancellation the date ``default_on`` if it has none, and moves a date after
    ``appeal_until`` with the time to appeal. Both are None if the visitor cannot rule.
    """

    name: str
    is_member: bool
    today: date
    appeal_until: date | None
    formats: Formats
    measure: str | None = None
    pending_on: date | None = None
    has_ended_membership: bool = False
    is_reopened: bool = False
    default_on: date | None = None


@router.get("/{id}/decision/effect")
async def decision_effect(
    page: EffectPage, id: str, choices: Annotated[RulingChoices, Query()]
) -> Response:
    return effect_response(describe_decision(choices, await _load_context(page, id)))


@router.get("/{id}/reconsideration/effect")
async def appeal_decision_effect(
    page: EffectPage, id: str, choices: Annotated[RulingChoices, Query()]
) -> Response:
    return effect_response(describe_appeal_decision(choices, await _load_context(page, id)))


@router.get("/{id}/publication/effect")
async def publication_effect(page: EffectPage, id: str) -> Response:
    file, terms = await asyncio.gather(
        load_case(page, id), page.api.violation_cases.publication_terms(id)
    )

    findings = file.standing.findings if file.standing else ()
    sentences = describe_publication(
        _name_in(file),
        has_breach=any(finding.breach and finding.verified for finding in findings),
        may_need_approval=terms.own_text_needs_approval,
    )
    return effect_response(sentences)


def ruling_preview(file: LoadedCase) -> EffectPreview:
    fallback = _(
        "The decision in the case of %(name)s is issued as you have entered it. Go back if you have not checked the "
        "sanction and its date.",
        name=_name_in(file),
    )
    return EffectPreview(fallback, fields=list(RulingChoices.model_fields))


def publication_preview(file: LoadedCase) -> EffectPreview:
    fallback = _(
        "The result in the case of %(name)s goes to all members, and cannot be recalled.",
        name=_name_in(file),
    )
    return EffectPreview(fallback)


def describe_decision(choices: RulingChoices, case: RulingContext) -> list[str]:
    if choices.measure == "cancellation":
        return _describe_expulsion(choices.effective_on, case)
    if choices.measure == "circular":
        return [
            _("The sanction for %(name)s is an internal circular.", name=case.name),
            _("All members read the reprimand when the result is published."),
        ]
    if choices.measure == "none":
        return [_("The case of %(name)s is decided without a sanction.", name=case.name)]
    return [_("No sanction is selected. Go back and choose one of the options.")]


def describe_appeal_decision(choices: RulingChoices, case: RulingContext) -> list[str]:
    if choices.outcome == "confirmed":
        outcome = _("The decision in the case of %(name)s is upheld.", name=case.name)
        measure = case.measure or "none"
    elif choices.outcome == "annulled":
        outcome = _("The decision in the case of %(name)s is set aside.", name=case.name)
        measure = "none"
    elif choices.outcome == "replaced":
        outcome = _("The decision in the case of %(name)s is changed.", name=case.name)
        measure = choices.measure
    else:
        return [_("No outcome is selected. Go back and choose one of the options.")]

    if not measure:
        return [_("No sanction is selected. Go back and choose one of the options.")]
    if measure == "cancellation" and case.measure == "cancellation":
        return [_describe_standing_expulsion(choices, case)]
    if measure == "cancellation":
        return _describe_expulsion(choices.effective_on, case)

    if case.measure == "cancellation":
        outcome = _describe_lifting(choices, case)
    if measure == "circular":
        return [outcome, _("The sanction is an internal circular.")]
    return [outcome, _("No sanction applies.")]


def describe_publication(name: str, *, has_breach: bool, may_need_approval: bool) -> list[str]:
    if has_breach:
        effect = _(
            "All members are told today that %(name)s has breached the convention, and this cannot be recalled.",
            name=name,
        )
    else:
        effect = _(
            "The result in the case of %(name)s, with no breach found, goes to all members today and cannot be "
            "recalled.",
            name=name,
        )

    if not may_need_approval:
        return [effect]
    approval = _(
        "Unless your text only repeats the reasons of the latest decision, they see it once a second case officer "
        "approves it."
    )
    return [effect, approval]


def _describe_expulsion(effective_on: date | None, case: RulingContext) -> list[str]:
    """Describe a new cancellation of membership. A date after the appeal period moves with that period."""
    if case.default_on is None or case.appeal_until is None:
        return [_("You cannot decide this case now. Go back to its page.")]

    day = effective_on or case.default_on
    if day < case.today:
        return [past_date_warning(day, case.formats)]
    if not case.is_member:
        moot = _(
            "The sanction is cancellation of membership, but %(name)s is already no longer a member.",
            name=case.name,
        )
        return [moot]
    if day == case.today:
        at_once = _(
            "Membership of %(name)s ends today, before its time to appeal has run out.",
            name=case.name,
        )
        return [at_once]

    if day <= case.appeal_until:
        effect = _(
            "Membership of %(name)s is set to end on %(date)s, before its time to appeal has run out.",
            name=case.name,
            date=case.formats.day(day),
        )
    else:
        effect = _(
            "Membership of %(name)s is set to end on %(date)s, or later if it can still appeal then.",
            name=case.name,
            date=case.formats.day(day),
        )
    return [effect, _("An appeal before the membership ends puts this on hold.")]


def _describe_standing_expulsion(choices: RulingChoices, case: RulingContext) -> str:
    if not (case.pending_on and case.is_member):
        return _("The cancellation of the membership of %(name)s stands.", name=case.name)

    # A changed finding or a reopening can start a new appeal period, with which the date moves.
    can_move = choices.outcome == "replaced" or case.is_reopened
    is_due = case.pending_on <= case.today
    day = case.formats.day(case.pending_on)
    if can_move and is_due:
        return _(
            "The cancellation stands, and can end the membership of %(name)s today.", name=case.name
        )
    if can_move:
        return _(
            "Membership of %(name)s is set to end on %(date)s at the earliest.",
            name=case.name,
            date=day,
        )
    if is_due:
        return _("The cancellation stands, so membership of %(name)s ends today.", name=case.name)
    return _("Membership of %(name)s is set to end on %(date)s.", name=case.name, date=day)


def _describe_lifting(choices: RulingChoices, case: RulingContext) -> str:
    """Describe a lifted cancellation. It promises no membership, which something else may have ended."""
    readmitted_from = choices.readmitted_from if choices.cancellation == "readmitted" else None
    if case.has_ended_membership and readmitted_from:
        return _(
            "The cancellation of the membership of %(name)s is lifted from %(date)s.",
            name=case.name,
            date=case.formats.day(readmitted_from),
        )
    if case.has_ended_membership and choices.cancellation == "never_ceased":
        return _(
            "The cancellation of the membership of %(name)s is lifted, as if it had never taken effect.",
            name=case.name,
        )
    return _("The cancellation of the membership of %(name)s is lifted.", name=case.name)


async def _load_context(page: Page, id: str) -> RulingContext:
    file, today = await asyncio.gather(load_case(page, id), read_today(page))

    member_id = file.case.respondent.member_id if file.case.respondent else None
    member = await page.api.members.get(member_id or "")

    standing = file.standing
    effective_on = standing.effective_on if standing and not standing.awaits_delivery else None
    return RulingContext(
        name=localized(member.name),
        is_member=member.status == "member",
        today=today,
        appeal_until=file.case.last_fixed_effective_on,
        formats=page.formats,
        measure=file.measure,
        pending_on=None if file.has_ended_membership else effective_on,
        has_ended_membership=file.has_ended_membership,
        is_reopened=file.is_reopened,
        default_on=file.case.proposed_effective_on,
    )


def _name_in(file: LoadedCase) -> str:
    return localized(file.case.respondent.name) if file.case.respondent else ""

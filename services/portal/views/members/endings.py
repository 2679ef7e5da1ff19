"""Terminations that registrars record: their approval, objections to them, and their reversal."""

import asyncio
from typing import Any

from fastapi import APIRouter, Response

from services.portal.client.membership.endings import Ending
from services.portal.views.members.member_context import (
    ENDING_KINDS,
    OUTCOMES,
    author_names,
    lacks_second_registrar,
    needs_approval,
)
from services.portal.web.fields import TextAreaField, TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp, pgettext
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.progress import Stage, progress_line

router = APIRouter(prefix="/endings")

REVERSED = _l("The membership has been restored, without a break.")
ACTIONS = {
    "confirmation": ActionTexts(
        _l("Approve the termination"),
        _l(
            "The membership ends on the date below. If that has passed, or after an objection, the time to object begins again, with a new date. A mistake can still be reversed afterwards."
        ),
        _l("The termination has been approved."),
    ),
    "objection": ActionTexts(
        _lp("button", "Object to the termination"),
        _l(
            "You can object once. The termination then takes effect only if a registrar approves it again and "
            "gives reasons."
        ),
        _l("Your objection has been sent. A registrar will decide again."),
        button=_lp("termination", "Send the objection"),
    ),
    "reversal": ActionTexts(
        _l("Restore the membership"),
        _l(
            "Use this if the termination was a mistake. The organization is treated as never having left, and is "
            "notified. The voter rolls of earlier ballots do not change."
        ),
        _l("Your request has been submitted to a second registrar."),
    ),
    "reversal-retraction": ActionTexts(
        _l("Keep the termination"),
        _l("The request to restore the membership is discarded. It can be submitted again."),
        _l("The request has been discarded. The termination stands."),
    ),
}
APPROVE_REVERSAL = ActionTexts(
    _l("Approve restoring the membership"),
    _l("The organization is a member again at once, as if it had never left, and is notified."),
    REVERSED,
)
"""The action ``confirmation`` while a reversal awaits approval."""


class TerminationApprovalForm(Form):
    reasons = TextAreaField(
        _l("Reasons"),
        _l("They are sent to the members concerned, and are required after an objection."),
        required=False,
        rows=4,
    )


class ObjectionForm(Form):
    reasons = TextAreaField(
        _l("Why is the termination wrong?"),
        _l("The registrars read this. In a merger, so can the other member."),
    )


class ReversalForm(Form):
    evidence = TextField(
        _l("Supporting document"),
        _l("The name or reference number of the document that shows the mistake."),
    )


@router.get("")
async def ending_list(page: CurrentPage, cursor: str | None = None) -> Response:
    endings = await page.api.endings.listing(cursor)
    return await page.render("endings/list.html", endings=endings, kinds=ENDING_KINDS)


@router.get("/{id}")
async def ending_page(page: CurrentPage, id: str) -> Response:
    ending, _approval_banners = await asyncio.gather(
        page.api.endings.get(id), page.load_approval_requests("membership", f"endings/{id}")
    )
    return await page.render(
        "endings/ending.html",
        stages=stages_of(ending),
        actions=_actions_of(ending),
        **await _context_of(page, ending),
    )


@router.api_route("/{id}/confirmation", methods=FORM)
async def approve_ending(page: CurrentPage, id: str) -> Response:
    """Show or handle the form that approves a termination, or its reversal if one has been requested."""
    ending = await page.api.endings.get(id)
    form = await page.form(TerminationApprovalForm, ending, "confirmation")
    form.reasons.required = bool(ending.objections)
    form.reasons.is_omitted = ending.status != "awaits_confirmation" and not form.reasons.data

    if await form.is_valid():
        with form.sending() as api:
            is_reversed = (await api.endings.approve(id, form.reasons.value)).status == "called_off"
            done = REVERSED if is_reversed else ACTIONS["confirmation"].done
            return page.redirect(f"endings/{id}", done)

    return await _render_form(page, form, "confirmation", ending)


@router.api_route("/{id}/objection", methods=FORM)
async def object_to_ending(page: CurrentPage, id: str) -> Response:
    ending = await page.api.endings.get(id)
    form = await page.form(ObjectionForm, ending, "objection")

    if await form.is_valid():
        with form.sending() as api:
            await api.endings.object_to(id, form.reasons.value)
            return page.redirect(f"endings/{id}", ACTIONS["objection"].done)

    return await _render_form(page, form, "objection", ending)


@router.api_route("/{id}/reversal", methods=FORM)
async def reverse_ending(page: CurrentPage, id: str) -> Response:
    ending = await page.api.endings.get(id)
    form = await page.form(ReversalForm, ending, "reversal")

    if await form.is_valid():
        with form.sending() as api:
            is_done = (await api.endings.reverse(id, form.evidence.value)).status == "called_off"
            return page.redirect(f"endings/{id}", REVERSED if is_done else ACTIONS["reversal"].done)

    return await _render_form(page, form, "reversal", ending)


@router.api_route("/{id}/reversal-retraction", methods=FORM)
async def keep_ending(page: CurrentPage, id: str) -> Response:
    ending = await page.api.endings.get(id)
    form = await page.form(Form, ending, "reversal-retraction")

    if await form.is_valid():
        with form.sending() as api:
            await api.endings.retract_reversal(id)
            return page.redirect(f"endings/{id}", ACTIONS["reversal-retraction"].done)

    return await _render_form(page, form, "reversal-retraction", ending)


def stages_of(ending: Ending) -> list[Stage]:
    """Build the progress line.

    Only a termination that a registrar recorded, and that still stands, has stages.
    """
    if not ending.evidence or ending.entered_by_mistake or ending.status == "called_off":
        return []

    labels = {
        "recorded": pgettext("termination", "Recording"),
        "awaits_confirmation": pgettext("termination", "Approval"),
        "announced": pgettext("termination", "Time to object"),
        "ended": _("End of membership"),
    }
    dates = {"recorded": ending.created_at, "ended": ending.effective_on}
    return progress_line(labels, ending.status, dates)


def _actions_of(ending: Ending) -> dict[str, ActionTexts]:
    return {**ACTIONS, "confirmation": APPROVE_REVERSAL} if ending.reversal else ACTIONS


async def _context_of(page: Page, ending: Ending) -> dict[str, Any]:
    """Return the template variables that describe a termination."""
    reversal = ending.reversal
    people = (ending.entered_by, ending.confirmed_by, reversal.entered_by if reversal else None)
    accounts = [person.sub for person in people if person]
    successor_ids = [ending.successor_member_id] if ending.successor_member_id else []

    return {
        "ending": ending,
        "kinds": ENDING_KINDS,
        "outcomes": OUTCOMES,
        "names": {ending.member_id: ending.name} | await page.member_names(successor_ids),
        "authors": await author_names(page, accounts) if accounts else {},
    }


async def _render_form(page: Page, form: Form, action: str, ending: Ending) -> Response:
    return await page.render_form(
        form,
        _actions_of(ending)[action],
        Back(f"endings/{ending.id}", ending.name),
        "endings/form.html",
        is_reversal=action == "reversal" or _actions_of(ending)[action] is APPROVE_REVERSAL,
        needs_approval=action == "reversal" and await needs_approval(page),
        is_alone=action == "reversal" and await lacks_second_registrar(page),
        **await _context_of(page, ending),
    )

"""Ending a membership by withdrawal, merger or dissolution, and the actions on a member that need no input."""

from collections.abc import Mapping
from typing import ClassVar, Literal

from fastapi import APIRouter, Response

from services.portal.client.membership.members import Member, Retractable
from services.portal.views.members.actions import ACTIONS
from services.portal.views.members.effects import withdrawal_preview
from services.portal.views.members.member_context import (
    ENDING_KINDS,
    needs_approval,
    render_member_form,
    rules_of,
)
from services.portal.views.members.record import load_parts
from services.portal.web.fields import DateField, TextField
from services.portal.web.forms import FORM, Form
from services.portal.web.i18n import _, _l
from services.portal.web.member_field import MemberField
from services.portal.web.page import CurrentPage, Page

router = APIRouter(prefix="/members")

Confirmation = Literal[
    "withdrawal-retraction",
    "written-withdrawal-retraction",
    "merger-retraction",
    "dissolution-retraction",
    "correction-retraction",
    "correction-confirmation",
]
RETRACTIONS: Mapping[str, Retractable] = {
    "withdrawal-retraction": "withdrawal",
    "written-withdrawal-retraction": "written-withdrawal",
    "merger-retraction": "merger",
    "dissolution-retraction": "dissolution",
    "correction-retraction": "correction",
}
KIND_OF = {
    "withdrawal": "withdrawn",
    "written-withdrawal": "withdrawn",
    "merger": "merged",
    "dissolution": "dissolved",
}
"""The kind of termination that each action records."""


class TerminationForm(Form):
    """Base class of the forms with which a registrar records a termination.

    It rejects a date that is too early, which the API would silently move.
    """

    effective_on: DateField

    async def allow_from(self, page: Page, *, is_withdrawal: bool) -> None:
        """Explain the earliest possible end date in the field's hint, and reject an earlier one.

        Call this before ``is_valid``.
        """
        dates = await page.api.endings.earliest()
        earliest = dates.written_withdrawal_on if is_withdrawal else dates.merger_or_dissolution_on

        day = page.formats.day(earliest)
        if earliest > dates.merger_or_dissolution_on:
            explanation = _(
                "The earliest date is %(date)s, because the notice period runs from today.",
                date=day,
            )
        else:
            explanation = _(
                "The earliest date is %(date)s, because a membership cannot end in the past, or before the member "
                "has had time to object.",
                date=day,
            )

        self.effective_on.description = _(
            "%(why)s Leave blank for that date. A late approval can postpone it.", why=explanation
        )
        if self.effective_on.optional and self.effective_on.value < earliest:
            self.effective_on.process_errors = [explanation]


def _end_date_field() -> DateField:
    return DateField(_l("Membership ends on"), required=False)


def _evidence_field() -> TextField:
    return TextField(
        _l("Supporting document"),
        _l(
            "Its name or reference number, such as the registration authority’s notice. The members concerned can read this."
        ),
    )


class WithdrawalForm(Form):
    effective_on = DateField(
        _l("Membership ends on"), _l("Leave blank for the earliest possible date."), required=False
    )


class WrittenWithdrawalForm(TerminationForm):
    evidence = TextField(
        _l("The member’s letter"), _l("Its title or reference number. The member can read this.")
    )
    letter_on = DateField(
        _l("Date of the letter"),
        _l("It is saved as a note, and can be in the past."),
        required=False,
    )
    effective_on = _end_date_field()

    @property
    def letter(self) -> str:
        if not self.letter_on.optional:
            return self.evidence.value
        return _(
            "%(letter)s (dated %(date)s)", letter=self.evidence.value, date=self.letter_on.value
        )


class MergerForm(TerminationForm):
    pointers: ClassVar = {"successor_member_id": "successor"}

    successor = MemberField(
        _l("Surviving member"),
        _l("The member that absorbed this one. Enter its name, or part of it."),
    )
    evidence = _evidence_field()
    effective_on = _end_date_field()


class DissolutionForm(TerminationForm):
    evidence = _evidence_field()
    dissolved_on = DateField(
        _l("Date of dissolution"),
        _l("The date in the document. It can be in the past."),
        required=False,
    )
    effective_on = _end_date_field()


@router.api_route("/{id}/withdrawal", methods=FORM)
async def withdraw(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(WithdrawalForm, member, "withdrawal")

    if await form.is_valid():
        with form.sending() as api:
            await api.members.withdraw(id, form.effective_on.optional)
            return page.redirect(f"members/{id}", ACTIONS["withdrawal"].done)

    return await _render_withdrawal(page, form, "withdrawal", member)


@router.api_route("/{id}/written-withdrawal", methods=FORM)
async def record_withdrawal(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(WrittenWithdrawalForm, member, "written-withdrawal")
    await form.allow_from(page, is_withdrawal=True)

    if await form.is_valid():
        with form.sending() as api:
            day = form.effective_on.optional
            changed = await api.members.record_withdrawal(id, form.letter, day)
            return _redirect_to_termination(page, changed, "written-withdrawal")

    return await _render_withdrawal(page, form, "written-withdrawal", member)


@router.api_route("/{id}/merger", methods=FORM)
async def record_merger(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(MergerForm, member, "merger")
    form.successor.excluded = id
    await form.allow_from(page, is_withdrawal=False)

    if await form.is_valid():
        with form.sending() as api:
            changed = await api.members.merge(
                id, form.successor.member_id, form.evidence.value, form.effective_on.optional
            )
            return _redirect_to_termination(page, changed, "merger")

    return await _render_termination(page, form, "merger", member)


@router.api_route("/{id}/dissolution", methods=FORM)
async def record_dissolution(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(DissolutionForm, member, "dissolution")
    await form.allow_from(page, is_withdrawal=False)

    if await form.is_valid():
        with form.sending() as api:
            changed = await api.members.dissolve(
                id, form.evidence.value, form.effective_on.optional, form.dissolved_on.optional
            )
            return _redirect_to_termination(page, changed, "dissolution")

    return await _render_termination(page, form, "dissolution", member)


@router.api_route("/{id}/departure-dismissal", methods=FORM)
async def dismiss_departure(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    action = ACTIONS["departure-dismissal"]
    form = await page.form(Form, member, "departure-dismissal")

    if await form.is_valid():
        with form.sending() as api:
            await api.members.dismiss_departure(id)
            return page.redirect(f"members/{id}", action.done)

    return await render_member_form(page, form, action, member)


@router.api_route("/{id}/{action}", methods=FORM)
async def confirm_action(page: CurrentPage, id: str, action: Confirmation) -> Response:
    """Confirm and carry out an action without input: cancelling a termination, or discarding or approving a correction."""
    member = await page.api.members.get(id)
    retracted = RETRACTIONS.get(action)
    form = await page.form(Form, member, action)

    if await form.is_valid():
        with form.sending() as api:
            if retracted:
                await api.members.retract(id, retracted)
            else:
                await api.members.approve_correction(id)
            return page.redirect(f"members/{id}", ACTIONS[action].done)

    # Show what the action concerns: the announced terminations of this kind, or else the pending correction.
    details = member.details
    kind = KIND_OF.get(retracted or "")
    endings = (
        [ending for ending in details.announced_endings if ending.kind == kind] if details else []
    )
    correction = details.awaited_correction if details and not kind else None
    other_member_ids = [ending.successor_member_id for ending in endings]
    if correction:
        other_member_ids.append(correction.exchanged_with)

    return await render_member_form(
        page,
        form,
        ACTIONS[action],
        member,
        "members/confirmation.html",
        endings=endings,
        ending_kinds=ENDING_KINDS,
        correction=correction,
        names=await page.member_names(
            other_id for other_id in other_member_ids if other_id is not None
        ),
    )


def _redirect_to_termination(page: Page, member: Member, action: str) -> Response:
    """Go to the termination that has just been recorded, or to the member if it took effect at once."""
    announced = member.details.announced_endings if member.details else []
    paths = (f"endings/{ending.id}" for ending in announced if ending.kind == KIND_OF[action])
    return page.redirect(next(paths, f"members/{member.id}"), ACTIONS[action].done)


async def _render_termination(page: Page, form: Form, action: str, member: Member) -> Response:
    return await render_member_form(
        page,
        form,
        ACTIONS[action],
        member,
        "members/form.html",
        needs_approval=await needs_approval(page),
    )


async def _render_withdrawal(page: Page, form: Form, action: str, member: Member) -> Response:
    """Render a withdrawal form with the member's open matters. ``action`` is ``withdrawal`` (by the member itself) or
    ``written-withdrawal`` (recorded by a registrar).

    A service that is unavailable must not keep a member from leaving.
    """
    history = await page.api.members.history(member.id)
    return await render_member_form(
        page,
        form,
        ACTIONS[action],
        member,
        "members/withdrawal.html",
        parts=await load_parts(page, member, history),
        rules=await rules_of(page),
        needs_approval=action != "withdrawal" and await needs_approval(page),
        effect=withdrawal_preview(member) if action == "withdrawal" else None,
    )

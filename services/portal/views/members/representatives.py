"""Who acts for a member: invitations, appointments, removals, the handover, and access codes."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from functools import partial
from http import HTTPStatus
from typing import Any, ClassVar
from zoneinfo import ZoneInfo

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.endpoints import all_pages
from services.portal.client.membership.members import Member
from services.portal.client.membership.representatives import Authorization, Representative
from services.portal.views.members import actions
from services.portal.views.members.disconnecting import disconnect_system
from services.portal.views.members.member_context import (
    acts_for,
    author_names,
    needs_approval,
    render_member_form,
)
from services.portal.web.fields import (
    CheckboxesField,
    DateField,
    DateTimeField,
    Option,
    RadioField,
    TextAreaField,
    TextField,
)
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.page import CurrentPage, Page

router = APIRouter(prefix="/members")

INVITE = ActionTexts(
    _l("Invite a colleague"),
    _l(
        "You get an invitation code to pass on. Your colleague signs in, enters it, and can then act for your "
        "organization. You can cancel the invitation or remove the colleague at any time."
    ),
    "",
    button=_l("Create the invitation code"),
)
APPOINT = ActionTexts(
    _l("Add a representative by account"),
    _l(
        "Use this for a person or system whose account you know. It needs no invitation code. "
        "You can remove the representative at any time."
    ),
    _l("The representative has been added."),
    button=_l("Add the representative"),
)
CANCEL_INVITATION = ActionTexts(
    _l("Cancel the invitation"),
    _l("The invitation code stops working at once."),
    _l("The invitation has been cancelled."),
    button=_l("Invalidate the code"),
)
ACTIONS = {
    "reading": ActionTexts(
        _l("Set what the system can read"),
        _l(
            "Only the legal representative can allow more than circulars. You can withdraw this at any time."
        ),
        _l("The system’s access has been changed."),
        button=_l("Save"),
    ),
    "removal": ActionTexts(
        _l("Remove the representative"),
        _l(
            "The authorization ends at once. What was done under it remains valid. "
            "To undo this, invite or add the representative again."
        ),
        _l("The representative has been removed."),
    ),
    "revocation": ActionTexts(
        _l("Revoke the authorization"),
        _l(
            "Use this if the person has left, and the member cannot remove them itself. The member and the person"
            " are notified. To undo this, the member adds the person again."
        ),
        _l("The authorization has been revoked."),
    ),
}
APPROVE_REVOCATION = replace(ACTIONS["revocation"], label=_l("Approve the revocation"))
KINDS = {
    "entrusted": Option(_l("Certain matters only")),
    "all": Option(
        _lp("permissions", "Everything"),
        _l("This includes editing the details, managing representatives and withdrawing."),
    ),
    "legal_representative": Option(
        _l("Take over as legal representative"),
        _l("The present legal representative’s access ends when the new one’s begins."),
    ),
    "machine": Option(
        _l("Receive circulars as a system"), _l("For software, such as your office system.")
    ),
}
"""The API's kinds of representative. ``all`` is an entrusted person with the scope of that name."""

SCOPES = {
    "circulars": Option(
        _lp("permission", "Circulars and replies"),
        _l("Read circulars and messages, confirm receipt and send reply forms."),
    ),
    "vote": Option(_lp("permission", "Proposals and voting"), _l("Propose, second and vote.")),
    "cases": Option(
        _l("Cases and disputes"), _l("Complaints, violation cases, disputes and inspections.")
    ),
}


class InvitationForm(Form):
    name = TextField(_l("Colleague’s name"))
    kind = RadioField(_l("What can they do for your organization?"), default="entrusted")
    scopes = CheckboxesField(_l("Permissions"), choices=SCOPES, when=("kind", "entrusted"))
    valid_until = DateField(
        _lp("representative", "Last day of the authorization"),
        _l("Leave blank for no end date."),
        required=False,
    )

    def authorization(self, zone: ZoneInfo) -> Authorization:
        kind = self.kind.value
        last_day = self.valid_until.optional
        fixed_scopes = {"all": ["all"], "legal_representative": ["all"], "machine": ["circulars"]}
        return Authorization(
            kind="entrusted" if kind == "all" else kind,
            name=self.name.value,
            scopes=fixed_scopes.get(kind, self.scopes.value),
            valid_until=_end_of(last_day, zone) if last_day else None,
        )


class AppointmentForm(InvitationForm):
    pointers: ClassVar = {"subject": "account", "subject/issuer": "issuer"}

    name = TextField(_l("Name of the person or system"))
    account = TextField(
        _l("Account"),
        _l("The e-mail address or user name with which they sign in here. Ask them for it."),
    )
    valid_from = DateTimeField(
        _l("Start of the authorization"),
        _l("It cannot start in the past. Leave blank to start now."),
        required=False,
    )
    issuer = TextField(
        _l("Other sign-in service"),
        _l("Its web address. Leave blank unless they sign in through another service than you do."),
        required=False,
    )


class ReadingForm(Form):
    reads = RadioField(
        _l("What can the system read?"),
        choices={
            "circulars": Option(_l("Circulars and messages only")),
            "all": Option(
                _l("Also disputes, complaints, cases, inspections, votes and deadlines"),
                _l("It can read them, but cannot act in them."),
            ),
        },
    )


class RevocationForm(Form):
    merges = False
    evidence = TextField(
        _l("Supporting document"), _l("Its name or reference number, such as the member’s letter.")
    )


class AccessCodeForm(Form):
    reasons = TextAreaField(
        _l("Reasons"),
        _l("The member already has a representative. It is sent these reasons at once."),
        rows=3,
    )


@router.api_route("/{id}/invitations", methods=FORM)
async def invite_colleague(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(InvitationForm, member, "representatives")
    kinds = _kinds_offered(page, await _all_representatives(page, id))
    form.kind.choices = {key: option for key, option in kinds.items() if key != "machine"}

    if await form.is_valid():
        with form.sending() as api:
            invitation = await api.representatives.invite(id, form.authorization(page.site.zone))
            return await page.render("members/invited.html", member=member, invitation=invitation)

    return await render_member_form(page, form, INVITE, member, "members/invite.html")


@router.api_route("/{id}/invitations/{invitation_id}/removal", methods=FORM)
async def cancel_invitation(page: CurrentPage, id: str, invitation_id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(Form, member, "representatives")

    if await form.is_valid():
        with form.sending() as api:
            await api.representatives.withdraw_invitation(id, invitation_id)
            return page.redirect(_path_after_removal(member), CANCEL_INVITATION.done)

    invitations = await all_pages(partial(page.api.representatives.invitations, id))
    invitation = next(
        (candidate for candidate in invitations if candidate.id == invitation_id), None
    )
    if invitation is None:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    return await render_member_form(
        page, form, CANCEL_INVITATION, member, "members/invitation.html", invitation=invitation
    )


@router.api_route("/{id}/representatives", methods=FORM)
async def add_representative(page: CurrentPage, id: str, renew: str = "") -> Response:
    """Show or handle the form that appoints a representative by account.

    ``renew`` is the id of an expiring authorization, which the new one continues.
    """
    member, people = await asyncio.gather(page.api.members.get(id), _all_representatives(page, id))
    zone = page.site.zone
    initial = next((_renewal_of(person, zone) for person in people if person.id == renew), {})
    form = await page.form(AppointmentForm, member, "representatives", **initial)
    form.kind.choices = _kinds_offered(page, people)

    if await form.is_valid():
        with form.sending() as api:
            start = form.valid_from.value.replace(tzinfo=zone) if form.valid_from.data else None
            await api.representatives.appoint(
                id, form.authorization(zone), form.account.value, form.issuer.value, start
            )
            return page.redirect(f"members/{id}", APPOINT.done)

    return await render_member_form(page, form, APPOINT, member, "members/appoint.html")


@router.api_route("/{id}/representatives/{representative_id}/removal", methods=FORM)
async def remove_representative(page: CurrentPage, id: str, representative_id: str) -> Response:
    member, person = await _member_and_person(page, id, representative_id)
    if person.kind == "machine":
        return await disconnect_system(page, member, person, _path_after_removal(member))

    form = await page.form(Form, person, "removal")

    if await form.is_valid():
        with form.sending() as api:
            await api.representatives.remove(id, representative_id)
            return page.redirect(_path_after_removal(member), ACTIONS["removal"].done)

    return await _render_person_form(page, form, "removal", member, person)


@router.api_route("/{id}/representatives/{representative_id}/reading", methods=FORM)
async def set_reading(page: CurrentPage, id: str, representative_id: str) -> Response:
    member, system = await _member_and_person(page, id, representative_id)
    reads = "all" if system.reads_all else "circulars"
    form = await page.form(ReadingForm, system, "reading", reads=reads)

    if await form.is_valid():
        with form.sending() as api:
            reads_all = form.reads.value == "all"
            await api.representatives.set_reading(id, representative_id, reads_all=reads_all)
            return page.redirect(f"members/{id}", ACTIONS["reading"].done)

    return await _render_person_form(page, form, "reading", member, system)


@router.api_route("/{id}/representatives/{representative_id}/revocation", methods=FORM)
async def revoke_authorization(page: CurrentPage, id: str, representative_id: str) -> Response:
    member, person = await _member_and_person(page, id, representative_id)
    evidence = person.revocation.evidence if person.revocation else ""
    form = await page.form(RevocationForm, person, "revocation", evidence=evidence)

    if await form.is_valid():
        with form.sending() as api:
            updated = await api.representatives.revoke(id, representative_id, form.evidence.value)
            waiting_message = _("The revocation has been submitted to a second registrar.")
            done = ACTIONS["revocation"].done if updated.status == "ended" else waiting_message
            return page.redirect(f"members/{id}", done)

    return await _render_person_form(page, form, "revocation", member, person)


@router.api_route("/{id}/takeover", methods=FORM)
async def complete_takeover(page: CurrentPage, id: str) -> Response:
    """Let a new legal representative review and confirm the inherited representatives, invitations and webhooks."""
    member = await page.api.members.get(id)
    action = actions.ACTIONS["takeover"]
    form = await page.form(Form, member, "takeover")
    if not acts_for(page, id):  # the API lists only the webhooks of the member acted for
        return await page.render("members/switch.html", member=member, action=action)

    if await form.is_valid():
        with form.sending() as api:
            await api.members.complete_takeover(id)
            return page.redirect(f"members/{id}", action.done)

    people, invitations, webhooks = await asyncio.gather(
        _all_representatives(page, id),
        all_pages(partial(page.api.representatives.invitations, id)),
        all_pages(page.api.representatives.webhooks),
    )
    return await render_member_form(
        page,
        form,
        action,
        member,
        "members/takeover.html",
        people=[
            person
            for person in people
            if person.status != "ended" and person.subject.sub != page.visitor.sub
        ],
        invitations=invitations,
        webhooks=[webhook for webhook in webhooks if not webhook.target_url.startswith("mailto:")],
        representative_actions=ACTIONS,
    )


@router.api_route("/{id}/claim-code", methods=FORM)
async def issue_access_code(page: CurrentPage, id: str) -> Response:
    """Show or handle the form that issues an access code. It asks for reasons if a representative has all permissions."""
    member = await page.api.members.get(id)
    action = actions.ACTIONS["claim-code"]
    form = await page.form(AccessCodeForm, member, "claim-code")
    people = await _all_representatives(page, id)
    form.reasons.is_omitted = not any(
        person.status == "valid" and "all" in person.scopes for person in people
    )

    if await form.is_valid():
        with form.sending() as api:
            issued = await api.members.issue_access_code(id, form.reasons.value)
            return await page.render("members/access_code.html", member=member, issued=issued)

    return await render_member_form(
        page,
        form,
        action,
        member,
        "members/access_code_form.html",
        needs_approval=await needs_approval(page),
    )


def _end_of(last_day: date, zone: ZoneInfo) -> datetime:
    """Return the midnight at which ``last_day`` ends, without overflowing on the last possible date."""
    day = timedelta(days=1)
    return datetime.combine(min(last_day, date.max - day) + day, time.min, zone)


def _kinds_offered(page: Page, people: Sequence[Representative]) -> dict[str, Option]:
    """Return the kinds of representative that the visitor can appoint.

    Only the legal representative can name a successor, unless their mandate has ended. The first legal representative
    needs an access code.
    """
    incumbents = [
        person
        for person in people
        if person.kind == "legal_representative" and person.status == "valid"
    ]
    has_had_legal_representative = any(person.kind == "legal_representative" for person in people)
    may_hand_over = has_had_legal_representative and all(
        person.subject.sub == page.visitor.sub for person in incumbents
    )

    return {
        kind: option
        for kind, option in KINDS.items()
        if may_hand_over or kind != "legal_representative"
    }


def _renewal_of(person: Representative, zone: ZoneInfo) -> dict[str, Any]:
    """Return the form's initial values for an authorization that starts when that of ``person`` ends."""
    has_all = person.kind == "entrusted" and "all" in person.scopes
    return {
        "name": person.name,
        "account": person.subject.sub,
        "issuer": person.subject.issuer,
        "kind": "all" if has_all else person.kind,
        "scopes": person.scopes,
        "valid_from": person.valid_until.astimezone(zone) if person.valid_until else None,
    }


def _path_after_removal(member: Member) -> str:
    """Return the path of the member's page, or of the handover review if a new legal representative has yet to finish
    it.
    """
    return f"members/{member.id}" + ("/takeover" if "takeover" in member.allowed_actions else "")


async def _all_representatives(page: Page, id: str) -> list[Representative]:
    return await all_pages(partial(page.api.representatives.listing, id))


async def _member_and_person(
    page: Page, id: str, representative_id: str
) -> tuple[Member, Representative]:
    return await asyncio.gather(
        page.api.members.get(id), page.api.representatives.get(id, representative_id)
    )


async def _connected_systems(page: Page, member: Member) -> list[Representative]:
    representatives = await page.optional(
        all_pages(partial(page.api.representatives.listing, member.id))
    )
    return [
        representative
        for representative in representatives or ()
        if representative.kind == "machine" and representative.status != "ended"
    ]


async def _render_person_form(
    page: Page, form: Form, action: str, member: Member, person: Representative
) -> Response:
    """Render the form of an action on a representative. If a person loses access, it also lists the connected systems."""
    revocation = person.revocation  # requested, and awaiting a second registrar
    # A removal is made by the member itself, and a revocation by the registrars.
    ends_access = action in ("removal", "revocation") and person.kind != "machine"
    return await render_member_form(
        page,
        form,
        APPROVE_REVOCATION if revocation else ACTIONS[action],
        member,
        "members/representative.html",
        person=person,
        systems=await _connected_systems(page, member) if ends_access else [],
        authors=await author_names(page, [revocation.entered_by.sub]) if revocation else {},
        needs_approval=action == "revocation" and not revocation and await needs_approval(page),
    )

"""Who acts for a member: invitations, appointments, removals, the handover, and access codes."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from functools import partial
from http import HTTPStatus
from typing import ClassVar
from zoneinfo import ZoneInfo

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.endpoints import all_pages
from services.portal.client.membership.members import Member
from services.portal.client.membership.representatives import Authorization, Representative, Webhook
from services.portal.views.members import actions
from services.portal.views.members.member_context import (
    acts_for,
    author_names,
    needs_approval,
    render_member_form,
)
from services.portal.views.members.people import extended_until, holders_in, later_than
from services.portal.views.members.removing import DISCONNECT, remove_with_webhooks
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
    "edit": ActionTexts(
        _l("Edit the authorization"),
        _l("The change applies at once, and the representative keeps access without a break."),
        _l("The authorization has been changed."),
        button=_l("Save"),
    ),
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
    "revocation-retraction": ActionTexts(
        _l("Do not revoke"),
        _l(
            "The request is dropped. The person keeps the authorization, and can give access to others again."
        ),
        _l("The revocation has been dropped."),
    ),
}
CANCEL_LATER = ActionTexts(
    _l("Cancel this authorization"),
    _l("It will not begin. Those who act for your organization now keep their access."),
    _l("The authorization has been cancelled."),
    button=_l("Do not let it begin"),
)
APPROVE_REVOCATION = replace(ACTIONS["revocation"], label=_l("Approve the revocation"))
KINDS = {
    "entrusted": Option(_l("Certain matters only")),
    "all": Option(
        _lp("permissions", "Everything"),
        _l("This includes editing the details, managing representatives and withdrawing."),
    ),
    "legal_representative": Option(
        _l("Take over as legal representative"),
        _l("Your own access ends when your successor enters the invitation code."),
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


class PermissionsForm(Form):
    kind = RadioField(_l("What can they do for your organization?"), default="entrusted")
    scopes = CheckboxesField(_l("Permissions"), choices=SCOPES, when=("kind", "entrusted"))
    valid_until = DateField(
        _lp("representative", "Last day of the authorization"),
        _l("Leave blank for no end date."),
        required=False,
    )

    @property
    def chosen_scopes(self) -> Sequence[str]:
        fixed_scopes = {"all": ["all"], "legal_representative": ["all"], "machine": ["circulars"]}
        return fixed_scopes.get(self.kind.value, self.scopes.value)

    def end(self, zone: ZoneInfo) -> datetime | None:
        last_day = self.valid_until.optional
        return _end_of(last_day, zone) if last_day else None


class InvitationForm(PermissionsForm):
    name = TextField(_l("Colleague’s name"))

    def authorization(self, zone: ZoneInfo) -> Authorization:
        return Authorization(
            kind="entrusted" if self.kind.value == "all" else self.kind.value,
            name=self.name.value,
            scopes=self.chosen_scopes,
            valid_until=self.end(zone),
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
            "circulars": Option(
                _l("Circulars and messages only"),
                _l(
                    "This includes the messages about your cases, with their deadlines, but not the cases themselves."
                ),
            ),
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
    merges = False
    reasons = TextAreaField(
        _l("Reasons"),
        _l("The member already has a representative. It is sent these reasons at once."),
        rows=3,
    )


@router.api_route("/{id}/invitations", methods=FORM)
async def invite_colleague(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(InvitationForm, member, "representatives")
    form.kind.choices = _kinds("entrusted", "all")
    if _is_legal_representative(page, await _all_representatives(page, id)):
        form.kind.choices = _kinds("entrusted", "all", "legal_representative")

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
async def add_representative(page: CurrentPage, id: str) -> Response:
    """Show or handle the form that appoints a colleague or a system by account."""
    member = await page.api.members.get(id)
    zone = page.site.zone
    form = await page.form(AppointmentForm, member, "representatives")
    form.kind.choices = _kinds("entrusted", "all", "machine")
    if page.site.signs_in_by_mail:
        form.account.description = _("A person’s e-mail address, or a system’s client id.")

    if await form.is_valid():
        with form.sending() as api:
            start = form.valid_from.value.replace(tzinfo=zone) if form.valid_from.data else None
            await api.representatives.appoint(
                id, form.authorization(zone), form.account.value, form.issuer.value, start
            )
            return page.redirect(f"members/{id}", APPOINT.done)

    return await render_member_form(page, form, APPOINT, member, "members/appoint.html")


@router.api_route("/{id}/representatives/{representative_id}/edit", methods=FORM)
async def edit_authorization(page: CurrentPage, id: str, representative_id: str) -> Response:
    """Show or handle the form that changes a colleague's permissions and last day, or a system's last day."""
    member, person = await _member_and_person(page, id, representative_id)
    end = extended_until(person, later_than(person, await _all_representatives(page, id)))
    last_day = page.formats.local_date(end - end.resolution) if end else None
    kind = "all" if "all" in person.scopes else "entrusted"
    form = await page.form(
        PermissionsForm, person, "edit", kind=kind, scopes=person.scopes, valid_until=last_day
    )
    form.kind.choices = _kinds("entrusted", "all")
    if person.kind == "machine":
        form.omit(form.kind, form.scopes)

    if await form.is_valid():
        with form.sending() as api:
            scopes = person.scopes if person.kind == "machine" else form.chosen_scopes
            # An end that is not at midnight stays as it is, unless the day is changed.
            new_end = end if form.valid_until.optional == last_day else form.end(page.site.zone)
            await api.representatives.edit(id, representative_id, scopes, new_end)
            return page.redirect(f"members/{id}", ACTIONS["edit"].done)

    return await _render_person_form(page, form, "edit", member, person)


@router.api_route("/{id}/representatives/{representative_id}/removal", methods=FORM)
async def remove_representative(page: CurrentPage, id: str, representative_id: str) -> Response:
    member, person = await _member_and_person(page, id, representative_id)
    action = _texts_of("removal", person)
    next_path = _path_after_removal(member)

    async def render(form: Form) -> Response:
        if action is DISCONNECT:
            template = "members/disconnect.html"
            return await render_member_form(page, form, action, member, template, system=person)
        return await _render_person_form(page, form, "removal", member, person)

    # Cancelling a later authorization stops no webhook, and nobody can keep their own.
    if person.status != "not_yet_valid" and person.subject.sub != page.visitor.sub:
        return await remove_with_webhooks(
            page, member, person, done=action.done, next_path=next_path, render=render
        )

    form = await page.form(Form, person, "removal")

    if await form.is_valid():
        with form.sending() as api:
            await api.representatives.remove(id, representative_id)
            return page.redirect(next_path, action.done)

    return await render(form)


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
            done = waiting_message if updated.awaits_revocation else ACTIONS["revocation"].done
            return page.redirect(f"members/{id}", done)

    return await _render_person_form(page, form, "revocation", member, person)


@router.api_route("/{id}/representatives/{representative_id}/revocation-retraction", methods=FORM)
async def withdraw_revocation(page: CurrentPage, id: str, representative_id: str) -> Response:
    action = "revocation-retraction"
    member, person = await _member_and_person(page, id, representative_id)
    form = await page.form(Form, person, action)

    if await form.is_valid():
        with form.sending() as api:
            await api.representatives.withdraw_revocation(id, representative_id)
            return page.redirect(f"members/{id}", ACTIONS[action].done)

    return await _render_person_form(page, form, action, member, person)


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
        _inherited_webhooks(page),
    )
    return await render_member_form(
        page,
        form,
        action,
        member,
        "members/takeover.html",
        holders=[
            holder for holder in holders_in(people) if holder.first.subject.sub != page.visitor.sub
        ],
        invitations=invitations,
        webhooks=webhooks,
        representative_actions=ACTIONS,
    )


async def _inherited_webhooks(page: Page) -> list[Webhook] | None:
    """Return the member's webhooks, or None until the notifications service has learned of the visitor's mandate."""
    try:
        endpoints = await all_pages(page.api.representatives.webhooks)
    except Refused as refusal:
        if refusal.status != HTTPStatus.NOT_FOUND:
            raise
        return None
    return [endpoint for endpoint in endpoints if not endpoint.target_url.startswith("mailto:")]


@router.api_route("/{id}/same-person", methods=FORM)
async def confirm_same_person(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    action = actions.ACTIONS["same-person"]
    form = await page.form(Form, member, "same-person")

    if await form.is_valid():
        with form.sending() as api:
            await api.members.confirm_same_person(id)
            return page.redirect(f"members/{id}", action.done)

    return await render_member_form(
        page, form, action, member, "members/same_person.html", needs_approval=False
    )


@router.api_route("/{id}/claim-code", methods=FORM)
async def issue_access_code(page: CurrentPage, id: str) -> Response:
    """Show or handle the form that issues an access code. It asks for reasons if a representative has all permissions."""
    member = await page.api.members.get(id)
    action = actions.ACTIONS["claim-code"]
    has_succession = member.details and member.details.succession
    reasons = _("The legal representative has changed.") if has_succession else ""
    form = await page.form(AccessCodeForm, member, "claim-code", reasons=reasons)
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


def _kinds(*names: str) -> dict[str, Option]:
    return {name: KINDS[name] for name in names}


def _is_legal_representative(page: Page, people: Sequence[Representative]) -> bool:
    return any(
        person.kind == "legal_representative"
        and person.status == "valid"
        and person.subject.sub == page.visitor.sub
        for person in people
    )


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


def _texts_of(action: str, person: Representative) -> ActionTexts:
    if action == "revocation" and person.revocation:
        return APPROVE_REVOCATION
    if action == "removal" and person.status == "not_yet_valid":
        return CANCEL_LATER
    if action == "removal" and person.kind == "machine":
        return DISCONNECT
    return ACTIONS[action]


async def _render_person_form(
    page: Page, form: Form, action: str, member: Member, person: Representative
) -> Response:
    """Render the form of an action on a representative. If a person loses access, it also lists the connected systems."""
    revocation = person.revocation  # requested, and awaiting a second registrar
    # A removal is made by the member itself, and a revocation by the registrars.
    ends_access = action in ("removal", "revocation") and person.status == "valid"
    people = await page.optional(_all_representatives(page, member.id)) or []
    systems = [holder.first for holder in holders_in(people) if holder.first.kind == "machine"]

    return await render_member_form(
        page,
        form,
        _texts_of(action, person),
        member,
        "members/representative.html",
        person=person,
        action_name=action,
        later=later_than(person, people) if action in ("edit", "removal", "revocation") else [],
        ends_access=ends_access,
        systems=systems if ends_access and person.kind != "machine" else [],
        authors=await author_names(page, [revocation.entered_by.sub]) if revocation else {},
        needs_approval=action == "revocation" and not revocation and await needs_approval(page),
    )

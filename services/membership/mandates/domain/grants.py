"""Rules for what a representative may grant, for editing a mandate, and for cancelling a scheduled one."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from zoneinfo import ZoneInfo

from services.membership.mandates.domain.revocation import check_no_revocation_pending
from services.membership.mandates.errors import (
    BeyondOwnLastDay,
    ReadingNotAllowed,
    SelfAuthorization,
)
from services.membership.members.domain.allowed_actions import is_legal_representative
from services.membership.register.domain.facts import Fact
from services.membership.register.domain.mandate import (
    APPOINTMENT_RULES,
    Appointment,
    Mandate,
    MandateKind,
    check_leaves_no_gap,
    check_not_ended,
    covered_until,
    due_to_be_replaced_by,
    ending_with,
)
from services.membership.register.domain.member import Member
from services.membership.register.errors import NotTheLegalRepresentative
from shared.kernel.actor import Scope, Subject
from shared.kernel.errors import Refusal
from shared.kernel.time_limits import civil_day


def check_may_grant(
    member: Member, appointment: Appointment, by: Subject, now: datetime, zone: ZoneInfo
) -> None:
    """Check that the representative ``by`` does not prolong their own authority, directly or through another person.

    The legal representative's grants and the mandates of systems can have any end. Raises ``SelfAuthorization``,
    ``RevocationPending`` or ``BeyondOwnLastDay``.
    """
    if appointment.subject == by:
        raise SelfAuthorization
    check_no_revocation_pending(member, by, now)
    if appointment.kind is MandateKind.MACHINE or is_legal_representative(member, by, now):
        return

    own_end = covered_until(by, [Scope.ALL], member.held_mandates(now), now)
    if own_end is None:
        return

    own_last_day = _last_day(own_end, zone)
    if appointment.valid_until is None or _last_day(appointment.valid_until, zone) > own_last_day:
        raise BeyondOwnLastDay(last_day=own_last_day.isoformat())


def _last_day(end: datetime, zone: ZoneInfo) -> date:
    return civil_day(end - end.resolution, zone)


@dataclass(frozen=True, slots=True)
class MandateEdit:
    """The new permissions and end of a mandate. ``valid_until`` is exclusive, and None for no end."""

    scopes: frozenset[Scope]
    valid_until: datetime | None


def require_editable(member: Member, mandate_id: str, by: Subject, now: datetime) -> Mandate:
    """Return the mandate with this id if the representative ``by`` can edit it.

    Raises ``NotMember``, ``MandateUnknown``, ``MandateOver``, ``SelfAuthorization`` or ``NotTheLegalRepresentative``.
    """
    mandate = member.require_mandate(mandate_id, now)
    check_not_ended(mandate, now)
    if mandate.subject == by:
        raise SelfAuthorization
    if mandate.kind is MandateKind.LEGAL_REPRESENTATIVE:
        raise NotTheLegalRepresentative
    return mandate


def may_edit(member: Member, mandate: Mandate, by: Subject, now: datetime) -> bool:
    try:
        require_editable(member, mandate.id, by, now)
    except Refusal:
        return False
    return True


def edit_mandate(
    member: Member,
    mandate_id: str,
    next_id: str,
    edit: MandateEdit,
    by: Subject,
    now: datetime,
    zone: ZoneInfo,
) -> tuple[Mandate, tuple[Fact, ...]]:
    """Replace a mandate by one with other permissions or another end. Return it with the facts to record.

    A current mandate is replaced together with its holder's later ones, which would otherwise undo the edit. A
    revocation that awaits approval passes to the replacement.
    """
    current = require_editable(member, mandate_id, by, now)
    held = member.held_mandates(now)
    replaced = [
        mandate
        for mandate in ending_with(current, held, now)
        if mandate.kind is not MandateKind.LEGAL_REPRESENTATIVE
    ]
    if replaced == [current] and edit == MandateEdit(current.scopes, current.ends_at):
        return current, ()

    requested = Appointment(
        kind=current.kind,
        subject=current.subject,
        name=current.name,
        scopes=edit.scopes,
        valid_from=max(current.valid_from, now),
        valid_until=edit.valid_until,
    )
    others = [mandate for mandate in held if mandate not in replaced]
    for rule in APPOINTMENT_RULES:
        rule(requested, others)
    if _grants_more(requested, replaced):
        check_may_grant(member, requested, by, now, zone)
    if current.reads_all and _grants_more(requested, [current]):
        _check_may_allow_reading(member, by, now)

    replacement = replace(
        Mandate.from_appointment(next_id, current.period_id, requested),
        revocation=next((old.revocation for old in reversed(replaced) if old.revocation), None),
        reads_all=current.reads_all,
        # With other permissions, it is the member's own appointment, which outlasts a change of the contact address.
        is_contact=current.is_contact and edit.scopes == current.scopes,
    )
    check_leaves_no_gap(replaced, [*others, replacement], now)
    return replacement, member.replace_mandates(replaced, replacement, now)


def _grants_more(requested: Appointment, replaced: Sequence[Mandate]) -> bool:
    """Check whether ``requested`` gives its holder any permission, at any time, that ``replaced`` do not give."""
    end = covered_until(requested.subject, requested.scopes, replaced, requested.valid_from)
    return end is not None and (requested.valid_until is None or requested.valid_until > end)


def _check_may_allow_reading(member: Member, by: Subject, now: datetime) -> None:
    if not is_legal_representative(member, by, now):
        raise ReadingNotAllowed


def keep_predecessors(
    member: Member, cancelled: Sequence[Mandate], now: datetime, new_id: Callable[[], str]
) -> list[tuple[Mandate, Mandate, tuple[Fact, ...]]]:
    """Continue the mandates that were to give way to those that have been ``cancelled`` before they began.

    Returns each of them with the mandate that continues it and the facts to record.
    """
    if not cancelled:
        return []

    held = [mandate for mandate in member.mandates if mandate.period_id == cancelled[0].period_id]
    next_handover_at = min(
        (
            mandate.valid_from
            for mandate in held
            if mandate.kind is MandateKind.LEGAL_REPRESENTATIVE and mandate.is_upcoming(now)
        ),
        default=None,
    )

    continued = []
    for old in due_to_be_replaced_by(cancelled, held):
        new = replace(old, id=new_id(), valid_from=max(old.valid_from, now), removed_at=None)
        facts = member.replace_mandates([old], new, now)
        is_in_office = new.kind is MandateKind.LEGAL_REPRESENTATIVE and new.is_valid_at(now)
        if is_in_office and next_handover_at:
            facts += member.end_mandates([new], next_handover_at)
        continued.append((old, new, facts))
    return continued

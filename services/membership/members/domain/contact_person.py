"""Records a unit's new contact person in the history of its details."""

from dataclasses import replace

from services.membership.members.domain.extras import CONTACT_PERSON
from services.membership.register.domain.facts import ParticularsChanged
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import history_with_changes, particulars_row_on
from services.membership.register.domain.period import RegisterMoment


def name_contact_person(
    member: Member, name: str | None, at: RegisterMoment, *, by_registrar: bool
) -> list[ParticularsChanged]:
    """Make ``name`` the contact person from today, and return the facts to record.

    A former member's details get no new version, so its last one is corrected.
    """
    name = name or None
    present = particulars_row_on(member.particulars_day(at.today), member.particulars)
    if present.particulars.contact_person == name:
        return []

    if not member.is_member:
        corrected = replace(present, particulars=replace(present.particulars, contact_person=name))
        member.particulars = [corrected if row is present else row for row in member.particulars]
        return []

    member.particulars = history_with_changes(
        member.particulars,
        {CONTACT_PERSON: name},
        valid_from=at.today,
        today=at.today,
        register_version=at.register_version,
        by_registrar=by_registrar,
    )
    return [ParticularsChanged(particulars_row_on(at.today, member.particulars))]

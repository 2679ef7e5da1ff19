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

    For a former member, this applies from the day on which it left. An annulled entry gets no new version, which would
    not count as part of that entry: its last one is corrected.
    """
    name = name or None
    day = member.particulars_day(at.today)
    present = particulars_row_on(day, member.particulars)
    if present.particulars.contact_person == name:
        return []

    if member.latest_period.entered_by_mistake:
        corrected = replace(present, particulars=replace(present.particulars, contact_person=name))
        member.particulars = [corrected if row is present else row for row in member.particulars]
        return []

    day = max(day, present.valid_from)  # a backdated termination can precede the first version
    member.particulars = history_with_changes(
        member.particulars,
        {CONTACT_PERSON: name},
        valid_from=day,
        today=day,
        register_version=at.register_version,
        by_registrar=by_registrar,
    )
    return [ParticularsChanged(particulars_row_on(day, member.particulars))]

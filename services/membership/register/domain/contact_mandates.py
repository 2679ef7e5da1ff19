"""Keeps the mandate of an invited contact address in step with the person behind that address."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime

from services.membership.register.domain.facts import Fact
from services.membership.register.domain.mandate import Mandate
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import effective_rows, particulars_row_on
from shared.kernel.names import comparison_key


def follow_contact_person(
    member: Member, now: datetime, today: date, next_id: Callable[[], str]
) -> list[Fact]:
    """Replace the contact address's mandate if another person is behind it, so that old acts keep the old name.

    The new mandate has the same account, permissions and end, so it needs no approval.
    """
    facts: list[Fact] = []
    for mandate in member.mandates_at(now):
        name = _holder_of(member, mandate, today) if mandate.is_contact else mandate.name
        if comparison_key(name) != comparison_key(mandate.name):
            successor = replace(
                mandate,
                id=next_id(),
                name=name,
                valid_from=now,
                valid_until=mandate.ends_at,
                removed_at=None,
            )
            facts += member.replace_mandates([mandate], successor, now)
    return facts


def _holder_of(member: Member, mandate: Mandate, today: date) -> str:
    """Return the name that the mandate of the contact address should have."""
    present = particulars_row_on(today, member.particulars).particulars
    rows = [
        row
        for row in effective_rows(member.particulars)
        if row.entered_version >= member.latest_period.opened_version
    ]

    # A new contact person who comes with an address for a later day does not take over the present one.
    if rows and rows[-1].particulars.contact_email.lower() != mandate.subject.sub:
        return mandate.name
    if present.contact_person:
        return present.contact_person

    was_cleared = any(row.particulars.contact_person for row in rows)
    return present.contact_email if was_cleared else mandate.name

"""A unit hears of changes of its record, and registrars of what a unit does itself."""

from collections.abc import Sequence
from datetime import date
from typing import Literal

from services.membership.domain.capacity import (
    has_colleague,
    is_legal_representative,
    predecessor_of,
)
from services.membership.domain.mandate import Mandate
from services.membership.domain.member import Member
from services.membership.domain.namesakes import Bearer
from services.membership.domain.particulars import Particulars, row_of
from services.membership.domain.period import Ending
from shared.contracts.base import Event
from shared.contracts.membership import (
    DeclaredValue,
    MemberChangeDeclared,
    MemberRecordChanged,
    RecordChange,
)
from shared.contracts.membership_mandates import LegalRepresentativeActed, OfficeHandedOver
from shared.db.work import Work
from shared.kernel.actor import Actor, Role, subject_of

DECLARED = ("legal_name_zh", "legal_name_en", "legal_representative")
"""The particulars that say who a unit is."""


async def tell_unit(
    work: Work, member: Member, by: Actor, changes: Sequence[RecordChange], on: date | None = None
) -> None:
    """Give the unit a notice, unless only their author would read of the changes. Call it before an ending is entered."""
    await work.announce(*news_for_unit(work, member, by, changes, on))


def news_for_unit(
    work: Work, member: Member, by: Actor, changes: Sequence[RecordChange], on: date | None = None
) -> list[Event]:
    """The event for that notice, if the unit gets one."""
    before = work.now - work.now.resolution  # a withdrawal at once has ended all mandates
    if not changes:
        return []
    if is_legal_representative(member, subject_of(by), before):
        # Programs rely on it that ``MemberRecordChanged`` is never about the legal representative's own acts.
        own = LegalRepresentativeActed(member_id=member.id, changes=list(changes), effective_on=on)
        has_left = "withdrawal" in changes and on == work.today  # the notice says how to come back
        return [own] if has_left or has_colleague(member, subject_of(by), before) else []
    return [
        MemberRecordChanged(
            member_id=member.id,
            changes=list(changes),
            by_registrar=by.has(Role.REGISTRAR),
            effective_on=on,
        )
    ]


async def tell_registrars_of_particulars(
    work: Work, member: Member, before: Particulars, on: date, namesakes: Sequence[Bearer] = ()
) -> None:
    """Give the registrars a notice if the unit has other names or another legal representative from the day ``on``."""
    after = row_of(on, member.particulars).particulars
    changes = [
        DeclaredValue.model_validate({"field": field, "old": old, "new": new})
        for field in DECLARED
        if (old := getattr(before, field)) != (new := getattr(after, field))
    ]
    if changes:
        await work.announce(
            MemberChangeDeclared(
                member_id=member.id,
                legal_name_zh=before.legal_name_zh,
                legal_name_en=before.legal_name_en,
                act="particulars",
                effective_on=on,
                changes=changes,
                namesake=namesakes[0].identifier if namesakes else None,
            )
        )


async def tell_of_handover(
    work: Work, member: Member, mandate: Mandate, on: date, *, is_name_new: bool
) -> None:
    """Give the unit and the registrars a notice if ``mandate`` replaces that of another legal representative.

    ``is_name_new``: the register named somebody else until now, so the registrars hear of new particulars instead.
    """
    former = predecessor_of(member, mandate)
    if former is None:
        return
    names = row_of(work.today, member.particulars).particulars
    declared = (one for one in member.pending if not one.is_unconfirmed)
    leaving = (one.effective_on for one in declared if one.kind is Ending.WITHDRAWN)
    await work.announce(
        OfficeHandedOver(
            member_id=member.id,
            legal_name_zh=names.legal_name_zh,
            legal_name_en=names.legal_name_en,
            predecessor=former.name,
            successor=mandate.name,
            effective_on=on,
            leaves_on=min(leaving, default=None),
        )
    )
    if not is_name_new:
        change = DeclaredValue(field="legal_representative", old=former.name, new=mandate.name)
        await work.announce(
            MemberChangeDeclared(
                member_id=member.id,
                legal_name_zh=names.legal_name_zh,
                legal_name_en=names.legal_name_en,
                act="handover",
                effective_on=on,
                changes=[change],
                namesake=None,
            )
        )


async def tell_registrars_of_withdrawal(
    work: Work, member: Member, act: Literal["withdrawal", "withdrawal_retraction"], on: date
) -> None:
    """Give the registrars a notice that the unit leaves on the day ``on``, or stays after all."""
    names = row_of(work.today, member.particulars).particulars
    await work.announce(
        MemberChangeDeclared(
            member_id=member.id,
            legal_name_zh=names.legal_name_zh,
            legal_name_en=names.legal_name_en,
            act=act,
            effective_on=on,
            changes=[],
            namesake=None,
        )
    )

"""A unit hears of changes of its record that its legal representative did not make, and registrars of what a unit does itself."""

from collections.abc import Sequence
from datetime import date
from typing import Literal

from services.membership.domain.capacity import is_legal_representative
from services.membership.domain.member import Member
from services.membership.domain.namesakes import Bearer
from services.membership.domain.particulars import Particulars, row_of
from shared.contracts.membership import (
    DeclaredValue,
    MemberChangeDeclared,
    MemberRecordChanged,
    RecordChange,
)
from shared.db.work import Work
from shared.kernel.actor import Actor, Role, subject_of

DECLARED = ("legal_name_zh", "legal_name_en", "legal_representative")
"""The particulars that say who a unit is."""


async def tell_unit(
    work: Work, member: Member, by: Actor, changes: Sequence[RecordChange], on: date | None = None
) -> None:
    """Give the unit a notice, unless its legal representative made the changes. Call it before an ending is entered."""
    await work.announce(*news_for_unit(work, member, by, changes, on))


def news_for_unit(
    work: Work, member: Member, by: Actor, changes: Sequence[RecordChange], on: date | None = None
) -> list[MemberRecordChanged]:
    """The event for that notice, if the unit gets one."""
    before = work.now - work.now.resolution  # a withdrawal at once has ended all mandates
    if not changes or is_legal_representative(member, subject_of(by), before):
        return []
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

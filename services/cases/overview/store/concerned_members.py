"""The members that the matters on an agenda are about, for the staff who handle these matters."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from typing import Any

from sqlalchemy import ARRAY, Select, Text, any_, bindparam, exists, or_, select

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.store.views import HOLDERS, IS_CURRENT_PARTICIPANT
from services.cases.docket.store.visibility import (
    IS_ONLY_CASE,
    CallerTraits,
    caller_params,
    visible_to,
)
from services.cases.docket.tables import matters, participants
from shared.db.transaction import Reader
from shared.kernel.actor import Actor, Role
from shared.kernel.agenda import NamedMember, UpcomingDeadline
from shared.stores.roster.roster import roster_particulars

_CONCERNED = (Capacity.PARTY, Capacity.REPORTED, Capacity.RESPONDENT, Capacity.INSPECTED)

_own = participants.alias("own")
_CALLER_MEDIATES = exists().where(
    _own.c.matter_id == matters.c.id,
    _own.c.holder == any_(HOLDERS),
    _own.c.capacity.in_((Capacity.MEDIATOR, Capacity.MEDIATOR_POOL)),
)


@cache
def _concerned_members(traits: CallerTraits) -> Select[Any]:
    """Build the query for the members in the matters ``ids`` whose names the caller also sees in the matter itself."""
    statement = (
        select(matters.c.id, *roster_particulars.c["member_id", "legal_name_zh", "legal_name_en"])
        .where(
            matters.c.id == any_(bindparam("ids", type_=ARRAY(Text))),
            visible_to(traits, of_any_kind=True),
            IS_CURRENT_PARTICIPANT,
            participants.c.capacity.in_(_CONCERNED),
            roster_particulars.c.member_id == participants.c.holder,
            roster_particulars.c.until_version.is_(None),
        )
        .order_by(participants.c.since, participants.c.holder)
    )

    if CallerTraits.ORGAN in traits:
        return statement
    if CallerTraits.OUTSIDE in traits:
        return statement.where(or_(_CALLER_MEDIATES, IS_ONLY_CASE))
    return statement.where(_CALLER_MEDIATES)


async def with_concerned_members(
    db: Reader, actor: Actor, agenda: Sequence[UpcomingDeadline]
) -> list[UpcomingDeadline]:
    """Return the agenda with the ``members`` of each item. Only case officers, mediators and appointees get them."""
    if not (agenda and (actor.has(Role.CASE_OFFICER, Role.MEDIATOR) or actor.only_case)):
        return list(agenda)

    rows = await db.rows(
        _concerned_members(CallerTraits.of(actor)),
        ids=[_id_of(due) for due in agenda],
        **caller_params(actor),
    )
    members = defaultdict(list)
    for matter_id, *member in rows:
        members[matter_id].append(NamedMember(*member))

    return [replace(due, members=tuple(members[_id_of(due)])) for due in agenda]


def _id_of(due: UpcomingDeadline) -> str:
    return due.path.rpartition("/")[2]

"""What falls due in the matters that a caller can see."""

from collections.abc import Sequence
from datetime import date, datetime
from functools import cache
from typing import Any

from sqlalchemy import (
    ARRAY,
    ColumnElement,
    Date,
    Integer,
    Select,
    Text,
    and_,
    any_,
    bindparam,
    exists,
    or_,
    select,
    tuple_,
)

from services.cases.domain.lifecycle import (
    DEADLINES,
    INSPECTION,
    ORGAN_DEADLINES,
    Action,
    Capacity,
    procedure_of,
)
from services.cases.domain.matter import Deadline
from services.cases.domain.terms import reminders_of
from services.cases.store.members import MUST_ANSWER
from services.cases.store.queries import (
    HOLDERS,
    IS_INFORMANT,
    IS_TAKEN,
    IS_TAKEN_BY_CALLER,
    TAKES_PART,
    involvement_for,
    title_for,
    withheld_in,
)
from services.cases.store.tables import IS_RUNNING, deadlines, matters, participants, recusals
from services.cases.store.visibility import CallerTraits, caller, visible_to
from shared.db.base import Instant
from shared.db.event_tables import announcement_counts
from shared.db.work import Reading, Work
from shared.kernel.actor import Actor
from shared.kernel.agenda import Due, Span
from shared.kernel.rulebook import Basis

_BOUND = [
    (rule, capacity.value) for rule, deadline in DEADLINES.items() for capacity in deadline.by_name
]
"""The deadlines, each with the capacities of those whose own they are."""

_WAITS = select(
    exists().where(
        deadlines.c.matter_id == matters.c.id,
        IS_RUNNING,
        or_(
            deadlines.c.due_on == any_(bindparam("days", type_=ARRAY(Date))),
            matters.c.updated_at > bindparam("since"),
        ),
        bindparam("reader", type_=Text) == any_(matters.c.visible_to),
        ~exists().where(
            recusals.c.lifted_at.is_(None),
            or_(recusals.c.file_id == matters.c.file_id, recusals.c.unit == any_(matters.c.units)),
        ),
    )
)
_IS_TOLD = select(exists().where(announcement_counts.c.aggregate_id == bindparam("morning")))


async def work_waits(work: Work, reader: Capacity, since: datetime, days: Sequence[date]) -> bool:
    """True if a matter that no officer is recused from has changed ``since``, or if one of ``days`` is a last day of it."""
    return bool(await work.value(_WAITS, reader=reader.value, since=since, days=list(days)))


async def is_told(work: Work, morning: str) -> bool:
    """True if the officers have been told on this ``morning``."""
    return bool(await work.value(_IS_TOLD, morning=morning))


@cache
def _running(sight: CallerTraits, *, is_taken: bool = False, mine: bool = False) -> Select[Any]:
    """Select the running deadlines of the matters that the caller can see, the next first.

    ``is_taken``: only of those that it has taken on. ``mine``: only those that bind it.
    """
    is_mine = _is_mine(sight)
    found = (
        select(*deadlines.c["matter_id", "rule"])
        .join(matters, matters.c.id == deadlines.c.matter_id)
        .where(
            IS_RUNNING,
            deadlines.c.ends_at > bindparam("after", type_=Instant),
            deadlines.c.ends_at <= bindparam("until", type_=Instant),
            visible_to(sight, of_any_kind=True),
            *((is_mine,) if mine else ()),
            *((IS_TAKEN_BY_CALLER,) if is_taken else ()),
            *(() if sight.by_role else (~IS_INFORMANT,)),
        )
        .order_by(deadlines.c.ends_at)
        .fetch(bindparam("limit", type_=Integer), with_ties=True)
        .correlate(None)
    )
    return (
        select(
            *deadlines.c["rule", "article", "due_on", "ends_at", "remind_at"],
            *matters.c["id", "status", "rulebook_version"],
            is_mine.label("is_mine"),
            title_for(sight, of_any_kind=True),
            *involvement_for(sight),
        )
        .join(matters, matters.c.id == deadlines.c.matter_id)
        .where(tuple_(deadlines.c.matter_id, deadlines.c.rule).in_(found))
    )


def _is_mine(sight: CallerTraits) -> ColumnElement[bool]:
    """SQL: a deadline binds the caller. Until an officer has taken on a matter, its deadlines bind all officers."""
    by_name = exists().where(
        TAKES_PART,
        participants.c.holder == any_(HOLDERS),
        tuple_(deadlines.c.rule, participants.c.capacity).in_(_BOUND),
    )
    mine = or_(by_name, and_(deadlines.c.matter_id.startswith(INSPECTION.prefix), MUST_ANSWER))
    if Capacity.ORGAN not in sight.by_role:
        return mine
    return or_(mine, and_(deadlines.c.rule.in_(sorted(ORGAN_DEADLINES)), ~IS_TAKEN))


async def coming(reading: Reading, actor: Actor, span: Span) -> list[Due]:
    """The deadlines in ``span``.

    The calendar of an officer or a mediator has no roles. It shows what its owner has taken on and may still see.
    """
    asked = {"after": span.after, "until": span.until, "limit": span.limit + 1, **caller(actor)}
    sight = CallerTraits.of(actor)
    if actor.member_id is not None or actor.roles:
        rows = await reading.rows(_running(sight, mine=span.mine), **asked)
        return [_due(row, actor, reading) for row in rows]
    found = list[Due]()
    for side in (CallerTraits(0), CallerTraits.ORGAN):
        sight = CallerTraits.CAN_BE_RECUSED | side
        rows = await reading.rows(_running(sight, is_taken=True, mine=span.mine), **asked)
        found += [_due(row, actor, reading) for row in rows]
    return found


def _due(row: Any, actor: Actor, reading: Reading) -> Due:
    deadline = Deadline(row.rule, row.article, row.due_on, row.ends_at, row.remind_at)
    rule = DEADLINES[row.rule]
    withheld = withheld_in(row, actor) if row.rule in ORGAN_DEADLINES else {}
    return Due(
        path=f"{procedure_of(row.id).path}/{row.id}",
        title_zh=row.title,
        basis=Basis(row.rule, row.article, row.rulebook_version),
        ends_at=row.ends_at,
        binds=tuple(sorted(rule.binds)),
        is_mine=row.is_mine,
        then=rule.then,
        reminders=tuple(reminders_of(deadline, reading.zone)),
        withheld={a: why for a, why in withheld.items() if a != Action.DISCONTINUANCE},
    )

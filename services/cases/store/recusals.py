"""Recusals hide files from a person with a conflict of interest."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import ARRAY, String, any_, bindparam, func, select, update

from services.cases.domain.lifecycle import PROCEDURES
from services.cases.store.tables import matters, participants, recusals
from shared.db.base import SubjectText
from shared.db.work import Reading, Work
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id

_SUBJECT = bindparam("subject", type_=SubjectText)
_LEAVE = (
    update(participants)
    .where(
        participants.c.holder == bindparam("person"),
        participants.c.until.is_(None),
        func.left(participants.c.matter_id, 3) == any_(bindparam("kinds", type_=ARRAY(String))),
        participants.c.matter_id.in_(
            select(matters.c.id).where(bindparam("unit", type_=String) == any_(matters.c.units))
        ),
    )
    .values(until=bindparam("now"))
)
_LIFT = (
    update(recusals)
    .where(
        recusals.c.file_id == bindparam("file"),
        recusals.c.subject == bindparam("person", type_=SubjectText),
        recusals.c.lifted_at.is_(None),
    )
    .values(lifted_at=bindparam("now"))
)

_MOVE = (
    update(recusals)
    .where(recusals.c.file_id == bindparam("old_file"))
    .values(file_id=bindparam("new_file"))
)
IS_DECLARED = func.cardinality(recusals.c.kinds) == len(PROCEDURES)
"""SQL: the person has declared this conflict of interest itself."""

_TAKE_BACK = (
    update(recusals)
    .where(
        recusals.c.id == bindparam("recusal"),
        recusals.c.subject == bindparam("person", type_=SubjectText),
        recusals.c.unit.is_not(None),
        recusals.c.lifted_at.is_(None),
        IS_DECLARED,
    )
    .values(lifted_at=bindparam("now"), lifted_because=bindparam("because"))
    .returning(recusals)
)
_TAKEN_BACK = (
    select(recusals.c.lifted_because)
    .where(
        recusals.c.subject == _SUBJECT,
        recusals.c.unit == any_(bindparam("units", type_=ARRAY(String))),
        recusals.c.lifted_because.is_not(None),
    )
    .order_by(recusals.c.lifted_at.desc())
    .limit(1)
)
_LEFT = select(participants.c.matter_id).where(
    participants.c.holder == bindparam("person"), participants.c.until == bindparam("at")
)

OWN = (
    select(recusals, (IS_DECLARED & recusals.c.lifted_at.is_(None)).label("can_be_taken_back"))
    .where(recusals.c.subject == _SUBJECT, recusals.c.unit.is_not(None))
    .order_by(recusals.c.id.desc())
)
"""Select the units from which the person ``subject`` is or was recused, latest first."""

_ONE_OF_OWN = OWN.where(recusals.c.id == bindparam("recusal"))


async def recuse_from_unit(
    work: Work, subject: Subject, unit: str, kinds: Sequence[str], reason: str
) -> str:
    """Hide all matters of ``kinds`` that involve ``unit`` from a person, and end the person's part in them. Returns the id."""
    recusal_id = await _add(work, subject, kinds, reason, unit=unit)
    await work.run(_LEAVE, person=str(subject), kinds=list(kinds), unit=unit, now=work.now)
    return recusal_id


async def own_recusal(reading: Reading, subject: Subject, recusal_id: str) -> Any:
    """One row of ``OWN``."""
    return await reading.row(_ONE_OF_OWN, subject=subject, recusal=recusal_id)


async def recuse_from_file(
    work: Work, subject: Subject, file_id: str, kinds: Sequence[str], reason: str
) -> None:
    """Hide one file from a person."""
    await _add(work, subject, kinds, reason, file_id=file_id)


async def take_back(work: Work, subject: Subject, recusal_id: str, because: str) -> Any:
    """End a recusal that the person declared. Returns its row, or None if there is no such recusal."""
    return await work.row(
        _TAKE_BACK, recusal=recusal_id, person=subject, now=work.now, because=because
    )


async def conflict_taken_back(work: Work, subject: Subject, units: Sequence[str]) -> str | None:
    """Why a person last took back a conflict with one of ``units``, or None."""
    because: str | None = await work.value(_TAKEN_BACK, subject=subject, units=list(units))
    return because


async def matters_left_at(work: Work, subject: Subject, at: datetime) -> list[str]:
    """The ids of the matters that a person left at this moment."""
    return [row.matter_id for row in await work.rows(_LEFT, person=str(subject), at=at)]


async def move_recusals(work: Work, old_file: str, new_file: str) -> None:
    """Hide another file from everybody from whom ``old_file`` is hidden."""
    await work.run(_MOVE, old_file=old_file, new_file=new_file)


async def lift_recusal(work: Work, subject: Subject, file_id: str) -> None:
    """Make a file visible to a person again."""
    await work.run(_LIFT, person=subject, file=file_id, now=work.now)


async def _add(
    work: Work, subject: Subject, kinds: Sequence[str], reason: str, **hidden: str
) -> str:
    row = {
        "id": (recusal_id := new_id("rec")),
        "subject": subject,
        "kinds": list(kinds),
        "reason": reason,
        "since": work.now,
        **hidden,
    }
    await work.save(recusals, row)
    return recusal_id

"""Writes notices, their numbers, and what members have done with them."""

from collections.abc import Sequence
from typing import Any

from sqlalchemy import ARRAY, Text, any_, bindparam, func, select
from sqlalchemy.dialects.postgresql import insert

from services.notifications.notices.domain.notice import (
    Audience,
    Notice,
    NoticeReading,
    RosterAtIssue,
)
from services.notifications.notices.domain.numbering import Number
from services.notifications.notices.tables import (
    notice_addressees,
    notice_readings,
    notices,
    numbers,
)
from shared.db.roster import IS_WHOLE, roster_periods, roster_state, was_member_at
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.chain import EMPTY_HEAD


async def lock_number(tx: Transaction, number_class: str) -> Number:
    """The last number of a class in the current civil year. It is locked until the transaction ends.

    Updates ``tx.now`` under the lock, so that a higher number never has an earlier time.
    """
    while True:
        year = tx.today.year
        # Changes nothing if the row exists, but locks it. The time in the result is read after waiting for the lock.
        row = await tx.one(
            """
            INSERT INTO numbers (number_class, year, last) VALUES (:number_class, :year, 0)
            ON CONFLICT (number_class, year) DO UPDATE SET last = numbers.last
            RETURNING last, procedure_now() AS now
            """,
            number_class=number_class,
            year=year,
        )
        tx.now = row.now
        if tx.today.year == year:
            return Number(number_class, year, row.last)


async def save_number(tx: Transaction, number: Number) -> None:
    """Record ``number`` as the last one of its class and year."""
    key = {"number_class": number.number_class, "year": number.year}
    await tx.save(numbers, {**key, "last": number.sequence})


async def has_notice(tx: Transaction, kind: str, about_id: str, event_id: str, digest: str) -> bool:
    """True if there is a notice about this event.

    The first release stored a ``digest`` of the event instead of its id. If such a notice is younger than the event, it is
    about this one, else about an earlier event that said the same.
    """
    after = f"ntc{event_id[3:]}"  # ids sort by creation time
    values = {"event_id": event_id, "digest": digest, "after": after}
    found = await tx.value(
        """
        SELECT EXISTS (
            SELECT FROM notices WHERE kind = :kind AND about_id = :about_id
            AND (occasion = :event_id OR (occasion = :digest AND id > :after))
        )
        """,
        kind=kind,
        about_id=about_id,
        **values,
    )
    return bool(found)


_LATEST_VERSION = select(func.max(notices.c.register_version)).scalar_subquery()
_PRESENT = select(roster_periods.c.member_id).where(
    roster_periods.c.member_id == any_(bindparam("named", type_=ARRAY(Text))),
    was_member_at(roster_state.c.watermark),
)
_ROSTER = select(
    *roster_state.c["watermark", "head"],
    func.coalesce(_LATEST_VERSION, 0).label("latest_notice_version"),
    func.array(_PRESENT.scalar_subquery()).label("present"),
    IS_WHOLE.label("is_whole"),
)


async def roster_at_issue(tx: Transaction, named: Sequence[str] = ()) -> RosterAtIssue:
    """The state of the roster for a notice that is issued now. ``named``: the members that it names.

    A roster that is being rebuilt counts as empty, because members can be missing in it.
    """
    row = await tx.row(_ROSTER, named=list(named))
    if row is None or not row.is_whole:
        return RosterAtIssue(0, EMPTY_HEAD)
    present = set(row.present)
    absent = tuple(place for place, unit in enumerate(named) if unit not in present)
    return RosterAtIssue(row.watermark, row.head, row.latest_notice_version, absent)


async def names_of(db: Reader, ids: Sequence[str]) -> dict[str, dict[str, str]]:
    """The last names of these units, by id. The id itself is the name of a unit that never was a member."""
    unknown = {id: {"legal_name_zh": id, "legal_name_en": id} for id in ids}
    rows = await db.rows(
        """
        SELECT member_id, legal_name_zh, legal_name_en FROM roster_particulars
        WHERE member_id = ANY (:ids) AND until_version IS NULL
        """,
        ids=list(ids),
    )
    return unknown | {
        row.member_id: {"legal_name_zh": row.legal_name_zh, "legal_name_en": row.legal_name_en}
        for row in rows
    }


async def add_notice(tx: Transaction, notice: Notice) -> None:
    """Insert a notice and its named members."""
    audience = notice.audience
    row = to_row(
        notices, notice, audience=audience.kind, sector=audience.sector, role=audience.role
    )
    await tx.add(notices, row)
    named = ({"notice_id": notice.id, "member_id": unit} for unit in audience.member_ids)
    await tx.add(notice_addressees, *named)


_NOTICE = select(notices).where(notices.c.id == bindparam("id"))


async def read_notice(db: Reader, notice_id: str) -> Notice:
    """One notice, without its named members."""
    row = await db.one(_NOTICE, id=notice_id)
    return from_row(Notice, row, audience=Audience(row.audience, row.sector, role=row.role))


async def digest_of_text(db: Reader, notice_id: str) -> str:
    """A value that changes when the text of a notice is blocked, or its deadline moves."""
    return str(
        await db.value(
            "SELECT md5(concat(body, acknowledge_by)) FROM notices WHERE id = :id", id=notice_id
        )
    )


_LOCK_READING = (
    insert(notice_readings)
    .values(notice_id=bindparam("notice_id"), member_id=bindparam("member_id"))
    .on_conflict_do_update(
        constraint=notice_readings.primary_key, set_={"read_at": notice_readings.c.read_at}
    )
    .returning(notice_readings)
)


async def lock_reading(tx: Transaction, notice_id: str, member_id: str) -> NoticeReading:
    """What a member or an officer has done with a notice, locked. Creates the row if there is none."""
    return NoticeReading(*await tx.one(_LOCK_READING, notice_id=notice_id, member_id=member_id))


async def save_reading(tx: Transaction, reading: NoticeReading) -> None:
    """Update what a member has done with a notice."""
    await tx.save(notice_readings, to_row(notice_readings, reading))


def reading_from(row: Any) -> NoticeReading:
    """What a member has done with a notice, from a row of the inbox query."""
    return NoticeReading(row.id, row.member_id, row.read_at, acknowledged_at=row.acknowledged_at)

"""Uploaded documents, and the entries that show them."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache
from typing import IO, Any

from sqlalchemy import (
    ARRAY,
    Executable,
    String,
    any_,
    bindparam,
    delete,
    exists,
    func,
    null,
    or_,
    select,
    update,
)

from services.cases.domain.document import Filed
from services.cases.store.tables import (
    docket_entries,
    document_chunks,
    documents,
    exhibits,
    matters,
    participants,
)
from services.cases.store.visibility import CallerTraits, caller, visible_to
from shared.db.base import SubjectText
from shared.db.files import write_file
from shared.db.work import Reading, Work
from shared.kernel.actor import Actor, Subject

KEPT_UNFILED = timedelta(days=1)


@dataclass(frozen=True, slots=True)
class Exhibit:
    """A document in an entry. Readers see ``title``, never the name of the uploaded file."""

    document_id: str
    title: str


_IDS = bindparam("ids", type_=ARRAY(String))
_SHOWN = (
    select(exhibits.c.title)
    .join(
        docket_entries,
        (docket_entries.c.matter_id == exhibits.c.matter_id)
        & (docket_entries.c.number == exhibits.c.number),
    )
    .join(matters, matters.c.id == exhibits.c.matter_id)
    .where(exhibits.c.document_id == documents.c.id)
)
_OWN = or_(
    (documents.c.uploaded_by == bindparam("caller", type_=SubjectText))
    & documents.c.member_id.is_(None),
    documents.c.member_id == bindparam("member", type_=String),
)
_FROM_DISPUTES = (
    select(documents.c.sha256)
    .join(exhibits, exhibits.c.document_id == documents.c.id)
    .join(participants, participants.c.matter_id == exhibits.c.matter_id)
    .where(
        documents.c.sha256 == any_(bindparam("checksums", type_=ARRAY(String))),
        documents.c.in_dispute,
        ~documents.c.existing,
        participants.c.holder == bindparam("member"),
    )
)
_MARK_FILED = (
    update(documents)
    .where(documents.c.id == any_(_IDS), documents.c.in_dispute.is_(None))
    .values(in_dispute=bindparam("filed_in_dispute"))
)
_FILES = (
    select(matters.c.file_id)
    .distinct()
    .join(exhibits, exhibits.c.matter_id == matters.c.id)
    .where(exhibits.c.document_id == bindparam("id"))
)
_LOCK = select(documents).where(documents.c.id == bindparam("id")).with_for_update()
_READERS = (
    select(participants.c.matter_id, func.array_agg(participants.c.holder.distinct()))
    .join(docket_entries, docket_entries.c.matter_id == participants.c.matter_id)
    .join(
        exhibits,
        (exhibits.c.matter_id == docket_entries.c.matter_id)
        & (exhibits.c.number == docket_entries.c.number),
    )
    .where(
        exhibits.c.document_id == bindparam("id"),
        participants.c.capacity == any_(docket_entries.c.visible_to),
        participants.c.holder.startswith("mem_"),
        participants.c.until.is_(None),
    )
    .group_by(participants.c.matter_id)
    .order_by(participants.c.matter_id)
)
_ASK_TO_ERASE = (
    update(documents)
    .where(documents.c.id == bindparam("document_id"))
    .values(erasure_asked_by=bindparam("officer"), erasure_waits_until=bindparam("until"))
)
_ERASE_CHUNKS = delete(document_chunks).where(document_chunks.c.document_id == bindparam("id"))
_ERASE = (
    update(documents)
    .where(documents.c.id == bindparam("document_id"))
    .values(
        erased_at=bindparam("now"), erased_because=bindparam("reason"), erasure_waits_until=null()
    )
)
_UNFILED = documents.c.in_dispute.is_(None)
_CLEAR = (
    delete(documents)
    .where(_UNFILED, documents.c.created_at <= bindparam("before"))
    .returning(documents.c.id)
)
_OLDEST = select(func.min(documents.c.created_at)).where(_UNFILED)


@cache
def _usable(sight: CallerTraits) -> Executable:
    """Select the documents among ``ids`` that the caller uploaded or sees in an entry."""
    title = _SHOWN.where(visible_to(sight, docket_entries, of_any_kind=True)).limit(1)
    return select(documents, title.scalar_subquery().label("title")).where(
        documents.c.id == any_(_IDS), or_(_OWN, exists(title))
    )


async def usable_documents(reading: Reading, ids: Sequence[str], actor: Actor) -> Sequence[Any]:
    """The rows of the documents that ``actor`` uploaded or sees in an entry. ``title`` comes from such an entry."""
    return await reading.rows(
        _usable(CallerTraits.of(actor)), ids=list(ids), member=actor.member_id, **caller(actor)
    )


async def known_from_disputes(
    work: Work, documents: Sequence[Filed], member_id: str | None
) -> set[str]:
    """The checksums of those ``documents`` that were filed in a dispute of this unit.

    Documents marked as older than their dispute do not count.
    """
    checksums = [document.sha256 for document in documents]
    rows = await work.rows(_FROM_DISPUTES, checksums=checksums, member=member_id)
    return {row.sha256 for row in rows}


async def add_exhibits(
    work: Work, matter_id: str, number: int, shown: Sequence[Exhibit], *, in_dispute: bool
) -> None:
    """Attach documents to an entry."""
    if not shown:
        return
    ids = [exhibit.document_id for exhibit in shown]
    await work.run(_MARK_FILED, ids=ids, filed_in_dispute=in_dispute)
    for exhibit in shown:
        await work.save(
            exhibits,
            {
                "matter_id": matter_id,
                "number": number,
                "document_id": exhibit.document_id,
                "title": exhibit.title,
                "in_dispute": in_dispute,
            },
        )


async def add_document(work: Work, row: dict[str, Any], content: IO[bytes]) -> None:
    """Store a document and its content."""
    await work.save(documents, row)
    await write_file(work, document_chunks, row["id"], content)


async def files_with(work: Work, document_id: str) -> list[str]:
    """The ids of the files whose entries show a document."""
    return [row.file_id for row in await work.rows(_FILES, id=document_id)]


async def lock_document(work: Work, document_id: str) -> Any:
    """Lock the row of a document."""
    return await work.row(_LOCK, id=document_id)


async def units_reading(work: Work, document_id: str) -> dict[str, list[str]]:
    """For each matter that shows a document, the units that can read it there."""
    return {row[0]: row[1] for row in await work.rows(_READERS, id=document_id)}


async def ask_to_erase(work: Work, document_id: str, officer: Subject, until: datetime) -> None:
    """Store that an officer wants a document erased, and until when a second one can agree."""
    await work.run(_ASK_TO_ERASE, document_id=document_id, officer=officer, until=until)


async def erase_document(work: Work, document_id: str, reason: str) -> None:
    """Delete the content of a document. Its checksum and the reason are kept."""
    await work.run(_ERASE_CHUNKS, id=document_id)
    await work.run(_ERASE, document_id=document_id, now=work.now, reason=reason)


async def delete_unfiled(work: Work) -> int:
    """Delete the documents that were not filed within a day. Returns their number."""
    return len(await work.rows(_CLEAR, before=work.now - KEPT_UNFILED))


async def next_unfiled_at(work: Work) -> datetime | None:
    """The time at which the next unfiled document is due for deletion, or None."""
    oldest: datetime | None = await work.value(_OLDEST)
    return None if oldest is None else oldest + KEPT_UNFILED

"""The files that a circular has."""

from collections.abc import Sequence
from typing import Any

from sqlalchemy import Row

from services.notifications.store.tables import CIRCULAR_FILES
from shared.db.work import Reading, Work
from shared.kernel.ids import new_id


async def documents_of(reading: Reading, circular_id: str) -> Sequence[Row[Any]]:
    """The documents of a circular without their contents, oldest first."""
    return await CIRCULAR_FILES.all(reading, circular_id=circular_id)


async def copy_documents(work: Work, circular_id: str, correction_id: str) -> None:
    """Give a correction the documents of the circular that it corrects."""
    for row in await documents_of(work, circular_id):
        copy = {"id": new_id("doc"), "circular_id": correction_id, "uploaded_at": work.now}
        await work.add(CIRCULAR_FILES.documents, row._asdict() | copy)
        await work.run(
            """
            INSERT INTO circular_chunks (document_id, number, data)
            SELECT :copy, number, data FROM circular_chunks WHERE document_id = :original
            """,
            copy=copy["id"],
            original=row.id,
        )

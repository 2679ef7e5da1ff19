"""Documents that applicants add to their applications."""

from collections.abc import Sequence
from typing import Any

from sqlalchemy import Row, bindparam, func, select

from services.membership.store.tables import application_chunks, application_documents
from shared.db.files import Shelf, Upload
from shared.db.work import Reading, Work

_FILES = Shelf(application_documents, application_chunks)
_c = application_documents.c
_OF_APPLICATION = _c.application_id == bindparam("application_id")
LISTED = (
    select(*_c["id", "title", "size", "sha256", "uploaded_at"])
    .where(_OF_APPLICATION)
    .order_by(_c.id)
)
_COUNT = select(func.count()).where(_OF_APPLICATION)


async def add_document(work: Work, application_id: str, title: str, upload: Upload) -> Row[Any]:
    """Save a document. Returns its row."""
    return await _FILES.add(work, title, upload, application_id=application_id, content=b"")


async def get_document(reading: Reading, application_id: str, document_id: str) -> Row[Any]:
    """The row of a document. The first releases stored its ``content`` in it. Raises NotFound."""
    return await _FILES.get(reading, document_id, application_id=application_id)


async def count_documents(work: Work, application_id: str) -> int:
    """The number of documents of an application."""
    return int(await work.value(_COUNT, application_id=application_id))


async def list_documents(reading: Reading, application_id: str) -> Sequence[Row[Any]]:
    """The documents of an application without their contents, oldest first."""
    return await reading.rows(LISTED, application_id=application_id)

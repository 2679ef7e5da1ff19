"""File storage in PostgreSQL.

A file and the rows that refer to it are written in one transaction, end up in the same backup and are visible to all
replicas. Each service stores its files in chunks, so that uploads and downloads need little memory. A chunk table has
the columns ``document_id``, ``number`` and ``data``.
"""

from dataclasses import dataclass
from datetime import datetime
from functools import cache
from typing import IO, Any

from sqlalchemy import (
    Column,
    Delete,
    ForeignKey,
    Integer,
    LargeBinary,
    MetaData,
    Select,
    String,
    Table,
    bindparam,
    delete,
    select,
)

from shared.db.base import IdText, Instant
from shared.db.rows import from_rows
from shared.db.transaction import Reader, Transaction
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id

CHUNK_BYTES = 512 * 1024


@dataclass(frozen=True, slots=True)
class Upload:
    """An uploaded request body in a temporary file, rewound to the start. ``sha256`` is a hex digest."""

    file: IO[bytes]
    size: int
    sha256: str


@cache
def _select_chunk(chunks: Table) -> Select[Any]:
    return select(chunks.c.data).where(
        chunks.c.document_id == bindparam("id"), chunks.c.number == bindparam("number")
    )


async def write_file(tx: Transaction, chunks: Table, document_id: str, content: IO[bytes]) -> None:
    """Split a document's content into chunks and store them in the ``chunks`` table."""
    number = 0
    while data := content.read(CHUNK_BYTES):
        await tx.save(chunks, {"document_id": document_id, "number": number, "data": data})
        number += 1


async def find_chunk(db: Reader, chunks: Table, document_id: str, number: int) -> bytes | None:
    """Return the document's chunk with this zero-based number, or None if it is past the end."""
    data: bytes | None = await db.value(_select_chunk(chunks), id=document_id, number=number)
    return data


@cache
def _select_by_owner(documents: Table, columns: frozenset[str]) -> Select[Any]:
    conditions = (documents.c[name] == bindparam(name) for name in sorted(columns))
    return select(documents).where(*conditions).order_by(documents.c.id)


@cache
def _delete_document(documents: Table) -> Delete:
    return delete(documents).where(documents.c.id == bindparam("document_id"))


@dataclass(frozen=True, slots=True)
class StoredFile:
    """The metadata of a stored file. ``sha256`` is a hex digest."""

    id: str
    title: str
    size: int
    sha256: str
    uploaded_at: datetime


@dataclass(frozen=True, slots=True)
class FileStore:
    """File storage backed by two tables: ``documents`` for metadata and ``chunks`` for content.

    The methods' ``owner`` keyword arguments are values for the ``documents`` columns that link a file to its parent
    record.
    """

    documents: Table
    chunks: Table

    async def add(self, tx: Transaction, title: str, upload: Upload, **owner: Any) -> StoredFile:
        """Store an uploaded file and return its metadata."""
        document_id = new_id("doc")
        row = {
            "id": document_id,
            "uploaded_at": tx.now,
            "title": title,
            "size": upload.size,
            "sha256": upload.sha256,
            **owner,
        }
        await tx.add(self.documents, row)
        await write_file(tx, self.chunks, document_id, upload.file)
        return StoredFile(document_id, title, upload.size, upload.sha256, uploaded_at=tx.now)

    async def all(self, db: Reader, **owner: str) -> list[StoredFile]:
        """Return the metadata of the files that match the ``owner`` columns, oldest first."""
        return from_rows(
            StoredFile, await db.rows(_select_by_owner(self.documents, frozenset(owner)), **owner)
        )

    async def get(self, db: Reader, id: str, **owner: str) -> StoredFile:
        """Return a file's metadata. Raise ``NotFound`` if the file does not exist or has a different owner."""
        files = await self.all(db, id=id, **owner)
        if not files:
            raise NotFound
        return files[0]

    async def delete(self, tx: Transaction, id: str, **owner: str) -> None:
        """Delete a file. Raise ``NotFound`` if it does not exist or has a different owner."""
        await self.get(tx, id, **owner)
        await tx.run(_delete_document(self.documents), document_id=id)


def new_file_store(metadata: MetaData, name: str, *owner_columns: Column[Any]) -> FileStore:
    """Define the tables ``<name>_documents`` and ``<name>_chunks`` and return a ``FileStore`` for them."""
    documents = Table(
        f"{name}_documents",
        metadata,
        Column("id", IdText, primary_key=True),
        *owner_columns,
        Column("title", String(200), nullable=False),
        Column("size", Integer, nullable=False),
        Column("sha256", String(64), nullable=False),
        Column("uploaded_at", Instant, nullable=False),
    )

    document_key = ForeignKey(documents.c.id, ondelete="CASCADE")
    chunks = Table(
        f"{name}_chunks",
        metadata,
        Column("document_id", IdText, document_key, primary_key=True),
        Column("number", Integer, primary_key=True, autoincrement=False),
        Column("data", LargeBinary, nullable=False),
    )
    return FileStore(documents, chunks)

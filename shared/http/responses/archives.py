"""Downloads of several stored files as one streamed ZIP archive."""

from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from io import RawIOBase
from typing import Any
from zipfile import ZipFile, ZipInfo

from sqlalchemy import Table
from starlette.responses import StreamingResponse

from shared.db.database import Database
from shared.http.responses.files import FILE, download_headers, stream_chunks

ZIP = "application/zip"
ZIP_RESPONSE: dict[int | str, Any] = {
    200: {"content": {ZIP: FILE | {"example": "(the bytes of a ZIP archive)"}}}
}


@dataclass(frozen=True, slots=True)
class ArchiveEntry:
    """A stored document and its name in an archive. ZIP has no time zones, so ``modified_at`` should be local time."""

    document_id: str
    name: str
    size: int
    modified_at: datetime


class DocumentDeleted(Exception):
    """A document was deleted after part of it had been sent. Aborting tells the client that the download failed."""


def download_archive(
    database: Database, chunks: Table, entries: Sequence[ArchiveEntry], name: str
) -> StreamingResponse:
    """Return a response that streams documents from the ``chunks`` table as a ZIP archive called ``name``.

    Only one chunk is in memory at a time, and no database connection is held while the client reads. Documents that are
    deleted before their turn are left out. Nothing is compressed, because most uploads are compressed already.
    """
    return StreamingResponse(
        _stream_archive(database, chunks, entries), media_type=ZIP, headers=download_headers(name)
    )


class _UnseekableBuffer(RawIOBase):
    """An output stream that is not seekable, so that ``ZipFile`` never goes back to bytes that were already sent."""

    def __init__(self) -> None:
        self._pieces: list[bytes] = []

    def write(self, data: Any, /) -> int:
        self._pieces.append(bytes(data))
        return len(data)

    def drain(self) -> bytes:
        pieces = self._pieces
        self._pieces = []
        return b"".join(pieces)


async def _stream_archive(
    database: Database, chunks: Table, entries: Sequence[ArchiveEntry]
) -> AsyncIterator[bytes]:
    """Yield the bytes of a ZIP archive as it is written.

    A document without stored content is left out. Raises DocumentDeleted if a document ends early.
    """
    buffer = _UnseekableBuffer()
    with ZipFile(buffer, "w") as archive:
        for entry in entries:
            pieces = stream_chunks(database, chunks, entry.document_id)
            piece = await anext(pieces, None)
            if piece is None:
                continue

            info = ZipInfo(entry.name, date_time=entry.modified_at.timetuple()[:6])
            with archive.open(info, "w") as file:
                while piece is not None:
                    file.write(piece)
                    yield buffer.drain()
                    piece = await anext(pieces, None)

            if info.file_size != entry.size:
                raise DocumentDeleted(entry.document_id)

    yield buffer.drain()  # the directory, which is written when the archive is closed

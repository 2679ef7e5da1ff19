"""Files in requests and responses."""

from collections.abc import AsyncIterator
from typing import Any
from urllib.parse import quote

from sqlalchemy import Table
from starlette.responses import StreamingResponse

from shared.db.database import Database
from shared.db.files import find_chunk

BYTES = "application/octet-stream"
FILE: dict[str, Any] = {
    "schema": {"type": "string", "format": "binary"},
    "example": "(the bytes of a file of any kind)",
}
FILE_BODY: dict[str, Any] = {"requestBody": {"required": True, "content": {BYTES: FILE}}}
FILE_RESPONSE: dict[int | str, Any] = {200: {"content": {BYTES: FILE}}}
"""The OpenAPI descriptions of a request body and of a response that are a file."""


def download(
    database: Database, chunks: Table, document_id: str, size: int, name: str
) -> StreamingResponse:
    """A document from ``chunks``, see ``shared.db.files``. Browsers save it under ``name`` and never open it."""
    return StreamingResponse(
        _pieces(database, chunks, document_id),
        media_type=BYTES,
        headers={**download_headers(name), "Content-Length": str(size)},
    )


def download_headers(name: str) -> dict[str, str]:
    """The headers of a file that browsers save under ``name``."""
    return {
        "Content-Disposition": f"attachment; filename*=UTF-8''{quote(name, safe='')}",
        "X-Content-Type-Options": "nosniff",
        "Cache-Control": "private, no-store",
    }


async def _pieces(database: Database, chunks: Table, document_id: str) -> AsyncIterator[bytes]:
    """The document in chunks. Each is read separately, so that a slow client does not occupy a database connection."""
    number = 0
    while True:
        async with database.read() as db:
            piece = await find_chunk(db, chunks, document_id, number)
        if piece is None:
            return
        yield piece
        number += 1

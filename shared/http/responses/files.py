"""File downloads, and the OpenAPI descriptions of binary request and response bodies."""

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
FILE_BODY_DESCRIPTION = "The file itself, or `multipart/form-data` with exactly one file. In both cases, send parameters in the query string."
FILE_BODY: dict[str, Any] = {
    "requestBody": {
        "description": FILE_BODY_DESCRIPTION,
        "required": True,
        "content": {BYTES: FILE},
    }
}
FILE_RESPONSE: dict[int | str, Any] = {200: {"content": {BYTES: FILE}}}
"""The OpenAPI descriptions of a binary request body and of a binary response."""


def download(
    database: Database, chunks: Table, document_id: str, size: int, name: str
) -> StreamingResponse:
    """Return a response that streams a stored document from the ``chunks`` table (see ``shared.db.files``).

    Browsers save the file as ``name`` and never display it inline.
    """
    return StreamingResponse(
        stream_chunks(database, chunks, document_id),
        media_type=BYTES,
        headers={**download_headers(name), "Content-Length": str(size)},
    )


def download_headers(name: str) -> dict[str, str]:
    """Return the response headers that make browsers save the body as a file called ``name``."""
    return {
        "Content-Disposition": f"attachment; filename*=UTF-8''{quote(name, safe='')}",
        "X-Content-Type-Options": "nosniff",
        "Cache-Control": "private, no-store",
    }


async def stream_chunks(
    database: Database, chunks: Table, document_id: str
) -> AsyncIterator[bytes]:
    """Yield a stored document chunk by chunk.

    Each chunk is read in a separate session, so that a slow client does not hold a database connection.
    """
    number = 0
    while True:
        async with database.read() as db:
            piece = await find_chunk(db, chunks, document_id, number)
        if piece is None:
            return
        yield piece
        number += 1

"""Reads submitted forms. Anybody can send one, so the cost of reading it is limited, and linear in its size."""

import asyncio
import re
from bisect import bisect_left
from collections.abc import AsyncGenerator, AsyncIterator, Iterable, Sequence
from contextlib import aclosing, asynccontextmanager
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from urllib.parse import parse_qsl

from starlette.datastructures import FormData, UploadFile
from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.types import Message

from shared.kernel.headers import allows_utf8, media_type_in


@dataclass(frozen=True)
class FormLimits:
    """The most fields of a form, and the most characters in all its names and texts together."""

    fields: int
    characters: int


PAGE_FORM = FormLimits(fields=25_000, characters=1_200_000)
"""Enough for a reply slip with 200 rows of 124 answers, and for more text than the API accepts in one request."""

SIGN_IN_FORM = FormLimits(fields=1_000, characters=100_000)

MAX_URLENCODED_BYTES = 256 * 1024
"""Percent-decoding can take a second and 150 MB for each megabyte. The pages send their texts as multipart forms."""

_PIECE_BYTES = 32 * 1024
_MAX_CHARACTER_BYTES = 4
_ROW_NUMBER = "-[0-9]{1,9}-"

FormValue = str | UploadFile


class UnreadableForm(HTTPException):
    """Raised if a form is too large or malformed."""

    def __init__(self, reason: str) -> None:
        super().__init__(HTTPStatus.BAD_REQUEST, reason)


class IndexedFormData(FormData):
    """Form data with an index of its names. Starlette's ``getlist`` scans the whole form for each field."""

    def __init__(self, items: Iterable[tuple[str, FormValue]]) -> None:
        super().__init__(list(items))

        self._values_by_name: dict[str, list[FormValue]] = {}
        for name, value in self.multi_items():
            self._values_by_name.setdefault(name, []).append(value)
        self._sorted_names = sorted(self._values_by_name)

    def getlist(self, key: str) -> list[FormValue]:
        return list(self._values_by_name.get(key, ()))

    def names_starting_with(self, prefix: str) -> list[str]:
        start = bisect_left(self._sorted_names, prefix)
        end = bisect_left(self._sorted_names, prefix + "\U0010ffff")
        return self._sorted_names[start:end]

    def count_rows(self, path: Sequence[str]) -> int:
        """Count the rows of a repeated field. ``("a", "b")`` counts those of ``b`` in all rows of ``a`` together."""
        row = _row_pattern(path)
        matches = map(row.match, self.names_starting_with(path[0]))
        return len({match[0] for match in matches if match})

    def rows_of(self, field_name: str) -> IndexedFormData:
        """Return only the fields in the rows of a repeated field."""
        row = _row_pattern([field_name])
        names = filter(row.match, self.names_starting_with(field_name))
        return IndexedFormData((name, value) for name in names for value in self.getlist(name))

    def without_row(self, row_name: str) -> IndexedFormData:
        prefix = f"{row_name}-"
        return IndexedFormData(
            (name, value) for name, value in self.multi_items() if not name.startswith(prefix)
        )


def _row_pattern(path: Sequence[str]) -> re.Pattern[str]:
    return re.compile("".join(re.escape(name) + _ROW_NUMBER for name in path))


@asynccontextmanager
async def read_form(request: Request, limits: FormLimits) -> AsyncIterator[IndexedFormData]:
    """Parse the request's form, and close its files after the block. Raises ``UnreadableForm``."""
    parsed = await _parse(request, limits)
    try:
        if _count_characters(parsed) > limits.characters:
            raise UnreadableForm("The form has too much text.")
        yield IndexedFormData(parsed.multi_items())
    finally:
        await parsed.close()


async def _parse(request: Request, limits: FormLimits) -> FormData:
    content_type = request.headers.get("content-type", "")
    if media_type_in(content_type) == "application/x-www-form-urlencoded":
        return await _parse_urlencoded(request, limits)

    # Starlette ignores the charset, and would garble the text.
    if not allows_utf8(content_type):
        raise UnreadableForm("The form must be encoded in UTF-8.")
    return await _parse_multipart(request, limits)


async def _parse_urlencoded(request: Request, limits: FormLimits) -> FormData:
    """Parse a URL-encoded form. A large one is decoded in a thread, so that other requests can run."""
    body = bytearray()
    async for chunk in request.stream():
        body += chunk
        if len(body) > MAX_URLENCODED_BYTES:
            raise UnreadableForm("The form is too large. Send it as multipart/form-data.")

    text = body.decode("latin-1")
    decode = partial(parse_qsl, text, keep_blank_values=True, max_num_fields=limits.fields)
    try:
        fields = decode() if len(body) <= _PIECE_BYTES else await asyncio.to_thread(decode)
    except ValueError:
        raise UnreadableForm("The form has too many fields.") from None
    return FormData([*fields])


async def _parse_multipart(request: Request, limits: FormLimits) -> FormData:
    field_bytes = limits.characters * _MAX_CHARACTER_BYTES
    async with aclosing(_in_pieces(request)) as pieces:
        paced_request = Request(request.scope, lambda: anext(pieces))
        try:
            return await paced_request.form(max_fields=limits.fields, max_part_size=field_bytes)
        except HTTPException as error:
            raise UnreadableForm(error.detail) from None


async def _in_pieces(request: Request) -> AsyncGenerator[Message]:
    """Yield the body as small ASGI messages, and let other requests run between them."""
    async for chunk in request.stream():
        for start in range(0, len(chunk), _PIECE_BYTES):
            piece = chunk[start : start + _PIECE_BYTES]
            yield {"type": "http.request", "body": piece, "more_body": True}
            await asyncio.sleep(0)
    yield {"type": "http.request"}


def _count_characters(formdata: FormData) -> int:
    count = 0
    for name, value in formdata.multi_items():
        text = value if isinstance(value, str) else value.filename
        count += len(name) + len(text or "")
    return count

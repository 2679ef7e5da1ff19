"""Extracts the file from a ``multipart/form-data`` upload while it arrives.

Starlette's ``request.form()`` is not used, because it does not limit the size of a file, and stores a copy of its own.
"""

import asyncio
import re
from dataclasses import dataclass

from python_multipart import MultipartParser
from python_multipart.exceptions import FormParserError
from python_multipart.multipart import parse_options_header

from shared.http.errors.problems import BodyTooLarge, BodyUnreadable, InvalidRequest
from shared.http.responses.files import BYTES
from shared.kernel.headers import JSON, media_type_in

FORM_DATA = "multipart/form-data"
FORM_OVERHEAD_BYTES = 64 * 1024
"""The limit on everything in a form but the file: boundaries, headers and text fields."""

_PIECE_BYTES = 32 * 1024
_UNENCODED = (b"binary", b"8bit", b"7bit")

_START_OF_FORM = re.compile(
    rb"""
    (\r?\n){0,2} --[^\r\n]{1,256} \r?\n
    ([\w-]{1,64}:[^\r\n]{0,256} \r?\n){0,8}  # .NET sends Content-Type first
    content-disposition:[ \t]*form-data
    """,
    re.IGNORECASE | re.VERBOSE,
)
_CONTAINERS = ("multipart/related", "message/rfc822")
"""The types of files that consist of parts themselves: a saved web page, and an e-mail."""


def reject_mislabelled_form(media_type: str, first_bytes: bytes) -> None:
    """Raise an error if a body of another media type is a form, which would be stored with its boundaries."""
    if media_type not in _CONTAINERS and _START_OF_FORM.match(first_bytes):
        raise _unreadable("mislabelled_form")


def reject_serialized_file(media_type: str, first_bytes: bytes) -> None:
    """Raise an error for ``{}``, which JavaScript clients send if they serialize a ``File`` or ``FormData`` as JSON."""
    if media_type == JSON and first_bytes == b"{}":
        raise _unreadable("serialized_file")


@dataclass
class _FormPart:
    """The headers of one part of a form. ``filename`` is None for a text field."""

    name: str = ""
    filename: bytes | None = None
    media_type: str = BYTES


class FormUpload:
    """A streaming reader of a form with exactly one file, of at most ``limit`` bytes.

    Some clients label a plain file as a form. The start of the body decides: what is no form is passed on unchanged.
    """

    def __init__(self, content_type: str, limit: int) -> None:
        self.field_names: list[str] = []
        self._limit = limit
        self._body_size = 0
        self._file_size = 0
        self._text_size = 0
        self._is_complete = False

        self._header_name = bytearray()
        self._header_value = bytearray()
        self._part = _FormPart()
        self._file: _FormPart | None = None
        self._content = bytearray()

        _, options = parse_options_header(content_type)
        self._boundary = options.get(b"boundary", b"")
        self._parser: MultipartParser | None = None
        self._start: bytearray | None = bytearray()  # None once the kind of body is known

    @property
    def media_type(self) -> str:
        """The media type that the client gave the file."""
        return self._file.media_type if self._file else FORM_DATA

    async def feed(self, chunk: bytes) -> bytes:
        """Read the next chunk of the body, and return the bytes in it that belong to the file."""
        if self._start is None:
            return await self._read(chunk)

        self._start += chunk
        if len(self._start) < FORM_OVERHEAD_BYTES:
            return b""
        return await self._read_start(bytes(self._start))

    async def finish(self) -> bytes:
        """Return the rest of the file. Raise an error if the body is a form that is incomplete or has no file."""
        content = b"" if self._start is None else await self._read_start(bytes(self._start))

        if self._parser and not self._is_complete:
            raise _unreadable("malformed_form")
        if self._parser and self._file is None:
            raise _invalid("no_file")
        return content

    async def _read_start(self, start: bytes) -> bytes:
        """Decide whether the body is a form, and read what has arrived of it."""
        self._start = None

        delimiter = rb"(\A|\n)--%b(--|[ \t]*\r?(\n|\Z))" % re.escape(self._boundary)
        if self._boundary and re.search(delimiter, start[:FORM_OVERHEAD_BYTES]):
            self._parser = self._create_parser()
        elif _START_OF_FORM.match(start):
            raise _unreadable("malformed_form" if self._boundary else "boundary_missing")

        return await self._read(start)

    async def _read(self, chunk: bytes) -> bytes:
        for start in range(0, len(chunk), _PIECE_BYTES):
            self._read_piece(chunk[start : start + _PIECE_BYTES])
            await asyncio.sleep(0)  # let other requests run

        content = bytes(self._content)
        self._content.clear()
        return content

    def _read_piece(self, piece: bytes) -> None:
        self._body_size += len(piece)
        if self._parser is None:
            self._add_content(piece)
            return

        try:
            self._parser.write(piece)
        except FormParserError:
            raise _unreadable("malformed_form") from None

        overhead = self._body_size - self._file_size
        if self._file is None:
            # A long text may be the file without a file name, for which the error is ``no_file``.
            overhead -= self._text_size
        if overhead > FORM_OVERHEAD_BYTES:
            raise BodyTooLarge(FORM_OVERHEAD_BYTES)

    def _add_content(self, content: bytes) -> None:
        self._file_size += len(content)
        if self._file_size > self._limit:
            raise BodyTooLarge(self._limit)
        self._content += content

    def _take_part_as_file(self) -> None:
        if self._file is not None and self._file is not self._part:
            raise _invalid("several_files")
        self._file = self._part

    def _create_parser(self) -> MultipartParser:
        try:
            return MultipartParser(
                self._boundary,
                callbacks={
                    "on_header_field": self._on_header_field,
                    "on_header_value": self._on_header_value,
                    "on_header_end": self._on_header_end,
                    "on_part_data": self._on_part_data,
                    "on_part_end": self._on_part_end,
                    "on_end": self._on_end,
                },
            )
        except FormParserError:
            raise _unreadable("malformed_form") from None

    def _on_header_field(self, data: bytes, start: int, end: int) -> None:
        self._header_name += data[start:end]

    def _on_header_value(self, data: bytes, start: int, end: int) -> None:
        self._header_value += data[start:end]

    def _on_header_end(self) -> None:
        """Record the field name, file name or media type from a completed header. Reject an encoded part."""
        name = bytes(self._header_name).lower()
        value = bytes(self._header_value).strip()
        self._header_name.clear()
        self._header_value.clear()

        if name == b"content-disposition":
            # The parser skips `filename*`, which some clients send instead of `filename` for a Chinese name.
            _, options = parse_options_header(value.replace(b"filename*=", b"filename="))
            self._part.name = options.get(b"name", b"").decode(errors="replace")
            self._part.filename = options.get(b"filename")
        elif name == b"content-type":
            self._part.media_type = media_type_in(value.decode("latin-1"))
        elif name == b"content-transfer-encoding" and value.lower() not in _UNENCODED:
            raise _unreadable("encoded_part")

    def _on_part_data(self, data: bytes, start: int, end: int) -> None:
        if self._part.filename is None:
            self._text_size += end - start
        elif start < end:
            self._take_part_as_file()
            self._add_content(data[start:end])

    def _on_part_end(self) -> None:
        # A file input that was left blank has an empty file name and no content. It does not count.
        if self._part.filename:
            self._take_part_as_file()
        elif self._part.filename is None:
            self.field_names.append(self._part.name)
        self._part = _FormPart()

    def _on_end(self) -> None:
        self._is_complete = True


def _unreadable(code: str) -> BodyUnreadable:
    return BodyUnreadable(errors=[{"pointer": "", "code": code}])


def _invalid(code: str) -> InvalidRequest:
    return InvalidRequest(errors=[{"pointer": "", "code": code}])

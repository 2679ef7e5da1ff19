"""Request bodies: how large they can be, how long they can take, and which media types a route accepts."""

import asyncio
import codecs
import hashlib
import io
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from tempfile import TemporaryFile
from typing import Annotated, Any
from urllib.parse import quote

from fastapi import Depends, Request, Response
from fastapi.exceptions import RequestValidationError
from starlette.types import Receive, Scope

from shared.db.files import Upload
from shared.http.large_bodies import cut_invalid_lists
from shared.http.problems import BodyTooLarge, BodyTooSlow, MediaTypeUnsupported
from shared.http.strict import MAX_ITEMS, parse_json
from shared.kernel.headers import JSON, allows_utf8, media_type_in

IGNORED = "Gongyue-Ignored"
BODY_BYTES = 64 * 1024
LARGE_BODY_BYTES = 1024 * 1024
FIRST_SECONDS = 15
LOWEST_SPEED = 16 * 1024
"""A body can take ``FIRST_SECONDS``, and a second more for each of these numbers of bytes that have arrived."""


@dataclass(frozen=True, slots=True)
class BodyRule:
    """Which body a route accepts. Name it in the ``dependencies`` of the route or its router; ``ServiceRoute`` applies it.

    ``limit``: the maximum size in bytes. ``media_types``: empty for any. ``spooled``: the handler gets it as ``CurrentUpload``.
    ``items``: the longest list in JSON.
    """

    limit: int = BODY_BYTES
    media_types: Sequence[str] = (JSON,)
    spooled: bool = False
    items: int = MAX_ITEMS

    @property
    def is_json(self) -> bool:
        """Whether the body is JSON, which is parsed strictly."""
        return self.media_types == (JSON,)

    async def __call__(self) -> None:
        """Do nothing. FastAPI calls dependencies only when the body has been read."""


LARGE_JSON = BodyRule(LARGE_BODY_BYTES)


class LimitedRequest(Request):
    """A request with limits on the size and the transfer time of its body. JSON is parsed by ``parse_json``.

    Windows programs begin it with a byte order mark, which is left out. ``model``: the type of the JSON body, or None.
    """

    def __init__(self, scope: Scope, receive: Receive, rule: BodyRule, model: Any = None) -> None:
        super().__init__(scope, receive)
        self._model = model
        self._limit, self._items = rule.limit, rule.items
        self._bytes: bytes | None = None
        self._values: list[Any] = []  # the parsed body, which can be None
        self.ignored = ""

    async def body(self) -> bytes:
        if self._bytes is None:
            buffer = io.BytesIO()  # joining a list of chunks would hold the body twice
            async for chunk in self._chunks():
                buffer.write(chunk)
            self._bytes = buffer.getvalue()
        return self._bytes

    async def json(self) -> Any:
        if not self._values:
            body = (await self.body()).removeprefix(codecs.BOM_UTF8)
            is_large = len(body) > BODY_BYTES
            self._values.append(
                await asyncio.to_thread(self._parse_large, body) if is_large else self._parse(body)
            )
        return self._values[0]

    def _parse(self, body: bytes) -> object:
        return parse_json(body, max_items=self._items)

    def _parse_large(self, body: bytes) -> object:
        given = self._parse(body)
        cut_invalid_lists(self._model, given)
        return given

    async def spool(self) -> Upload:
        """Write the body to a temporary file. Use it for large uploads."""
        file, digest, size = TemporaryFile(), hashlib.sha256(), 0  # noqa: SIM115 - read_body closes it
        try:
            async for chunk in self._chunks():
                file.write(chunk)
                digest.update(chunk)
                size += len(chunk)
        except BaseException:
            file.close()
            raise
        file.seek(0)
        return Upload(file, size, digest.hexdigest())

    def with_ignored_fields(self, response: Response) -> Response:
        """Name in ``response`` the fields that were sent although the route has no body."""
        if self.ignored:
            response.headers[IGNORED] = self.ignored
        return response

    async def _chunks(self) -> AsyncIterator[bytes]:
        """The body as it arrives. Raises BodyTooLarge and BodyTooSlow."""
        announced = self.headers.get("content-length", "0")
        if not announced.isdigit() or int(announced[:20]) > self._limit:
            raise BodyTooLarge(self._limit)
        size, begun = 0, asyncio.get_running_loop().time()
        try:
            async with asyncio.timeout(FIRST_SECONDS) as patience:
                async for chunk in self.stream():
                    size += len(chunk)
                    if size > self._limit:
                        raise BodyTooLarge(self._limit)
                    patience.reschedule(begun + FIRST_SECONDS + size / LOWEST_SPEED)
                    yield chunk
        except TimeoutError:
            raise BodyTooSlow from None


@asynccontextmanager
async def read_body(request: Request, rule: BodyRule, model: Any) -> AsyncIterator[LimitedRequest]:
    """The request with its body, which was read and checked. ``model``: the type of the handler's parameter for it, or None."""
    read = LimitedRequest(request.scope, request.receive, rule, model)
    if rule.spooled:
        upload = read.state.upload = await read.spool()
        with upload.file:
            if upload.size:
                check_media_type(read, rule)
            yield read
        return
    if await read.body():
        check_media_type(read, rule)
        if rule.is_json:
            given = await read.json()  # here, because FastAPI turns its exceptions into a plain 400
            read.ignored = "" if model else ignored_fields(given)
    yield read


async def current_upload(request: Request) -> Upload:
    """The body of a route whose ``BodyRule`` is spooled. It must not be empty."""
    upload: Upload = request.state.upload
    if not upload.size:
        raise RequestValidationError([{"type": "missing", "loc": ("body",)}])
    return upload


CurrentUpload = Annotated[Upload, Depends(current_upload)]


def check_media_type(request: Request, rule: BodyRule) -> None:
    """Check what a request that has a body says about it. Raises MediaTypeUnsupported."""
    accepted = list(rule.media_types) or ["*/*"]
    if "content-encoding" in request.headers:
        raise MediaTypeUnsupported(media_types=accepted)
    header = request.headers.get("content-type", "")
    if rule.media_types and media_type_in(header) not in rule.media_types:
        raise MediaTypeUnsupported(media_types=accepted)
    if rule.is_json and not allows_utf8(header):
        raise MediaTypeUnsupported(media_types=accepted)


def ignored_fields(given: object) -> str:
    """The fields that were sent to a route without a body, for the header ``IGNORED``. Released programs may send some.

    Raises RequestValidationError for a day or an instant, because the act would be done for another one.
    """
    names = list(given) if isinstance(given, dict) else []
    if times := [name for name in names if name == "as_of" or name.endswith(("_on", "_at"))]:
        errors = [{"type": "extra_forbidden", "loc": ("body", name)} for name in times]
        raise RequestValidationError(errors, body=given)
    return ", ".join(quote(name, safe="")[:64] for name in names[:20])

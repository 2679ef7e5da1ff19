"""Request bodies: how large they can be, how long they can take, and which media types a route accepts."""

import asyncio
import codecs
import hashlib
from collections.abc import AsyncIterator
from tempfile import TemporaryFile
from typing import Any
from urllib.parse import quote

from fastapi import Request
from fastapi.exceptions import RequestValidationError
from starlette.types import Receive, Scope

from shared.db.files import Upload
from shared.http.declarations import RawBody
from shared.http.problems import BodyTooLarge, BodyTooSlow, MediaTypeUnsupported
from shared.http.strict import parse_json

IGNORED = "Gongyue-Ignored"
BODY_BYTES = 64 * 1024
LARGE_BODY_BYTES = 1024 * 1024
JSON = "application/json"
FIRST_SECONDS = 15
LOWEST_SPEED = 16 * 1024
"""A body can take ``FIRST_SECONDS``, and a second more for each of these numbers of bytes that have arrived."""


class LimitedRequest(Request):
    """A request with limits on the size and the transfer time of its body. JSON is parsed by ``parse_json``.

    Windows programs begin it with a byte order mark, which is left out.
    """

    def __init__(self, scope: Scope, receive: Receive, limit: int) -> None:
        super().__init__(scope, receive)
        self._limit = limit
        self._bytes: bytes | None = None
        self._values: list[Any] = []  # the parsed body, which can be None

    async def body(self) -> bytes:
        if self._bytes is None:
            self._bytes = b"".join([chunk async for chunk in self._chunks()])
        return self._bytes

    async def json(self) -> Any:
        if not self._values:
            self._values.append(parse_json((await self.body()).removeprefix(codecs.BOM_UTF8)))
        return self._values[0]

    async def spool(self) -> Upload:
        """Write the body to a temporary file. Use it for large uploads."""
        file, digest, size = TemporaryFile(), hashlib.sha256(), 0  # noqa: SIM115 - the route closes it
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


def check_media_type(request: Request, raw_body: RawBody | None) -> None:
    """Check what a request that has a body says about it. Raises MediaTypeUnsupported."""
    accepted = [JSON] if raw_body is None else raw_body.media_types or ["*/*"]
    if "content-encoding" in request.headers:
        raise MediaTypeUnsupported(media_types=accepted)
    media_type, _, parameters = request.headers.get("content-type", "").partition(";")
    named = media_type.strip().lower()
    if raw_body is not None:
        if raw_body.media_types and named not in raw_body.media_types:
            raise MediaTypeUnsupported(media_types=accepted)
        return
    charset = parameters.strip().lower().replace('"', "")
    if named != JSON or charset not in ("", "charset=utf-8"):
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

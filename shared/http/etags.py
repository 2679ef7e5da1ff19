"""``ETag``, ``If-Match`` and ``If-None-Match`` (RFC 9110), and ``Cache-Control`` (RFC 9111)."""

import hashlib
import re
from collections.abc import Sequence
from typing import Annotated

from fastapi import Depends, Header, Request, Response

from shared.http.declarations import declares
from shared.http.problems import PreconditionRequired
from shared.kernel.versions import ANY_VERSION, NO_VERSION, Expected, Outdated

_ETAG = re.compile(r'^(?:W/)?"(\d{1,9})-[^"]+"$')
_GZIP = "gzip"
"""Ends the ETag of a compressed response. Processes of the release before accept such a version, too."""

FOR_EVERYONE = "public, max-age=1, stale-while-revalidate=9"
"""Caches send at most one request per second, and no response is older than 10 seconds."""

FOR_ONE_CALLER = "private, no-cache"
DESCRIBING_THE_BODY = ("content-type", "content-length")

RawHeaders = Sequence[tuple[bytes, bytes]]


def set_version(response: Response, version: int) -> None:
    """Add the version of the resource to the ``ETag`` of the response, so that ``If-Match`` can refer to it."""
    response.headers["ETag"] = f"{version}-"


def add_etag(response: Response) -> None:
    """Complete the ``ETag`` with a digest of the body, because callers can see different parts of the same version.

    Streamed responses have no ``ETag``.
    """
    if hasattr(response, "body"):
        digest = hashlib.sha256(response.body).hexdigest()[:16]
        response.headers["ETag"] = f'"{response.headers.get("ETag", "")}{digest}"'


def add_cache_headers(response: Response, *, is_public: bool) -> None:
    """Add the headers for caches to a response to GET.

    ``is_public``: the request had no token, so caches may give the response to others that send none.
    """
    if "cache-control" not in response.headers:
        add_etag(response)
        response.headers["Cache-Control"] = FOR_EVERYONE if is_public else FOR_ONE_CALLER
        response.headers.add_vary_header("Authorization")


def name_encoding(headers: RawHeaders) -> RawHeaders:
    """Give a compressed response its own ``ETag``, because a strong one names the same bytes (RFC 9110, 8.8.3.3)."""
    if (b"content-encoding", b"gzip") not in headers:
        return headers
    return [(k, _compressed(v.decode()).encode() if k == b"etag" else v) for k, v in headers]


def _compressed(etag: str) -> str:
    return f'{etag[:-1]}{_GZIP}"'


def unless_known(request: Request, response: Response) -> Response:
    """A 304 response if ``If-None-Match`` is ``*`` or names the content of ``response``, compressed or not, otherwise
    ``response``.

    The 304 has the ``ETag`` that the client sent, so that caches know which of their responses is still good.
    """
    known, etag = _known(request), response.headers.get("ETag")
    if etag is not None and _compressed(etag) in known:
        response.headers["ETag"] = _compressed(etag)
    elif etag not in known and "*" not in known:
        return response
    headers = {k: v for k, v in response.headers.items() if k not in DESCRIBING_THE_BODY}
    return Response(status_code=304, headers=headers)


def _known(request: Request) -> list[str]:
    """The ETags of the responses that the client has."""
    header = request.headers.get("If-None-Match", "")
    return [tag.strip().removeprefix("W/") for tag in header.split(",")]


@declares(Outdated)
async def _expected(
    request: Request,
    header: Annotated[
        str | None,
        Header(
            alias="If-Match",
            description="The `ETag` from your last read. The response is 412 if the resource has changed.",
        ),
    ] = None,
) -> Expected:
    if "*" in _known(request):
        return NO_VERSION
    if header is None or header.strip() == "*":
        return ANY_VERSION
    matches = (_ETAG.match(tag.strip()) for tag in header.split(","))
    return Expected(frozenset(int(match[1]) for match in matches if match))


@declares(Outdated, PreconditionRequired)
async def _required(
    request: Request,
    header: Annotated[
        str | None,
        Header(
            alias="If-Match",
            description="The `ETag` from your last read. The response is 412 if the resource has changed, 428 without it.",
        ),
    ] = None,
) -> Expected:
    if header is None:
        raise PreconditionRequired
    return await _expected(request, header)


IfMatch = Annotated[Expected, Depends(_expected)]
"""The versions in the optional header ``If-Match``.

Weak ETags count, because only a proxy that compresses makes them, and it leaves the version as it was.
``If-None-Match: *`` refuses every version, because it forbids changing what exists. Routes without ``If-Match`` ignore it.
"""

RequiredIfMatch = Annotated[Expected, Depends(_required)]
"""The same for a required ``If-Match``, to prevent lost updates. Raises PreconditionRequired if it is missing."""

"""``ETag``, ``If-Match`` and ``If-None-Match`` (RFC 9110), and ``Cache-Control`` (RFC 9111)."""

import hashlib
import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Annotated

from fastapi import Depends, Header, Request, Response

from shared.http.declarations import declares
from shared.http.errors.problems import PreconditionRequired
from shared.http.state import state_of
from shared.kernel.versions import ANY_VERSION, NO_VERSION, ExpectedVersions, Outdated, ReadPosition

_ETAG = re.compile(r'^(?:W/)?"(\d{1,9})-(?:(\d{1,17})-)?[^"]+"$')
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND = timedelta(microseconds=1)
_GZIP = "gzip"
"""The suffix added to the ETag of a compressed response."""

CACHE_PUBLIC = "public, max-age=1, stale-while-revalidate=9"
"""The ``Cache-Control`` value for public responses.

Caches send at most one request per second, and never serve a response older than 10 seconds.
"""

CACHE_PRIVATE = "private, no-cache"
BODY_HEADERS = ("content-type", "content-length")

RawHeaders = Sequence[tuple[bytes, bytes]]


def set_version(response: Response, version: int, related_at: datetime | None = None) -> None:
    """Put the resource's version in the response's ``ETag``, so that clients can send it in ``If-Match``.

    ``related_at`` is the time of the latest change to related resources. No precondition compares it.
    """
    related = f"{(related_at - _EPOCH) // _MICROSECOND}-" if related_at else ""
    response.headers["ETag"] = f"{version}-{related}"


def read_position(request: Request, resource_id: str) -> ReadPosition | None:
    """Return what ``set_version`` put in the ETag that the request sends in ``If-Match``, if it sends one."""
    match = _ETAG.match(request.headers.get("If-Match", "").strip())
    if match is None:
        return None

    related_at = _EPOCH + int(match[2]) * _MICROSECOND if match[2] else None
    return ReadPosition(resource_id, int(match[1]), related_at)


def add_etag(response: Response) -> None:
    """Append a hash of the body to the response's ``ETag``.

    The version alone is not enough, because different callers can see different parts of the same version. Streaming
    responses get no ``ETag``.
    """
    if hasattr(response, "body"):
        digest = hashlib.sha256(response.body).hexdigest()[:16]
        response.headers["ETag"] = f'"{response.headers.get("ETag", "")}{digest}"'


def add_cache_headers(response: Response, *, is_public: bool) -> None:
    """Add ``ETag``, ``Cache-Control`` and ``Vary`` to a GET response, unless it already has ``Cache-Control``.

    ``is_public`` means that the request had no token and no secret in its URL, so shared caches may serve the response
    to other anonymous callers.
    """
    if "cache-control" not in response.headers:
        add_etag(response)
        response.headers["Cache-Control"] = CACHE_PUBLIC if is_public else CACHE_PRIVATE
        response.headers.add_vary_header("Authorization")


async def secret_url(request: Request) -> None:
    """Keep the response out of shared caches. This is a dependency of routes whose URL is a secret."""
    state_of(request).has_secret_url = True


def mark_gzip_etag(headers: RawHeaders) -> RawHeaders:
    """Return the response headers with a suffix added to the ``ETag`` if the body is gzip-compressed.

    A strong ETag must identify the exact bytes (RFC 9110, 8.8.3.3).
    """
    if (b"content-encoding", b"gzip") not in headers:
        return headers
    return [
        (name, _with_gzip_suffix(value.decode()).encode() if name == b"etag" else value)
        for name, value in headers
    ]


def _with_gzip_suffix(etag: str) -> str:
    return f'{etag[:-1]}{_GZIP}"'


def conditional_response(request: Request, response: Response) -> Response:
    """Return a 304 response if the request's ``If-None-Match`` matches ``response``, and otherwise ``response``.

    The header matches if it is ``*`` or lists the ETag of the compressed or uncompressed body. The 304 carries the ETag
    that the client sent, so that caches know which stored response is still valid.
    """
    client_etags = _if_none_match_tags(request)
    etag = response.headers.get("ETag")
    if etag is not None and _with_gzip_suffix(etag) in client_etags:
        response.headers["ETag"] = _with_gzip_suffix(etag)
    elif etag not in client_etags and "*" not in client_etags:
        return response

    headers = {name: value for name, value in response.headers.items() if name not in BODY_HEADERS}
    return Response(status_code=304, headers=headers)


def _if_none_match_tags(request: Request) -> list[str]:
    """Return the ETags listed in the request's ``If-None-Match`` header."""
    header = request.headers.get("If-None-Match", "")
    return [tag.strip().removeprefix("W/") for tag in header.split(",")]


@declares(Outdated)
async def _expected_versions(
    request: Request,
    header: Annotated[
        str | None,
        Header(
            alias="If-Match",
            description="The `ETag` from when you last read the resource. Returns 412 if the resource has changed since then.",
        ),
    ] = None,
) -> ExpectedVersions:
    """Return the resource versions that the request's preconditions accept. See ``IfMatch``."""
    # `If-None-Match: *` requires that the resource does not exist yet.
    if "*" in _if_none_match_tags(request):
        return NO_VERSION
    if header is None or header.strip() == "*":
        return ANY_VERSION

    matches = (_ETAG.match(tag.strip()) for tag in header.split(","))
    return ExpectedVersions(frozenset(int(match[1]) for match in matches if match))


@declares(Outdated, PreconditionRequired)
async def _required_versions(
    request: Request,
    header: Annotated[
        str | None,
        Header(
            alias="If-Match",
            description="The `ETag` from when you last read the resource. Returns 412 if the resource has changed since then, and 428 if the header is missing.",
        ),
    ] = None,
) -> ExpectedVersions:
    if header is None:
        raise PreconditionRequired
    return await _expected_versions(request, header)


IfMatch = Annotated[ExpectedVersions, Depends(_expected_versions)]
"""A dependency that provides the resource versions listed in the optional ``If-Match`` header.

Weak ETags are accepted, because they come only from a compressing proxy, which does not alter the version.
``If-None-Match: *`` rejects every version, because it forbids changing an existing resource. Routes without this
dependency ignore that header.
"""

RequiredIfMatch = Annotated[ExpectedVersions, Depends(_required_versions)]
"""Like ``IfMatch``, but the header is required, to prevent lost updates. Raises PreconditionRequired without it."""

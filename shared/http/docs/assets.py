"""The static files of the documentation site, and the responses with which the site serves everything."""

import gzip
import hashlib
from functools import cache, lru_cache
from importlib import resources
from pathlib import Path

from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response

from shared.http.responses.etags import add_etag, conditional_response

CONTENT_SECURITY_POLICY = (
    "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'"
)
CACHE_REVALIDATE = "no-cache"
CACHE_FOREVER = "public, max-age=31536000, immutable"
NO_SUCH_PAGE = "没有此页。There is no such page.\n"
COMPRESSED_FROM_BYTES = 100_000

RECEIVERS = ("receiver.py", "receiver.mjs")
"""File names of the example webhook receivers that readers can copy."""

_OWN_ASSETS = ("style.css", "reference.js", "favicon.svg", "dispute.svg", *RECEIVERS)
_SCALAR = "scalar.js"
_MEDIA_TYPES = {
    ".css": "text/css",
    ".js": "text/javascript",
    ".svg": "image/svg+xml",
    ".py": "text/x-python",
    ".mjs": "text/javascript",
}


def serve_asset(request: Request) -> Response:
    """Serve a static file. This runs in a thread, because the first request for Scalar compresses 4.7 MB."""
    name = request.path_params["name"]
    if name not in (*_OWN_ASSETS, _SCALAR):
        return no_such_page()

    is_versioned = request.query_params.get("v") == _digest(name)
    return cacheable_response(
        request,
        asset_bytes(name),
        _MEDIA_TYPES[Path(name).suffix],
        cache_control=CACHE_FOREVER if is_versioned else CACHE_REVALIDATE,
    )


def asset_url(name: str) -> str:
    """Return the URL of a static file. It includes a content hash, so that browsers can cache the file forever."""
    return f"/docs/assets/{name}?v={_digest(name)}"


@cache
def asset_bytes(name: str) -> bytes:
    """Return the content of a static file."""
    folder = (
        resources.files("offapi") if name == _SCALAR else resources.files(__package__) / "pages"
    )
    return (folder / name).read_bytes()


@cache
def _digest(name: str) -> str:
    return hashlib.sha256(asset_bytes(name)).hexdigest()[:16]


def cacheable_response(
    request: Request, body: bytes, media_type: str, *, cache_control: str = CACHE_REVALIDATE
) -> Response:
    """Return ``body`` with an ETag and the site's policy, compressed if it is large."""
    headers = {
        "Cache-Control": cache_control,
        "Content-Security-Policy": CONTENT_SECURITY_POLICY,
        "Access-Control-Allow-Origin": "*",
    }
    if len(body) >= COMPRESSED_FROM_BYTES:
        headers["Vary"] = "Accept-Encoding"
        if "gzip" in request.headers.get("accept-encoding", ""):
            body = _compressed(body)
            headers["Content-Encoding"] = "gzip"

    response = Response(body, media_type=media_type, headers=headers)
    add_etag(response)
    return conditional_response(request, response)


@lru_cache(maxsize=24)
def _compressed(body: bytes) -> bytes:
    return gzip.compress(body, compresslevel=6, mtime=0)


def no_such_page() -> Response:
    """Return a 404 response that does not repeat the requested path."""
    return PlainTextResponse(NO_SUCH_PAGE, status_code=404)

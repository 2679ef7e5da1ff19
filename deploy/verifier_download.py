"""Offers the standalone recount program for download, so that a member needs nothing but Python to run it."""

from importlib import resources

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from shared.http.docs.assets import cacheable_response


def _serve_verifier(request: Request) -> Response:
    source = (resources.files("deploy") / "verify.py").read_bytes()
    return cacheable_response(request, source, "text/x-python")


VERIFIER_ROUTE = Route("/docs/verify.py", _serve_verifier)
"""It must precede the routes of the documentation, which take any name for a service."""

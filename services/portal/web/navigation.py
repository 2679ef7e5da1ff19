"""Tells a person's visit to a page from a request that a browser or a script makes by itself."""

from starlette.requests import Request

from shared.http.head import IS_HEAD

_PREFETCH_HEADERS = ("sec-purpose", "purpose", "x-purpose", "x-moz")


def is_opened_by_person(request: Request) -> bool:
    """Check that a request is a browser's navigation, and not a prefetch, a preview or a script's check of a link.

    A mail server's link scanner is not signed in, so it never gets this far. Browsers send no ``Sec-Fetch-Dest`` over
    plain HTTP.
    """
    if request.scope.get(IS_HEAD) or any(name in request.headers for name in _PREFETCH_HEADERS):
        return False
    return request.headers.get("sec-fetch-dest", "document") == "document"

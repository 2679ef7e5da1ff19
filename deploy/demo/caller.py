"""The API client used by the demo and the tests. Each simulated user is a ``Caller``."""

from collections.abc import Mapping
from typing import Any

import httpx

from shared.http.access.rules import MEMBER_HEADER


class UnexpectedResponse(AssertionError):
    """The API did not respond as the scenario expects."""


class Caller:
    """An API client that authenticates with the access token ``bearer`` and optionally acts for ``member``."""

    def __init__(
        self, http: httpx.AsyncClient, bearer: str | None = None, member: str | None = None
    ) -> None:
        self._http = http
        self._headers = auth_headers(bearer, member)

    async def request(
        self,
        method: str,
        path: str,
        json: Any = None,
        *,
        expect: int | None = None,
        headers: Mapping[str, str] | None = None,
        **options: Any,
    ) -> httpx.Response:
        """Send an HTTP request and return the response.

        If ``expect`` is given, raise ``UnexpectedResponse`` for any other status code.
        """
        if json is not None:
            options["json"] = json
        response = await self._http.request(
            method, path, headers={**self._headers, **(headers or {})}, **options
        )
        if expect is not None and response.status_code != expect:
            raise UnexpectedResponse(f"{method} {path}: {response.status_code} {response.text}")
        return response

    async def get(self, path: str, expect: int = 200, **options: Any) -> Any:
        """Send a GET request and return the JSON body."""
        return (await self.request("GET", path, expect=expect, **options)).json()

    async def post(self, path: str, json: Any = None, expect: int = 200, **options: Any) -> Any:
        """Send a POST request and return the JSON body."""
        return (await self.request("POST", path, json, expect=expect, **options)).json()

    async def put(self, path: str, json: Any = None) -> Any:
        """Send a PUT request and return the JSON body."""
        return (await self.request("PUT", path, json, expect=200)).json()

    async def act(
        self, resource: Mapping[str, Any], action: str, json: Any = None, expect: int = 200
    ) -> Any:
        """POST ``action`` on ``resource``, with its current ETag in ``If-Match``, and return the JSON body."""
        path = path_of(resource)
        etag = (await self.request("GET", path)).headers.get("etag")
        headers = {"If-Match": etag} if etag else {}
        return await self.post(f"{path}/{action}", json, expect, headers=headers)

    async def approve(self, waiting: Mapping[str, Any], expect: int = 200) -> Any:
        """Approve a pending request as the second officer.

        ``waiting`` is the body of the 202 or 409 response that the first officer received.
        """
        return await self.post(f"{path_of(waiting)}/agreement", expect=expect)

    async def list_all(self, path: str) -> list[Any]:
        """Fetch every page of a paginated list and return all items."""
        items: list[Any] = []
        url = httpx.URL(path).copy_set_param("limit", 200)
        while True:
            page = await self.get(str(url))
            items += page["items"]
            if not page["next_cursor"]:
                return items
            url = url.copy_set_param("cursor", page["next_cursor"])


def auth_headers(bearer: str | None, member: str | None = None) -> dict[str, str]:
    """Return the request headers that authenticate with the token ``bearer`` and act for ``member``."""
    headers = {} if bearer is None else {"Authorization": f"Bearer {bearer}"}
    return headers if member is None else {**headers, MEMBER_HEADER: member}


def path_of(resource: Mapping[str, Any]) -> str:
    """Return the path component of a resource's URL."""
    return httpx.URL(resource["url"]).path


def if_match(resource: Mapping[str, Any]) -> dict[str, str]:
    """Return an ``If-Match`` header for the version of ``resource``."""
    return {"If-Match": f'"{resource["version"]}-seen"'}

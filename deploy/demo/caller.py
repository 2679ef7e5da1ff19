"""HTTP client of all stories: each person in the demonstration and in the tests is a ``Caller``."""

from collections.abc import Mapping
from typing import Any

import httpx

from shared.http.access import MEMBER_HEADER


class Unexpected(AssertionError):
    """The suite did not respond as the story expects."""


class Caller:
    """A client that signs in with the token ``bearer`` and acts for ``member``."""

    def __init__(
        self, http: httpx.AsyncClient, bearer: str | None = None, member: str | None = None
    ) -> None:
        self._http = http
        self._headers = signed_in(bearer, member)

    async def ask(
        self,
        method: str,
        path: str,
        json: Any = None,
        *,
        expect: int | None = None,
        headers: Mapping[str, str] | None = None,
        **options: Any,
    ) -> httpx.Response:
        """Send a request. ``expect``: the status of the response. Raises Unexpected for any other."""
        if json is not None:
            options["json"] = json
        answer = await self._http.request(
            method, path, headers={**self._headers, **(headers or {})}, **options
        )
        if expect is not None and answer.status_code != expect:
            raise Unexpected(f"{method} {path}: {answer.status_code} {answer.text}")
        return answer

    async def get(self, path: str, expect: int = 200, **options: Any) -> Any:
        """GET ``path``. Returns the JSON body."""
        return (await self.ask("GET", path, expect=expect, **options)).json()

    async def post(self, path: str, json: Any = None, expect: int = 200, **options: Any) -> Any:
        """POST to ``path``. Returns the JSON body."""
        return (await self.ask("POST", path, json, expect=expect, **options)).json()

    async def put(self, path: str, json: Any = None) -> Any:
        """PUT to ``path``. Returns the JSON body."""
        return (await self.ask("PUT", path, json, expect=200)).json()

    async def act(
        self, resource: Mapping[str, Any], action: str, json: Any = None, expect: int = 200
    ) -> Any:
        """Take an action on ``resource`` as it is now. Returns the JSON body."""
        path = path_of(resource)
        etag = (await self.ask("GET", path)).headers.get("etag")
        headers = {"If-Match": etag} if etag else {}
        return await self.post(f"{path}/{action}", json, expect, headers=headers)

    async def agree(self, waiting: Mapping[str, Any], expect: int = 200) -> Any:
        """Agree as the second officer. ``waiting``: the body of the answer (202 or 409) that the first one got."""
        return await self.post(f"{path_of(waiting)}/agreement", expect=expect)

    async def pages(self, path: str) -> list[Any]:
        """All items of a paginated list."""
        items: list[Any] = []
        url = httpx.URL(path).copy_set_param("limit", 200)
        while True:
            page = await self.get(str(url))
            items += page["items"]
            if not page["next_cursor"]:
                return items
            url = url.copy_set_param("cursor", page["next_cursor"])


def signed_in(bearer: str | None, member: str | None = None) -> dict[str, str]:
    """The headers of a caller with the token ``bearer`` who acts for ``member``."""
    headers = {} if bearer is None else {"Authorization": f"Bearer {bearer}"}
    return headers if member is None else {**headers, MEMBER_HEADER: member}


def path_of(resource: Mapping[str, Any]) -> str:
    """The path in the URL of a resource."""
    return httpx.URL(resource["url"]).path


def if_match(resource: Mapping[str, Any]) -> dict[str, str]:
    """The header ``If-Match`` with the version of ``resource``."""
    return {"If-Match": f'"{resource["version"]}-seen"'}

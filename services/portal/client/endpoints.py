"""How the client sends requests. Every call raises ``Refused`` if the API answers with an error."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from http import HTTPStatus
from typing import Any, Literal
from urllib.parse import quote

import httpx
from pydantic import BaseModel
from pydantic_core import to_jsonable_python

from services.portal.api import Api, Refused
from services.portal.client.models import Items, Listing, Model, Versioned
from shared.http.responses.files import BYTES

Method = Literal["POST", "PUT", "PATCH", "DELETE"]
Body = Mapping[str, Any] | BaseModel | bytes | None

OPTIONAL_TIMEOUT_SECONDS = 15


class AwaitsApproval(Exception):
    """Raised if the API has stored a request until a second officer approves it. ``path`` is that request's page."""

    def __init__(self, url: str) -> None:
        super().__init__(url)
        self.path = path_of(url)


class Endpoints:
    """Base class for the calls of one subject.

    ``path`` holds the segments below ``/v1``, which are escaped; it may also start with ``/operations``. Query
    parameters that are None or empty are left out. A ``body`` of bytes is sent as a file, any other as JSON.
    """

    def __init__(self, api: Api) -> None:
        self._api = api

    async def _get[M: Model](self, model: type[M], *path: str | int, **query: Any) -> M:
        return parse(model, await self._request("GET", *path, **query))

    async def _send[M: Model](
        self, method: Method, model: type[M], *path: str | int, body: Body = None, **query: Any
    ) -> M:
        return parse(model, await self._request(method, *path, body=body, **query))

    async def _request(
        self, method: Method | Literal["GET"], *path: str | int, body: Body = None, **query: Any
    ) -> httpx.Response:
        """Send a request and return the unparsed response. Raises ``AwaitsApproval`` if a second officer must approve.

        Call it directly if the response is empty, is not JSON, or is not needed.
        """
        params = {
            name: _to_json_data(value) for name, value in query.items() if value not in (None, "")
        }
        url = f"{_join_path(path)}?{httpx.QueryParams(params)}" if params else _join_path(path)

        options: dict[str, Any] = {}
        if isinstance(body, bytes):
            options |= {"content": body, "headers": {"Content-Type": BYTES}}
        elif body is not None:
            options["json"] = _to_json_data(body)

        try:
            response = await self._api.raw(method, url, **options)
        except Refused as refusal:
            if refusal.problem.get("code") == "awaits_second_officer":
                raise AwaitsApproval(refusal.problem["url"]) from None
            raise

        if response.status_code == HTTPStatus.ACCEPTED and response.content:
            accepted = response.json()
            if accepted.get("object") == "pending_act":
                raise AwaitsApproval(accepted["url"])
        return response


def parse[M: Model](model: type[M], response: httpx.Response) -> M:
    """Validate the JSON body of a response."""
    parsed = model.model_validate_json(response.content)
    if issubclass(model, Versioned):
        return parsed.model_copy(update={"etag": response.headers.get("etag", "")})
    return parsed


def non_empty_fields(**fields: Any) -> dict[str, Any]:
    """Build a request body from the fields that are neither None nor empty text."""
    return {name: value for name, value in fields.items() if value is not None and value != ""}


def path_of(url: str) -> str:
    """Return the page of an API resource, without the language: ``members/mem_1``."""
    return url.partition("/v1/")[2]


async def all_pages[T](read: Callable[[str | None], Awaitable[Listing[T]]]) -> list[T]:
    """Collect a whole list. ``read`` takes a cursor."""
    page = await read(None)
    items = list(page.items)
    while page.next_cursor:
        page = await read(page.next_cursor)
        items += page.items
    return items


class OptionalCalls:
    """A runner for the calls that a page can do without. ``failed`` is true once a service has not answered."""

    failed = False
    is_token_rejected = False

    async def __call__[T](self, call: Awaitable[T]) -> T | None:
        """Return the result, or None if the visitor may not see it or the service is unavailable."""
        try:
            async with asyncio.timeout(OPTIONAL_TIMEOUT_SECONDS):
                return await call
        except TimeoutError:
            self.failed = True
        except Refused as refusal:
            if refusal.is_temporary:
                self.failed = True
            if refusal.status == HTTPStatus.UNAUTHORIZED:
                self.is_token_rejected = True
        return None

    async def items[T](self, call: Awaitable[Items[T]]) -> list[T]:
        """Return the items of a list, or an empty list."""
        listing = await self(call)
        return listing.items if listing else []


def _to_json_data(value: Any) -> Any:
    if isinstance(value, BaseModel):
        return value.model_dump(mode="json", exclude_unset=True, by_alias=True)
    if isinstance(value, Mapping):
        return {name: _to_json_data(inner) for name, inner in value.items()}
    if isinstance(value, list | tuple):
        return [_to_json_data(inner) for inner in value]
    return to_jsonable_python(value)


def _join_path(path: Sequence[str | int]) -> str:
    if any(segment in ("", ".", "..") for segment in path):  # these would address another resource
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    first, *rest = map(str, path)
    start = first if first == "/operations" else quote(first, safe="")
    return "/".join([start, *(quote(segment, safe="") for segment in rest)])

"""Calls the public HTTP API as the visitor of a page."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, NamedTuple

import httpx
import jwt

from shared.http.lists.paging import MAX_PAGE_SIZE
from shared.http.tokens.verifier import REMEMBERED_SUFFIX, roles_in
from shared.http.writes.idempotency import HEADER, REPEATED, REPLAYED
from shared.kernel.headers import allows_shared_cache, media_type_in

MEMBER_HEADER = "Gongyue-Member"
NO_MEMBER = "none"
"""The value of the header of a representative who acts as a private person."""

GATEWAY = "http://gateway:8000"
"""Where the pages reach the API, unless ``GONGYUE_INTERNAL_URL`` is set."""

STREAMED = "gongyue.streamed"
"""The httpx request extension that asks an in-process transport not to buffer the response."""

UNREACHABLE = {
    "code": "unavailable",
    "title": "服务暂时不可用，请稍后再试。The service is unavailable. Please try again later.",
}


class Refused(Exception):
    """An error response of the API. ``problem`` is its RFC 9457 document, in the visitor's language."""

    def __init__(self, status: int, problem: Mapping[str, Any]) -> None:
        super().__init__(status, problem.get("code"))
        self.status = status
        self.problem = problem

    @property
    def code(self) -> str:
        return str(self.problem.get("code", ""))

    @property
    def is_temporary(self) -> bool:
        """Whether the same request may succeed later."""
        return self.status == 429 or self.status >= 500


@dataclass(frozen=True)
class Visitor:
    """The user of a page.

    ``token`` is the access token, or None if the user is not signed in. ``member`` is the id of the member that the
    user acts for. ``is_private`` is true for a representative who acts as a private person.

    The token's claims are not verified here. They only decide what a page offers; the API verifies the token.
    """

    token: str | None = None
    member: str | None = None
    roles_claim: str = "roles"
    is_private: bool = False

    @cached_property
    def _claims(self) -> dict[str, Any]:
        try:
            return jwt.decode(self.token or "", options={"verify_signature": False})
        except jwt.InvalidTokenError:
            return {}

    @property
    def sub(self) -> Any:
        """The id of the person."""
        return self._claims.get("sub")

    @cached_property
    def roles(self) -> frozenset[str]:
        """The visitor's staff roles."""
        return frozenset(role.value for role in roles_in(self._claims, self.roles_claim))

    @property
    def is_remembered(self) -> bool:
        """Whether the token is that of a remembered device, which may only read and answer circulars."""
        return str(self._claims.get("aud")).endswith(REMEMBERED_SUFFIX)

    def is_half_over(self, now: float) -> bool:
        """Check whether half of the token's lifetime has passed at the Unix time ``now``."""
        issued_at = self._claims.get("iat")
        expires_at = self._claims.get("exp")
        if not isinstance(issued_at, int | float) or not isinstance(expires_at, int | float):
            return False
        return now > (issued_at + expires_at) / 2

    def has_expired(self, now: float) -> bool:
        """Check whether the token has expired at the Unix time ``now``."""
        expires_at = self._claims.get("exp")
        return isinstance(expires_at, int | float) and now >= expires_at


class ApiResponse(NamedTuple):
    """The JSON body of a response, and its ETag. ``file``: the response, if it is not JSON but has a body."""

    body: Any
    etag: str | None
    file: httpx.Response | None = None


@dataclass
class ResponseNotes:
    """What a page must know about its API responses.

    ``is_private`` is true if shared caches must not store one of them. ``repeats`` says for each successful write with
    an idempotency key whether the API had seen it before.
    """

    is_private: bool = False
    repeats: list[bool] = field(default_factory=list)


class Api:
    """The API for one visitor, with responses in ``language``.

    ``notes`` collects what the responses mean for the page.
    """

    def __init__(
        self,
        http: httpx.AsyncClient,
        visitor: Visitor,
        language: str,
        notes: ResponseNotes | None = None,
    ) -> None:
        self._http = http
        self._notes = notes or ResponseNotes()
        self.visitor = visitor
        self.language = language

        self._headers = {"Accept-Language": language}
        if visitor.token:
            self._headers["Authorization"] = f"Bearer {visitor.token}"
            # Name the member that the visitor acts for. Only staff have roles, and they act for no member.
            member = NO_MEMBER if visitor.is_private else visitor.member
            if member and not visitor.roles:
                self._headers[MEMBER_HEADER] = member

    def as_public(self) -> Api:
        """Return the same API without a token. A complaint about the association must not reveal its sender."""
        return Api(self._http, Visitor(), self.language, self._notes)

    def with_headers(self, headers: Mapping[str, str]) -> Api:
        """Return the same API, with these headers added to every request."""
        api = Api(self._http, self.visitor, self.language, self._notes)
        api._headers |= headers
        return api

    def acting_for(self, member: str) -> Api:
        """Return the same API for another member that the visitor represents."""
        visitor = replace(self.visitor, member=member, is_private=False)
        return Api(self._http, visitor, self.language, self._notes)

    async def get(self, path: str) -> Any:
        """Return the JSON document at ``path`` below ``/v1``. Raises Refused."""
        return (await self.send("GET", path)).body

    async def every(self, path: str, filters: Mapping[str, str]) -> list[Any]:
        """Return the items on all pages of the list at ``path``. Raises Refused."""
        items: list[Any] = []
        query = {**filters, "limit": MAX_PAGE_SIZE}
        while True:
            page = (await self.send("GET", path, params=query)).body
            items += page["items"]
            if not page["next_cursor"]:
                return items
            query = {**query, "cursor": page["next_cursor"]}

    async def send(
        self, method: str, path: str, *, headers: Mapping[str, str] | None = None, **body: Any
    ) -> ApiResponse:
        """Send a request. ``path``: below ``/v1``, or with a leading slash. ``body``: see httpx. Raises Refused."""
        response = await self.raw(method, path, headers=headers, **body)
        if response.content and _is_json(response):
            return ApiResponse(response.json(), response.headers.get("etag"))
        return ApiResponse(body=None, etag=None, file=response if response.content else None)

    async def raw(
        self, method: str, path: str, *, headers: Mapping[str, str] | None = None, **body: Any
    ) -> httpx.Response:
        """Send an API request and return the unparsed response, or raise ``Refused``.

        A successful response that shared caches must not store marks the whole page as private.
        """
        url = path if path.startswith("/") else f"/v1/{path}"
        try:
            response = await self._http.request(
                method, url, headers={**self._headers, **(headers or {})}, **body
            )
        except httpx.HTTPError:
            raise Refused(503, UNREACHABLE) from None

        if not (response.is_error or allows_shared_cache(response.headers.get("cache-control"))):
            self._notes.is_private = True
        # For a write with an idempotency key, note whether the API had seen it before.
        if method != "GET" and HEADER in response.request.headers and not response.is_error:
            self._notes.repeats.append(REPLAYED in response.headers or REPEATED in response.headers)
        return _raise_if_refused(response)

    async def stream(self, path: str) -> httpx.Response:
        """GET ``path`` below ``/v1`` without reading the body. The caller closes the response. Raises Refused."""
        request = self._http.build_request(
            "GET", f"/v1/{path}", headers=self._headers, extensions={STREAMED: True}
        )

        try:
            response = await self._http.send(request, stream=True)
            if response.is_error:
                await response.aread()
        except httpx.HTTPError:
            raise Refused(503, UNREACHABLE) from None
        return _raise_if_refused(response)


def _raise_if_refused(response: httpx.Response) -> httpx.Response:
    if response.is_error:
        problem = response.json() if _is_json(response) else UNREACHABLE
        raise Refused(response.status_code, problem)
    return response


def _is_json(response: httpx.Response) -> bool:
    return media_type_in(response.headers.get("content-type")).endswith(("/json", "+json"))

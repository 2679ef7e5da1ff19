"""Reads what a page shows: the results of its calls, and the names of the objects in them."""

import asyncio
import string
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import parse_qsl, quote, urlencode

from starlette.requests import Request

from services.portal.api import Api, Refused, Visitor
from services.portal.pages import HOMES, Page
from services.portal.receivers import receivers_of
from services.portal.record_calls import IF_UP
from services.portal.schema import Calls

HIDDEN = (401, 403, 404, 409, 422)
"""Statuses that mean that this visitor cannot see something, or not now."""

WHOLE_LIST = "*"
"""Stands in a call for the cursors of all pages."""

MOST_NAMED = 50
"""So many units and other objects get their names on a page. Further ones are only links."""


class _Skip(Exception):
    """A call needs a value that is missing."""


class _Path(string.Formatter):
    """Puts values into a call. ``{x:-1}`` is the number before ``x``. It and ``{x:+0}`` must be positive numbers.

    The call is left out if ``{x:needed}`` is empty.
    """

    def get_field(self, field_name: str, args: Any, kwargs: Any) -> Any:
        try:
            return super().get_field(field_name, args, kwargs)
        except (LookupError, TypeError):
            raise _Skip from None

    def format_field(self, value: Any, format_spec: str) -> str:
        if format_spec == "needed":
            value, format_spec = value or None, ""
        if format_spec:
            value = int(value or 0) + int(format_spec) if str(value).isdecimal() else 0
        if value is None or (format_spec and value < 1):
            raise _Skip
        return quote(str(value), safe="")


async def read(
    page: Page, api: Api, given: Mapping[str, Any], missed: set[str] | None = None
) -> dict[str, Any]:
    """The results of all calls of a page, those that need no other result at the same time. Raises Refused.

    ``given``: the parts of its path, the parameters of its query, and the whole query as ``query``. ``missed``: if given, it
    gets the calls that a service cannot answer now, and their result is None.
    """
    found: dict[str, Any] = {}
    waiting = dict(page.calls)
    while waiting:
        ready = {n: c for n, c in waiting.items() if not waiting.keys() & names_in(c)}
        answers = await asyncio.gather(
            *(_ask(api, c, {**given, **found}, missed) for c in ready.values())
        )
        found |= zip(ready, answers, strict=True)
        waiting = {name: call for name, call in waiting.items() if name not in ready}
    return found


async def has_left(api: Api) -> bool:
    """True if the unit for which the visitor acts is known to be no member any more."""
    unit = await _ask(
        api, f"{IF_UP} member: members/{{id}}", {"id": api.visitor.member, "query": ""}
    )
    return bool(unit and unit.get("status") == "ceased")


async def read_named(found: Any, api: Api) -> Mapping[str, Any]:
    """The objects in the results of a page that only have an id there, by this id. Leaves out what the visitor cannot see."""
    ids = list(dict.fromkeys(_nameless(found)))[:MOST_NAMED]
    calls = (f": {HOMES[id[:4]]}/{id}" for id in ids)
    public = api.as_public()  # the register does not use up the visitor's requests
    objects = await asyncio.gather(
        *(
            _ask(public if id.startswith("mem_") else api, call, {"query": ""})
            for id, call in zip(ids, calls, strict=True)
        )
    )
    return {one["id"]: one for one in objects if one} | await receivers_of(api, found.get("item"))


def _nameless(found: Any) -> Iterator[str]:
    if isinstance(found, str) and found[:4] in HOMES:
        yield found
    elif isinstance(found, list):
        for one in found:
            yield from _nameless(one)
    elif isinstance(found, dict):
        named = {"id", "member_id"} if "legal_name_zh" in found else {"id"}
        for name in found.keys() - named - {"units", "audience"}:
            yield from _nameless(found[name])


def names_in(call: str) -> set[str]:
    """The names of the values that a call needs: parameters of the page, or results of other calls."""
    fields = (name for _, name, _, _ in string.Formatter().parse(call) if name)
    return {name.partition("[")[0] for name in fields}


async def _ask(
    api: Api, call: str, values: Mapping[str, Any], missed: set[str] | None = None
) -> Any:
    who, colon, path = call.rpartition(": ")
    if who and not api.visitor.is_one_of(who):
        return None
    path, _, query = path.partition("?")
    try:
        filled = _Path().vformat(path, (), values)
        pairs = parse_qsl(query.replace("{query}", values["query"]), keep_blank_values=True)
        texts = [(name, _Path().vformat(value, (), values)) for name, value in pairs]
    except _Skip:
        return None
    if filled.endswith("/"):  # an id that the link to the page leaves out
        return None
    asked = {name: value for name, value in texts if value}
    is_whole = asked.get("cursor") == WHOLE_LIST
    if is_whole:
        del asked["cursor"]
    try:
        answer = await api.send("GET", _address(filled, asked))
        cursor = is_whole and answer.body["next_cursor"]
        while cursor:
            more = await api.send("GET", _address(filled, {**asked, "cursor": cursor}))
            answer.body["items"] += more.body["items"]
            cursor = more.body["next_cursor"]
    except Refused as refusal:
        if missed is not None and refusal.status >= 429:
            missed.add(call)
        elif not (IF_UP in who or (colon and refusal.status in HIDDEN)):
            raise
        return None
    if answer.file is not None:
        return answer.file.text
    return {**answer.body, "etag": answer.etag} if isinstance(answer.body, dict) else answer.body


def _address(path: str, query: Mapping[str, str]) -> str:
    return f"{path}?{urlencode(query, safe='%')}".rstrip("?")


def values_for(page: Page, request: Request, calls: Calls, visitor: Visitor) -> dict[str, Any]:
    """What the calls of ``page`` take from the request."""
    names = {name for call in page.calls.values() for name in names_in(call)}
    given = {name: request.query_params.get(name, "") for name in names}
    filters = calls.filters.get(page.section.path, ()) if page.section else ()
    known = {"cursor", *(field.name for field in filters)}
    asked = [(k, v) for k, v in request.query_params.items() if k in known]
    return {**given, **request.path_params, "acting_for": visitor.member, "query": urlencode(asked)}

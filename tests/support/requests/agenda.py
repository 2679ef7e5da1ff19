"""Factories of valid requests for the operations that several services offer, such as the agenda and statistics."""

import secrets
from collections.abc import Awaitable, Callable, Iterator
from functools import partial

from tests.support.requests.world import Request, Who, World

Factory = Callable[[World], Awaitable[Request]]

NUMBER_SERIES = {
    "notifications": [("circulars", "circulars", Who.SECRETARY)],
    "cases": [
        ("cases", "violation-cases", Who.CASE_OFFICER),
        ("results", "case-results", Who.CASE_OFFICER),
    ],
    "amendments": [("promulgations", "proposals", Who.SECRETARY)],
}


def agenda_requests(service: str) -> Iterator[tuple[str, Factory]]:
    """Yield the operation id and request factory of each such operation of ``service``."""
    agenda = f"/v1/{service}-agenda"

    async def read(_: World) -> Request:
        return Request("GET", agenda, Who.FULL)

    async def open_calendar(_: World) -> Request:
        body = {"secret": secrets.token_urlsafe(32)}
        return Request("PUT", f"{agenda}/calendar", Who.FULL, body)

    async def end_calendar(_: World) -> Request:
        return Request("DELETE", f"{agenda}/calendar", Who.FULL)

    async def read_calendar(world: World) -> Request:
        opened = await open_calendar(world)
        await world.as_(Who.FULL).request("PUT", opened.path, opened.json, expect=204)
        return Request("GET", f"{agenda}/calendar/{opened.json['secret']}", Who.PUBLIC)

    async def read_figures(_: World) -> Request:
        return Request("GET", f"/v1/{service}-figures", Who.SECRETARY)

    async def read_overdue(_: World) -> Request:
        return Request("GET", f"/v1/{service}-figures/overdue", Who.SECRETARY)

    async def read_personal_data(_: World) -> Request:
        return Request("GET", f"/v1/{service}-personal-data", Who.FULL)

    yield f"read_{service}_personal_data", read_personal_data
    yield f"read_{service}_figures", read_figures
    if service != "notifications":
        yield f"read_{service}_overdue", read_overdue
    yield f"read_{service}_agenda", read
    yield f"open_{service}_calendar", open_calendar
    yield f"end_{service}_calendar", end_calendar
    yield f"read_{service}_calendar", read_calendar
    for series, path, who in NUMBER_SERIES.get(service, ()):
        yield f"suggest_number_for_{series}", partial(_suggest_number, path, who)


async def _suggest_number(path: str, who: Who, _: World) -> Request:
    return Request("GET", f"/v1/{path}/next-document-number", who)

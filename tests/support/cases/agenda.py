"""Reads the agenda of the cases service, and subscribes to its calendar feed."""

import secrets

from deploy.demo.caller import Caller

AGENDA = "/v1/cases-agenda"


async def agenda_items(caller: Caller, path: str = AGENDA) -> list[tuple[str, str, bool]]:
    """Return the resource kind, rule and ``is_mine`` flag of each agenda item."""
    items = (await caller.get(path))["items"]
    return [(i["url"].split("/")[-2], i["rule"].split(".")[1], i["is_mine"]) for i in items]


async def create_calendar_feed(caller: Caller) -> str:
    """Create a calendar feed for the caller and return its path."""
    secret = secrets.token_urlsafe(32)
    await caller.request("PUT", f"{AGENDA}/calendar", {"secret": secret}, expect=204)
    return f"{AGENDA}/calendar/{secret}"


async def is_mine_flags(caller, rule: str) -> list[bool]:
    """Return the ``is_mine`` flag of each agenda item with this rule."""
    items = (await caller.get("/v1/cases-agenda"))["items"]
    return [one["is_mine"] for one in items if one["rule"] == rule]


async def watched_day_labels(caller: Caller, query: str = "mine=true&overdue=true") -> list[str]:
    """Return the last word of each watched day in the caller's agenda."""
    items = (await caller.get(f"/v1/cases-agenda?{query}"))["items"]
    return [due["title_zh"].split()[-1] for due in items if due["rule"] == "watched_day"]

"""A visitor's calendar: one secret address with what falls due in all services. Outlook and others subscribe to it."""

import asyncio
import secrets
from collections.abc import Mapping
from datetime import date, datetime, timedelta
from typing import Any
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

from icalendar import Calendar, Event

from services.portal.api import Api, Refused
from services.portal.choices import reference_of
from services.portal.words import Words

AGENDAS = ("cases-agenda", "amendments-agenda", "membership-agenda", "notifications-agenda")
HIDDEN = (403, 404)
READ_AGAIN = timedelta(hours=1)


async def new_calendar(api: Api) -> str:
    """Give the visitor a calendar in each service that has something for it. Returns the secret. Raises Refused."""
    secret = secrets.token_urlsafe(32)
    opened = [await _open(api, agenda, secret) for agenda in AGENDAS]
    if not any(opened):
        raise Refused(404, {"title": "您没有日程。You have no agenda."})
    return secret


async def _open(api: Api, agenda: str, secret: str) -> bool:
    try:
        await api.send("PUT", f"{agenda}/calendar", json={"secret": secret})
    except Refused as refusal:
        if refusal.status in HIDDEN:
            return False
        raise
    return True


async def read_calendar(api: Api, secret: str, words: Words, zone: ZoneInfo) -> bytes:
    """The calendar with this secret (RFC 5545). Raises Refused.

    If one service does not answer, there is no calendar at all, because programs delete the entries that are missing.
    """
    parts = await asyncio.gather(*(_part(api, f"{a}/calendar/{secret}") for a in AGENDAS))
    found = [part for part in parts if part is not None]
    if not found:
        raise Refused(404, {"title": "没有此日历。There is no such calendar."})
    calendar = Calendar()
    calendar.add("prodid", "-//Gongyue//Agenda//ZH")
    calendar.add("version", "2.0")
    calendar.add("x-wr-calname", str(words.text("公约日程", "Gongyue agenda")))
    calendar.add("refresh-interval", READ_AGAIN, parameters={"VALUE": "DURATION"})
    calendar.add("x-published-ttl", "PT1H")
    for part in found:
        today = datetime.fromisoformat(part["until"]).astimezone(zone) - timedelta(days=91)
        events = (_event(due, today, words) for due in part["items"])
        for event in {str(one["uid"]): one for one in events}.values():
            calendar.add_component(event)
    if not calendar.subcomponents:
        calendar.add_component(_nothing(today, words))
    return bytes(calendar.to_ical())


async def _part(api: Api, path: str) -> Any:
    """All pages of an agenda as one. None if it has nothing for the visitor."""
    try:
        found = page = await api.get(path)
        while page["has_more"]:
            page = await api.get(f"{path}?{urlencode({'after': page['until']})}")
            found["items"] += page["items"]
        return {**found, "until": page["until"]}
    except Refused as refusal:
        if refusal.status in HIDDEN:
            return None
        raise


def _nothing(today: datetime, words: Words) -> Event:
    """A calendar must have an entry (RFC 5545, 3.6). This one lies far back, where it is in nobody's way."""
    event = Event()
    event.add("uid", "nothing@gongyue")
    event.add("dtstamp", today)
    event.add("dtstart", date(2020, 1, 1))
    event.add("transp", "TRANSPARENT")
    event.add("summary", str(words.text("目前没有期限", "Nothing is due")))
    return event


def _event(due: Mapping[str, Any], today: datetime, words: Words) -> Event:
    """The last day as an event of the whole day. It keeps its ``uid`` if the day moves."""
    last_day, about = date.fromisoformat(due["due_on"]), due["url"].rpartition("/")[2]
    then = words.then(due)
    event = Event()
    which = (
        f".{last_day}" if due["rule"] in ("watched_day", "erasure") else ""
    )  # a matter can have several
    event.add("uid", f"{about}.{due['rule']}{which}@gongyue")
    event.add("dtstamp", today)
    event.add("dtstart", last_day)
    event.add("dtend", last_day + timedelta(days=1))
    event.add("transp", "TRANSPARENT")
    summary = words.text("最后一日：%s", "Last day: %s", words.name(due["rule"]))
    event.add("summary", f"{summary} {reference_of(about)}".strip())
    article = words.article(due["article"]).unescape()
    cited = article and article + words.text("。", ": ").unescape()
    event.add("description", f"{cited}{then}")
    event.add("url", due["url"].replace("/v1/", f"/{words.language}/"))
    return event

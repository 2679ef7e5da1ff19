"""The iCalendar feed, which serves the agendas of all services at one secret URL."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

import httpx
import pytest
import pytest_asyncio
import vobject
from icalendar import Calendar

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.kernel.actor import Role
from shared.kernel.ids import short_id
from tests.support.deployment.topologies import Suite
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B = range(2)


async def propose_an_amendment(scenario: Scenario) -> None:
    base = (await scenario.unit(A).get("/v1/convention"))["version"]["version"]
    change = {"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}
    words = {"title": {"zh": "修改第五条"}, "reasons": {"zh": "更为清楚。"}}
    draft = {"base_version": base, "changes": [change], **words}
    await scenario.with_role(Role.SECRETARY).post("/v1/proposals", draft, expect=201)


def cookies_of(suite: Suite, unit: str) -> dict[str, str]:
    token = suite.issuer.token(sub=f"dev:{unit}", roles=[])
    return {"Cookie": f"{ACCESS_TOKEN_COOKIE}={token}; {ACTING_FOR_COOKIE}={unit}"}


async def create_feed(suite: Suite, cookies: dict[str, str]) -> str:
    """Return the secret URL of a new calendar feed."""
    created = await suite.http.post("/en/agenda/calendar", headers=cookies)
    return created.text.partition("<code>")[2].partition("</code>")[0]


@dataclass(frozen=True)
class Subscriber:
    """Member B, which must respond to a dispute and will vote on a proposal, and its calendar feed."""

    scenario: Scenario
    dispute: dict[str, Any]
    cookies: dict[str, str]
    feed: httpx.Response

    @property
    def events(self) -> list[Any]:
        return Calendar.from_ical(self.feed.text).walk("VEVENT")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def subscriber(suite: Suite) -> Subscriber:
    async with association(suite) as scenario:
        dispute = await scenario.dispute(A, B)
        await propose_an_amendment(scenario)
        cookies = cookies_of(suite, scenario.units[B])
        feed = await suite.http.get(await create_feed(suite, cookies))
        return Subscriber(scenario, dispute, cookies, feed)


async def test_the_agenda_and_the_home_page_list_a_members_deadlines(
    suite: Suite, subscriber: Subscriber
) -> None:
    page = await suite.http.get("/en/agenda", headers=subscriber.cookies)
    home = await suite.http.get("/en/", headers=subscriber.cookies)

    assert "Response to a dispute" in page.text
    assert "Voting then opens" in page.text
    assert "Respond to a dispute" in home.text


async def test_calendar_feed_lists_a_members_deadlines(subscriber: Subscriber) -> None:
    assert subscriber.feed.headers["content-type"].startswith("text/calendar")
    assert [str(event["summary"]) for event in subscriber.events] == [
        f"Last day: Response to a dispute {short_id(subscriber.dispute['id'])}",
        "Last day: Voting period",
    ]


async def test_two_parsers_read_the_same_events_from_the_feed(subscriber: Subscriber) -> None:
    events = subscriber.events

    (second_opinion,) = vobject.readComponents(subscriber.feed.text)

    assert [event.summary.value for event in second_opinion.vevent_list] == [
        str(event["summary"]) for event in events
    ]
    assert second_opinion.vevent.dtstart.value == events[0].decoded("dtstart")


async def test_an_event_has_the_date_link_and_article_of_its_deadline(
    subscriber: Subscriber,
) -> None:
    event, dispute = subscriber.events[0], subscriber.dispute
    today = date.fromisoformat((await subscriber.scenario.public().get("/v1/register"))["as_of"])

    assert event.decoded("dtstart") - today == timedelta(30)
    assert str(event["url"]) == dispute["url"].replace("/v1/", "/en/")
    assert str(event["description"]).startswith("Article 21: ")


async def test_the_feed_omits_the_title_of_a_proposal(subscriber: Subscriber) -> None:
    assert "修改" not in subscriber.feed.text


async def test_a_feed_url_with_a_malformed_secret_is_rejected(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        address = await create_feed(suite, cookies_of(suite, scenario.units[A]))

        assert (await suite.http.get(address.replace("calendar/", "calendar/x"))).status_code == 422

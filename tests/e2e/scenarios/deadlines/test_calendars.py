"""The iCalendar feed, which serves the agendas of all services at one secret URL."""

from datetime import date, timedelta
from typing import Any

import httpx
import pytest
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


async def assert_pages_list_the_deadlines(suite: Suite, cookies: dict[str, str]) -> None:
    page = await suite.http.get("/en/agenda", headers=cookies)
    assert "Response to a dispute" in page.text
    assert "Voting then opens" in page.text

    home = await suite.http.get("/en/", headers=cookies)
    assert "Respond to a dispute" in home.text


async def create_feed(suite: Suite, cookies: dict[str, str]) -> str:
    """Return the secret URL of a new calendar feed."""
    created = await suite.http.post("/en/agenda/calendar", headers=cookies)
    return created.text.partition("<code>")[2].partition("</code>")[0]


def assert_a_second_parser_agrees(feed: str, events: list[Any]) -> None:
    (second_opinion,) = vobject.readComponents(feed)
    assert [event.summary.value for event in second_opinion.vevent_list] == [
        str(event["summary"]) for event in events
    ]
    assert second_opinion.vevent.dtstart.value == events[0].decoded("dtstart")


async def assert_event_has_the_date_link_and_article(
    scenario: Scenario, event: Any, dispute: dict[str, Any]
) -> None:
    today = date.fromisoformat((await scenario.public().get("/v1/register"))["as_of"])
    assert event.decoded("dtstart") - today == timedelta(30)
    assert str(event["url"]) == dispute["url"].replace("/v1/", "/en/")
    assert str(event["description"]).startswith("Article 21: ")


def assert_the_feed_omits_the_title_of_the_proposal(answer: httpx.Response) -> None:
    assert "修改" not in answer.text


async def test_calendar_feed_lists_a_members_deadlines(suite: Suite) -> None:
    async with association(suite) as scenario:
        dispute = await scenario.dispute(A, B)
        await propose_an_amendment(scenario)
        cookies = cookies_of(suite, scenario.units[B])
        await assert_pages_list_the_deadlines(suite, cookies)

        answer = await suite.http.get(await create_feed(suite, cookies))

        assert answer.headers["content-type"].startswith("text/calendar")
        events = Calendar.from_ical(answer.text).walk("VEVENT")
        assert [str(event["summary"]) for event in events] == [
            f"Last day: Response to a dispute {short_id(dispute['id'])}",
            "Last day: Voting period",
        ]
        assert_a_second_parser_agrees(answer.text, events)
        await assert_event_has_the_date_link_and_article(scenario, events[0], dispute)
        assert_the_feed_omits_the_title_of_the_proposal(answer)


async def test_a_feed_url_with_a_malformed_secret_is_rejected(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        address = await create_feed(suite, cookies_of(suite, scenario.units[A]))

        assert (await suite.http.get(address.replace("calendar/", "calendar/x"))).status_code == 422

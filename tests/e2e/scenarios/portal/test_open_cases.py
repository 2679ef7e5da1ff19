"""A case comes first on its member's home page, and staff see which member a task is about."""

import secrets
from datetime import date

import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.association import NO_CONFLICT, RESPONSE_DAYS
from deploy.demo.caller import path_of
from services.portal.web.formats import Formats
from shared.kernel.actor import Role
from shared.kernel.ids import short_id
from tests.support.eventually import eventually
from tests.support.pages.paperwork import (
    APPEAL,
    MEMBERS,
    OTHER,
    REPORTER,
    RESPONDENT,
    REVIEW,
    Paperwork,
)
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import ZONE
from tests.support.requests.world import a_mandate

pytestmark = pytest.mark.asyncio(loop_scope="module")

REPORTER_NAME, RESPONDENT_NAME, OTHER_NAME = (
    MEMBERS[place][1] for place in (REPORTER, RESPONDENT, OTHER)
)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    return await Paperwork.start(suite)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def case(work):
    """A case on a complaint, whose allegations have been served."""
    return await work.served_case()


def member(work, place):
    return PortalClient.of_unit(work.suite, work.scenario.units[place])


def in_words(day):
    return Formats("en", ZONE).day(date.fromisoformat(day))


async def banner_of(reader):
    """Return the text of the case's banner, which must follow the page's heading, or "" if there is none."""
    page = html.fromstring((await reader.get_page("/")).text)
    banners = page.xpath("//main/header/following-sibling::*[1][@class='open-case']")
    return " ".join(banners[0].text_content().split()) if banners else ""


async def wait_for_banner(reader, words):
    async def shown():
        return words in (banner := await banner_of(reader)) and banner

    return await eventually(shown)


async def due_on(reader, case, rule):
    deadlines = (await reader.api.get(path_of(case)))["deadlines"]
    return next(deadline["due_on"] for deadline in deadlines if deadline["rule"] == rule)


async def test_a_case_has_no_banner_before_it_is_served(work):
    await work.scenario.case(OTHER)

    assert await banner_of(member(work, OTHER)) == ""


async def test_the_banner_says_when_the_response_is_due(work, case):
    accused = member(work, RESPONDENT)
    last_day = await due_on(accused, case, "violation.response_term")

    banner = await banner_of(accused)

    assert "is under investigation" in banner
    assert f"Your response is due by {in_words(last_day)}" in banner


async def test_the_complainant_has_no_banner(work, case):
    assert await banner_of(member(work, REPORTER)) == ""


async def test_a_representative_who_cannot_open_cases_has_no_banner(work, case):
    unit = work.scenario.units[RESPONDENT]
    mandate = a_mandate("clerk", scopes=["circulars"])
    await work.scenario.unit(RESPONDENT).post(f"/v1/members/{unit}/representatives", mandate, 201)
    clerk = PortalClient(work.suite, "clerk", member=unit)

    assert short_id(case["id"]) not in await clerk.text("/")


async def test_a_case_officers_tasks_name_the_accused_and_never_the_complainant(work, case):
    officer = PortalClient(work.suite, "reader", Role.CASE_OFFICER)
    page = html.fromstring((await officer.get_page("/")).text)

    (task,) = page.xpath("//div[contains(@class, 'task')][contains(., 'Review a complaint')]")

    assert RESPONDENT_NAME in task.text_content()
    assert REPORTER_NAME not in task.text_content()


async def test_a_mediators_agenda_names_the_parties(work):
    dispute = await work.scenario.dispute(REPORTER, OTHER)
    for party in (REPORTER, OTHER):
        await work.scenario.do(work.scenario.unit(party), dispute, "mediation-consent")
    await work.scenario.do(work.scenario.mediator(), dispute, "assignment", **NO_CONFLICT)

    (due,) = (await work.scenario.mediator().get("/v1/cases-agenda"))["items"]

    assert {party["legal_name_en"] for party in due["members"]} == {REPORTER_NAME, OTHER_NAME}


async def test_a_calendar_feed_names_no_member(work, case):
    secret = secrets.token_urlsafe(32)
    investigator = work.scenario.officer(1)
    await investigator.request("PUT", "/v1/cases-agenda/calendar", {"secret": secret}, expect=204)

    feed = await work.scenario.public().get(f"/v1/cases-agenda/calendar/{secret}")

    assert feed["items"]
    assert [due["members"] for due in feed["items"] if due["members"]] == []


async def test_the_inbox_names_a_minor_step_and_its_title_stays_vague(work, case):
    await work.scenario.do(work.scenario.officer(1), case, "session", text="已约谈。")

    async def announced():
        return [
            notice
            for notice in await work.scenario.inbox(RESPONDENT)
            if notice["step"] == "session"
        ]

    (notice,) = await eventually(announced)

    assert "Minutes have been added" in await member(work, RESPONDENT).text("/inbox")
    assert notice["title"]["en"] == f"Update on case {short_id(case['id'])}"


async def test_the_authoritys_agenda_names_no_member(work, case):
    await work.scenario.advance_days(RESPONSE_DAYS)  # the complaint's review becomes overdue
    authority = work.scenario.with_role(Role.AUTHORITY)

    agenda = await authority.get("/v1/cases-agenda?overdue=true")

    assert agenda["items"]
    assert [due["members"] for due in agenda["items"] if due["members"]] == []


async def test_the_banner_follows_an_expulsion_through_a_successful_appeal(work, case):
    accused = member(work, RESPONDENT)

    await work.prepare_expulsion(case)
    assert "proposes to cancel" in await banner_of(accused)

    decider = work.scenario.officer(2)
    await work.decide_expulsion(case, (await decider.get(path_of(case)))["proposed_effective_on"])
    await assert_banner_gives_both_dates(accused, case)

    await work.scenario.do(accused.api, case, "reconsideration-request", text=APPEAL)
    await wait_for_banner(accused, "is on hold")
    assert "You can appeal" not in await accused.text("/")

    await work.scenario.do(accused.api, case, "response", text=APPEAL, complete=True)
    await set_the_expulsion_aside(work, case)
    assert "ancel" not in await banner_of(accused), "it no longer mentions the cancellation"

    reviewer = 4
    await work.publish(case, by=reviewer, text="经复核，原决定撤销。")
    assert await banner_of(accused) == ""


async def assert_banner_gives_both_dates(accused, case):
    standing = await accused.api.get(f"{path_of(case)}/standing")
    last_day = await due_on(accused, case, "violation.reconsideration_term")

    banner = await wait_for_banner(accused, "will be cancelled")

    assert f"will be cancelled on {in_words(standing['effective_on'])}" in banner
    assert f"You can appeal until {in_words(last_day)}" in banner
    assert "Expulsion" not in await accused.text("/"), "it is no task"


async def set_the_expulsion_aside(work, case):
    await work.scenario.assign(4, case, "reviewer")
    ruling = {"text": REVIEW, "outcome": "annulled", "cancellation": "never_ceased"}
    await work.scenario.do(work.scenario.officer(4), case, "reconsideration", **ruling)

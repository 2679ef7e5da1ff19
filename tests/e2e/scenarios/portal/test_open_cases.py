"""A case comes first on its member's home page, and staff see which member a task is about."""

import secrets

import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.association import NO_CONFLICT
from shared.kernel.actor import Role
from shared.kernel.ids import short_id
from tests.support.eventually import eventually
from tests.support.pages.case_banner import banner_of, due_on, in_words, member
from tests.support.pages.paperwork import (
    MEMBERS,
    OTHER,
    REPORTER,
    RESPONDENT,
    Paperwork,
)
from tests.support.pages.portal_client import PortalClient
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

"""The banner and the agenda of a case as time passes. Each test has its own association and clock."""

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import embedded
from tests.support.pages.case_banner import banner_of, due_on, in_words, member, wait_for_banner
from tests.support.pages.paperwork import (
    APPEAL,
    RESPONDENT,
    REVIEW,
    Paperwork,
)
from tests.support.scenario import RESPONSE_DAYS

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module")
async def work(postgres):
    async with embedded(postgres) as suite:
        yield await Paperwork.start(suite)


@pytest_asyncio.fixture(loop_scope="module")
async def case(work):
    """A case on a complaint, whose allegations have been served."""
    return await work.served_case()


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


async def test_the_banner_says_under_appeal_after_an_appeal_but_not_after_a_reopening(work, case):
    accused, scenario = member(work, RESPONDENT), work.scenario
    await work.decide(case)

    await scenario.do(accused.api, case, "reconsideration-request", text=APPEAL, complete=True)
    assert "is under appeal" in await banner_of(accused)

    await scenario.assign(4, case, "reviewer")
    await scenario.do(
        scenario.officer(4), case, "reconsideration", text=REVIEW, outcome="confirmed"
    )
    await scenario.do(scenario.officer(3), case, "reopening", text="发现新的证据。")
    assert "is being reviewed" in await banner_of(accused)
    assert "appeal" not in await banner_of(accused)


async def test_the_authoritys_agenda_names_no_member(work, case):
    await work.scenario.advance_days(RESPONSE_DAYS)  # the complaint's review becomes overdue
    authority = work.scenario.with_role(Role.AUTHORITY)

    agenda = await authority.get("/v1/cases-agenda?overdue=true")

    assert agenda["items"]
    assert [due["members"] for due in agenda["items"] if due["members"]] == []

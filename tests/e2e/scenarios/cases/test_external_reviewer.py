"""Review of a case by a council member, whom two officers appoint when a small office has no eligible officer left.

Also checks that a calendar feed is never empty.
"""

from dataclasses import dataclass
from typing import Any

import pytest
import pytest_asyncio
from icalendar import Calendar

from deploy.demo.association import REASONS
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.documents import read_word
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

C, D, E = 2, 3, 4


@dataclass
class Review:
    """What could be seen at each stage of a review. The reviewer also represents a member that is not involved."""

    case: Any
    other_case: Any
    officers_case_page: str = ""
    members_home_before_approval: str = ""
    members_home: str = ""
    reviewers_home: str = ""
    reviewers_case_list: str = ""
    reviewers_case_page: str = ""
    ruling_form: str = ""
    letter: bytes = b""
    home_after_ruling: str = ""
    status_after_publication: int = 0


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def review(suite: Suite) -> Review:
    """Two officers appoint a council member for one of two cases. The reviewer rules, and an officer publishes."""
    async with association(suite) as scenario:
        other, case = await scenario.case(D), await scenario.case(C)
        await scenario.decide(case, "circular")
        await scenario.do(
            scenario.unit(C), case, "reconsideration-request", text="复议。", complete=True
        )
        seen, page = Review(case, other), page_of(case)
        first = PortalClient(suite, "first", Role.REGISTRAR, Role.CASE_OFFICER)
        # One person, acting for their own member and as a council member.
        for_unit = PortalClient.of_unit(suite, scenario.units[E])
        council = PortalClient(suite, f"dev:{scenario.units[E]}", member="none")

        seen.officers_case_page = await first.html(page)
        named = {"name": "周理事", "account": f"dev:{scenario.units[E]}", "only_case": case["id"]}
        pending = await first.api.request("POST", "/v1/officers", named)
        seen.members_home_before_approval = await for_unit.html("/")
        await scenario.with_role(Role.SECRETARY).approve(pending.json())

        async def finds_it() -> bool:
            seen.reviewers_home = await council.html("/")
            return page in seen.reviewers_home

        await eventually(finds_it)
        seen.members_home = await for_unit.html("/")
        seen.reviewers_case_list = await council.html("/violation-cases")
        seen.reviewers_case_page = await council.text(page)

        await council.api.act(case, "assignment", {"capacity": "reviewer", "no_conflict": True})
        seen.ruling_form = await council.html(f"{page}/reconsideration")
        ruling = {"outcome": "confirmed", "text": "维持。"}
        ruled = await council.api.act(case, "reconsideration", ruling)
        seen.letter = await council.download(f"/zh{page}/letters/{ruled['version']}.docx")
        seen.home_after_ruling = await council.text("/")

        await scenario.do(scenario.officer(1), case, "publication", text={"zh": "维持。"})
        closed = await council.api.request("GET", path_of(case))
        seen.status_after_publication = closed.status_code
        return seen


@pytest.mark.soak
async def test_a_case_that_awaits_review_links_to_the_appointment_of_a_reviewer(
    review: Review,
) -> None:
    assert f"only_case={review.case['id']}" in review.officers_case_page


@pytest.mark.soak
async def test_the_reviewer_sees_the_case_only_after_a_second_officer_approves(
    review: Review,
) -> None:
    page = page_of(review.case)

    assert page not in review.members_home_before_approval
    assert page in review.reviewers_home
    assert REASONS in review.reviewers_case_page


@pytest.mark.soak
async def test_a_reviewer_who_represents_a_member_can_switch_to_acting_for_no_member(
    review: Review,
) -> None:
    assert 'name="act_for" value="none"' in review.members_home


@pytest.mark.soak
async def test_the_reviewer_sees_no_other_case(review: Review) -> None:
    assert review.other_case["id"] not in review.members_home + review.reviewers_case_list


@pytest.mark.soak
async def test_the_reviewer_can_number_and_download_the_letter_with_the_ruling(
    review: Review,
) -> None:
    assert "document_number" in review.ruling_form
    assert "维持原决定。" in read_word(review.letter).lines


@pytest.mark.soak
async def test_the_reviewer_has_access_until_the_ruling_is_published(review: Review) -> None:
    assert "The case for which you were appointed" in review.home_after_ruling
    assert review.status_after_publication == 404


async def test_calendar_without_deadlines_has_a_placeholder_event(suite: Suite) -> None:
    officer = PortalClient(suite, "idle", Role.BALLOT_OFFICER)
    made = await officer.submit("/agenda/calendar")
    address = made.text.partition("<code>")[2].partition("</code>")[0]
    (entry,) = Calendar.from_ical((await suite.http.get(address)).text).walk("VEVENT")
    assert entry["summary"] == "Nothing is due"

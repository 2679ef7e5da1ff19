"""Review of a case by a council member, whom two officers appoint when a small office has no eligible officer left.

Also checks that a calendar feed is never empty.
"""

from typing import Any

import pytest
from icalendar import Calendar

from deploy.demo.association import REASONS
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.documents import read_word
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

C, D, E = 2, 3, 4


async def assert_the_case_appears_once_two_officers_appoint_the_reviewer(
    suite: Suite, scenario: Scenario, case: Any, for_unit: PortalClient, council: PortalClient
) -> None:
    page = page_of(case)
    first = PortalClient(suite, "first", Role.REGISTRAR, Role.CASE_OFFICER)
    assert f"only_case={case['id']}" in await first.html(page), "the link to the appointment"

    named = {"name": "周理事", "account": f"dev:{scenario.units[E]}", "only_case": case["id"]}
    pending = await first.api.request("POST", "/v1/officers", named)
    assert page not in await for_unit.html("/")
    await scenario.with_role(Role.SECRETARY).approve(pending.json())

    async def finds_it() -> bool:
        return page in await council.html("/")

    await eventually(finds_it)


async def assert_the_reviewer_can_switch_to_this_case_and_sees_no_other(
    for_unit: PortalClient, council: PortalClient, case: Any, other: Any
) -> None:
    page = page_of(case)
    home = await for_unit.html("/")
    assert 'name="act_for" value="none"' in home
    assert other["id"] not in home + await council.html("/violation-cases")
    assert REASONS in await council.text(page)


async def assert_the_reviewer_rules_and_downloads_the_letter(
    council: PortalClient, case: Any
) -> None:
    page = page_of(case)
    await council.api.act(case, "assignment", {"capacity": "reviewer", "no_conflict": True})
    assert "document_number" in await council.html(f"{page}/reconsideration")

    ruling = {"outcome": "confirmed", "text": "维持。"}
    letter = f"{page}/letters/{(await council.api.act(case, 'reconsideration', ruling))['version']}"
    assert "维持原决定。" in read_word(await council.download(f"/zh{letter}.docx")).lines
    assert "The case for which you were appointed" in await council.text("/")


@pytest.mark.soak
async def test_external_reviewer_sees_only_the_assigned_case_until_the_ruling_is_published(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        other, case = await scenario.case(D), await scenario.case(C)
        await scenario.decide(case, "circular")
        await scenario.do(
            scenario.unit(C), case, "reconsideration-request", text="复议。", complete=True
        )
        # One person, acting for their own member and as a council member.
        for_unit = PortalClient.of_unit(suite, scenario.units[E])
        council = PortalClient(suite, f"dev:{scenario.units[E]}", member="none")

        await assert_the_case_appears_once_two_officers_appoint_the_reviewer(
            suite, scenario, case, for_unit, council
        )
        await assert_the_reviewer_can_switch_to_this_case_and_sees_no_other(
            for_unit, council, case, other
        )
        await assert_the_reviewer_rules_and_downloads_the_letter(council, case)

        await scenario.do(scenario.officer(1), case, "publication", text={"zh": "维持。"})
        assert (await council.api.request("GET", path_of(case))).status_code == 404


async def test_calendar_without_deadlines_has_a_placeholder_event(suite: Suite) -> None:
    officer = PortalClient(suite, "idle", Role.BALLOT_OFFICER)
    made = await officer.submit("/agenda/calendar")
    address = made.text.partition("<code>")[2].partition("</code>")[0]
    (entry,) = Calendar.from_ical((await suite.http.get(address)).text).walk("VEVENT")
    assert entry["summary"] == "Nothing is due"

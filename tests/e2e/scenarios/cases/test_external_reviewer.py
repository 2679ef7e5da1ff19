"""Review of a case by a council member, whom two officers appoint when a small office has no eligible officer left.

Also checks that a calendar feed is never empty.
"""

import pytest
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


@pytest.mark.soak
async def test_external_reviewer_sees_and_reviews_only_the_assigned_case(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        other, case = await scenario.case(D), await scenario.case(C)
        await scenario.decide(case, "circular")
        await scenario.do(
            scenario.unit(C), case, "reconsideration-request", text="复议。", complete=True
        )
        account, page = f"dev:{scenario.units[E]}", page_of(case)
        for_unit, council = (
            PortalClient.of_unit(suite, scenario.units[E]),
            PortalClient(suite, account, member="none"),
        )
        first = PortalClient(suite, "first", Role.REGISTRAR, Role.CASE_OFFICER)
        assert f"only_case={case['id']}" in await first.html(page)

        named = {"name": "周理事", "account": account, "only_case": case["id"]}
        pending = await first.api.request("POST", "/v1/officers", named)
        assert page not in await for_unit.html("/")
        await scenario.with_role(Role.SECRETARY).approve(pending.json())

        async def finds_it() -> bool:
            return page in await council.html("/")

        await eventually(finds_it)
        home = await for_unit.html("/")
        assert 'name="act_for" value="none"' in home
        assert other["id"] not in home + await council.html("/violation-cases")
        assert REASONS in await council.text(page)
        await council.api.act(case, "assignment", {"capacity": "reviewer", "no_conflict": True})
        assert "document_number" in await council.html(f"{page}/reconsideration")
        ruling = {"outcome": "confirmed", "text": "维持。"}
        letter = (
            f"{page}/letters/{(await council.api.act(case, 'reconsideration', ruling))['version']}"
        )
        assert "维持原决定。" in read_word(await council.download(f"/zh{letter}.docx")).lines
        assert "The case for which you were appointed" in await council.text("/")
        await scenario.do(scenario.officer(1), case, "publication", text={"zh": "维持。"})
        assert (await council.api.request("GET", path_of(case))).status_code == 404


async def test_calendar_without_deadlines_has_a_placeholder_event(suite: Suite) -> None:
    officer = PortalClient(suite, "idle", Role.BALLOT_OFFICER)
    made = await officer.submit("/agenda/calendar")
    address = made.text.partition("<code>")[2].partition("</code>")[0]
    (entry,) = Calendar.from_ical((await suite.http.get(address)).text).walk("VEVENT")
    assert entry["summary"] == "Nothing is due"

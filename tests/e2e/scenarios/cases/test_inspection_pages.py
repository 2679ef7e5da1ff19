"""The pages of inspections that ask only some members, or whose deadline has passed (Art. 19)."""

import pytest

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association, ensure_convention

pytestmark = pytest.mark.asyncio(loop_scope="module")

REQUEST = {"title": "专项检查", "text": "请自查。", "provisions": "art_8"}


async def test_named_members_do_not_see_each_other_and_can_answer_late(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite) as scenario:
        officer = PortalClient(suite, "inspector", Role.CASE_OFFICER)
        asked, other = scenario.units[:2]
        audience = {"audience": "members", "members": f"{asked}\n{other}"}
        sent = await officer.submit("/inspections/new", REQUEST | audience)
        page = sent.headers["location"].removeprefix("/en")
        member = PortalClient.of_unit(suite, asked)
        assert other in await officer.html(page)
        assert other not in await member.html(page)
        outsider = PortalClient.of_unit(suite, scenario.units[2])
        assert (await outsider.get_page(page)).status_code == 404

        await scenario.advance_days(40)

        async def is_overdue() -> bool:
            return "Overdue since" in await member.text(page)

        await eventually(is_overdue)
        assert "The deadline has passed" in await officer.text(page)
        await member.complete(f"{page}/assessments", {"text": "已自查。"})
        assert "Awaiting review" in await member.text(page)
        assert (await member.get_page(f"{page}/assessments")).status_code == 403


async def test_an_inspection_of_a_sector_names_the_sector(suite: Suite) -> None:
    await ensure_convention(suite)
    officer = PortalClient(suite, "inspector", Role.CASE_OFFICER)
    sector = (await officer.api.get("/v1/rulebook"))["sectors"][0]
    fields = {"audience": "sector", "sector": sector["key"], "due_on": "2020-01-01"}
    refused = HtmlForm(await officer.submit("/inspections/new", REQUEST | fields))
    assert refused.invalid == {"due_on"}
    sent = await officer.send(refused, {"due_on": ""})
    assert sector["name_en"] in await officer.text(sent.headers["location"].removeprefix("/en"))

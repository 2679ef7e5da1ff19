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


async def inspect(officer: PortalClient, *units: str) -> str:
    """Start an inspection of these members and return its page."""
    audience = {"audience": "members", "members": "\n".join(units)}
    sent = await officer.submit("/inspections/new", REQUEST | audience)
    return sent.headers["location"].removeprefix("/en")


async def test_only_officers_see_which_members_an_inspection_asks(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        officer = PortalClient(suite, "inspector", Role.CASE_OFFICER)
        asked, other, not_asked = scenario.units
        member, outsider = (PortalClient.of_unit(suite, unit) for unit in (asked, not_asked))

        page = await inspect(officer, asked, other)

        assert other in await officer.html(page)
        assert other not in await member.html(page)
        assert (await outsider.get_page(page)).status_code == 404


async def overdue_inspection(suite: Suite) -> tuple[PortalClient, PortalClient, str]:
    """Return the officer, a member that has missed the deadline, and the inspection's page."""
    async with association(suite, 2) as scenario:
        officer = PortalClient(suite, "inspector", Role.CASE_OFFICER)
        page = await inspect(officer, *scenario.units)
        await scenario.advance_days(40)  # past the 30 days to answer
        return officer, PortalClient.of_unit(suite, scenario.units[0]), page


async def test_the_member_and_the_officer_see_that_an_inspection_is_overdue(suite: Suite) -> None:
    officer, member, page = await overdue_inspection(suite)

    async def is_overdue() -> bool:
        return "Overdue since" in await member.text(page)

    await eventually(is_overdue)
    assert "The deadline has passed" in await officer.text(page)


async def test_a_member_can_answer_an_overdue_inspection_once(suite: Suite) -> None:
    _, member, page = await overdue_inspection(suite)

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

"""What counts as joining or leaving, and what a member that returns starts with."""

import pytest
from lxml import html

from deploy.demo.caller import if_match
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, MembershipOffice, Unit

POSITION = "副会长单位"


async def retract(office: MembershipOffice, unit: Unit) -> None:
    await office.chair(unit).request("DELETE", f"{unit.path}/withdrawal", expect=200)


async def movements_by_day(office: MembershipOffice) -> list[str]:
    movements = await office.public.list_all("/v1/register/movements?by_day=true")
    return [movement["kind"] for movement in movements]


async def former_vice_president(office: MembershipOffice) -> Unit:
    unit = await office.member()
    body = {"contact_person": None, "postal_address": None, "function": POSITION, "remark": "备注"}
    headers = if_match(await office.read(unit))
    await office.registrar.request("PUT", f"{unit.path}/extras", body, headers=headers, expect=200)
    await office.withdraw(unit)
    return unit


async def test_leaving_and_retracting_on_one_day_is_no_joining(office):
    unit = await office.member()
    await office.withdraw(unit)

    await retract(office, unit)

    assert await movements_by_day(office) == ["joined"]


async def test_leaving_and_applying_again_on_one_day_is_a_second_joining(office):
    unit = await office.member()
    await office.withdraw(unit)

    await office.member(unit)

    assert await movements_by_day(office) == ["joined", "ceased", "joined"]


async def test_a_member_that_rejoins_by_application_starts_without_its_position(office):
    unit = await former_vice_president(office)

    await office.member(unit)

    extras = (await office.read(unit))["extras"]
    assert (extras["function"], extras["remark"]) == (None, "备注")


async def test_a_member_whose_termination_is_undone_keeps_its_position(office):
    unit = await former_vice_president(office)

    await retract(office, unit)

    assert (await office.read(unit))["extras"]["function"] == POSITION


async def test_the_link_behind_a_figure_opens_the_members_that_it_counts(office):
    early, gone_before = await office.member(), await office.member()
    await office.withdraw(gone_before)
    await office.skip(DAY)
    first_day = await office.today()
    new, gone = await office.member(), await office.member()
    await office.withdraw(gone)

    opened = {}
    async with office.portal_client("secretary", Role.SECRETARY) as secretary:
        period = {"from_day": str(first_day), "to_day": str(first_day + 99 * DAY)}
        figures = html.fromstring((await secretary.get("/zh/figures", params=period)).text)
        for link in figures.xpath("//dl[@class='counts']//a"):
            listed = html.fromstring((await secretary.get(link.get("href"))).text)
            opened[link.get("aria-label")] = set(listed.xpath("//tbody//a/text()"))

    assert opened == {
        "成员数 2": {early.name, new.name},
        "新加入 2": {new.name, gone.name},
        "退出或终止 1": {gone.name},
    }


@pytest.mark.parametrize("path", ["/v1/membership-figures", "/v1/register/report"])
async def test_a_period_that_starts_after_its_end_is_refused(office, path):
    period = "from_day=2020-02-01&to_day=2020-01-31"

    answer = await office.registrar.request("GET", f"{path}?{period}", expect=422)

    assert answer.json()["code"] == "period_reversed"


async def test_the_statistics_page_says_that_its_period_starts_after_its_end(office):
    async with office.portal_client("secretary", Role.SECRETARY) as secretary:
        page = await secretary.get("/en/figures?from_day=2020-02-01&to_day=2020-01-31")

    assert "The start date is after the end date. The last 365 days" in page.text

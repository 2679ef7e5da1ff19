"""Portal pages about a unit and its mandates, as a representative sees them."""

import re
from typing import Any

import pytest

from deploy.demo.caller import path_of
from services.portal.sign_in import ACTING_FOR_COOKIE
from tests.support.membership.office import DAY, MembershipOffice, Unit
from tests.support.pages.html_form import HtmlForm

pytestmark = pytest.mark.slow

NO_LONGER_REPRESENTED = "您已不再代表此前选择的单位"
MANDATE = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "li"}, "scopes": ["all"]}


async def appoint(office: MembershipOffice, unit: Unit, expect: int = 201, **changes: Any) -> Any:
    """Give 李敏 a mandate."""
    path = f"{unit.path}/representatives"
    return await office.chair(unit).post(path, {**MANDATE, **changes}, expect=expect)


def choice(unit: Unit) -> dict[str, str]:
    """Return the form data that selects ``unit`` as the unit to act for."""
    return {"act_for": unit.member_id}


async def test_a_withdrawal_from_the_convention_is_not_called_retracted(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.withdraw(unit, await office.today() + 30 * DAY)
    async with office.portal_client(unit.chair) as chair:
        page = (await chair.get(f"/zh/members/{unit.member_id}")).text
        endings = (await chair.get("/zh/endings")).text
    assert re.search("退出[^<]*：成员资格", page)
    assert "已撤回" not in page
    assert "查看贵单位自行声明的退出" in endings


async def test_representative_of_two_units_is_asked_to_select_one(office: MembershipOffice) -> None:
    first, second = await office.member(), await office.member()
    for unit in (first, second):
        await appoint(office, unit)
    async with office.portal_client("li") as browser:
        asked = await browser.get("/zh/endings?limit=5", follow_redirects=True)
        assert "请选择您要代表哪家单位办理" in asked.text
        back = await browser.post(asked.url, data=choice(second), follow_redirects=True)
        assert (back.status_code, back.url.raw_path) == (200, b"/zh/endings?limit=5")
        away = await browser.post("/zh/mandates?to=//other.example", data=choice(first))
        assert away.headers["location"] == "/"
        await browser.post("/zh/mandates", data=choice(await office.member()))
        assert browser.cookies[ACTING_FOR_COOKIE] == first.member_id, (
            "only an own member can be chosen"
        )


async def test_representative_removed_from_one_unit_can_switch_to_the_other(
    office: MembershipOffice,
) -> None:
    first, second = await office.member(), await office.member()
    first_mandate = await appoint(office, first)
    await appoint(office, second)

    async with office.portal_client("li") as browser:
        await browser.post("/zh/mandates", data=choice(first))

        await office.chair(first).post(f"{path_of(first_mandate)}/removal")
        for path in ("/zh/", "/zh/inbox", "/zh/agenda", "/zh/endings"):
            asked = await browser.get(path, follow_redirects=True)
            assert NO_LONGER_REPRESENTED in asked.text

        switched = await browser.post(asked.url, data=choice(second), follow_redirects=True)
        assert switched.is_success


async def test_portal_forgets_the_chosen_unit_when_the_last_mandate_is_removed(
    office: MembershipOffice,
) -> None:
    first, second = await office.member(), await office.member()
    first_mandate, second_mandate = await appoint(office, first), await appoint(office, second)

    async with office.portal_client("li") as browser:
        await browser.post("/zh/mandates", data=choice(second))
        assert second.member_id in browser.cookies[ACTING_FOR_COOKIE]

        await office.chair(first).post(f"{path_of(first_mandate)}/removal")
        await office.chair(second).post(f"{path_of(second_mandate)}/removal")
        await browser.get("/zh/endings")

        assert second.member_id not in browser.cookies[ACTING_FOR_COOKIE]


async def test_first_mandate_takes_effect_without_signing_in_again(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    async with office.portal_client("li") as browser:
        await appoint(office, unit)
        assert (await browser.get("/zh/endings")).is_success
        assert browser.cookies[ACTING_FOR_COOKIE] == unit.member_id


async def test_page_shows_mandate_expiry_and_duplicate_error_explains_renewal(
    office: MembershipOffice,
) -> None:
    unit, day = await office.member(), await office.today() + 10 * DAY
    await appoint(office, unit, valid_until=f"{day}T09:00:00+08:00")
    refused = await appoint(office, unit, expect=409)
    assert re.search("edit the existing authorization|修改现有授权", refused["detail"])
    path = f"members/{unit.member_id}"
    async with office.portal_client(unit.chair) as chair:
        await chair.post("/zh/mandates", data=choice(unit))
        assert f"{day.month}月{day.day}日 09:00" in (await chair.get(f"/zh/{path}")).text
        form = HtmlForm(await chair.get(f"/zh/{path}/representatives"))
        fields = {"kind": "all", "name": "李敏", "account": "li", "valid_from": f"{day}T09:00"}
        assert (await chair.post(**form.request(fields))).status_code == 303

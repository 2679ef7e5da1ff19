"""A member's new name is valid at once, and a registrar confirms or rejects it afterwards."""

from datetime import datetime
from urllib.parse import urlencode

import pytest

from deploy.demo.caller import path_of
from shared.contracts.membership import ContactsAnnounced
from tests.support.membership.office import DAY

AUTHORITY, OTHER = "国家示例监督管理局", "新名有限公司"


async def rename(caller, unit, **changes):
    await caller.request("PATCH", unit.path, changes, headers={"If-Match": "*"}, expect=200)


async def unchecked(office):
    return await office.registrar.list_all("/v1/declared-names")


async def certificate(office, unit):
    return await office.chair(unit).post(f"{unit.path}/certificates", expect=201)


async def status_of(office, issued):
    verified = await office.public.get(f"/v1/certificates/{issued['id']}")
    assert verified["original"] == issued["original"]
    query = urlencode({k: issued[k] for k in ("legal_name_zh", "legal_name_en", "issued_at")})
    separate = await office.public.get(f"/v1/members/{issued['member_id']}/name-status?{query}")
    assert separate["status"] == verified["name_status"]
    return verified["name_status"]


async def name_of(office, unit):
    return (await office.public.get(unit.path))["legal_name_zh"]


async def test_a_certificate_says_that_a_new_name_is_unchecked_until_it_is_confirmed(office):
    unit = await office.member()
    earlier = await certificate(office, unit)
    await rename(office.chair(unit), unit, legal_name_zh=OTHER)
    later = await certificate(office, unit)
    assert [await status_of(office, one) for one in (earlier, later)] == ["confirmed", "unchecked"]
    (declared,) = await unchecked(office)
    for _ in range(2):
        await office.registrar.post(f"{path_of(declared)}/confirmation")
    assert (await status_of(office, later), await unchecked(office)) == ("confirmed", [])
    late = await office.registrar.post(f"{path_of(declared)}/rejection", expect=409)
    assert late["code"] == "name_already_checked"


async def test_a_rejected_name_is_reverted_and_its_certificates_stay_rejected(office):
    unit = await office.member()
    await rename(office.chair(unit), unit, legal_name_zh=AUTHORITY)
    forged = await certificate(office, unit)
    await office.advance(DAY)
    await rename(office.chair(unit), unit, contact_phone="010-12345678")
    (declared,) = await unchecked(office)
    await office.registrar.post(f"{path_of(declared)}/rejection")
    assert (await name_of(office, unit), await status_of(office, forged)) == (unit.name, "rejected")
    assert (await certificate(office, unit))["name_status"] == "confirmed"
    await rename(office.registrar, unit, legal_name_zh=AUTHORITY)
    assert (await certificate(office, unit))["name_status"] == "confirmed"
    assert (await status_of(office, forged), await unchecked(office)) == ("rejected", [])


@pytest.mark.parametrize("order", [1, -1])
async def test_rejecting_two_names_in_any_order_restores_the_confirmed_one(office, order):
    unit = await office.member()
    for name in (AUTHORITY, OTHER):
        await rename(office.chair(unit), unit, legal_name_zh=name)
    for declared in (await unchecked(office))[::order]:
        await office.registrar.post(f"{path_of(declared)}/rejection")
    assert await name_of(office, unit) == unit.name


async def test_confirming_the_english_name_does_not_confirm_the_chinese_one(office):
    unit = await office.member()
    await rename(office.chair(unit), unit, legal_name_zh=AUTHORITY)
    await rename(office.chair(unit), unit, legal_name_en="New Name Ltd.")
    _, english = await unchecked(office)
    await office.registrar.post(f"{path_of(english)}/confirmation")
    assert (await certificate(office, unit))["name_status"] == "unchecked"


async def test_a_registrars_name_and_a_return_to_it_need_no_check(office):
    unit = await office.member()
    await rename(office.registrar, unit, legal_name_zh=OTHER)
    await rename(office.chair(unit), unit, legal_name_zh=unit.name)
    assert await unchecked(office) == []
    assert (await certificate(office, unit))["name_status"] == "confirmed"


async def reject_oldest(office):
    declared, *_ = await unchecked(office)
    await office.registrar.post(f"{path_of(declared)}/rejection")


async def recorded_names(office, unit):
    (member,) = (await office.public.get(f"/v1/register/names?id={unit.member_id}"))["items"]
    return [(name["legal_name_zh"], name["status"]) for name in member["names"]]


@pytest.mark.slow
async def test_a_name_first_entered_for_a_future_day_is_rejected_on_all_days(office):
    unit = await office.member()
    today = await office.today()
    for day in (today + DAY, today):
        await rename(office.chair(unit), unit, legal_name_zh=AUTHORITY, valid_from=str(day))

    await reject_oldest(office)

    assert await name_of(office, unit) == unit.name
    await office.advance(DAY)
    assert await name_of(office, unit) == unit.name


@pytest.mark.slow
async def test_a_former_member_loses_a_rejected_name_and_its_lapsed_name_stays_unpublished(office):
    unit = await office.member()
    tomorrow = await office.today() + DAY
    await rename(office.chair(unit), unit, legal_name_zh=AUTHORITY)
    await rename(office.chair(unit), unit, legal_name_zh=OTHER, valid_from=str(tomorrow))
    in_effect, lapsed = await unchecked(office)
    await office.withdraw(unit)
    await office.advance(2 * DAY)
    contacts = await office.published_events(ContactsAnnounced)
    assert await unchecked(office) == [in_effect]

    for declared in (in_effect, lapsed):
        await office.registrar.post(f"{path_of(declared)}/rejection")
        assert await name_of(office, unit) == unit.name
        assert await recorded_names(office, unit) == [(unit.name, "confirmed")]

    assert len(await office.published_events(ContactsAnnounced)) == len(contacts)


@pytest.mark.slow
async def test_a_name_backdated_over_a_later_change_needs_a_check_and_keeps_its_own_time(office):
    unit = await office.member()
    first_day = await office.today()
    await office.advance(DAY)
    await rename(office.chair(unit), unit, contact_phone="010-12345678")
    before = await office.now()

    await rename(office.chair(unit), unit, legal_name_zh=OTHER, valid_from=str(first_day))

    assert await recorded_names(office, unit) == [(unit.name, "confirmed"), (OTHER, "unchecked")]
    (member,) = (await office.public.get(f"/v1/register/names?id={unit.member_id}"))["items"]
    assert datetime.fromisoformat(member["names"][-1]["recorded_at"]) > before

"""A name that the registrars have rejected is in nothing that the public reads, and the member is told."""

import pytest

from deploy.demo.caller import Caller, path_of
from shared.contracts.membership import MemberRecordChanged
from shared.contracts.membership_names import NameRejected
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.office import DAY, MembershipOffice, Unit

REJECTED, OTHER = "中国互联网管理总局", "新名有限公司"


async def rename(office: MembershipOffice, unit: Unit, name: str, **more: object) -> None:
    (await change_particulars(office, unit, legal_name_zh=name, **more)).raise_for_status()


async def reject_oldest(office: MembershipOffice) -> None:
    declared, *_ = await office.registrar.list_all("/v1/declared-names")
    await office.registrar.post(f"{path_of(declared)}/rejection")


async def former_names(office: MembershipOffice, unit: Unit) -> list[str]:
    history = await office.public.get(f"{unit.path}/history")
    return [entry["legal_name_zh"] for entry in history["names"]]


async def finds(reader: Caller, name: str) -> bool:
    return bool(await reader.list_all(f"/v1/members?q={name}"))


@pytest.mark.parametrize("field", ["legal_name_zh", "legal_name_en"])
async def test_a_rejected_name_is_not_in_the_history(office, field):
    unit = await office.member()
    await office.skip(DAY)
    history = await office.public.get(f"{unit.path}/history")
    (await change_particulars(office, unit, **{field: REJECTED})).raise_for_status()
    await office.skip(DAY)

    await reject_oldest(office)

    assert await office.public.get(f"{unit.path}/history") == history


async def test_only_registrars_find_a_member_by_a_rejected_name(office):
    unit = await office.member()
    await rename(office, unit, REJECTED)

    await reject_oldest(office)

    assert not await finds(office.public, REJECTED)
    assert await finds(office.registrar, REJECTED)


async def test_a_rejected_name_is_not_in_the_changes_of_the_register(office):
    unit = await office.member()
    await rename(office, unit, REJECTED)
    await office.withdraw(unit)

    await reject_oldest(office)

    movements = await office.public.list_all("/v1/register/movements")
    assert {movement["legal_name_zh"] for movement in movements} == {unit.name}


async def test_a_rejected_name_that_was_replaced_on_its_first_day_disappears_too(office):
    unit = await office.member()
    await rename(office, unit, REJECTED)
    await rename(office, unit, OTHER)
    version = (await office.public.get(unit.path))["version"]

    await reject_oldest(office)

    assert await former_names(office, unit) == [unit.name, OTHER]
    assert (await office.public.get(unit.path))["version"] > version, "cached lists are outdated"


async def test_a_rejected_name_is_public_from_the_day_on_which_a_registrar_enters_it(office):
    unit = await office.member()
    await rename(office, unit, REJECTED)
    await reject_oldest(office)
    await office.skip(DAY)

    change = {"legal_name_zh": REJECTED}
    await office.registrar.request(
        "PATCH", unit.path, change, headers={"If-Match": "*"}, expect=200
    )

    assert await former_names(office, unit) == [unit.name, REJECTED]
    assert await finds(office.public, REJECTED)


@pytest.mark.parametrize("names", [[REJECTED], [REJECTED, OTHER]], ids=["in use", "replaced"])
async def test_the_member_is_told_once_which_name_was_rejected(office, names):
    unit = await office.member()
    for name in names:
        await rename(office, unit, name)

    await reject_oldest(office)

    notices = await office.published_events(MemberRecordChanged)
    assert [notice.data.get("rejected_name") for notice in notices] == [REJECTED]


@pytest.mark.parametrize(("days_ahead", "to_check"), [(0, [REJECTED, OTHER]), (5, [OTHER])])
async def test_a_replaced_name_needs_a_check_only_if_it_was_in_effect(office, days_ahead, to_check):
    unit = await office.member()
    day = (await office.today() + days_ahead * DAY).isoformat()
    await rename(office, unit, REJECTED, valid_from=day)

    await rename(office, unit, OTHER, valid_from=day)

    listed = await office.registrar.list_all("/v1/declared-names")
    assert [declared["legal_name_zh"] for declared in listed] == to_check


async def test_the_other_services_are_told_once_of_a_rejection(office):
    await rename(office, await office.member(), REJECTED)

    await reject_oldest(office)
    at_once = await office.published_events(NameRejected)
    await office.run_timer("publish_rejections")

    assert [event.data["legal_name_zh"] for event in at_once] == [REJECTED]
    assert await office.published_events(NameRejected) == at_once


async def test_a_rejection_without_an_event_is_published_by_the_timer(office):
    await rename(office, await office.member(), REJECTED)
    async with office.database.begin() as tx:
        await tx.run("UPDATE declared_names SET status = 'rejected'")

    await office.run_timer("publish_rejections")

    assert len(await office.published_events(NameRejected)) == 1

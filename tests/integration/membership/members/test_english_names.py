"""An English name that equals the Chinese one means none, and a new English name alone is no renaming."""

from datetime import date

import pytest

from deploy.demo.caller import path_of
from shared.contracts.membership import (
    MemberChangeDeclared,
    MemberParticularsChanged,
    MemberRecordChanged,
)
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.member_lists import import_results, to_csv
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, particulars_of

OLD, NEW = "大理苍山数据有限公司", "大理苍山大数据股份有限公司"


async def member_without_english_name(office: MembershipOffice) -> Unit:
    unit = office.unit(OLD)
    unit = await office.member(unit, particulars=particulars_of(unit, legal_name_en=OLD))
    await office.skip(DAY)
    return unit


async def member_with_stale_copy(office: MembershipOffice) -> Unit:
    """Return a renamed member whose former name is stored as its English name."""
    unit = await member_without_english_name(office)
    await import_names(office, unit, legal_name_zh=NEW)
    await office.execute("UPDATE particulars SET legal_name_en = :old", old=OLD)
    return unit


async def import_names(office: MembershipOffice, unit: Unit, **listed: str) -> list[Json]:
    file = to_csv([{"identifier": unit.identifier, **listed}])
    return await import_results(office, await office.import_file(file, has_changes=True))


async def change(office: MembershipOffice, unit: Unit, **changes: object) -> None:
    (await change_particulars(office, unit, **changes)).raise_for_status()


async def names(office: MembershipOffice, unit: Unit) -> tuple[str, str]:
    shown = await office.public.get(unit.path)
    return shown["legal_name_zh"], shown["legal_name_en"]


async def renamings(office: MembershipOffice) -> list[list[tuple[str, str]]]:
    """Return the new names that the bulletins list, and those that the annual report lists."""
    today = await advance_to_next_month(office)
    editions = await office.public.list_all("/v1/bulletins")
    in_bulletins = [
        movement
        for edition in editions
        for movement in (await bulletin_edition(office, edition["number"]))["movements"]
    ]
    in_report = await office.registrar.list_all(
        f"/v1/register/report?from_day={date(2000, 1, 1)}&to_day={today}"
    )
    return [
        [(row["legal_name_zh"], row["legal_name_en"]) for row in rows if row["kind"] == "renamed"]
        for rows in (in_bulletins, in_report)
    ]


@pytest.mark.parametrize("listed", [{}, {"legal_name_en": OLD}, {"legal_name_en": ""}])
async def test_a_renaming_by_import_changes_only_the_chinese_name(office, listed):
    unit = await member_without_english_name(office)

    (row,) = await import_names(office, unit, legal_name_zh=NEW, **listed)

    assert row["changes"] == [{"column": "legal_name_zh", "old": OLD, "new": NEW}]
    assert await names(office, unit) == (NEW, NEW)


async def test_a_later_list_that_repeats_the_old_copy_changes_nothing(office):
    unit = await member_without_english_name(office)
    await import_names(office, unit, legal_name_zh=NEW, legal_name_en=NEW)

    assert await import_names(office, unit, legal_name_zh=NEW, legal_name_en=OLD) == []


async def test_the_copy_follows_a_renaming_by_request_and_its_rejection(office):
    unit = await member_without_english_name(office)

    await change(office, unit, legal_name_zh=NEW)
    assert await names(office, unit) == (NEW, NEW)

    (declared,) = await office.registrar.list_all("/v1/declared-names")
    await office.registrar.post(f"/v1/declared-names/{declared['id']}/rejection")
    assert await names(office, unit) == (OLD, OLD)


async def test_an_english_name_survives_a_renaming_that_was_scheduled_before(office):
    unit = await member_without_english_name(office)
    tomorrow = str(await office.today() + DAY)
    await change(office, unit, legal_name_zh=NEW, legal_name_en=NEW, valid_from=tomorrow)

    await change(office, unit, legal_name_en="Cangshan Ltd.")
    await office.skip(DAY)

    assert await names(office, unit) == (NEW, "Cangshan Ltd.")


@pytest.mark.parametrize("has_left", [False, True])
async def test_a_stale_copy_is_repaired_once_by_a_register_change_without_a_notice(
    office, has_left
):
    unit = await member_with_stale_copy(office)
    if has_left:
        await office.withdraw(unit)
    await office.skip(DAY)
    kinds = MemberParticularsChanged, MemberRecordChanged, MemberChangeDeclared
    earlier = len(await office.published_events(*kinds))

    await office.run_timer("repair_english_names")
    await office.run_timer("repair_english_names")

    (event,) = (await office.published_events(*kinds))[earlier:]
    assert (event.type, event.data["legal_name_en"]) == (MemberParticularsChanged.type, NEW)
    assert await names(office, unit) == (NEW, NEW)


async def test_the_repair_is_no_renaming_and_the_stale_copy_is_not_published(office):
    unit = await member_with_stale_copy(office)
    await office.skip(DAY)

    await office.run_timer("repair_english_names")

    history = await office.public.get(f"{unit.path}/history")
    assert [entry["legal_name_en"] for entry in history["names"]] == [OLD, NEW]
    assert await renamings(office) == [[(NEW, NEW)], [(NEW, NEW)]]


async def test_the_repair_leaves_an_issued_certificate_as_it_is(office):
    unit = await member_with_stale_copy(office)
    issued = await office.registrar.post(f"{unit.path}/certificates", expect=201)
    assert issued["legal_name_en"] == OLD
    await office.skip(DAY)

    await office.run_timer("repair_english_names")

    assert await office.registrar.get(path_of(issued)) == issued
    later = await office.registrar.post(f"{unit.path}/certificates", expect=201)
    assert later["legal_name_en"] == NEW


async def test_a_copy_that_outlasted_two_renamings_is_not_published(office):
    newest = "云南苍山数据集团有限公司"
    unit = await member_with_stale_copy(office)
    await office.skip(DAY)
    await import_names(office, unit, legal_name_zh=newest)
    await office.execute("UPDATE particulars SET legal_name_en = :old", old=OLD)

    assert await renamings(office) == [[(NEW, NEW), (newest, newest)]] * 2
    report = await office.registrar.list_all(
        f"/v1/register/report?from_day={date(2000, 1, 1)}&to_day={await office.today()}&kind=renamed"
    )
    assert [row["former_name_en"] for row in report] == [OLD, NEW]


async def test_a_new_english_name_alone_is_no_renaming(office):
    unit = await member_without_english_name(office)

    await change(office, unit, legal_name_en="Cangshan Ltd.")
    await office.skip(DAY)
    await change(office, unit, legal_name_en="Cangshan Data Ltd.")

    assert await renamings(office) == [[], []]
    async with office.portal_client("visitor") as visitor:
        page = (await visitor.get(f"/zh/members/{unit.member_id}")).text
    assert (page.count("变更英文名称"), page.count("变更名称")) == (2, 0)

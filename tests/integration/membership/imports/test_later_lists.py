"""Imports after the first: the yearly bulk update, and the member list of another association."""

from datetime import date

import pytest
import pytest_asyncio

from deploy.demo.caller import if_match
from shared.contracts.membership import ListJoined, RowsSkipped
from shared.kernel.actor import Role
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition
from tests.support.membership.member_lists import (
    create_three_members,
    export_members,
    import_results,
    member_list_csv,
    problems_by_line,
    to_csv,
)
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit

NEWER = "the register may have a newer one"
FORMER_IDENTIFIER = "identifier: the unit had this identifier before a correction"
OTHER_IDENTIFIER = "identifier: a list cannot change this: correct the entry of the member"


async def update_as_unit(office: MembershipOffice, unit: Unit, **change: str) -> None:
    headers = if_match(await office.read(unit))
    await office.chair(unit).request("PATCH", unit.path, change, headers=headers, expect=200)


@pytest.mark.slow
async def test_bulk_update_skips_and_reports_units_that_changed_or_left(
    office: MembershipOffice,
) -> None:
    changed, gone, _ = await create_three_members(office)
    more_than_one_batch = [office.unit() for _ in range(30)]
    await office.import_file(member_list_csv(*more_than_one_batch))
    rows = [row | {"group": "示例集团"} for row in await export_members(office)]
    await update_as_unit(office, changed, contact_email="today@unit.example")
    await office.withdraw(gone)

    job = await office.import_file(to_csv(rows), has_changes=True)

    assert (job["status"], job["rows_written"], job["rows_refused"]) == ("done", 31, 2)
    problems_by_member = {
        report_row["member_id"]: report_row["problems"]
        for report_row in await import_results(office, job)
        if report_row["problems"]
    }
    assert problems_by_member == {
        changed.member_id: ["changed since the list was made"],
        gone.member_id: ["not_member"],
    }
    assert [row["id"] for row in await export_members(office) if not row["group"]] == [
        changed.member_id
    ]
    (event,) = await office.published_events(RowsSkipped)
    assert event.data == {"import_id": job["id"], "skipped_count": 2}


async def test_registrars_are_notified_when_an_address_set_by_the_unit_is_not_replaced(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await update_as_unit(office, unit, contact_email="own@unit.example")
    file = to_csv([{"identifier": unit.identifier, "contact_email": "listed@unit.example"}])
    await office.import_file(file, has_changes=True, dry_run=True)
    assert await office.published_events(RowsSkipped) == []
    job = await office.import_file(file, has_changes=True)
    assert (job["status"], job["rows_refused"]) == ("done", 1)
    (event,) = await office.published_events(RowsSkipped)
    assert event.data == {"import_id": job["id"], "skipped_count": 1}


@pytest.mark.slow
async def test_former_member_is_reported_even_if_its_row_changes_nothing(
    office: MembershipOffice,
) -> None:
    await create_three_members(office)
    gone = await office.member()
    rows = await export_members(office)
    await office.withdraw(gone)
    (row,) = await import_results(office, await office.import_file(to_csv(rows), has_changes=True))
    assert (row["member_id"], row["problems"]) == (gone.member_id, ["not_member"])


async def test_value_set_by_a_unit_is_replaced_only_after_the_registrar_saw_the_conflict(
    office: MembershipOffice,
) -> None:
    unit = await office.member()

    def names(name: str) -> bytes:
        return to_csv([{"identifier": unit.identifier, "legal_name_zh": name}])

    await update_as_unit(office, unit, legal_name_zh="甲公司")
    first = await office.import_file(names("丙公司"), has_changes=True)
    (row,) = await import_results(office, first)
    assert row["problems"] == [f"legal_name_zh: {NEWER}"]
    assert row["changes"] == [{"column": "legal_name_zh", "old": "甲公司", "new": "丙公司"}]

    # The unit changes its name again, so having seen the first conflict is not enough.
    await update_as_unit(office, unit, legal_name_zh="乙公司")
    second = await office.import_file(
        names("丙公司"), has_changes=True, query=f"&seen={first['id']}"
    )
    assert (second["rows_refused"], (await office.read(unit))["legal_name_zh"]) == (1, "乙公司")

    # The registrar has now seen the current conflict.
    await office.import_file(names("丙公司"), has_changes=True, query=f"&seen={second['id']}")
    assert (await office.read(unit))["legal_name_zh"] == "丙公司"

    # The registrar set the current value, so there is no conflict.
    await office.import_file(names("丁公司"), has_changes=True)
    assert (await office.read(unit))["legal_name_zh"] == "丁公司"


async def correct_identifier(office: MembershipOffice, unit: Unit) -> None:
    """Give the member another identifier. ``unit`` still has the former one."""
    body = {"identifier": office.unit().identifier, "evidence": "抄错了"}
    headers = if_match(await office.read(unit))
    await office.registrar.request(
        "POST", f"{unit.path}/correction", body, headers=headers, expect=200
    )
    await office.app.as_("second", Role.REGISTRAR).post(
        f"{unit.path}/correction-confirmation", headers=if_match(await office.read(unit))
    )


async def outcome_of_update(
    office: MembershipOffice, unit: Unit, uploaded_row: Json
) -> tuple[str, list[str]]:
    """Import one row, which the report must match to ``unit``. Return the job's status and the row's problems."""
    job = await office.import_file(to_csv([uploaded_row]), has_changes=True)
    (row,) = await import_results(office, job)
    assert row["member_id"] == unit.member_id
    return job["status"], row["problems"]


async def test_bulk_update_skips_a_members_former_identifier_but_refuses_an_unknown_one(
    office: MembershipOffice,
) -> None:
    """A former identifier only makes the row outdated. Any other identifier is a mistake in the list."""
    unit = await office.member()
    (exported,) = await export_members(office)
    await correct_identifier(office, unit)
    handwritten = {"identifier": unit.identifier, "legal_name_zh": unit.name}
    unknown = handwritten | {"identifier": office.unit().identifier}

    assert await outcome_of_update(office, unit, exported) == ("done", [FORMER_IDENTIFIER])
    assert await outcome_of_update(office, unit, handwritten) == ("done", [FORMER_IDENTIFIER])
    assert await outcome_of_update(office, unit, unknown) == ("refused", [OTHER_IDENTIFIER])


@pytest_asyncio.fixture(loop_scope="session")
async def today(office: MembershipOffice) -> date:
    """The first day of a month. The register has two members from 2014, and bulletin 1 is published."""
    await office.import_file(member_list_csv(office.unit(), office.unit()))
    return await advance_to_next_month(office)


async def import_30_with_joins_today(office: MembershipOffice) -> Json:
    """Import the list of another association, which dates every accession 2016-05-04."""
    file = member_list_csv(*(office.unit() for _ in range(30)), acceded_on="2016-05-04")
    return await office.import_file(file, query="&joins_today=true")


async def test_import_with_joins_today_counts_its_members_from_today(
    office: MembershipOffice, today: date
) -> None:
    yesterday = f"/v1/register?as_of={today - DAY}"
    digest = (await office.public.get(yesterday))["members_digest"]

    job = await import_30_with_joins_today(office)

    assert not any((await problems_by_line(office, job)).values())
    assert (await office.public.get(yesterday))["members_digest"] == digest
    figures = await office.app.as_("authority", Role.AUTHORITY).get(
        f"/v1/membership-figures?from_day={today}&to_day={today}"
    )
    counts = {figure["name"]: figure["count"] for figure in figures["figures"]}
    assert counts["members_joined"] == 30


@pytest.mark.slow
async def test_import_with_joins_today_publishes_one_event_for_all_joins(
    office: MembershipOffice, today: date
) -> None:
    await import_30_with_joins_today(office)

    (event,) = await office.published_events(ListJoined)
    assert (event.data["joined_count"], event.data["joined_on"]) == (30, f"{today}")


@pytest.mark.slow
async def test_import_with_joins_today_stores_the_listed_date_only_as_an_extra_field(
    office: MembershipOffice, today: date
) -> None:
    job = await import_30_with_joins_today(office)

    row, *_ = await import_results(office, job)
    newcomer = await office.registrar.get(f"/v1/members/{row['member_id']}")
    assert newcomer["member_since"] == f"{today}"
    assert newcomer["extras"]["others"] == [{"column": "原入会日期", "text": "2016-05-04"}]


@pytest.mark.slow
async def test_import_with_joins_today_appears_only_in_the_next_bulletin(
    office: MembershipOffice, today: date
) -> None:
    published = await bulletin_edition(office, 1)

    await import_30_with_joins_today(office)
    await advance_to_next_month(office)

    assert [m["on"] for m in (await bulletin_edition(office, 2))["movements"]] == [f"{today}"] * 30
    assert await bulletin_edition(office, 1) == published


@pytest.mark.slow
async def test_the_first_bulletin_counts_the_first_list_as_members_but_not_as_joins(
    office: MembershipOffice,
) -> None:
    await office.import_file(member_list_csv(office.unit(), office.unit()))

    await advance_to_next_month(office)

    published = await bulletin_edition(office, 1)
    assert (published["members_count"], published["joined_count"]) == (2, 0)


@pytest.mark.slow
async def test_members_of_a_second_import_appear_in_one_bulletin_with_their_join_date(
    office: MembershipOffice,
) -> None:
    await office.import_file(member_list_csv(office.unit()))
    await office.import_file(member_list_csv(late := office.unit(), acceded_on="2016-05-04"))
    await advance_to_next_month(office)
    await advance_to_next_month(office)
    (movement,) = (await bulletin_edition(office, 1))["movements"]
    assert (movement["legal_name_zh"], movement["on"]) == (late.name, "2016-05-04")
    assert (await bulletin_edition(office, 2))["movements"] == []
    assert await office.published_events(ListJoined) == []

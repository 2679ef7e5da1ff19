"""Bulk updates of members by importing an edited copy of the exported member list."""

import io

import pytest
from openpyxl import Workbook

from deploy.demo.caller import if_match
from shared.contracts.membership import MemberRecordChanged
from shared.lists.files.formats import XLSX
from tests.support.data import read_data_file
from tests.support.membership.member_lists import (
    create_three_members,
    export_members,
    import_results,
    problems_by_line,
    to_csv,
)
from tests.support.membership.office import Json, MembershipOffice, Unit


async def assert_an_unedited_export_changes_nothing(
    office: MembershipOffice, rows: list[Json]
) -> None:
    job = await office.import_file(to_csv(rows), has_changes=True)

    assert job["status"] == "done"
    assert job["rows_accepted"] == 3
    assert await import_results(office, job) == []


async def assert_a_dry_run_only_previews_the_changes(
    office: MembershipOffice, rows: list[Json], first: Unit, second: Unit
) -> None:
    job = await office.import_file(to_csv(rows), has_changes=True, dry_run=True)

    assert job["status"] == "checked"
    assert "unreachable" in job["left_out"]
    email_row, name_row = await import_results(office, job)
    assert email_row["changes"] == [
        {"column": "contact_email", "old": "liaison@unit.example", "new": "new@unit.example"}
    ]
    assert name_row["member_id"] == second.member_id
    assert name_row["changes"][0]["old"] == second.name
    assert (await office.read(first))["contact"]["contact_email"] == "liaison@unit.example"


async def assert_the_update_applies_and_publishes_the_changes(
    office: MembershipOffice, rows: list[Json], first: Unit, second: Unit
) -> None:
    job = await office.import_file(to_csv(rows), has_changes=True)

    assert job["status"] == "done"
    assert (await office.read(first))["contact"]["contact_email"] == "new@unit.example"
    assert (await office.read(second))["legal_name_zh"] == "新名有限公司"
    events = await office.published_events(MemberRecordChanged)
    assert [(event.data["member_id"], event.data["changes"]) for event in events] == [
        (first.member_id, ["contact"]),
        (second.member_id, ["names"]),
    ]


@pytest.mark.slow
async def test_bulk_update_changes_only_the_edited_members(office: MembershipOffice) -> None:
    first, second, third = await create_three_members(office)
    rows = await export_members(office)
    await assert_an_unedited_export_changes_nothing(office, rows)

    version_before = (await office.read(third))["version"]
    rows[0]["contact_email"], rows[1]["legal_name_zh"] = "new@unit.example", "新名有限公司"

    await assert_a_dry_run_only_previews_the_changes(office, rows, first, second)
    await assert_the_update_applies_and_publishes_the_changes(office, rows, first, second)
    assert (await office.read(third))["version"] == version_before


async def test_invalid_rows_reject_the_whole_bulk_update_and_every_problem_is_reported(
    office: MembershipOffice,
) -> None:
    """An invalid address and a duplicate row reject the update. A former member alone would only be skipped."""
    _, second, _ = await create_three_members(office)
    rows = await export_members(office)
    rows[0]["contact_email"] = "nobody"
    rows[1]["group"] = "示例集团"
    rows.append({**rows[2]})
    await office.withdraw(second)

    job = await office.import_file(to_csv(rows), has_changes=True)

    assert job["status"] == "refused"
    assert job["rows_refused"] == 3
    assert [row["problems"] for row in await import_results(office, job)] == [
        ["contact_email: not an address"],
        ["not_member"],
        ["id: this unit is twice in the file"],
    ]
    assert await office.published_events(MemberRecordChanged) == []


@pytest.mark.slow
async def test_bulk_update_does_not_overwrite_changes_made_since_the_export(
    office: MembershipOffice,
) -> None:
    """The file still has the unit's old address. Only the registrar can know which address is right."""
    first, second, _ = await create_three_members(office)
    rows = await export_members(office)
    headers = if_match(await office.read(first))
    change = {"contact_email": "today@unit.example"}
    await office.chair(first).request("PATCH", first.path, change, headers=headers, expect=200)
    rows[1]["legal_name_zh"] = "新名有限公司"

    job = await office.import_file(to_csv(rows), has_changes=True)

    (row,) = [row for row in await import_results(office, job) if row["problems"]]
    assert job["status"] == "done"
    assert row["member_id"] == first.member_id
    assert row["problems"] == ["changed since the list was made"]
    assert (await office.read(first))["contact"]["contact_email"] == "today@unit.example"
    assert (await office.read(second))["legal_name_zh"] == "新名有限公司"


async def test_a_workbook_can_name_members_by_their_identifier(office: MembershipOffice) -> None:
    first, *_ = await create_three_members(office)
    book = Workbook()
    sheet = book.active
    assert sheet is not None
    sheet.append(["identifier", "sectors", "备注"])
    sheet.append([f" {first.identifier.lower()}", "product_maker; access_service", "x"])
    file = io.BytesIO()
    book.save(file)
    job = await office.import_file(file.getvalue(), has_changes=True, media_type=XLSX)
    assert (job["status"], job["left_out"]) == ("done", ["备注"])
    assert (await office.read(first))["sectors"] == ["access_service", "product_maker"]
    no_key = b"legal_name_en\nUnit Ltd.\n"
    (row,) = await import_results(office, await office.import_file(no_key, has_changes=True))
    assert row["problems"] == ["identifier: missing column"]


@pytest.mark.slow
@pytest.mark.slow
async def test_reimporting_an_unedited_export_changes_nothing(office: MembershipOffice) -> None:
    """Round-trip 1,200 units as Excel and as CSV. No identifier is converted to a number."""
    file = read_data_file("roll.csv")
    assert (await office.import_file(file))["status"] == "done"
    for kind in (XLSX, "text/csv"):
        answer = await office.registrar.request(
            "GET", "/v1/members", headers={"Accept": kind}, expect=200
        )
        job = await office.import_file(answer.content, has_changes=True)
        assert (job["status"], job["rows_accepted"]) == ("done", 1200)
        assert await import_results(office, job) == []


@pytest.mark.slow
async def test_the_same_value_in_another_spelling_is_no_change(office: MembershipOffice) -> None:
    await create_three_members(office)
    rows = await export_members(office)
    rows[0]["contact_email"] = rows[0]["contact_email"].replace("@", "＠")
    job = await office.import_file(to_csv(rows), has_changes=True)
    assert (job["status"], await import_results(office, job)) == ("done", [])


@pytest.mark.slow
async def test_export_of_another_association_can_be_imported(office: MembershipOffice) -> None:
    """The members are created as new. A row of a former member is rejected, not silently imported."""
    unit, former = office.unit(), office.unit()
    rows = [
        "legal_name_zh,legal_name_en,identifier,member_since,ceased_on,sectors,id,legal_representative,contact_email",
        f"{unit.name},A,{unit.identifier},2014-08-21,,product_maker,mem_1,张磊,a@unit.example",
        f"{former.name},A,{former.identifier},2014-08-21,2020-01-01,product_maker,mem_2,张磊,a@unit.example",
    ]
    job = await office.import_file("\n".join(rows).encode())
    assert await problems_by_line(office, job) == {
        2: [],
        3: ["ceased_on: this unit has left: remove the row"],
    }
    job = await office.import_file("\n".join(rows[:2]).encode())
    assert (job["status"], job["left_out"]) == ("done", ["id"])

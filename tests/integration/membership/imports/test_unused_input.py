"""Unused input is reported or rejected, never silently ignored."""

from urllib.parse import urlencode

import pytest

from tests.support.membership.member_lists import (
    export_members,
    import_results,
    member_list_csv,
    problems_by_line,
    to_csv,
)
from tests.support.membership.office import MembershipOffice

CORRECT = "a list cannot change this: correct the entry of the member"


async def test_bulk_update_rejects_changes_to_identifier_and_membership_dates_and_says_what_to_do(
    office: MembershipOffice,
) -> None:
    await office.import_file(member_list_csv(*(office.unit() for _ in range(4))))
    rows = await export_members(office)
    rows[0]["identifier"] = office.unit().identifier
    rows[1]["member_since"], rows[2]["ceased_on"] = "2014-08-22", f"{await office.today()}"
    rows[3]["ceased_on"] = "年底"

    job = await office.import_file(to_csv(rows), has_changes=True)

    assert job["status"] == "refused"
    assert job["rows_refused"] == 4
    assert await problems_by_line(office, job) == {
        2: [f"identifier: {CORRECT}"],
        3: [f"acceded_on: {CORRECT}"],
        4: ["the list says that this member has left: record its termination"],
        5: ["ceased_on: a list cannot change this: record the ending of the member"],
    }

    # The reason names the column as the file does. In Chinese, it points to the action "correct the entry".
    (reason,) = (await import_results(office, job))[1]["reasons"]
    assert reason["column"] == "member_since"
    assert "更正登记信息" in reason["zh"]


@pytest.mark.parametrize("day", ["2014/3/9", "3/9/2014", "09.03.14"])
@pytest.mark.slow
async def test_date_reformatted_by_a_spreadsheet_is_not_a_change(
    office: MembershipOffice, day: str
) -> None:
    await office.import_file(member_list_csv(office.unit(), acceded_on="2014-03-09"))
    (row,) = await export_members(office)
    job = await office.import_file(to_csv([{**row, "member_since": day}]), has_changes=True)
    assert job["status"] == "done"


@pytest.mark.slow
async def test_total_and_note_rows_are_skipped_and_reported_with_their_text(
    office: MembershipOffice,
) -> None:
    header, row = member_list_csv(office.unit()).decode().splitlines()
    lines = [
        f"序号,{header}",
        f"1,{row}",
        "2,,,,,,,",
        "合计,1",
        ",注：截至12月。",
        "制表人：李敏,,,,,审核人：王芳",
    ]

    job = await office.import_file("\n".join(lines).encode(), dry_run=True)

    assert job["status"] == "checked"
    assert job["rows_accepted"] == 1
    assert job["left_out"] == [
        "序号",
        "3: 2",
        "4: 合计 1",
        "5: 注：截至12月。",
        "6: 制表人：李敏 审核人：王芳",
    ]


@pytest.mark.slow
async def test_row_that_might_be_a_unit_is_not_skipped_as_a_note(office: MembershipOffice) -> None:
    header, row = member_list_csv(office.unit()).decode().splitlines()
    lines = [header, row, "注册会计师协会,,,,,,", f"注：,,{office.unit().identifier},,,,"]
    job = await office.import_file("\n".join(lines).encode())
    assert (job["rows_refused"], job["left_out"]) == (2, [])


@pytest.mark.slow
async def test_route_without_a_body_rejects_or_reports_unexpected_fields(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    path = f"{unit.path}/certificates"
    problem = await office.chair(unit).post(path, {"as_of": "2020-01-01"}, expect=422)
    assert [(e["pointer"], e["code"]) for e in problem["errors"]] == [("/as_of", "extra_forbidden")]
    made = await office.chair(unit).request("POST", path, {"note": "投标", "用途": 1}, expect=201)
    assert made.headers["Gongyue-Ignored"] == "note, %E7%94%A8%E9%80%94"
    assert "Gongyue-Ignored" not in (await office.chair(unit).request("POST", path, {})).headers


@pytest.mark.slow
async def test_identifier_search_ignores_pasted_separators_and_invisible_characters(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    await office.import_file(member_list_csv(unit))
    copied = f"\u2066{unit.identifier[:4]}\u2212{unit.identifier[4:8]}\t\u200e{unit.identifier[8:]}"
    found = await office.public.get(f"/v1/members?{urlencode({'q': copied})}")
    assert [one["identifier"] for one in found["items"]] == [unit.identifier]

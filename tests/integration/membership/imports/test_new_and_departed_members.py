"""A list of changes that also has new members, or marks current ones as having left."""

import pytest

from deploy.demo.caller import if_match
from tests.support.membership.member_lists import export_members, import_results, to_csv
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit

LISTED_AS_LEFT = "the list says that this member has left: record its termination"


def row_of(unit: Unit, status: str = "正常") -> dict[str, str]:
    return {"单位名称": unit.name, "信用代码": unit.identifier, "状态": status}


async def upload(office: MembershipOffice, *rows: dict[str, str], query="", **options) -> Json:
    options = {"has_changes": True} | options
    return await office.import_file(
        to_csv(list(rows)), query=f"&with_extras=true&ask=true{query}", **options
    )


async def go_on(office: MembershipOffice, job: Json, step: str, **body: object) -> Json:
    started = await office.registrar.post(f"/v1/imports/{job['id']}/{step}", body, expect=202)
    await office.run_timer("run_imports")
    return await office.registrar.get(f"/v1/imports/{started['id']}")


async def save_known_rows(office: MembershipOffice, *rows: dict[str, str]) -> Json:
    return await upload(office, *rows, query="&answer=invalid=leave_out")


async def tasks(office: MembershipOffice) -> list[str]:
    agenda = await office.registrar.get("/v1/membership-agenda?mine=true&overdue=true")
    return [due["title_zh"] for due in agenda["items"] if due["rule"] == "listed_departure"]


async def test_unknown_rows_are_imported_from_the_stored_file_with_the_usual_questions(office):
    known, new = await office.member(), office.unit()
    changes = await save_known_rows(office, row_of(known), row_of(new))
    assert (changes["status"], changes["rows_unknown"]) == ("done", 1)

    asked = await go_on(office, changes, "unknown-rows")
    done = await go_on(office, asked, "continuation", answers=["no_date=include"], dry_run=False)

    assert [(doubt["kind"], doubt["name"]) for doubt in asked["warnings"]] == [
        ("no_date", new.name)
    ]
    assert (done["status"], done["rows_total"], done["rows_written"]) == ("done", 1, 1)
    members = await office.public.list_all("/v1/members")
    assert {member["identifier"] for member in members} == {known.identifier, new.identifier}
    gone = await office.registrar.post(f"/v1/imports/{changes['id']}/unknown-rows", {}, expect=409)
    assert gone["code"] == "import_file_gone"


async def test_saved_changes_cannot_be_continued_although_their_file_is_stored(office):
    changes = await save_known_rows(office, row_of(await office.member()), row_of(office.unit()))

    await office.registrar.post(f"/v1/imports/{changes['id']}/continuation", {}, expect=409)

    assert (changes["can_continue"], changes["can_import_unknown_rows"]) == (False, True)


async def test_a_members_name_with_another_code_is_no_unknown_row(office):
    known = await office.member()

    job = await upload(office, row_of(office.unit(known.name)))

    refused = await office.registrar.post(f"/v1/imports/{job['id']}/unknown-rows", {}, expect=409)
    assert (job["rows_unknown"], refused["code"]) == (0, "no_unknown_rows")


async def test_saving_the_changes_leaves_a_check_of_the_same_file_as_new_members(office):
    rows = row_of(await office.member()), row_of(office.unit())
    check = await upload(office, *rows, has_changes=False, dry_run=True)

    await save_known_rows(office, *rows)

    assert (await office.registrar.get(f"/v1/imports/{check['id']}"))["can_continue"]


@pytest.mark.parametrize("answer", ["", "&answer=has_left=include", "&answer=has_left=leave_out"])
async def test_a_member_marked_as_having_left_is_not_updated_and_becomes_a_task(office, answer):
    gone, other = await office.member(), await office.member()

    job = await upload(office, row_of(gone, "已退会"), row_of(other), query=answer)

    skipped, updated = await import_results(office, job)
    assert (skipped["problems"], skipped["changes"]) == ([LISTED_AS_LEFT], [])
    assert (job["status"], job["rows_listed_as_left"], updated["problems"]) == ("done", 1, [])
    assert await tasks(office) == [gone.name]
    assert (await office.chair(gone).get(gone.path))["details"]["listed_as_left_at"] is None


async def test_an_exit_date_marks_a_member_as_having_left(office):
    gone = await office.member()
    (row,) = await export_members(office)

    await office.import_file(to_csv([row | {"ceased_on": "2026-01-31"}]), has_changes=True)

    assert await tasks(office) == [gone.name]


async def test_a_check_creates_no_task(office):
    job = await upload(office, row_of(await office.member(), "已退会"), dry_run=True)

    assert (job["rows_listed_as_left"], await tasks(office)) == (1, [])


async def test_the_task_ends_when_the_withdrawal_is_recorded_and_does_not_return(office):
    gone = await office.member()
    await upload(office, row_of(gone, "已退会"))
    assert await tasks(office)

    await office.cease(gone, "written-withdrawal")
    await office.skip(DAY)
    await upload(office, row_of(gone, "已退会"))

    assert await tasks(office) == []


async def test_the_task_stays_while_an_expulsion_is_pending_and_after_it_is_lifted(office):
    gone = await office.member()
    decided = await office.cancel(gone, effective_at=await office.now() + 2 * DAY)

    await upload(office, row_of(gone, "已退会"))
    assert await tasks(office) == [gone.name]

    await office.deliver(office.cases, office.annulment_of(decided, "never_ceased"))
    assert await tasks(office) == [gone.name]


async def test_the_task_ends_when_an_earlier_expulsion_takes_effect(office):
    gone = await office.member()
    await office.cancel(gone, effective_at=await office.now() + 2 * DAY)
    await office.skip(DAY)
    await upload(office, row_of(gone, "已退会"))

    await office.skip(2 * DAY)

    assert (await office.read(gone))["details"]["listed_as_left_at"] is None


async def test_the_task_ends_when_a_registrar_dismisses_it(office):
    unit = await office.member()
    await upload(office, row_of(unit, "已退会"))
    path = f"{unit.path}/departure-dismissal"

    shown = await office.registrar.post(path, headers=if_match(await office.read(unit)))

    assert (shown["status"], await tasks(office)) == ("member", [])
    again = await office.registrar.post(path, headers=if_match(shown), expect=409)
    assert again["code"] == "not_listed_as_left"


async def test_an_old_note_in_the_downloaded_register_marks_nobody(office):
    unit = await office.member()
    await office.execute(
        "INSERT INTO extras (member_id, name, text, by_unit) VALUES (:id, '状态', '已退会', false)",
        id=unit.member_id,
    )
    row = {"id": unit.member_id, "状态": "已退会", "group": "示例集团"}

    await upload(office, row, query="&answer=has_left=include")

    assert ((await office.read(unit))["group"], await tasks(office)) == ("示例集团", [])

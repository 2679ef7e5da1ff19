"""Member imports: dry run, progress, per-row report and all-or-nothing behavior."""

import asyncio
import csv
import io
import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import date

import pytest
from sqlalchemy.event import listen, remove
from sqlalchemy.util import await_only

from deploy.demo.caller import path_of
from services.membership.imports.usecases.imports import run_imports
from shared.contracts.membership import MemberAcceded, RepresentativeAppointed
from shared.kernel.actor import TOKEN_ROLES, Role
from shared.kernel.chain import EMPTY_HEAD, next_head
from shared.lists.encodings import UNCLEAR_ENCODING
from tests.support.data import read_data_file
from tests.support.membership.member_lists import COLUMNS, member_list_csv, problems_by_line
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, deciders
from tests.support.membership.rulebooks import one_registrar_decides
from tests.support.suite import ISSUER


async def test_dry_run_gives_a_reason_for_every_bad_line_of_a_list_that_the_import_refuses(
    office: MembershipOffice,
) -> None:
    """The file is encoded in GB18030."""
    expected = json.loads(read_data_file("roll-messy.expected.json"))

    job = await office.import_file(read_data_file("roll-messy.gb18030.csv"), dry_run=True)

    assert job["status"] == "refused"
    assert job["dry_run"] is True
    assert job["rows_total"] == job["rows_checked"] == expected["rows"]
    assert job["rows_accepted"] == expected["accepted"]
    assert job["rows_refused"] == len(expected["refused_lines"])
    refused = await problems_by_line(office, job, "?only_refused=true")
    reasons = {str(line): "; ".join(problems) for line, problems in refused.items()}
    assert reasons == expected["refused_lines"]
    assert len(await problems_by_line(office, job)) == expected["rows"]

    real_import = await office.import_file(read_data_file("roll-messy.gb18030.csv"))
    assert real_import["status"] == "refused"
    assert (await office.public.get("/v1/register"))["members_count"] == 0


async def test_second_worker_keeps_the_report_of_a_just_finished_import(
    office: MembershipOffice,
) -> None:
    """One worker finds the job, but another finishes it before the first gets its lock."""
    job = await office.registrar.post(
        "/v1/imports?dry_run=true",
        content=member_list_csv(office.unit()),
        headers={"Content-Type": "text/csv"},
        expect=202,
    )

    is_overtaken = False

    def overtake_before_the_lock(_connection, _cursor, statement, *_):
        nonlocal is_overtaken
        if "pg_try_advisory_lock" in statement and not is_overtaken:
            is_overtaken = True
            await_only(office.run_timer("run_imports"))

    engine = office.database.engine.sync_engine
    listen(engine, "before_cursor_execute", overtake_before_the_lock)
    try:
        assert await office.run_timer("run_imports") == 0, "the overtaken worker runs no job"
    finally:
        remove(engine, "before_cursor_execute", overtake_before_the_lock)

    assert await problems_by_line(office, job) == {2: []}, "the only row is still reported"


async def test_messy_list_without_its_bad_lines_is_accepted(office: MembershipOffice) -> None:
    bad_lines = {
        int(line)
        for line in json.loads(read_data_file("roll-messy.expected.json"))["refused_lines"]
    }

    text = read_data_file("roll-messy.gb18030.csv").decode("gb18030")
    reader = csv.reader(io.StringIO(text, newline=""))
    out = io.StringIO()
    writer = csv.writer(out)
    line, names = 1, []
    for row in reader:
        if line not in bad_lines:
            writer.writerow(row)
            names.append(row[0].strip() if row else "")
        line = reader.line_num + 1

    job = await office.import_file(out.getvalue().encode("gb18030"))

    assert job["status"] == "done"
    assert job["rows_refused"] == 0
    members = await office.public.list_all("/v1/members")
    assert len(members) == job["rows_accepted"] == 29
    assert {member["legal_name_zh"] for member in members} <= set(names)


def rows_of(file: bytes) -> list[Json]:
    return list(csv.DictReader(io.StringIO(file.decode("utf-8-sig"))))


@pytest.mark.soak
async def test_import_of_1200_units_fills_the_register_from_their_join_dates(
    office: MembershipOffice,
) -> None:
    file = read_data_file("roll.csv")
    rows, day = rows_of(file), "2015-06-30"

    job = await office.import_file(file)

    assert job["status"] == "done"
    assert job["rows_accepted"] == 1200
    register = await office.public.get("/v1/register")
    assert register["members_count"] == 1200

    register = await office.public.get(f"/v1/register?as_of={day}")
    assert register["members_count"] == sum(row["acceded_on"] <= day for row in rows)
    assert register["explanation"] is None, "the day must not count as before the first entry"


@pytest.mark.soak
async def test_each_of_1200_imported_rows_extends_the_hash_chain(office: MembershipOffice) -> None:
    await office.import_file(read_data_file("roll.csv"))

    head = EMPTY_HEAD
    for version, event in enumerate(await office.published_events(MemberAcceded), start=1):
        claimed = event.data.pop("register_head")
        head = next_head(head, event.data)
        assert (event.data["register_version"], claimed) == (version, head)
        assert event.data["basis"] == "import"

    register = await office.public.get("/v1/register")
    assert register["register_version"] == 1200
    assert register["register_head"] == head


@pytest.mark.soak
async def test_report_and_events_of_1200_rows_are_in_the_order_of_the_file(
    office: MembershipOffice,
) -> None:
    file = read_data_file("roll.csv")
    rows = rows_of(file)

    job = await office.import_file(file)

    events = await office.published_events(MemberAcceded)
    report_rows = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows")
    assert [row["member_id"] for row in report_rows] == [e.data["member_id"] for e in events]
    assert [row["identifier"] for row in rows] == [e.data["identifier"] for e in events]


@pytest.mark.soak
async def test_second_import_of_the_same_1200_units_is_refused(office: MembershipOffice) -> None:
    file = read_data_file("roll.csv")
    await office.import_file(file)

    job = await office.import_file(file)

    assert job["status"] == "refused"
    assert job["rows_refused"] == 1200


async def test_list_with_an_existing_member_is_rejected_entirely(office: MembershipOffice) -> None:
    member, new = await office.member(), office.unit()
    job = await office.import_file(member_list_csv(member, new))
    assert (job["status"], job["rows_accepted"], job["rows_refused"]) == ("refused", 1, 1)
    assert await problems_by_line(office, job) == {2: ["already_member"], 3: []}
    assert (await office.public.get("/v1/register"))["members_count"] == 1
    rows = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows")
    assert {row["member_id"] for row in rows} == {None}


async def test_import_closes_the_applications_of_its_members(office: MembershipOffice) -> None:
    applying = office.unit()
    application = await office.apply(applying)
    job = await office.import_file(member_list_csv(applying, office.unit()))
    assert job["status"] == "done"
    closed = await office.registrar.get(path_of(application))
    assert (closed["status"], closed["closed_because"]) == ("closed", "superseded")


async def former_member(office: MembershipOffice) -> tuple[Unit, date]:
    """Return a unit that withdrew ten days ago, and that day."""
    await one_registrar_decides(office)  # otherwise an import cannot readmit a former member
    unit = await office.member()
    await office.withdraw(unit)
    left_on = await office.today()
    await office.advance(10 * DAY)
    return unit, left_on


async def test_former_member_cannot_be_imported_with_a_join_date_before_it_left(
    office: MembershipOffice,
) -> None:
    unit, left_on = await former_member(office)
    early = member_list_csv(unit, acceded_on=(left_on - DAY).isoformat())

    for dry_run in (True, False):
        job = await office.import_file(early, dry_run=dry_run)
        assert job["status"] == "refused"
        assert await problems_by_line(office, job) == {2: ["periods_would_overlap"]}


async def test_import_of_a_former_member_opens_a_new_period_without_the_old_mandates(
    office: MembershipOffice,
) -> None:
    unit, left_on = await former_member(office)
    back_on = left_on + 5 * DAY

    job = await office.import_file(member_list_csv(unit, acceded_on=back_on.isoformat()))

    assert job["status"] == "done"
    shown = await office.public.get(unit.path)
    assert shown["status"] == "member"
    assert shown["member_since"] == back_on.isoformat()
    await office.chair(unit).get(f"{unit.path}/representatives", expect=403)


async def test_decider_of_a_cancellation_cannot_import_the_unit_again(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.cancel(unit, deciders=deciders("registrar"))
    file = member_list_csv(unit, acceded_on=(await office.today()).isoformat())
    job = await office.import_file(file, dry_run=True)
    assert await problems_by_line(office, job) == {2: ["handler_decided_cancellation"]}


async def test_dry_run_shows_the_first_rows_as_they_were_read(office: MembershipOffice) -> None:
    units = [office.unit() for _ in range(6)]
    job = await office.import_file(member_list_csv(*units), dry_run=True)
    rows = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows")
    read = [row["entry"] for row in rows]
    assert [entry and entry["legal_name_zh"] for entry in read] == [
        *(u.name for u in units[:5]),
        None,
    ]
    assert (read[0]["identifier"], read[0]["acceded_on"]) == (units[0].identifier, "2014-08-21")
    done = await office.import_file(member_list_csv(*units))
    kept = await office.registrar.list_all(f"/v1/imports/{done['id']}/rows")
    assert {row["entry"] for row in kept} == {None}


async def test_dry_run_without_problems_does_not_change_the_register(
    office: MembershipOffice,
) -> None:
    job = await office.import_file(member_list_csv(office.unit()), dry_run=True)
    assert (job["status"], job["rows_accepted"]) == ("checked", 1)
    assert (await office.public.get("/v1/register"))["register_version"] == 0


async def queue_import(office: MembershipOffice, rows: int) -> Json:
    file = member_list_csv(*(office.unit() for _ in range(rows)))
    job: Json = await office.registrar.post(
        "/v1/imports", content=file, headers={"Content-Type": "text/csv"}, expect=202
    )
    return job


@asynccontextmanager
async def worker_that_dies_before_writing(office: MembershipOffice) -> AsyncIterator[None]:
    """Run the queued import until it has validated its rows. Cancel the worker when the block ends."""
    async with office.hold_register_lock():
        dying = asyncio.create_task(run_imports(office.database, None))
        try:
            await office.wait_until_blocked()
            yield
        finally:
            dying.cancel()
            await asyncio.wait([dying])


@pytest.mark.slow
async def test_progress_of_validation_is_visible_before_any_row_is_written(
    office: MembershipOffice,
) -> None:
    job = await queue_import(office, rows=600)
    assert (job["status"], job["rows_checked"], job["rows_total"]) == ("queued", 0, None)

    async with worker_that_dies_before_writing(office):
        seen = await office.registrar.get(path_of(job))

    assert (seen["status"], seen["finished_at"]) == ("checking", None)
    assert (seen["rows_checked"], seen["rows_total"]) == (600, 600)


@pytest.mark.slow
async def test_second_worker_does_not_take_over_a_running_import(office: MembershipOffice) -> None:
    await queue_import(office, rows=1)

    async with worker_that_dies_before_writing(office):
        assert await run_imports(office.database, None) == 0


@pytest.mark.slow
async def test_import_starts_over_after_its_process_dies(office: MembershipOffice) -> None:
    job = await queue_import(office, rows=600)
    async with worker_that_dies_before_writing(office):
        pass
    assert (await office.public.get("/v1/register"))["register_version"] == 0, "nothing was written"

    assert await office.run_timer("run_imports") == 1

    seen = await office.registrar.get(path_of(job))
    assert seen["status"] == "done"
    assert seen["rows_accepted"] == 600
    assert (await office.public.get("/v1/register"))["members_count"] == 600


async def test_concurrent_workers_import_each_list_once(office: MembershipOffice) -> None:
    for _ in range(3):
        await office.registrar.post(
            "/v1/imports",
            content=member_list_csv(office.unit()),
            headers={"Content-Type": "text/csv"},
            expect=202,
        )
    ran = await asyncio.gather(*(office.run_timer("run_imports") for _ in range(4)))
    assert sum(ran) == 3
    assert (await office.public.get("/v1/register"))["members_count"] == 3


async def test_import_can_appoint_a_development_representative_for_each_member(
    office: MembershipOffice,
) -> None:
    """The embedded suite does this, with the subject ``dev:<member ID>``."""
    unit = office.unit()
    await office.registrar.post(
        "/v1/imports",
        content=member_list_csv(unit),
        headers={"Content-Type": "text/csv"},
        expect=202,
    )

    await run_imports(office.database, ISSUER)

    (member,) = await office.public.list_all("/v1/members")
    (event,) = await office.published_events(RepresentativeAppointed)
    assert event.data["subject_sub"] == f"dev:{member['id']}"
    acting = office.app.as_(f"dev:{member['id']}", member=member["id"])
    await acting.get(f"/v1/members/{member['id']}/representatives")


NOT_MEMBER_LISTS = {
    b"\xff\xfe\x00": UNCLEAR_ENCODING,
    b"%PDF-1.7": "a PDF: save the list as XLSX or CSV",
    b"\n": "no rows",
    ",".join(COLUMNS).encode(): "no rows",
    b"colour\nx\n": "legal_name_zh: missing column",
}


async def test_file_that_is_not_a_member_list_is_refused(office: MembershipOffice) -> None:
    for file, problem in NOT_MEMBER_LISTS.items():
        job = await office.import_file(file)
        assert job["status"] == "refused", file
        ((first, *_),) = (await problems_by_line(office, job)).values()
        assert first == problem, file


async def import_chinese_excel_csv(office: MembershipOffice, unit: Unit) -> Json:
    """Import a list in GB18030 with semicolons and Excel's media type for CSV. It has no English names."""
    lines = [
        "某行业协会会员单位名单;;;;;;;;",
        "序号;单位名称;统一社会信用代码;行业;法人;邮箱;入会时间;电话;集团",
        f"1;{unit.name};{unit.identifier};接入服务、网络产品制作;张磊;r&d＠unit.example;2014年8月21日;"
        "０１０-62345678 转 8001;示例集团",
    ]
    job = await office.import_file(
        "\r\n".join(lines).encode("gb18030"), media_type="application/vnd.ms-excel"
    )
    assert job["status"] == "done", await problems_by_line(office, job)
    return job


async def test_import_reports_which_columns_it_read_and_what_it_left_out(
    office: MembershipOffice,
) -> None:
    job = await import_chinese_excel_csv(office, office.unit())

    assert job["left_out"] == ["序号", "1: 某行业协会会员单位名单"]
    assert job["columns"]["legal_representative"] == "法人"


async def test_full_width_characters_and_chinese_dates_are_normalized(
    office: MembershipOffice,
) -> None:
    await import_chinese_excel_csv(office, office.unit())

    (member,) = await office.registrar.list_all("/v1/members")
    assert member["contact"]["contact_email"] == "r&d@unit.example"
    assert member["contact"]["contact_phone"] == "010-62345678 转 8001"
    assert (member["member_since"], member["group"]) == ("2014-08-21", "示例集团")


async def test_missing_english_name_defaults_to_the_chinese_name(office: MembershipOffice) -> None:
    unit = office.unit()

    await import_chinese_excel_csv(office, unit)

    (member,) = await office.registrar.list_all("/v1/members")
    assert member["legal_name_en"] == unit.name


async def test_row_errors_use_the_column_names_of_the_file(office: MembershipOffice) -> None:
    lines = [
        "名称,信用代码,行业,法人,邮箱,入会时间",
        "甲公司,911,接入服务,张磊,a@unit.example,3/9/2014",
    ]
    job = await office.import_file("\n".join(lines).encode(), dry_run=True)
    (row,) = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows")
    assert [(one["column"], one["zh"]) for one in row["reasons"]] == [
        ("信用代码", "统一社会信用代码须为18位"),
        ("入会时间", "无法识别日期，请按 2026-03-09 的格式填写。"),
    ]


async def test_only_the_registrar_can_import(office: MembershipOffice) -> None:
    headers = {"Content-Type": "text/csv"}
    file = member_list_csv(office.unit())
    for role in sorted(TOKEN_ROLES - {Role.REGISTRAR}):
        caller = office.app.as_("someone", role)
        await caller.post("/v1/imports", content=file, headers=headers, expect=404)
    job = await office.import_file(file, dry_run=True)
    for path in (f"/v1/imports/{job['id']}", f"/v1/imports/{job['id']}/rows"):
        await office.app.as_("someone", Role.SECRETARY).get(path, expect=404)
        await office.public.get(path, expect=401)
    wrong = {"Content-Type": "application/json"}
    problem = await office.registrar.post("/v1/imports", content=file, headers=wrong, expect=415)
    assert problem["code"] == "media_type_unsupported"

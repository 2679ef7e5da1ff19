"""Import of member lists in XLSX, and imports that cannot be processed."""

import csv
import io
import json

import pytest
from openpyxl import Workbook

from services.membership.imports.usecases.imports import MAX_IMPORT_ATTEMPTS
from shared.lists.files.formats import XLSX
from tests.support.checks.openapi_checks import document_of
from tests.support.data import read_data_file
from tests.support.membership.member_lists import COLUMNS, member_list_csv, problems_by_line
from tests.support.membership.office import Json, MembershipOffice
from tests.unit.membership.imports.workbook import SHEET, sheet_of, with_parts, workbook, xml_row


def as_workbook(text: str) -> bytes:
    """Convert CSV to a workbook of text cells. The row number of a record is the line on which it starts."""

    def shaped(book: Workbook) -> None:
        assert book.active is not None
        reader = csv.reader(io.StringIO(text, newline=""))
        line = 1
        for record in reader:
            for column, value in enumerate(record, start=1):
                if value:
                    book.active.cell(line, column, value).data_type = "s"
            line = reader.line_num + 1

    return workbook(shaped=shaped)


async def import_workbook(office: MembershipOffice, data: bytes, *, dry_run: bool = False) -> Json:
    """Upload a workbook and run the import. Returns the finished job."""
    return await office.import_file(data, dry_run=dry_run, media_type=XLSX)


@pytest.mark.slow
async def test_messy_list_as_a_workbook_is_refused_for_the_same_lines(
    office: MembershipOffice,
) -> None:
    """Only the report of a row that is too short differs: it lists the missing cells."""
    expected = json.loads(read_data_file("roll-messy.expected.json"))
    data = as_workbook(read_data_file("roll-messy.gb18030.csv").decode("gb18030"))
    job = await import_workbook(office, data, dry_run=True)
    assert (job["status"], job["media_type"]) == ("refused", XLSX)
    assert (job["rows_total"], job["rows_accepted"]) == (expected["rows"], expected["accepted"])
    refused = await problems_by_line(office, job, "?only_refused=true")
    lines = {
        int(line): problems.split("; ") for line, problems in expected["refused_lines"].items()
    }
    lines[29] = [f"{c}: missing" for c in ("legal_representative", "contact_email", "acceded_on")]
    assert refused == lines


@pytest.mark.soak
@pytest.mark.slow
async def test_workbook_of_1200_units_gives_the_same_register_as_its_csv(
    office: MembershipOffice,
) -> None:
    text = read_data_file("roll.csv").decode("utf-8-sig")
    job = await import_workbook(office, as_workbook(text))
    assert (job["status"], job["rows_accepted"]) == ("done", 1200)
    members = await office.public.list_all("/v1/members")
    rows = list(csv.DictReader(io.StringIO(text)))
    assert [
        (m["identifier"], m["legal_name_zh"], m["member_since"], sorted(m["sectors"]))
        for m in members
    ] == [
        (r["identifier"], r["legal_name_zh"], r["acceded_on"], sorted(r["sectors"].split(";")))
        for r in rows
    ]


@pytest.mark.slow
async def test_identifier_stored_as_a_number_is_refused(office: MembershipOffice) -> None:
    """Spreadsheets drop the last digits of long numbers."""
    unit = office.unit()
    row = (unit.name, "A Co.", 911101080000000010, "product_maker", "张磊", "a@unit.example")
    job = await import_workbook(office, workbook(COLUMNS, (*row, "2014-08-21")))
    assert await problems_by_line(office, job) == {2: ["identifier: a number, not text"]}


@pytest.mark.parametrize(
    ("data", "why"),
    [
        (b"PK\x03\x04 and no more", "not an XLSX workbook"),
        (with_parts(workbook(), {SHEET: b"<x"}), "not an XLSX workbook"),
        (
            with_parts(workbook(), {SHEET: sheet_of([xml_row(100_001, "x")])}),
            "more than 100000 rows",
        ),
        (with_parts(workbook(), {SHEET: b" " * 30_000_000}), "larger than a member list can be"),
        (workbook(), "no rows"),
    ],
)
@pytest.mark.slow
async def test_unreadable_file_is_refused_and_does_not_block_later_imports(
    office: MembershipOffice, data: bytes, why: str
) -> None:
    job = await import_workbook(office, data)
    assert job["status"] == "refused"
    assert await problems_by_line(office, job) == {1: [why]}
    after = await office.import_file(member_list_csv(office.unit()))
    assert after["status"] == "done"


@pytest.mark.slow
async def test_csv_has_the_same_row_limit_as_a_workbook(office: MembershipOffice) -> None:
    """The report has a single entry for the whole file."""
    lines = b"a\n" * 100_000
    job = await office.import_file(",".join(COLUMNS).encode() + b"\n" + lines)
    assert (job["status"], job["rows_total"]) == ("refused", 1)
    assert await problems_by_line(office, job) == {1: ["more than 100000 rows"]}


@pytest.mark.slow
async def test_workbook_uploaded_as_csv_is_refused(office: MembershipOffice) -> None:
    job = await office.import_file(workbook(COLUMNS))
    assert job["status"] == "refused"


async def make_import_crash(office: MembershipOffice, job: Json) -> None:
    """Give the job a media type without a reader, so that every attempt raises ``KeyError``."""
    await office.execute(
        "UPDATE imports SET media_type = 'text/nobody-reads' WHERE id = :id", id=job["id"]
    )


async def test_crashing_import_is_retried_after_other_jobs_and_eventually_fails(
    office: MembershipOffice,
) -> None:
    headers = {"Content-Type": "text/csv"}
    first, second = [
        await office.registrar.post(
            "/v1/imports", content=member_list_csv(office.unit()), headers=headers, expect=202
        )
        for _ in range(2)
    ]
    await make_import_crash(office, first)

    with pytest.raises(KeyError):
        await office.run_timer("run_imports")
    assert await status_of(office, first) == "checking"
    assert await status_of(office, second) == "queued"

    for _ in range(MAX_IMPORT_ATTEMPTS - 1):
        with pytest.raises(KeyError):
            await office.run_timer("run_imports")
        assert await status_of(office, second) == "done"

    await office.run_timer("run_imports")
    assert await status_of(office, first) == "failed"
    assert await problems_by_line(office, first) == {1: ["could not be processed"]}
    assert await office.run_timer("run_imports") == 0, "a failed job is not tried again"


async def status_of(office: MembershipOffice, job: Json) -> str:
    status: str = (await office.registrar.get(f"/v1/imports/{job['id']}"))["status"]
    return status


@pytest.mark.slow
async def test_both_media_types_are_documented_with_an_example(office: MembershipOffice) -> None:
    operation = document_of(office.app.app)["paths"]["/v1/imports"]["post"]
    content = operation["requestBody"]["content"]
    assert set(content) == {"text/csv", XLSX}
    assert all(described["example"] for described in content.values())

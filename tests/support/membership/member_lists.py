"""Builds and exports member lists in CSV, and reads the results of their import."""

import csv
import io

from tests.support.membership.office import Json, MembershipOffice, Unit, particulars_of

COLUMNS = (
    "legal_name_zh",
    "legal_name_en",
    "identifier",
    "sectors",
    "legal_representative",
    "contact_email",
    "acceded_on",
)

Rows = list[dict[str, str]]


def member_list_csv(*units: Unit, acceded_on: str = "2014-08-21", encoding: str = "utf-8") -> bytes:
    """Build a member list in CSV with one row per unit."""
    out = io.StringIO()
    writer = csv.writer(out)
    writer.writerow(COLUMNS)
    for unit in units:
        names = (unit.name, f"Unit {unit.number} Ltd.", unit.identifier)
        writer.writerow((*names, "product_maker", "张磊", "a@unit.example", acceded_on))
    return out.getvalue().encode(encoding)


async def problems_by_line(
    office: MembershipOffice, job: Json, query: str = ""
) -> dict[int, list[str]]:
    """Return the validation errors of each imported row, by line number."""
    rows = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows{query}")
    return {row["line"]: row["problems"] for row in rows}


def list_with_representatives(people: dict[Unit, str]) -> bytes:
    """Build a member list in CSV with each unit's ``representative_email``."""
    header, *rows = csv.reader(io.StringIO(member_list_csv(*people).decode()))
    out = io.StringIO()
    csv.writer(out).writerows(
        [
            [*header, "representative_email"],
            *map(list.__add__, rows, [[a] for a in people.values()], strict=False),
        ]
    )
    return out.getvalue().encode()


async def export_members(office: MembershipOffice) -> Rows:
    """Export the member list as a registrar and return its CSV rows."""
    answer = await office.registrar.request(
        "GET", "/v1/members", headers={"Accept": "text/csv"}, expect=200
    )
    return list(csv.DictReader(io.StringIO(answer.text)))


def to_csv(rows: Rows) -> bytes:
    file = io.StringIO()
    writer = csv.DictWriter(file, rows[0])
    writer.writeheader()
    writer.writerows(rows)
    return file.getvalue().encode()


async def import_results(office: MembershipOffice, job: Json) -> list[Json]:
    """Return the per-row results of an import job."""
    found: list[Json] = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows")
    return found


async def create_three_members(office: MembershipOffice) -> list[Unit]:
    """Create three members. The first has a phone number that starts like a spreadsheet formula."""
    first = office.unit()
    details = particulars_of(first, contact_phone="+86 10 1234 5678")
    return [
        await office.member(first, particulars=details),
        await office.member(),
        await office.member(),
    ]

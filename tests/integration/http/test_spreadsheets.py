"""Every list in the API can be exported as a spreadsheet that contains all of its items."""

import csv
import io
import re
import statistics

import httpx
import openpyxl
import pytest
from openpyxl.worksheet.worksheet import Worksheet

from deploy.demo.member_list import SECTORS
from shared.http.lists.column_order import column_order
from shared.http.lists.lists_as_sheets import BYTE_ORDER_MARK
from shared.http.responses.spreadsheet import CSV, XLSX
from tests.support.requests.registry import REQUESTS, Operation
from tests.support.requests.world import Request, Who, World

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

WITHOUT_BYTE_ORDER_MARK = {"list_members", "read_bulletin", "issue_claim_codes", "list_addressees"}

UNPAGINATED = {
    "list_application_documents",
    "list_officer_names",
    "list_own_votes",
    "list_phone_contacts",
    "list_postal_addresses",
    "list_recorded_names",
    "list_request_people",
    "list_circular_documents",
    "list_events",
}
QUEUES = {"list_incoming_events", "list_outgoing_events"}
"""Lists that workers drain between requests. Only the items that remain must appear in the exports."""
ENCRYPTED_LIST = "list_oversight_reports"
"""This list's export is limited to ten items, so it is tested separately with its own database."""

LISTS = [
    operation
    for operation in REQUESTS
    if operation[1].startswith(("list_", "search_", "find_"))
    and operation[1] not in {*UNPAGINATED, ENCRYPTED_LIST}
]


async def export_csv(world: World, request: Request) -> httpx.Response:
    file = await world.send(request, request.by, {"Accept": CSV})
    assert file.status_code == 200, file.text
    return file


def csv_rows(file: httpx.Response) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(file.text.removeprefix(BYTE_ORDER_MARK), newline="")))


async def export_sheet(world: World, request: Request) -> Worksheet:
    workbook = await world.send(request, request.by, {"Accept": XLSX})
    sheet = openpyxl.load_workbook(io.BytesIO(workbook.content)).active
    assert sheet is not None
    return sheet


async def count_still_queued(world: World, request: Request, earlier: list[dict[str, str]]) -> int:
    later = (await world.send(request, request.by)).json()["items"]
    return len({record["id"] for record in earlier} & {record["id"] for record in later})


@pytest.mark.parametrize("operation", LISTS, ids=".".join)
async def test_every_list_exports_all_of_its_items_as_csv_and_xlsx(
    world: World, operation: Operation
) -> None:
    request = await REQUESTS[operation](world)
    page = (await world.send(request, request.by)).json()

    rows = csv_rows(await export_csv(world, request))
    sheet = await export_sheet(world, request)

    listed, in_file = len(page["items"]), len(rows)
    if operation[1] in QUEUES:
        listed = in_file = await count_still_queued(world, request, page["items"])
    assert len(rows) >= listed
    assert sheet.max_row >= in_file + 1  # with the header row


@pytest.mark.parametrize("operation", LISTS, ids=".".join)
async def test_every_csv_export_has_a_csv_file_name(world: World, operation: Operation) -> None:
    file = await export_csv(world, await REQUESTS[operation](world))

    assert file.headers["content-disposition"].endswith('.csv"')


def assert_byte_order_mark_unless_released_without(
    file: httpx.Response, operation: Operation
) -> None:
    """Excel needs the mark to decode UTF-8, but the CSV files of release 0.1.0 stay without it."""
    is_new = operation[1] not in WITHOUT_BYTE_ORDER_MARK
    assert file.text.startswith(BYTE_ORDER_MARK) == is_new


def assert_released_leading_columns_come_first(file: httpx.Response, operation: Operation) -> None:
    columns = next(csv.reader(file.text.removeprefix(BYTE_ORDER_MARK).splitlines()))
    assert columns
    if leading := column_order(operation[1]).leading:
        assert columns == sorted(columns, key=lambda name: not re.fullmatch(leading, name))


@pytest.mark.parametrize("operation", LISTS, ids=".".join)
async def test_every_csv_export_starts_as_in_earlier_releases(
    world: World, operation: Operation
) -> None:
    file = await export_csv(world, await REQUESTS[operation](world))

    assert_byte_order_mark_unless_released_without(file, operation)
    assert_released_leading_columns_come_first(file, operation)


async def test_lists_exempt_from_export_are_not_paginated(world: World) -> None:
    for operation in REQUESTS:
        if operation[1] in UNPAGINATED:
            assert "next_cursor" not in (await world.send(await REQUESTS[operation](world))).json()


async def test_export_applies_the_filter_and_ignores_the_page_limit(world: World) -> None:
    public = world.as_(Who.PUBLIC)
    # The sectors of imported members depend on the tests that ran before. With more members than sectors, two share one.
    members = [
        await public.get(f"/v1/members/{await world.imported_member()}")
        for _ in range(len(SECTORS) + 1)
    ]
    sector = statistics.mode(member["sectors"][0] for member in members)
    path = f"/v1/members?sector={sector}&limit=1"
    counted = await public.get(path)
    file = await public.request("GET", path, headers={"Accept": CSV}, expect=200)
    rows = list(csv.DictReader(io.StringIO(file.text)))
    assert len(rows) == counted["total"] > 1
    assert all(sector in row["sectors"].split() for row in rows)


@pytest.mark.parametrize("path", ["/v1/members", "/v1/proposals", "/v1/membership-figures"])
async def test_spreadsheet_is_returned_only_if_accept_header_prefers_it_to_json(
    world: World, path: str
) -> None:
    for accept, expected in {
        f"{CSV}, {XLSX}, application/json": "application/json",
        "application/json, text/csv;q=0.5": "application/json",
        "text/csv;q=0": "application/json",
        "text/csv, */*": "text/csv",
        "application/json;q=0.5, Text/CSV": CSV,
    }.items():
        answer = await world.as_(Who.REGISTRAR).request("GET", path, headers={"Accept": accept})
        assert answer.headers["content-type"].partition(";")[0] == expected, accept

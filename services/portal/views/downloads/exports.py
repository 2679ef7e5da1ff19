"""Downloads a whole list as a spreadsheet, with the filters of its page."""

import asyncio
import csv
import io
import re
from collections.abc import Iterator, Sequence
from functools import partial
from hashlib import sha256
from http import HTTPStatus
from itertools import islice

from fastapi import APIRouter, Response
from starlette.convertors import StringConvertor, register_url_convertor

from services.portal.api import UNREACHABLE, Refused
from services.portal.client.models import Text
from services.portal.views.documents.circulars import recipients_without_email
from services.portal.views.downloads.cells import (
    CUSTOM,
    MEMBER_FIELDS,
    Format,
    Json,
    SheetWriter,
    custom_columns,
)
from services.portal.views.downloads.columns import ADDRESSEES, BY_POST, SHEETS
from services.portal.web.page import Page, PublicPage
from shared.http.errors.problems import Unavailable
from shared.http.lists.lists_as_sheets import VERSION_PREFIX
from shared.http.responses.spreadsheet import CSV, XLSX
from shared.kernel.rulebook import GENERAL_SECTOR


class ExtensionConvertor(StringConvertor):
    """Matches a file extension. If it could contain dots, matching an address would take quadratic time."""

    regex = "[^/.]+"


register_url_convertor("extension", ExtensionConvertor())
router = APIRouter(prefix="/sheets")


@router.get("/{path:path}.{format:extension}")
async def export_list(page: PublicPage, path: str, format: Format) -> Response:
    """Download every record of the list at ``path`` as a CSV or Excel file."""
    # Replace the id in the path with "*", as in "notices/*/addressees".
    key = re.sub(r"/[a-z]+_[0-9a-f]+/", "/*/", path)
    if key not in SHEETS or "*" in path:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    api = page.connection
    name = str(SHEETS[key].file_name)
    media_type = XLSX if format == "xlsx" else CSV
    if key == "members" and not page.visitor.token:
        return page.download(await _public_register(page, format), f"{name}.{format}", media_type)

    if key == BY_POST:
        members = await recipients_without_email(page, notice_id=path.split("/")[1])
        records: list[Json] = [member.model_dump() for member in members]
    elif key == ADDRESSEES:
        receipts_path = f"{path.rpartition('/')[0]}/receipts"
        receipts = await api.every(receipts_path, dict(page.request.query_params))
        records = [_with_status(receipt) for receipt in receipts]
        notice = await api.get(f"{receipts_path}?limit=1")
        name = f"{name} {notice['number'] or ''}".strip()
    else:
        records = await api.every(path, dict(page.request.query_params))

    columns = await _columns(page, key, records)
    writer = await _writer(page, key, columns, records)
    content = await asyncio.to_thread(writer.write, columns, records, format)
    return page.download(content, f"{name}.{format}", media_type)


async def _public_register(page: Page, format: Format) -> bytes:
    """Return the register for an anonymous visitor. The file is built once for each content of the API's CSV file.

    The pages of the JSON list cannot be used, because the gateway may have cached some from an earlier version.
    """
    filters = {name: value for name, value in page.request.query_params.items() if name != "limit"}
    response = await page.connection.raw("GET", "members", headers={"Accept": CSV}, params=filters)
    sample = list(islice(_members_in(response.content), 1))  # all members have the same fields
    columns = await _columns(page, "members", sample)
    writer = await _writer(page, "members", columns, sample)

    cache_key = repr((sha256(response.content).digest(), writer, columns, format))
    build = partial(asyncio.to_thread, writer.write, columns, _members_in(response.content), format)
    try:
        return await page.site.exports.get(cache_key, filters, build)
    except Unavailable:
        raise Refused(HTTPStatus.SERVICE_UNAVAILABLE, UNREACHABLE) from None


def _members_in(file: bytes) -> Iterator[Json]:
    """Read the API's CSV file of the public register, and yield its members as the JSON list has them."""
    for row in csv.DictReader(io.TextIOWrapper(io.BytesIO(file), "utf-8", newline="")):
        yield {name: text or None for name, text in row.items()} | {
            "sectors": row["sectors"].split(),
            "version": int(row["version"].removeprefix(VERSION_PREFIX)),
            "extras": None,
        }


async def _writer(
    page: Page, key: str, columns: Sequence[str], records: Sequence[Json]
) -> SheetWriter:
    names = await _names(page, columns, records)
    return SheetWriter(key, "zh" if page.language == "zh" else "en", page.site.zone, names)


def _with_status(addressee: Json) -> Json:
    status = "acknowledged" if addressee["acknowledged_at"] else "not_acknowledged"
    return {**addressee, "status": status}


async def _columns(page: Page, key: str, records: Sequence[Json]) -> list[str]:
    """Return the columns of an export, without hidden data and unused sectors. The member list adds custom columns."""
    # An import treats an empty cell as a deletion, so contact data that the visitor cannot see has no columns.
    hidden_prefixes = tuple(
        f"{parent}."
        for parent in ("contact", "extras")
        if not all(record.get(parent) for record in records)
    )
    columns = [
        field for field in SHEETS[key].fields.split() if not field.startswith(hidden_prefixes)
    ]

    if any(column.endswith("sectors") for column in columns):
        rulebook = await page.site.texts.rulebook()
        if not rulebook.sector_names:
            columns = [column for column in columns if not column.endswith("sectors")]

    if key == "members":
        position = columns.index("id")
        columns[position:position] = await _custom_columns_in_order(page, records)
    return columns


async def _custom_columns_in_order(page: Page, members: Sequence[Json]) -> list[str]:
    """Order the office's columns as its imported lists had them, then by name. Only registrars can read imports."""
    used = {name for member in members for name in custom_columns(member)}
    imports = (
        await page.connection.every("imports", {}) if used and page.has_role("registrar") else []
    )

    finished = sorted(
        (job for job in imports if job["status"] == "done"), key=lambda job: job["id"]
    )
    listed = [CUSTOM + name for job in finished for name in job["extra_columns"]]
    return [name for name in dict.fromkeys((*listed, *sorted(used))) if name in used]


async def _names(page: Page, columns: Sequence[str], records: Sequence[Json]) -> dict[str, Text]:
    """Look up the names of the members, sectors, provisions and event types in the list."""
    fields = [field for field in MEMBER_FIELDS if field in columns]
    names = await page.member_names(
        record[field] for record in records for field in fields if record.get(field)
    )
    if page.optional.failed:  # a file with ids instead of names would look complete
        raise Refused(HTTPStatus.SERVICE_UNAVAILABLE, {"code": "unavailable"})

    if any(column.endswith("sectors") for column in columns):
        sectors = await page.site.texts.sectors()
        # "General" is the placeholder for no sector. Its cell is empty once real sectors exist.
        names |= {GENERAL_SECTOR.key: Text(), **sectors}
    if "provisions" in columns:
        for id in {id for record in records for id in record["provisions"]}:
            names[id] = (await page.site.texts.cite(id)).label
    if "type" in columns:
        types = (await page.connection.as_public().get("event-types"))["items"]
        names |= {
            event_type["type"]: Text.model_validate(event_type["description"])
            for event_type in types
        }
    return names

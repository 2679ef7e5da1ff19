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

from services.portal.api import UNREACHABLE, Refused
from services.portal.client.models import Text
from services.portal.views.documents.circulars import addressed_among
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
from shared.http.lists_as_sheets import VERSION_PREFIX
from shared.http.problems import Unavailable
from shared.http.spreadsheet import CSV, XLSX
from shared.kernel.rulebook import GENERAL_SECTOR

router = APIRouter(prefix="/sheets")


@router.get("/{path:path}.{format}")
async def export_list(page: PublicPage, path: str, format: Format) -> Response:
    key = re.sub(r"/[a-z]+_[0-9a-f]+/", "/*/", path)
    if key not in SHEETS or "*" in path:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})
    api = page.connection
    name = str(SHEETS[key].file_name)
    media_type = XLSX if format == "xlsx" else CSV
    if key == "members" and not page.visitor.token:
        return page.download(await _public_register(page, format), f"{name}.{format}", media_type)
    if key == BY_POST:
        items = await _without_email(page, path.split("/")[1])
    elif key == ADDRESSEES:
        receipts = f"{path.rpartition('/')[0]}/receipts"
        items = [*map(_with_status, await api.every(receipts, dict(page.request.query_params)))]
        name = f"{name} {(await api.get(f'{receipts}?limit=1'))['number'] or ''}".strip()
    else:
        items = await api.every(path, dict(page.request.query_params))
    columns = await _columns(page, key, items)
    writer = await _writer(page, key, columns, items)
    content = await asyncio.to_thread(writer.write, columns, items, format)
    return page.download(content, f"{name}.{format}", media_type)


async def _public_register(page: Page, format: Format) -> bytes:
    """Return the register for an anonymous visitor. The file is built once for each content of the API's CSV file.

    The pages of the JSON list cannot be used, because the gateway may have cached some from an earlier version.
    """
    filters = {k: v for k, v in page.request.query_params.items() if k != "limit"}
    found = await page.connection.raw("GET", "members", headers={"Accept": CSV}, params=filters)
    first = list(islice(_members_in(found.content), 1))  # all members have the same fields
    columns = await _columns(page, "members", first)
    writer = await _writer(page, "members", columns, first)
    key = repr((sha256(found.content).digest(), writer, columns, format))
    build = partial(asyncio.to_thread, writer.write, columns, _members_in(found.content), format)
    try:
        return await page.site.exports.get(key, filters, build)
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
    page: Page, key: str, columns: Sequence[str], items: Sequence[Json]
) -> SheetWriter:
    names = await _names(page, columns, items)
    return SheetWriter(key, "zh" if page.language == "zh" else "en", page.site.zone, names)


def _with_status(addressee: Json) -> Json:
    status = "acknowledged" if addressee["acknowledged_at"] else "not_acknowledged"
    return {**addressee, "status": status}


async def _without_email(page: Page, notice_id: str) -> list[Json]:
    await page.api.notices.receipts(
        notice_id, limit=1
    )  # checks access, even if no member is listed
    members = await page.connection.every("members", {"lacks": "contact_email"})
    ids = await addressed_among(page, notice_id, [member["id"] for member in members])
    return [member for member in members if member["id"] in ids]


async def _columns(page: Page, key: str, items: Sequence[Json]) -> list[str]:
    # An import treats an empty cell as a deletion, so contact data that the visitor cannot see has no columns.
    hidden = tuple(f"{p}." for p in ("contact", "extras") if not all(i.get(p) for i in items))
    columns = [field for field in SHEETS[key].fields.split() if not field.startswith(hidden)]
    if any(column.endswith("sectors") for column in columns):
        rulebook = await page.site.texts.rulebook()
        columns = [one for one in columns if rulebook.sector_names or not one.endswith("sectors")]
    if key == "members":
        position = columns.index("id")
        columns[position:position] = await _custom_columns_in_order(page, items)
    return columns


async def _custom_columns_in_order(page: Page, members: Sequence[Json]) -> list[str]:
    """Order the office's columns as its imported lists had them, then by name. Only registrars can read imports."""
    used = {name for member in members for name in custom_columns(member)}
    imports = (
        await page.connection.every("imports", {}) if used and page.has_role("registrar") else []
    )
    done = sorted((one for one in imports if one["status"] == "done"), key=lambda one: one["id"])
    listed = [CUSTOM + name for one in done for name in one["extra_columns"]]
    return [name for name in dict.fromkeys((*listed, *sorted(used))) if name in used]


async def _names(page: Page, columns: Sequence[str], items: Sequence[Json]) -> dict[str, Text]:
    """Look up the names of the members, sectors, provisions and event types in the list."""
    fields = [field for field in MEMBER_FIELDS if field in columns]
    names = await page.member_names(item[f] for item in items for f in fields if item.get(f))
    if page.optional.failed:  # a file with ids instead of names would look complete
        raise Refused(HTTPStatus.SERVICE_UNAVAILABLE, {"code": "unavailable"})
    if any(column.endswith("sectors") for column in columns):
        sectors = await page.site.texts.sectors()
        # The general sector has an empty cell if sectors have been introduced since.
        names |= {GENERAL_SECTOR.key: Text(), **sectors}
    if "provisions" in columns:
        for id in {id for item in items for id in item["provisions"]}:
            names[id] = (await page.site.texts.cite(id)).label
    if "type" in columns:
        types = (await page.connection.as_public().get("event-types"))["items"]
        names |= {one["type"]: Text.model_validate(one["description"]) for one in types}
    return names

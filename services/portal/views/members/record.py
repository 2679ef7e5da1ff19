"""A member's record: everything that the association holds about it, as a page and as a spreadsheet."""

import asyncio
from collections.abc import Sequence
from datetime import date
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.membership.members import History, Member
from services.portal.client.models import Text
from services.portal.views.members import certificates
from services.portal.views.members.record_parts import RecordTable, RecordTableBuilder
from services.portal.views.members.record_sources import RecordSources, read_sources
from services.portal.web.i18n import _, localized
from services.portal.web.page import CurrentPage, Page
from shared.http.responses.spreadsheet import XLSX, SheetContents, as_workbook

router = APIRouter(prefix="/members")

SHEETS = {
    "open": ("未了事项|标题|种类|状态|期限", "What is open|Title|Kind|Status|Due on"),
    "periods": ("成员期间|加入日期|终止日期|终止方式", "Memberships|Since|Ended on|How it ended"),
    "names": (
        "历次名称|生效日期|中文名称|英文名称",
        "Names|Valid from|Name in Chinese|Name in English",
    ),
    "votes": ("投票|标题|时间|投票|账号", "Votes|Title|Time|Vote|Account"),
    "results": (
        "认定违约的结果|编号|公布时间|处理措施|摘要",
        "Results against it|Number|Published|Measure|Summary",
    ),
    "circulars": (
        "适用的通函|标题|编号|发出时间|更正或屏蔽",
        "Circulars that bind it|Title|Number|Issued|Corrected or blocked",
    ),
    "certificates": ("已出具的证明|种类|发出时间", "Issued certificates|Kind|Issued"),
    "acts": ("谁办理了什么|事项|时间|账号", "Who did what|What|Time|Account"),
}
"""The name and the headings of each sheet, in Chinese and English. They are a file format."""


@router.get("/{id}/record")
async def record_page(page: CurrentPage, id: str) -> Response:
    sources, today = await _read_record(page, id)
    tables = RecordTableBuilder(sources, page.formats.day, page.formats.moment)
    return await page.render(
        "members/record.html",
        member=sources.member,
        is_own=sources.is_own,
        today=today,
        parts=tables.parts(),
        hidden_note=tables.hidden_note(),
        outage_note=tables.outage_note(),
        certificates=certificates.offered_certificates(
            page, sources.member, sources.history, is_clear=sources.results == []
        ),
    )


@router.get("/{id}/record.xlsx")
async def record_workbook(page: CurrentPage, id: str) -> Response:
    """Send a member's record as an Excel file. Fail if any part of it could not be loaded."""
    sources, today = await _read_record(page, id)
    if page.optional.failed:  # the member keeps this file, so it must be complete
        raise Refused(HTTPStatus.SERVICE_UNAVAILABLE, {"code": "unavailable"})

    zone = page.site.zone
    tables = RecordTableBuilder(
        sources,
        day=date.isoformat,
        moment=lambda instant: f"{instant.astimezone(zone):%Y-%m-%d %H:%M}",
        with_accounts=True,
    )
    content = await asyncio.to_thread(as_workbook, _sheets(tables.parts()), wide=4, width=40)

    title = _("Membership record")
    name = f"{title} {localized(sources.member.name)} {today}.xlsx"
    return page.download(content, name, XLSX)


async def load_parts(page: Page, member: Member, history: History) -> list[RecordTable]:
    """Return the tables of the record for another page."""
    sources = await read_sources(page, member, history)
    return RecordTableBuilder(sources, page.formats.day, page.formats.moment).parts()


async def _read_record(page: Page, id: str) -> tuple[RecordSources, date]:
    """Return the sources of a member's record, and today's date according to the register."""
    member, history, register = await asyncio.gather(
        page.api.members.get(id), page.api.members.history(id), page.api.public.register()
    )
    return await read_sources(page, member, history), register.as_of


def _sheets(parts: Sequence[RecordTable]) -> dict[str, SheetContents]:
    """Return the headings and rows of each sheet, by its name. The last row holds the table's note."""
    sheets: dict[str, SheetContents] = {}
    for part in parts:
        zh, en = SHEETS[part.key]
        name, *headings = localized(Text(zh=zh, en=en)).split("|")
        width = len(part.lines[0].cells) if part.lines else len(headings)
        rows = [*(line.cells for line in part.lines), [part.note]]
        sheets[name] = (headings[:width], rows)
    return sheets

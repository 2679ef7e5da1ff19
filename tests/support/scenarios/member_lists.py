"""Imports, edits and downloads the member list through the portal's pages."""

import io
import itertools
import random
from collections.abc import Sequence
from datetime import date
from typing import Any

from openpyxl import Workbook, load_workbook

from deploy.demo.member_list import invented_identifier
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient

Row = dict[str, Any]
NUMBERS = itertools.count(1)


def new_member_row() -> Row:
    """Return a spreadsheet row for a member that no earlier call has returned."""
    n = next(NUMBERS)
    return {
        "序号": n,
        "单位名称": f"青禾第{n}号科技有限公司",
        "信用代码": invented_identifier(random.Random(n)),
        "会内职务": "副会长；标准工作组",
        "法定代表人": "张磊" if n % 2 else None,
        "联系人": f"王芳{n}号",
        "职务": "办公室主任",
        "联系电话": "010-62345678",
        "手机": 13800000000 + n,
        "传真": "+86 10 6234 5679",
        "地址": f"北京市海淀区示例路{n}号\n三层",
        "邮编": "010020",
        "网址": "https://unit.example",
        "会费（元）": 500.5,
        "缴费日期": date(2025, 3, 9),
        "第二联系人": "李娜" if n % 2 else None,
        "会员证号 No.": "open",
        "备注": '送27"显示器 <b>一台</b>',
    }


def member_workbook(rows: Sequence[Row]) -> bytes:
    book, out = Workbook(), io.BytesIO()
    for line in (["会员名单"], list(rows[0]), *(list(row.values()) for row in rows)):
        book.worksheets[0].append(line)
    book.save(out)
    return out.getvalue()


def registrar_of(suite: Suite) -> PortalClient:
    return PortalClient(suite, "registrar", Role.REGISTRAR)


async def import_list(suite: Suite, file: bytes, status: str = "done", **fields: Any) -> str:
    """Upload a member list through the import page, wait for the import to finish, and return the report's path.

    If the page asks only about rows without a joining date, they join today.
    """
    registrar = registrar_of(suite)
    form = await registrar.open_form("/imports")
    usual = dict.fromkeys(form.names & {"joins_today"}, "false")
    sent = await registrar.send(form, {"file": ("会员名单", file), **usual, **fields})
    path, job = await wait_for_import(registrar, sent)
    if job["open_questions"] and job["open_questions"] == job["warning_counts"].get("no_date"):
        answer = {"no_date_answer": "include", "press": "check"}
        path, job = await wait_for_import(registrar, await registrar.submit(path, answer))
    if job["status"] == "checked" and status != "checked":
        if 'value="import"' not in await registrar.html(path):  # no row would change anything
            return path
        path, job = await wait_for_import(
            registrar, await registrar.submit(path, {"press": "import"})
        )
    assert job["status"] == status, await registrar.text(path)
    return path


async def wait_for_import(registrar: PortalClient, sent: Any) -> tuple[str, Row]:
    """Wait for the import that the response ``sent`` redirects to, and return its path and its job."""
    assert sent.status_code == 303, sent.text
    path = sent.headers["location"].removeprefix("/en").partition("?")[0]

    async def is_finished() -> bool:
        return bool((await registrar.api.get(f"/v1{path}"))["finished_at"])

    await eventually(is_finished)
    return path, await registrar.api.get(f"/v1{path}")


async def member_of(suite: Suite, row: Row) -> Row:
    found: Row = await registrar_of(suite).api.get(f"/v1/members?q={row['信用代码']}")
    return dict(found["items"][0])


async def import_member(suite: Suite, **cells: Any) -> tuple[Row, str]:
    """Import a new member and return its spreadsheet row and the path of its page."""
    row = new_member_row() | cells
    await import_list(suite, member_workbook([row]))
    return row, f"/members/{(await member_of(suite, row))['id']}"


async def download_rows(reader: PortalClient, address: str) -> list[Row]:
    header, *lines = load_workbook(io.BytesIO(await reader.download(address))).worksheets[0].values
    return [dict(zip(map(str, header), line, strict=True)) for line in lines]


async def change_member(reader: PortalClient, path: str, **fields: str) -> None:
    await reader.complete(f"{path}/change", fields)

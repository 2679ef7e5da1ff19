"""Importing the office's own member spreadsheet unchanged, and exporting it again without losing data."""

import io
import re
from datetime import date
from typing import Any

import pytest
from openpyxl import load_workbook

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association
from tests.support.scenarios.member_lists import (
    change_member,
    download_rows,
    import_list,
    import_member,
    member_of,
    member_workbook,
    new_member_row,
    registrar_of,
)

pytestmark = pytest.mark.asyncio(loop_scope="module")

HEADINGS = {"单位名称": "中文名称", "信用代码": "统一社会信用代码", "地址": "通讯地址"}
"""Column headings of the imported list, mapped to the register's headings where they differ."""


async def assert_import_page_offers_extras_and_the_official_register(
    registrar: PortalClient,
) -> None:
    assert (await registrar.open_form("/imports")).values["with_extras"] == ["true"]
    assert "gsxt.gov.cn" in await registrar.html("/imports")


async def assert_only_the_title_row_is_left_out(registrar: PortalClient, report: str) -> None:
    assert (await registrar.api.get(f"/v1{report}"))["left_out"] == ["1: 会员名单"]
    assert "Row 1: 会员名单" in await registrar.text(report)
    assert "openxmlformats" not in await registrar.text(report)


async def assert_export_has_every_cell(registrar: PortalClient, rows: list[dict[str, Any]]) -> None:
    exported = {
        row["中文名称"]: row for row in await download_rows(registrar, "/zh/sheets/members.xlsx")
    }

    for row in rows:
        exported_row = exported[row["单位名称"]]
        cells = {name: str(exported_row[HEADINGS.get(name, name)] or "") for name in row}
        assert cells == {name: str(cell or "") for name, cell in row.items()}
        typed = [exported_row[name] for name in ("序号", "会费（元）", "手机", "邮编")]
        assert typed == [row["序号"], 500.5, str(row["手机"]), "010020"]
        assert exported_row["加入日期"] == "2019-05-06"

    own = ["序号", "职务", "手机", "传真", "邮编", "网址", "会费（元）", "缴费日期"]
    assert [name for name in exported[rows[0]["单位名称"]] if name in own] == own


async def assert_reimporting_an_export_changes_nothing(
    suite: Suite, registrar: PortalClient
) -> None:
    for address in ("/zh/sheets/members.xlsx", "/en/sheets/members.csv", "/files/members.csv"):
        again = await import_list(suite, await registrar.download(address), has_changes="true")
        assert (await registrar.api.get(f"/v1{again}/rows"))["items"] == []
        columns = (await registrar.api.get(f"/v1{again}"))["columns"]
        assert columns.keys() >= {"group", "contact_phone", "contact_email"}


async def test_workbook_with_18_columns_and_blanks_is_exported_without_loss(
    suite: Suite,
) -> None:
    registrar = registrar_of(suite)
    rows = [new_member_row() for _ in range(4)]
    await assert_import_page_offers_extras_and_the_official_register(registrar)

    report = await import_list(
        suite, member_workbook(rows), sector="product_maker", acceded_on="2019-05-06"
    )

    await assert_only_the_title_row_is_left_out(registrar, report)
    await assert_export_has_every_cell(registrar, rows)
    assert (await member_of(suite, rows[0]))["sectors"] == ["product_maker"]
    await assert_reimporting_an_export_changes_nothing(suite, registrar)


async def test_extras_are_visible_to_officers_partly_to_the_unit_not_publicly(
    suite: Suite,
) -> None:
    row, path = await import_member(suite, 备注="拖欠会费")
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    public = PortalClient(suite)

    page = await secretary.text(path, "zh")
    assert all(text in page for text in ("拖欠会费", "会员证号 No. open", row["联系人"]))
    assert path in await secretary.html("/members?q=拖欠")

    own = await PortalClient.of_unit(suite, path.rpartition("/")[2]).text(path)
    assert [text in own for text in (row["联系人"], "副会长", "拖欠", "主任")] == [1, 1, 0, 0]

    for other in (public, PortalClient(suite, "mediator", Role.MEDIATOR)):
        assert (await other.api.get(f"/v1{path}"))["extras"] is None
        assert (await other.api.get("/v1/members?q=拖欠"))["total"] == 0
    await public.api.get("/v1/members?lacks=anything", expect=403)
    for address in ("/files/members.csv", "/zh/sheets/members.csv"):
        file = (await public.download(address)).decode()
        assert not any(text in file for text in ("extras", "联系人", "王芳"))

    header = (await registrar_of(suite).download("/files/members.csv")).decode().split()[0]
    assert sum(name.startswith("extras_") for name in header.split(",")) == 5


async def test_registrar_edits_extras_on_the_member_page(suite: Suite) -> None:
    registrar, (row, path) = registrar_of(suite), await import_member(suite)
    form = await registrar.open_form(f"{path}/extras")
    assert all([text] in form.values.values() for text in (row["联系人"], "邮编", "010020"))
    cleared = {name: "" for name in form.values if name not in ("key", "etag")}
    typed = {"function": "理事", "others-0-column": "微信", "others-0-text": "qh"}
    await registrar.follow(await registrar.send(form, cleared | typed))
    assert (await member_of(suite, row))["extras"] == {
        **dict.fromkeys(("contact_person", "postal_address", "remark")),
        "function": "理事",
        "others": [{"column": "微信", "text": "qh"}],
    }


async def test_outdated_list_neither_clears_fields_nor_overwrites_unit_edits(suite: Suite) -> None:
    registrar, (row, path) = registrar_of(suite), await import_member(suite)
    unit = PortalClient.of_unit(suite, path.rpartition("/")[2])
    await change_member(unit, path, contact_person="赵新")
    report = await import_list(suite, member_workbook([row]), has_changes="true")
    message = await registrar.text(report)
    assert all(
        text in message for text in ("entered different details itself", "赵新", row["联系人"])
    )
    gaps = dict.fromkeys(("联系人", "备注", "联系电话")) | {"会内职务": "会长"}
    await import_list(suite, member_workbook([row | gaps]), has_changes="true")
    member = await member_of(suite, row)
    kept = [member["extras"][name] for name in ("contact_person", "remark", "function")]
    assert (kept, member["contact"]["contact_phone"]) == (
        ["赵新", row["备注"], "会长"],
        row["联系电话"],
    )

    (back,) = await download_rows(registrar, f"/zh/sheets/members.xlsx?q={row['信用代码']}")
    await import_list(
        suite, member_workbook([back | {"联系人": "钱进", "备注": None}]), has_changes="true"
    )
    extras = (await member_of(suite, row))["extras"]
    assert (extras["contact_person"], extras["remark"]) == ("钱进", None)


async def test_outdated_list_overwrites_units_phone_only_after_confirmation(
    suite: Suite,
) -> None:
    row, path = await import_member(suite)
    await import_list(
        suite, member_workbook([row | {"联系电话": "010-61111111"}]), has_changes="true"
    )
    unit = PortalClient.of_unit(suite, path.rpartition("/")[2])
    await change_member(unit, path, contact_phone="010-69999999")

    report = await import_list(suite, member_workbook([row]), has_changes="true")
    message = await registrar_of(suite).text(report)
    assert all(
        text in message for text in ("the list may be out of date", "010-69999999", row["联系电话"])
    )

    seen = report.rpartition("/")[2]
    assert f"/en/imports/new?seen={seen}" in await registrar_of(suite).html(report)
    for address in ("/imports", "/imports/new"):
        form = await registrar_of(suite).open_form(f"{address}?seen={seen}")
        assert form.values["seen"] == [seen]
        assert form.values["has_changes"] == ["true"]

    await import_list(suite, member_workbook([row]), has_changes="true", seen=seen)
    assert (await member_of(suite, row))["contact"]["contact_phone"] == row["联系电话"]


async def test_import_during_ballot_sends_one_notice_and_adds_no_voters(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        secretary = scenario.with_role(Role.SECRETARY)
        words = {"title": {"zh": "修改"}, "reasons": {"zh": "更为清楚。"}, "base_version": 1}
        changes = [{"kind": "replace", "id": "art_5", "texts": {"zh": "新条文。"}}]
        proposal = await secretary.post("/v1/proposals", words | {"changes": changes}, expect=201)
        await scenario.advance_days(16)
        path = f"/v1/proposals/{proposal['id']}"
        before = await secretary.get(path)
        assert before["status"] == "open"

        assert not (await registrar_of(suite).open_form("/imports")).values.get("joins_today")
        rows = [new_member_row() | {"入会日期": date(2016, 5, 4)} for _ in range(20)]
        *earlier, last = (await secretary.get("/v1/register/growth"))["points"]
        await import_list(suite, member_workbook(rows), joins_today="true")
        today = (await secretary.get("/v1/register"))["as_of"]
        grown = {"on": today, "members_count": last["members_count"] + 20}
        assert (await secretary.get("/v1/register/growth"))["points"] == [*earlier, last, grown]
        report = await PortalClient(suite, "secretary", Role.SECRETARY).download(
            f"/zh/report.xlsx?from_day={today}&to_day={today}"
        )
        _, *joined = load_workbook(io.BytesIO(report)).worksheets[1].values
        assert {unit[1] for unit in joined} == {row["单位名称"] for row in rows}
        (notice,) = await eventually(lambda: scenario.inbox(0, "membership.import."))
        body = (await scenario.unit(0).get(f"/v1/inbox/{notice['id']}"))["body"]["zh"]
        assert all(row["单位名称"] in body for row in rows)
        newcomer = PortalClient.of_unit(suite, (await member_of(suite, rows[0]))["id"])

        async def is_known() -> bool:
            vote = await newcomer.api.request("PUT", f"{path}/vote", {"choice": "for"})
            assert vote.is_client_error
            return bool(vote.json()["code"] == "not_on_the_roll")

        await eventually(is_known)
        assert await secretary.get(path) == before


async def test_unit_clears_its_contact_person_on_the_page(suite: Suite) -> None:
    row, path = await import_member(suite)
    unit = PortalClient.of_unit(suite, path.rpartition("/")[2])
    assert (await unit.open_form(f"{path}/change")).values["contact_person"] == [row["联系人"]]
    await change_member(unit, path, contact_person="")
    extras = (await member_of(suite, row))["extras"]
    assert (extras["contact_person"], extras["postal_address"]) == (None, row["地址"])


async def test_unit_without_email_gets_printed_letters_until_it_adds_one(suite: Suite) -> None:
    registrar, secretary = registrar_of(suite), PortalClient(suite, "secretary", Role.SECRETARY)
    row, path = await import_member(suite, 法定代表人=None)
    other, _ = await import_member(suite)
    member = await member_of(suite, row)
    contact = member["contact"]
    assert (member["sectors"], contact["contact_email"], contact["legal_representative"]) == (
        [],
        "",
        "",
    )
    assert "members?lacks=anything" in await registrar.html("/")
    assert re.search(
        "联系邮箱、[^、]*行业[^、]*、法定代表人",
        await registrar.text("/members?lacks=anything", "zh"),
    )
    async with association(suite, 1) as scenario:
        audience = {"kind": "members", "members": [member["id"], *scenario.units]}
    texts = {"title": {"zh": "年会"}, "body": {"zh": "请出席。"}, "category": "self_discipline"}
    draft = await secretary.api.post("/v1/circulars", texts | {"audience": audience}, expect=201)
    await secretary.api.act(draft, "issue")

    async def has_link() -> bool:
        return "/letters" in await secretary.html(f"/circulars/{draft['id']}")

    await eventually(has_link)
    (notice,) = (await secretary.api.get(f"/v1/notices?about_id={draft['id']}"))["items"]
    letters = f"/notices/{notice['id']}/letters"
    page = await secretary.text(letters)
    assert (row["联系人"] in page, other["联系人"] in page) == (True, False)
    (letter,) = await download_rows(secretary, f"/zh/sheets{letters}.xlsx")
    assert (letter["联系人"], letter["通讯地址"]) == (row["联系人"], row["地址"])
    unit = PortalClient.of_unit(suite, member["id"])
    assert (await unit.api.get("/v1/webhook-endpoints"))["items"] == []
    assert "circulars go by letter" in await unit.text("/")
    await change_member(unit, path, contact_email="office@unit.example")
    assert "none needs a letter" in await secretary.text(letters)


async def test_the_check_says_that_members_without_a_date_join_today(suite: Suite) -> None:
    for more in ({}, {"入会日期": date(2016, 5, 4)}):
        report = await import_list(suite, member_workbook([new_member_row() | more]), "checked")
        assert ("these members join today" in await registrar_of(suite).text(report)) == (not more)

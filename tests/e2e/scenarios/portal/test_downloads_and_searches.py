"""What people download has the words of the pages. What they type is understood in any spelling."""

import csv
import io
import re
from collections.abc import AsyncIterator
from datetime import datetime, timedelta
from html import unescape
from typing import Any
from urllib.parse import quote, unquote

import openpyxl
import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.postgres import ZONE
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B = range(2)
PHONE_HEADINGS = {"zh": "联系电话", "en": "Contact phone"}
CODE_IN_FOURS = r"<code>((?:\w{4} ){6}\w{4})</code>"
FULL_WIDTH = {point: point + 0xFEE0 for point in range(0x21, 0x7F)} | {0x20: 0x3000}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> AsyncIterator[Scenario]:
    async with association(suite, 3) as made:
        yield made


def rows_of(file: bytes) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(file.decode("utf-8-sig"), newline="")))


async def sheet_on(reader: PortalClient, page: str, language: str, extension: str = "csv") -> bytes:
    """Download the export that a page links to, in the format ``extension``."""
    html = await reader.html(page, language)
    (address,) = re.findall(r'href="([^"]*/sheets/[^"]*\.xlsx[^"]*)"', html)
    return await reader.download(unescape(address).replace(".xlsx", f".{extension}"))


async def checked(registrar: PortalClient, file: bytes, query: str = "") -> list[dict[str, Any]]:
    """What an import would do with the rows of ``file``."""
    headers = {"Content-Type": "application/octet-stream"}
    path = f"/v1/imports?dry_run=true{query}"
    job = await registrar.api.post(path, content=file, headers=headers, expect=202)

    async def is_over() -> bool:
        return bool((await registrar.api.get(path_of(job)))["finished_at"])

    await eventually(is_over)
    return await registrar.api.list_all(f"{path_of(job)}/rows")


@pytest.fixture
def registrar(suite: Suite, scenario: Scenario) -> PortalClient:
    return PortalClient(suite, "registrar", Role.REGISTRAR)


async def check_export_with_a_new_phone(
    registrar: PortalClient, language: str, heading: str
) -> list[dict[str, Any]]:
    """Export the register, edit the first member's phone number, and return what an import would do."""
    workbook = await sheet_on(registrar, "/members", language, "xlsx")
    book, changed = openpyxl.load_workbook(io.BytesIO(workbook)), io.BytesIO()
    sheet = book.worksheets[0]
    sheet.cell(2, [cell.value for cell in sheet[1]].index(heading) + 1, "+86 10 1234 5678")
    book.save(changed)
    return await checked(registrar, changed.getvalue(), "&has_changes=true")


@pytest.mark.parametrize("language", PHONE_HEADINGS)
async def test_the_import_understands_the_words_of_an_exported_register(
    registrar: PortalClient, language: str
) -> None:
    file = await sheet_on(registrar, "/members", language)

    assert not re.search(r"[a-z]_[a-z]+[,;]", re.sub(r"mem_\w+", "", file.decode())), (
        "no field names of the API"
    )
    assert [row["problems"] for row in await checked(registrar, file)] == [["already_member"]] * 3


@pytest.mark.parametrize(("language", "heading"), PHONE_HEADINGS.items())
async def test_importing_an_edited_export_changes_only_the_edited_cell(
    registrar: PortalClient, language: str, heading: str
) -> None:
    rows = await check_export_with_a_new_phone(registrar, language, heading)

    assert [row["problems"] for row in rows] == [[]], "the others are unchanged"
    changes = [(change["column"], change["new"]) for row in rows for change in row["changes"]]
    assert changes == [("contact_phone", "+86 10 1234 5678")]


@pytest.mark.parametrize(("language", "heading"), PHONE_HEADINGS.items())
async def test_the_report_on_an_export_neither_repeats_nor_ignores_its_headings(
    registrar: PortalClient, language: str, heading: str
) -> None:
    await check_export_with_a_new_phone(registrar, language, heading)
    (job, *_) = (await registrar.api.get("/v1/imports"))["items"]

    page = await registrar.text(page_of(job), language)

    assert f"{heading} {heading}" not in page
    # These words are in the headings of the id and the version.
    assert not re.search("名册记录|do not change", " ".join(job["left_out"]))


@pytest.mark.parametrize(("language", "heading"), PHONE_HEADINGS.items())
async def test_the_report_of_a_dry_run_says_that_the_file_is_not_stored(
    registrar: PortalClient, language: str, heading: str
) -> None:
    await check_export_with_a_new_phone(registrar, language, heading)
    (job, *_) = (await registrar.api.get("/v1/imports"))["items"]

    page = await registrar.text(page_of(job), language)

    assert ("该文件已不再保存" if language == "zh" else "The file is no longer stored") in page


@pytest.mark.usefixtures("scenario")
@pytest.mark.parametrize(("language", "heading"), PHONE_HEADINGS.items())
async def test_the_public_export_has_no_phone_numbers(
    suite: Suite, language: str, heading: str
) -> None:
    assert heading not in rows_of(await sheet_on(PortalClient(suite), "/members", language))[0]


async def export_a_petition(
    suite: Suite, scenario: Scenario, title: str
) -> tuple[dict[str, Any], list[dict[str, str]]]:
    """Submit a petition of A. Return it, and the rows of the secretary's Chinese spreadsheet, newest first."""
    made = await scenario.unit(A).post("/v1/petitions", {"title": title, "text": "请反映。"}, 201)
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    return made, rows_of(await sheet_on(secretary, "/petitions?status=submitted", "zh"))


async def test_a_spreadsheet_has_names_words_and_local_times(
    suite: Suite, scenario: Scenario
) -> None:
    unit = await scenario.public().get(f"/v1/members/{scenario.units[A]}")

    made, (latest, *_) = await export_a_petition(suite, scenario, "建议")

    assert latest == {
        "单位": unit["legal_name_zh"],
        "标题": "建议",
        "正文": "请反映。",
        "状态": "已提交",
        "提交时间": f"{datetime.fromisoformat(made['created_at']).astimezone(ZONE):%Y-%m-%d %H:%M}",
        "秘书处代登记": "否",
    }


async def test_a_spreadsheet_does_not_translate_a_title_that_is_a_word_of_the_api(
    suite: Suite, scenario: Scenario
) -> None:
    _, (latest, *_) = await export_a_petition(suite, scenario, "answered")

    assert latest["标题"] == "answered"


async def test_a_spreadsheet_escapes_a_title_that_is_a_formula(
    suite: Suite, scenario: Scenario
) -> None:
    _, (latest, *_) = await export_a_petition(suite, scenario, "=1+1")

    assert latest["标题"] == "'=1+1"


async def test_a_spreadsheet_has_the_rows_of_every_page(
    suite: Suite, scenario: Scenario, monkeypatch: pytest.MonkeyPatch
) -> None:
    _, earlier = await export_a_petition(suite, scenario, "第一")
    monkeypatch.setattr("services.portal.api.MAX_PAGE_SIZE", 1)

    _, (latest, *rest) = await export_a_petition(suite, scenario, "第二")

    assert (latest["标题"], rest) == ("第二", earlier)


async def test_an_empty_spreadsheet_has_its_headings(suite: Suite) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)

    empty = await secretary.download("/en/sheets/petitions.csv?status=answered")

    # Excel needs the byte order mark to read the file as UTF-8.
    assert empty.decode() == "\ufeffUnit,Title,Text,Status,Created,Entered by the office\r\n"


async def test_the_spreadsheet_of_petitions_requires_signing_in(suite: Suite) -> None:
    response = await suite.http.get("/en/sheets/petitions.csv")

    assert response.headers["location"].startswith("/sign-in?")


async def test_the_spreadsheet_of_disputes_has_parties_and_deadlines_in_words(
    suite: Suite, scenario: Scenario
) -> None:
    unit = await scenario.public().get(f"/v1/members/{scenario.units[A]}")
    await scenario.dispute(A, B)

    (row,) = rows_of(
        await sheet_on(PortalClient.of_unit(suite, scenario.units[A]), "/disputes", "zh")
    )

    assert unit["legal_name_zh"] in row["当事人"]
    assert re.fullmatch(r"答复调解申请: [\d-]{10} \(进行中\)", row["期限"])


async def test_a_document_gets_its_extension(suite: Suite) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    draft = await secretary.api.post("/v1/circulars", circular("草稿"), expect=201)
    await secretary.api.post(
        f"{path_of(draft)}/documents?title=日程", content=b"%PDF-1", expect=201
    )
    (address,) = set(re.findall(r'href="(/files/[^"]+)"', await secretary.html(page_of(draft))))
    assert unquote((await secretary.get(address)).headers["content-disposition"]).endswith(
        "'日程.pdf"
    )


async def test_a_follow_up_code_is_shown_in_fours_and_typed_in_any_way(suite: Suite) -> None:
    anybody = PortalClient(suite)

    filed = await anybody.submit("/oversight", {"text": "未回避。"})
    (code,) = re.findall(CODE_IN_FOURS, filed.text)
    assert code.replace(" ", "") not in filed.text

    follow_up = await anybody.open_form("/oversight/follow-up")
    for typed in (code.lower().replace(" ", "-"), code.translate(FULL_WIDTH)):
        assert "no reply yet" in text_of(await anybody.send(follow_up, {"code": typed}))
    assert (await anybody.send(follow_up, {"code": code[:-1]})).status_code == 422


async def test_an_invitation_code_is_shown_in_fours_and_typed_in_any_way(
    suite: Suite, scenario: Scenario
) -> None:
    unit = scenario.units[B]

    invited = await PortalClient.of_unit(suite, unit).submit(
        f"/members/{unit}/invitations", {"name": "王芳", "scopes": "vote"}
    )
    (code,) = re.findall(CODE_IN_FOURS, invited.text)
    assert re.search(r"<code>http\S+/en/claims/new</code>", invited.text), "where to type it"

    typed = code.lower().translate(FULL_WIDTH)
    assert "was accepted" in await PortalClient(suite, "wang").complete(
        "/claims/new", {"code": typed}
    )


def circular(title: str) -> dict[str, Any]:
    texts = {"title": {"zh": title}, "body": {"zh": "正文。"}}
    return {**texts, "category": "policy", "audience": {"kind": "all"}}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def number(scenario: Scenario) -> str:
    """Issue the year's first two circulars, and return the number of the second."""
    secretary = scenario.with_role(Role.SECRETARY)
    for title in ("关于年会的通知", "关于网络安全检查的通知"):
        draft = await secretary.post("/v1/circulars", circular(title), expect=201)
        issued = await secretary.act(draft, "issue")
    return str(issued["number"])


async def test_a_circular_is_found_by_its_number_and_by_words_in_any_order(
    scenario: Scenario, number: str
) -> None:
    secretary, member = scenario.with_role(Role.SECRETARY), scenario.unit(A)
    year = number.split("-")[1]
    assert number == f"C-{year}-002"
    spellings = (number.translate(FULL_WIDTH), f"c{year}002", f"〔{year}〕2号", "No. 2")
    lists = ((member, "circulars"), (member, "inbox"), (secretary, "notices"))
    subject = f"回复：{number} 关于网络安全检查的通知（{'示例' * 60}有限公司）"

    for typed in (number, *spellings, "检查 安全", "检查，网络", f"{number} 关于", subject):
        for caller, path in lists:
            found = (await caller.get(f"/v1/{path}?q={quote(typed)}"))["items"]
            assert [one["number"] for one in found] == [number], (typed, path)


async def test_a_search_that_matches_a_circular_only_in_part_finds_nothing(
    scenario: Scenario, number: str
) -> None:
    member, year = scenario.unit(A), number.split("-")[1]

    for typed in ("年会 安全", f"C-{year}-003", f"R-{year}-002", "-"):
        assert (await member.get(f"/v1/circulars?q={quote(typed)}"))["items"] == []


async def test_the_inbox_page_shows_only_the_match_and_keeps_its_search_field(
    suite: Suite, scenario: Scenario, number: str
) -> None:
    page = await PortalClient.of_unit(suite, scenario.units[A]).html(f"/inbox?q={number}", "zh")

    assert ("网络安全" in page, "年会" in page, 'name="q"' in page) == (True, False, True)


async def test_the_spreadsheet_of_addressees_names_the_circular_and_the_status(
    suite: Suite, number: str
) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    (notice,) = (await secretary.api.get(f"/v1/notices?q={number}"))["items"]

    file = await secretary.get(
        f"/en/sheets/notices/{notice['id']}/addressees.csv?status=outstanding"
    )

    assert f"{number}.csv" in file.headers["content-disposition"]
    assert {row["Status"] for row in rows_of(file.content)} == {"not acknowledged"}


async def test_a_circular_of_the_early_morning_stands_on_its_own_day(
    suite: Suite, scenario: Scenario
) -> None:
    """In UTC, it is still the day before."""
    now = datetime.fromisoformat((await scenario.public().get("/v1/test-clock"))["now"])
    morning = (now.astimezone(ZONE) + timedelta(days=1)).replace(hour=7, minute=30, second=1)
    step = {"days": (morning - now).days, "seconds": (morning - now).seconds}
    await scenario.as_("dev:operator", Role.OPERATOR).post("/v1/test-clock", step)
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    draft = await secretary.api.post("/v1/circulars", circular("清晨的通知"), expect=201)
    await secretary.api.act(draft, "issue")
    rows = rows_of(await sheet_on(secretary, "/circulars", "zh"))
    (row,) = [row for row in rows if "清晨的通知" in row.values()]
    assert row["发出时间"] == f"{morning:%Y-%m-%d} 07:30"

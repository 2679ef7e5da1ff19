"""The annual report lists the units that joined, left or were renamed, according to current register data."""

import io
import re
from dataclasses import dataclass
from datetime import date, timedelta
from html import unescape
from typing import Any

import pytest
import pytest_asyncio
from openpyxl import load_workbook

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

EVER = "from_day=2000-01-01&to_day=2200-01-01"


async def sheets(
    reader: PortalClient, address: str = f"/en/report.xlsx?{EVER}"
) -> dict[str, list[Any]]:
    """Download the report and return the rows of each sheet, including the header."""
    book = load_workbook(io.BytesIO(await reader.download(address)))
    return {sheet.title: list(sheet.values) for sheet in book}


async def rename(registrar: PortalClient, unit: str, name: str, day: object) -> None:
    path = f"/v1/members/{unit}"
    etag = (await registrar.api.request("GET", path)).headers["etag"]
    body = {"legal_name_zh": name, "valid_from": str(day)}
    await registrar.api.request("PATCH", path, body, headers={"If-Match": etag}, expect=200)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def leaver(suite: Suite) -> tuple[str, ...]:
    """The report's row for the only former member. Another member has cancelled its withdrawal."""
    async with association(suite, 2) as scenario:
        for place, unit in enumerate(scenario.units):
            await scenario.unit(place).post(f"/v1/members/{unit}/withdrawal", {})
        await scenario.unit(1).request(
            "DELETE", f"/v1/members/{scenario.units[1]}/withdrawal", expect=200
        )
        gone = await scenario.public().get(f"/v1/members/{scenario.units[0]}")
    return tuple(
        gone[name] for name in ("ceased_on", "legal_name_zh", "legal_name_en", "identifier")
    )


async def test_a_former_member_is_in_the_report_of_the_year_in_which_it_left(
    suite: Suite, leaver: tuple[str, ...]
) -> None:
    authority = PortalClient(suite, "authority", Role.AUTHORITY)
    page = await authority.html("/figures", "zh")
    last_year, this_year, _ = map(unescape, re.findall(r'href="(/zh/report[^"]+)"', page))

    book = await sheets(authority, this_year)

    assert book["退出的单位"] == [("日期", "中文名称", "英文名称", "统一社会信用代码"), leaver]
    assert dict(book["数据"])["退出或终止"] == 1
    assert (await sheets(authority, last_year))["退出的单位"][1:] == []


async def test_only_registrars_see_why_a_member_left(suite: Suite, leaver: tuple[str, ...]) -> None:
    book = await sheets(PortalClient(suite, "both", Role.SECRETARY, Role.REGISTRAR))

    assert book["Left"][1:] == [(*leaver, "withdrawal from the convention")]
    assert (await sheets(PortalClient(suite, "secretary", Role.SECRETARY)))["Left"][1:] == [leaver]


@pytest.mark.usefixtures("leaver")
async def test_the_number_of_new_members_is_the_length_of_their_list(suite: Suite) -> None:
    book = await sheets(PortalClient(suite, "both", Role.SECRETARY, Role.REGISTRAR))

    assert dict(book["Figures"])["Joined"] == len(book["Joined"]) - 1 >= 2


@dataclass(frozen=True)
class Renamings:
    """The report after some changes of name, and two of the members as they were before."""

    book: dict[str, list[Any]]
    today: date
    renamed: dict[str, Any]
    misspelt: dict[str, Any]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def renamings(suite: Suite) -> Renamings:
    registrar = PortalClient(suite, "both", Role.SECRETARY, Role.REGISTRAR)
    async with association(suite, 4) as scenario:
        units = [await registrar.api.get(f"/v1/members/{unit}") for unit in scenario.units]
    renamed, misspelt, restored, planning = units
    today = date.fromisoformat((await registrar.api.get("/v1/register"))["as_of"])

    # A new name, with a typo that is corrected on the same day.
    await rename(registrar, renamed["id"], "错字有限公司", today)
    await rename(registrar, renamed["id"], "新名有限公司", today)
    # A typo in the first name, corrected from the day of joining.
    await rename(registrar, misspelt["id"], "本名有限公司", misspelt["member_since"])
    # A change that is undone on the same day.
    await rename(registrar, restored["id"], "误改有限公司", today)
    await rename(registrar, restored["id"], restored["legal_name_zh"], today)
    # A change that is not yet in effect.
    await rename(registrar, planning["id"], "将来有限公司", today + timedelta(days=9))

    return Renamings(await sheets(registrar), today, renamed, misspelt)


async def test_the_list_of_renamed_members_has_neither_corrected_typos_nor_future_names(
    renamings: Renamings,
) -> None:
    book, today, renamed = renamings.book, renamings.today, renamings.renamed

    assert [row[:3] for row in book["Renamed"][1:]] == [
        (str(today), renamed["legal_name_zh"], "新名有限公司")
    ]


async def test_the_list_of_new_members_has_the_corrected_name_of_the_day_of_joining(
    renamings: Renamings,
) -> None:
    renamed, misspelt = renamings.renamed, renamings.misspelt

    joined = {identifier: name for _day, name, _english, identifier, *_ in renamings.book["Joined"]}

    assert joined[misspelt["identifier"]] == "本名有限公司"
    assert joined[renamed["identifier"]] == renamed["legal_name_zh"]


async def test_report_uses_the_corrected_join_date(suite: Suite) -> None:
    first, second = (PortalClient(suite, sub, Role.REGISTRAR) for sub in ("first", "second"))
    async with association(suite, 1) as scenario:
        path = f"/v1/members/{scenario.units[0]}"
    unit = await first.api.get(path)
    await first.api.act(unit, "correction", {"member_since": "2001-06-01", "evidence": "登记表"})
    await second.api.act(unit, "correction-confirmation")
    book = await sheets(PortalClient(suite, "secretary", Role.SECRETARY))
    assert [row[0] for row in book["Joined"] if unit["identifier"] in row] == ["2001-06-01"]

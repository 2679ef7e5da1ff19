"""Choosing a circular's recipients by function in the association, by sector, or from an earlier circular."""

import csv
import io
import re
from html import unescape
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.eventually import eventually
from tests.support.reader import Reader, main_of
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

WRITE = ("/circulars?do=new", "POST circulars")
TEXT: dict[str, Any] = {"title.zh": "开会通知", "body.zh": "请出席。", "category": "policy"}
FUNCTIONS = (
    *("副会长；标准工作组", "副 會 長单位", "常务理事", "理事兼标准工作组", "副会长", ""),
    *["理事"] * 60,
    *["监事"] * 3,
)
Units = list[dict[str, Any]]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def units(suite: Suite) -> Units:
    """Import one member for each item of ``FUNCTIONS`` and return the members in that order."""
    registrar = Reader(suite, "registrar", Role.REGISTRAR).api
    header, *rows = csv.reader(io.StringIO(invented_member_list(len(FUNCTIONS)).decode()))
    file = io.StringIO()
    lines = ([*row, function] for row, function in zip(rows, FUNCTIONS, strict=True))
    csv.writer(file).writerows([[*header, "会内职务"], *lines])
    sent = {"content": file.getvalue().encode(), "headers": {"Content-Type": "text/csv"}}
    job = await registrar.post("/v1/imports?with_extras=true", expect=202, **sent)

    async def is_done() -> bool:
        return bool((await registrar.get(f"/v1/imports/{job['id']}"))["status"] == "done")

    await eventually(is_done)
    found = {unit["identifier"]: unit for unit in await registrar.pages("/v1/members")}
    return [found[row[2]] for row in rows]


@pytest.fixture
def she(suite: Suite) -> Reader:
    return Reader(suite, "secretary", Role.SECRETARY)


async def write(she: Reader, kind: str, **fields: Any) -> httpx.Response:
    return await she.send(*WRITE, **TEXT, **{"audience.kind": kind}, **fields)


async def draft_of(she: Reader, sent: httpx.Response) -> Any:
    assert sent.status_code == 303, main_of(sent)
    return await she.api.get(sent.headers["location"].replace("/en/", "/v1/"))


def names_in(form: str) -> str:
    return unescape(re.findall(r'name="audience.members"[^>]*>([^<]*)<', form)[0])


def ids(units: Units) -> list[str]:
    return sorted(unit["id"] for unit in units)


@pytest.mark.usefixtures("units")
async def test_the_form_offers_each_function_once_however_it_was_typed(she: Reader) -> None:
    offered = re.findall(r'name="functions" value="([^"]+)"', await she.html(WRITE[0], "zh"))
    assert sorted(offered) == sorted(["副会长", "标准工作组", "常务理事", "理事", "监事"])
    assert "理事（61家）" in await she.text(WRITE[0], "zh")


async def test_a_unit_with_two_chosen_functions_is_named_once(she: Reader, units: Units) -> None:
    draft = await draft_of(she, await write(she, "function", functions=["副会长", "标准工作组"]))
    meant = [units[place] for place in (0, 1, 3, 4)]
    assert sorted(draft["audience"]["members"]) == ids(meant)
    for query in ("", "?do=issue"):
        page = await she.text(f"/circulars/{draft['id']}{query}", "zh")
        assert "收件单位（4家）" in page
        assert [unit for unit in units if unit["legal_name_zh"] in page] == meant


async def test_a_sector_narrows_a_function(she: Reader, units: Units) -> None:
    council = [units[3], *units[6:66]]
    (sector,) = units[6]["sectors"]
    draft = await draft_of(she, await write(she, "function", functions="理事", of_sector=sector))
    meant = [unit for unit in council if unit["sectors"] == [sector]]
    assert sorted(draft["audience"]["members"]) == ids(meant) != ids(council)


@pytest.mark.parametrize("kind", ["function", "again"])
@pytest.mark.usefixtures("units")
async def test_a_choice_of_nobody_keeps_the_text(she: Reader, kind: str) -> None:
    sent = await write(she, kind)
    assert sent.status_code == 422
    assert re.search('class="mistake">(No member fits|Choose a circular)', sent.text)
    assert ">请出席。</textarea>" in sent.text


async def test_a_long_list_is_edited_by_names(she: Reader, units: Units) -> None:
    draft = await draft_of(she, await write(she, "function", functions="理事"))
    page = f"/circulars/{draft['id']}?do=draft"
    form = await she.html(page)
    council = [units[3], *units[6:66]]
    assert sorted(names_in(form).splitlines()) == sorted(u["legal_name_zh"] for u in council)
    typed = {
        "etag": unescape(re.findall(r'name="etag" value="([^"]+)"', form)[0]),
        "audience.kind": "members",
        "audience.members": f"{names_in(form)}\n{units[2]['legal_name_en']}",
    }
    sent = await she.send(page, f"PUT circulars/{draft['id']}/draft", **TEXT, **typed)
    assert sorted((await draft_of(she, sent))["audience"]["members"]) == ids([*council, units[2]])


async def test_writing_again_names_who_has_left_and_leaves_them_out(
    suite: Suite, she: Reader, units: Units
) -> None:
    gone, *rest = units[66:]
    first = await draft_of(she, await write(she, "function", functions="监事"))

    async def reaches_all() -> bool:
        return bool((await she.api.get(f"/v1/circulars/{first['id']}/preview"))["reach"] == 3)

    await eventually(reaches_all)
    await she.api.act(first, "issue")
    page = await she.html(f"/circulars/{first['id']}")
    form = await she.html(unescape(re.findall(r'href="/en([^"]+again=[^"]+)"', page)[0]))
    assert 'value="again" required checked' in form
    assert (
        form.count(f'value="{first["id"]}"') == form.count(f'value="{first["id"]}" selected') == 1
    )
    assert re.search(r"开会通知 \([\d-]+, to 3\)", await she.text(WRITE[0]))
    waiting = await draft_of(she, await write(she, "again", again=first["id"]))
    assert waiting["audience"] == first["audience"]

    await Reader.of_unit(suite, gone["id"]).api.post(f"/v1/members/{gone['id']}/withdrawal", {})
    told = await she.text(f"/circulars/{waiting['id']}")
    assert f"Take them out of the draft: {gone['legal_name_en']}" in told
    form = main_of(await write(she, "again", again=first["id"]))
    assert f"left out: {gone['legal_name_en']}. The other 2 are" in form
    assert 'value="members" required checked' in form
    for sent in (
        await write(she, "members", **{"audience.members": names_in(form)}),
        await write(she, "function", functions="监事"),
    ):
        assert sorted((await draft_of(she, sent))["audience"]["members"]) == ids(rest)


async def test_only_the_office_finds_members_by_function(
    suite: Suite, she: Reader, units: Units
) -> None:
    page = await she.html("/members?function=常务理事", "zh")
    assert [unit for unit in units if unit["legal_name_zh"] in page] == [units[2]]
    (address,) = re.findall(r'href="([^"]+members\.csv[^"]+)"', page)
    assert len((await she.file(unescape(address))).splitlines()) == 2
    for other in (Reader(suite), Reader.of_unit(suite, units[0]["id"])):
        await other.api.ask("GET", "/v1/members?function=理事", expect=403)
        assert 'name="function"' not in await other.html("/members")


async def test_a_circular_can_name_all_of_a_large_association(she: Reader) -> None:
    named = {"kind": "members", "members": [new_id("mem") for _ in range(3000)]}
    body = {"category": "policy", "title": {"zh": "通知"}, "body": {"zh": "文"}, "audience": named}
    draft = await she.api.post("/v1/circulars", body, expect=201)
    assert "Receivers (3,000)" in await she.text(f"/circulars/{draft['id']}")

"""Choosing a circular's recipients by function in the association, by sector, from a search or from an earlier circular."""

import csv
import io
import re
from html import unescape
from typing import Any

import httpx
import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.notifications.circulars import wait_until_circular_reaches
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, main_of, text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

NEW = "/circulars/new"
TEXT = {"title_zh": "开会通知", "body_zh": "请出席。", "category": "policy"}
FUNCTIONS = (
    *("副会长；标准工作组", "副 會 長单位", "常务理事", "理事兼标准工作组", "副会长", ""),
    *["理事"] * 60,
    *["监事"] * 3,
)
SUPERVISORS = slice(-3, None)
DEBTORS = slice(4, 60)  # more than a page of the member list
Units = list[dict[str, Any]]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def units(suite: Suite) -> Units:
    """Import one member for each item of ``FUNCTIONS`` and return the members in that order."""
    registrar = PortalClient(suite, "registrar", Role.REGISTRAR).api
    header, *rows = csv.reader(io.StringIO(invented_member_list(len(FUNCTIONS)).decode()))
    file = io.StringIO()
    dues = ["已缴"] * len(rows)
    dues[DEBTORS] = ["欠费"] * len(dues[DEBTORS])
    lines = ([*row, *extras] for row, *extras in zip(rows, FUNCTIONS, dues, strict=True))
    csv.writer(file).writerows([[*header, "会内职务", "会费"], *lines])
    sent = {"content": file.getvalue().encode(), "headers": {"Content-Type": "text/csv"}}
    job = await registrar.post("/v1/imports?with_extras=true", expect=202, **sent)

    async def is_done() -> bool:
        return bool((await registrar.get(f"/v1/imports/{job['id']}"))["status"] == "done")

    await eventually(is_done)
    secretary = PortalClient(suite, "secretary", Role.SECRETARY).api
    content = {"category": "policy", "title": {"zh": "草稿"}, "body": {"zh": "草稿。"}}
    draft = await secretary.post("/v1/circulars", {**content, "audience": {"kind": "all"}}, 201)
    await wait_until_circular_reaches(secretary, draft, len(rows))
    found = {unit["identifier"]: unit for unit in await registrar.list_all("/v1/members")}
    return [found[row[2]] for row in rows]


@pytest.fixture
def secretary(suite: Suite) -> PortalClient:
    return PortalClient(suite, "secretary", Role.SECRETARY)


async def submit_draft(secretary: PortalClient, kind: str, **fields: Any) -> httpx.Response:
    return await secretary.submit(NEW, {**TEXT, "audience": kind, **fields})


async def draft_of(secretary: PortalClient, sent: httpx.Response) -> Any:
    assert sent.status_code == 303, main_of(sent)
    return await secretary.api.get(sent.headers["location"].replace("/en/", "/v1/"))


def ids(units: Units) -> list[str]:
    return sorted(unit["id"] for unit in units)


@pytest.mark.usefixtures("units")
async def test_the_form_offers_each_function_once_however_it_was_typed(
    secretary: PortalClient,
) -> None:
    offered = re.findall(r'name="functions" value="([^"]+)"', await secretary.html(NEW, "zh"))
    assert sorted(offered) == sorted(["副会长", "标准工作组", "常务理事", "理事", "监事"])
    assert "理事（61家）" in await secretary.text(NEW, "zh")


async def test_unit_with_two_selected_functions_is_listed_once(
    secretary: PortalClient, units: Units
) -> None:
    draft = await draft_of(
        secretary, await submit_draft(secretary, "function", functions=["副会长", "标准工作组"])
    )
    expected = [units[place] for place in (0, 1, 3, 4)]
    assert sorted(draft["audience"]["members"]) == ids(expected)
    for query in ("", "/issue"):
        page = await secretary.text(f"/circulars/{draft['id']}{query}", "zh")
        assert "指定单位（4家）" in page
        assert [unit for unit in units if unit["legal_name_zh"] in page] == expected


async def test_a_sector_narrows_a_function(secretary: PortalClient, units: Units) -> None:
    council = [units[3], *units[6:66]]
    (sector,) = units[6]["sectors"]
    draft = await draft_of(
        secretary, await submit_draft(secretary, "function", functions="理事", of_sector=sector)
    )
    expected = [unit for unit in council if unit["sectors"] == [sector]]
    assert sorted(draft["audience"]["members"]) == ids(expected) != ids(council)


async def writing_links(reader: PortalClient, query: str) -> list[str]:
    """Return the paths of the links “Write to these members” in a search of the members."""
    page = html.fromstring(await reader.html(f"/members?{query}"))
    links = page.xpath("//a[normalize-space()='Write to these members']/@href")
    return [link.removeprefix("/en") for link in links]


async def test_a_search_starts_a_circular_to_exactly_the_members_found(
    secretary: PortalClient, units: Units
) -> None:
    (link,) = await writing_links(secretary, "q=欠费")

    draft = await draft_of(secretary, await secretary.submit(link, TEXT))

    assert sorted(draft["audience"]["members"]) == ids(units[DEBTORS])


async def test_every_filter_of_the_search_narrows_the_recipients(
    secretary: PortalClient, units: Units
) -> None:
    (link,) = await writing_links(secretary, "q=欠费&function=副会长")

    draft = await draft_of(secretary, await secretary.submit(link, TEXT))

    assert draft["audience"]["members"] == [units[4]["id"]]


@pytest.mark.usefixtures("units")
async def test_a_search_that_finds_nobody_any_more_does_not_write_to_all(
    secretary: PortalClient,
) -> None:
    (link,) = await writing_links(secretary, "function=监事")

    sent = await secretary.submit(f"{link}&q=欠费", TEXT)

    assert (sent.status_code, HtmlForm(sent).invalid) == (422, {"recipients"})


@pytest.mark.usefixtures("units")
async def test_only_a_secretary_who_found_present_members_is_offered_to_write(
    suite: Suite, secretary: PortalClient
) -> None:
    registrar = PortalClient(suite, "registrar", Role.REGISTRAR)

    assert await writing_links(registrar, "q=欠费") == []
    for query in ("", "q=查无此单位", "q=欠费&as_of=2026-01-01"):
        assert await writing_links(secretary, query) == []


@pytest.mark.parametrize(("kind", "field"), [("function", "functions"), ("members", "recipients")])
@pytest.mark.usefixtures("units")
async def test_empty_audience_is_rejected_and_the_form_retains_the_text(
    secretary: PortalClient, kind: str, field: str
) -> None:
    sent = await submit_draft(secretary, kind)
    assert (sent.status_code, HtmlForm(sent).invalid) == (422, {field})
    assert ">请出席。</textarea>" in sent.text


async def test_a_function_that_no_member_of_the_sector_holds_is_rejected(
    secretary: PortalClient, units: Units
) -> None:
    sector = next(one["sectors"] for one in units if one["sectors"] != units[2]["sectors"])
    sent = await submit_draft(secretary, "function", functions="常务理事", of_sector=sector[0])
    assert (sent.status_code, HtmlForm(sent).invalid) == (422, {"functions"})


@pytest.mark.parametrize(
    "pasted",
    [
        "{0}\n{1}\n{0}",
        "{0}、{1}、{0}。",
        "序号\t单位名称\t联系人\t电话\r\n1\t{0}\t王敏\t13800000001\r\n2\t{1}\t李强\t13800000002\r\n",
    ],
)
async def test_pasted_recipients_count_once(
    secretary: PortalClient, units: Units, pasted: str
) -> None:
    names = pasted.format(*(unit["legal_name_zh"] for unit in units))
    draft = await draft_of(secretary, await submit_draft(secretary, "members", recipients=names))
    assert draft["audience"]["members"] == [units[0]["id"], units[1]["id"]]


async def test_an_unknown_recipient_is_named(secretary: PortalClient, units: Units) -> None:
    names = f"{units[0]['legal_name_zh']}、查无此名有限公司"
    sent = await submit_draft(secretary, "members", recipients=names)
    assert "No member is called “查无此名有限公司”" in text_of(sent)
    assert HtmlForm(sent).values["recipients"] == [names]


async def test_long_recipient_list_is_edited_as_a_list_of_names(
    secretary: PortalClient, units: Units
) -> None:
    draft = await draft_of(secretary, await submit_draft(secretary, "function", functions="理事"))
    form = await secretary.open_form(f"/circulars/{draft['id']}/change")
    council, (names,) = [units[3], *units[6:66]], form.values["recipients"]
    assert sorted(names.splitlines()) == sorted(unit["legal_name_zh"] for unit in council)
    sent = await secretary.send(form, {"recipients": f"{names}\n{units[2]['legal_name_en']}"})
    assert sorted((await draft_of(secretary, sent))["audience"]["members"]) == ids(
        [*council, units[2]]
    )


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def earlier(suite: Suite, units: Units) -> Any:
    """A circular issued to the three members whose function is 监事 (supervisor)."""
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    circular = await draft_of(
        secretary, await submit_draft(secretary, "function", functions="监事")
    )

    async def reaches_all() -> bool:
        return bool(
            (await secretary.api.get(f"/v1/circulars/{circular['id']}/preview"))["reach"] == 3
        )

    await eventually(reaches_all)
    await secretary.api.act(circular, "issue")
    return circular


async def test_the_form_offers_the_audience_of_an_earlier_circular(
    secretary: PortalClient, earlier: Any
) -> None:
    page = await secretary.html(f"/circulars/{earlier['id']}")
    form = await secretary.open_form(unescape(re.findall(r'href="/en([^"]+again=[^"]+)"', page)[0]))
    assert (form.values["audience"], form.values["again"]) == (["again"], [earlier["id"]])
    assert re.search(r"开会通知 \([\w ]+, recipients: 3\)", await secretary.text(NEW))


@pytest.mark.usefixtures("earlier")
async def test_reusing_an_audience_requires_choosing_the_earlier_circular(
    secretary: PortalClient,
) -> None:
    assert HtmlForm(await submit_draft(secretary, "again")).invalid == {"again"}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def waiting(suite: Suite, units: Units, earlier: Any) -> Any:
    """A draft that reuses the audience of ``earlier``. The first of the three supervisors has left since."""
    secretary, gone = PortalClient(suite, "secretary", Role.SECRETARY), units[SUPERVISORS][0]
    draft = await draft_of(secretary, await submit_draft(secretary, "again", again=earlier["id"]))

    await PortalClient.of_unit(suite, gone["id"]).api.post(
        f"/v1/members/{gone['id']}/withdrawal", {}
    )
    return draft


async def test_a_draft_can_reuse_the_audience_of_an_earlier_circular(
    earlier: Any, waiting: Any
) -> None:
    assert waiting["audience"] == earlier["audience"]


async def test_a_draft_names_a_recipient_that_has_left(
    secretary: PortalClient, units: Units, waiting: Any
) -> None:
    gone, *_ = units[SUPERVISORS]

    draft_page = await secretary.text(f"/circulars/{waiting['id']}")

    assert f"Remove them from the draft: {gone['legal_name_en']}" in draft_page


@pytest.mark.usefixtures("waiting")
async def test_reusing_an_audience_with_a_former_member_names_it_and_offers_the_rest(
    secretary: PortalClient, units: Units, earlier: Any
) -> None:
    gone, *rest = units[SUPERVISORS]

    refused = await submit_draft(secretary, "again", again=earlier["id"])
    assert f"These members have left: {gone['legal_name_en']}" in text_of(refused)
    assert HtmlForm(refused).values["audience"] == ["members"]

    sent = await secretary.send(HtmlForm(refused))
    assert sorted((await draft_of(secretary, sent))["audience"]["members"]) == ids(rest)


@pytest.mark.usefixtures("waiting")
async def test_an_audience_by_function_excludes_former_members(
    secretary: PortalClient, units: Units
) -> None:
    _gone, *rest = units[SUPERVISORS]

    sent = await submit_draft(secretary, "function", functions="监事")

    assert sorted((await draft_of(secretary, sent))["audience"]["members"]) == ids(rest)


async def test_only_officers_can_filter_members_by_function(
    suite: Suite, secretary: PortalClient, units: Units
) -> None:
    page = await secretary.html("/members?function=常务理事", "zh")
    assert [unit for unit in units if unit["legal_name_zh"] in page] == [units[2]]
    (address,) = re.findall(r'href="([^"]+members\.xlsx[^"]+)"', page)
    csv_address = unescape(address).replace(".xlsx", ".csv")
    assert len((await secretary.download(csv_address)).splitlines()) == 2
    for other in (PortalClient(suite), PortalClient.of_unit(suite, units[0]["id"])):
        await other.api.request("GET", "/v1/members?function=理事", expect=403)
        assert 'name="function"' not in await other.html("/members")


async def test_circular_can_list_3000_recipients(secretary: PortalClient) -> None:
    named = {"kind": "members", "members": [new_id("mem") for _ in range(3000)]}
    body = {"category": "policy", "title": {"zh": "通知"}, "body": {"zh": "文"}, "audience": named}
    draft = await secretary.api.post("/v1/circulars", body, expect=201)
    assert "Selected members (3,000)" in await secretary.text(f"/circulars/{draft['id']}")

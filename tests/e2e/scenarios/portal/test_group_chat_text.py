"""The text that a secretary pastes into a group chat, and web addresses in the office's answers."""

from datetime import date

import pytest
import pytest_asyncio
from lxml import html

from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.pages.paperwork import ASSOCIATION, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

TITLE = "关于召开会员大会的通知"
NAME = ASSOCIATION["name_zh"]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    return await Paperwork.start(suite)


async def lines_to_paste(work, circular):
    page = await PortalClient(work.suite, "li", Role.SECRETARY).html(page_of(circular), "zh")
    return html.fromstring(page).xpath("string(//*[@data-copy]/preceding-sibling::*)").splitlines()


def link_to(work, circular):
    return str(work.suite.http.base_url.join(f"/zh{page_of(circular)}"))


@pytest.mark.parametrize(
    ("asked", "wording"),
    [({}, "填写回执"), ({"reply_slip": None, "acknowledgement_required": True}, "确认收悉")],
)
async def test_the_text_has_the_title_the_deadline_and_the_link(work, asked, wording):
    year = date.fromisoformat(await work.scenario.today()).year + 1
    circular = await work.circular(acknowledge_by=f"{year}-01-20", **asked)

    lines = await lines_to_paste(work, circular)

    assert lines == [NAME, TITLE, f"请于{year}年1月20日前{wording}", link_to(work, circular)]


async def test_a_circular_for_information_has_no_deadline(work):
    circular = await work.circular(reply_slip=None)

    assert await lines_to_paste(work, circular) == [NAME, TITLE, link_to(work, circular)]


async def test_only_the_correction_of_a_circular_has_a_text(work):
    original = await work.circular()
    draft = await work.secretary.act(original, "correction", {}, 201)
    correction = await work.secretary.act(draft, "issue")

    _name, title, _deadline, link = await lines_to_paste(work, correction)

    assert ("更正" in title, link) == (True, link_to(work, correction))
    assert await lines_to_paste(work, original) == []


async def test_a_correction_after_the_deadline_does_not_ask_to_meet_it(work):
    original = await work.circular()
    await work.scenario.advance_days(40)
    draft = await work.secretary.act(original, "correction", {}, 201)
    correction = await work.secretary.act(draft, "issue")

    _name, _title, *rest = await lines_to_paste(work, correction)

    assert rest == [link_to(work, correction)]


async def test_a_signed_out_visitor_sees_the_same_as_for_an_unknown_circular(work):
    async def seen_at(id):
        page = await PortalClient(work.suite).get_page(f"/circulars/{id}", "zh")
        return page.status_code, page.text.replace(id, "ID")

    circular = await work.circular()

    assert await seen_at(circular["id"]) == await seen_at(new_id("cir"))


async def test_an_address_is_a_link_in_the_answer_to_a_petition_but_not_in_the_request(work):
    member = PortalClient.of_unit(work.suite, work.scenario.units[0])
    request = {"title": "表格", "text": "是在www.other.example下载吗？"}
    petition = await member.api.post("/v1/petitions", request, 201)
    answer = {"petitions": [petition["id"]], "text": "请在www.files.example下载。"}
    await work.secretary.post("/v1/petitions/answer", answer)

    page = html.fromstring(await member.html(page_of(petition)))

    assert page.xpath("//a[starts-with(., 'www.')]/@href") == ["http://www.files.example"]

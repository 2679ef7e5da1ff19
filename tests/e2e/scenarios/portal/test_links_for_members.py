"""One person acts for two members, and follows the links to a circular that both have got."""

from dataclasses import dataclass

import pytest
import pytest_asyncio

from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.paperwork import OTHER, REPORTER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

COUNSEL = "counsel-of-a-group"
FIRST_REPLY = "甲公司的代表"


@dataclass
class Group:
    """``first`` has replied to the circular, and ``second`` has not."""

    work: Paperwork
    first: str
    second: str
    circular: dict
    link: str

    def acting_for(self, member):
        return PortalClient(self.work.suite, COUNSEL, member=member)

    async def name_of(self, member):
        return (await self.work.secretary.get(f"/v1/members/{member}"))["legal_name_zh"]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def group(suite):
    work = await Paperwork.start(suite)
    first, second = (work.scenario.units[place] for place in (REPORTER, RESPONDENT))
    mandate = {"kind": "entrusted", "name": "李敏", "subject": {"sub": COUNSEL}, "scopes": ["all"]}
    for place, member in ((REPORTER, first), (RESPONDENT, second)):
        await work.scenario.unit(place).post(f"/v1/members/{member}/representatives", mandate, 201)

    circular = await work.circular()
    (notice,) = await eventually(
        lambda: work.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    )
    group = Group(work, first, second, circular, f"/inbox/{notice['id']}")

    async def knows_the_mandates():
        return (await group.acting_for(second).api.request("GET", "/v1/inbox")).is_success

    await eventually(knows_the_mandates)
    answers = [{"是否参加": "参加", "姓名": FIRST_REPLY}]
    await group.acting_for(first).api.put(f"/v1{group.link}/reply", {"answers": answers})
    return group


async def test_a_link_chooses_its_member_if_none_is_chosen(group):
    page = await group.acting_for(None).get_page(f"{group.link}?for={group.second}", "zh")

    assert page.cookies["gongyue_member"] == group.second
    assert f"{await group.name_of(group.second)}的回执" in text_of(page)


async def test_a_link_for_another_member_shows_no_reply_and_one_button_switches(group):
    counsel = group.acting_for(group.first)
    link = f"{group.link}?for={group.second}"

    page = await counsel.follow(await counsel.get_page(link))
    switched = await counsel.send(HtmlForm(page))

    assert FIRST_REPLY not in page.text
    assert switched.cookies["gongyue_member"] == group.second
    assert switched.headers["location"] == f"/en{link}#reply"


async def test_a_link_for_a_member_that_the_visitor_does_not_represent_is_ignored(group):
    link = f"{group.link}?for={group.work.scenario.units[OTHER]}"

    assert FIRST_REPLY in await group.acting_for(group.first).text(link)


@pytest.mark.parametrize("is_from_chat", [False, True])
async def test_without_a_member_in_the_link_the_page_names_those_that_owe_a_reply(
    group, is_from_chat
):
    path = f"/circulars/{group.circular['id']}" if is_from_chat else group.link

    as_first = await group.acting_for(group.first).text(path, "zh")
    as_second = await group.acting_for(group.second).text(path, "zh")

    assert f"{await group.name_of(group.second)}尚未反馈" in as_first
    assert "尚未反馈" not in as_second


@pytest.mark.parametrize("is_from_chat", [False, True])
async def test_a_circular_to_only_the_other_member_offers_to_switch(group, is_from_chat):
    circular = await group.work.circular(audience={"kind": "members", "members": [group.second]})
    (notice,) = await group.work.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    path = f"/circulars/{circular['id']}" if is_from_chat else f"/inbox/{notice['id']}"

    page = await group.acting_for(group.first).get_page(path)

    assert page.headers["location"] == f"/en{path}?for={group.second}"


async def test_the_inbox_names_its_member_and_offers_to_switch(group):
    inbox = await group.acting_for(group.first).text("/inbox", "zh")

    assert await group.name_of(group.first) in inbox
    assert "切换单位" in inbox


async def test_the_link_of_a_reminder_leads_to_the_form_and_marks_it_as_read(group):
    counsel = group.acting_for(group.second)
    await group.work.secretary.act(group.circular, "reminder")

    async def reminders():
        notices = await counsel.api.list_all(f"/v1/inbox?about_id={group.circular['id']}")
        return [notice for notice in notices if "acknowledgement_due" in notice["kind"]]

    (reminder,) = await eventually(reminders)
    page = await counsel.follow(
        await counsel.get_page(f"/inbox/{reminder['id']}?for={group.second}")
    )

    assert 'id="reply"' in page.text
    assert (await reminders())[0]["read_at"]

"""Search finds words in the texts of circulars and petitions, as far as the reader may open them."""

from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.circulars import to_members
from tests.support.notifications.office import NotificationsOffice

BODY = {"zh": "会议在云川会议中心举行。", "en": "We meet at the Riverside Hall."}
PETITION = {"title": "请统一备案接口", "text": "各地的报文格式不一。"}


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def sent(office: NotificationsOffice, unit: str) -> ReplyForm:
    return await ReplyForm.issue(office, None, body=BODY, audience=to_members(unit))


@pytest_asyncio.fixture(loop_scope="session")
async def petition(office: NotificationsOffice, unit: str) -> Any:
    return await office.secretary.post(
        "/v1/petitions/entry", PETITION | {"member_id": unit}, expect=201
    )


async def circular_hits(office: NotificationsOffice, unit: str, q: str) -> list[int]:
    """Count the hits among the member's circulars and in its inbox, then in the secretary's two lists."""
    member, secretary = office.as_member(unit), office.secretary
    lists = [
        (member, "circulars"),
        (member, "inbox"),
        (secretary, "circulars"),
        (secretary, "notices"),
    ]
    return [len(await reader.list_all(f"/v1/{name}?q={q}")) for reader, name in lists]


async def petition_hits(office: NotificationsOffice, unit: str, q: str) -> list[int]:
    """Count the member's hits, then the secretary's."""
    readers = (office.as_member(unit), office.secretary)
    return [len(await reader.list_all(f"/v1/petitions?q={q}")) for reader in readers]


@pytest.mark.parametrize("q", ["會議中心", "riverside", "用户信息 云川"])
async def test_a_circular_is_found_by_its_text(office, unit, sent, q):
    await office.issue()

    assert await circular_hits(office, unit, q) == [1, 1, 1, 1]


async def test_another_member_does_not_find_it(office, sent):
    assert await circular_hits(office, await office.add_member(), "云川") == [0, 0, 1, 1]


async def test_only_the_secretary_finds_a_draft(office, unit):
    await office.draft(body=BODY)

    assert await circular_hits(office, unit, "云川") == [0, 0, 1, 0]


async def test_a_withdrawn_text_is_not_found(office, unit, sent):
    await office.act(sent.circular, "/correction", expect=201)

    await sent.withdraw()

    assert await circular_hits(office, unit, "云川") == [0, 0, 0, 0]


async def test_a_reminder_is_found_neither_by_its_text_nor_by_its_circulars(office, unit):
    await office.act(await office.issue(body=BODY, acknowledgement_required=True), "/reminder")
    await office.handle_own_events()

    hits = [len(await office.inbox(unit, query)) for query in ("", "?q=云川", "?q=尽快补办")]

    assert hits == [2, 1, 0]


async def test_a_petition_is_found_by_its_text(office, unit, petition):
    assert await petition_hits(office, unit, "接口 报文") == [1, 1]


async def test_a_petition_is_found_by_its_members_name(office, unit, petition):
    await office.as_member(await office.add_member()).post("/v1/petitions", PETITION, expect=201)
    name = await office.scalar(
        "SELECT legal_name_zh FROM roster_particulars WHERE member_id = :id", id=unit
    )

    (found,) = await office.secretary.list_all(f"/v1/petitions?q={name} 报文")

    assert found["id"] == petition["id"]


async def test_another_member_does_not_find_a_petition(office, petition):
    assert await petition_hits(office, await office.add_member(), "报文") == [0, 1]


async def test_a_member_does_not_find_a_petition_that_was_entered_in_error(office, unit, petition):
    await office.secretary.post(f"{path_of(petition)}/entry-in-error", {"reason": "应为乙公司。"})

    assert await petition_hits(office, unit, "报文") == [0, 1]


async def test_the_steps_of_a_petition_are_not_searched(office, unit, petition):
    forwarding = {"petitions": [petition["id"]], "department": "通信管理局", "receipt": "收文118号"}
    await office.secretary.post("/v1/petitions/forwarding", forwarding)

    assert await petition_hits(office, unit, "通信管理局") == [0, 0]

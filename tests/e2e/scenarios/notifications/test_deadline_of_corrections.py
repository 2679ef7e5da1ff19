"""The date for replies of a circular that is corrected on the pages."""

from collections.abc import AsyncIterator
from datetime import date, timedelta
from typing import Any

import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

MOVES = "This correction moves the date for replies"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def secretary(suite: Suite) -> AsyncIterator[PortalClient]:
    async with association(suite, 1):
        yield PortalClient(suite, "secretary", Role.SECRETARY)


async def in_days(secretary: PortalClient, days: int) -> str:
    today = date.fromisoformat((await secretary.api.get("/v1/register"))["as_of"])
    return str(today + timedelta(days=days))


async def issued(secretary: PortalClient, **content: Any) -> Any:
    draft = await secretary.api.post("/v1/circulars", a_circular(**content), 201)
    return await secretary.api.act(draft, "issue")


async def correction_of(secretary: PortalClient, original: Any) -> Any:
    correction_id = (await secretary.api.get(path_of(original)))["correction_id"]
    return await secretary.api.get(f"/v1/circulars/{correction_id}")


async def test_a_correction_keeps_a_date_that_is_still_ahead(secretary: PortalClient) -> None:
    due_on = await in_days(secretary, 21)
    original = await issued(secretary, acknowledge_by=due_on, reply_slip="姓名")

    page = await secretary.complete(f"{page_of(original)}/correction", {"mistake": "附件有误。"})
    sent = await secretary.api.act(await correction_of(secretary, original), "issue")

    assert sent["due_on_as_issued"] == due_on
    assert sent["mistake"] == "附件有误。"
    for name in ("category", "title", "body", "audience", "reply_slip"):
        assert sent[name] == original[name]
    assert "Edit the correction" in page
    assert MOVES not in page


async def test_the_form_of_a_correction_says_which_date_a_blank_keeps(
    secretary: PortalClient,
) -> None:
    original = await issued(secretary, acknowledgement_required=True)
    await secretary.complete(f"{page_of(original)}/correction")

    form = await secretary.text(f"{page_of(await correction_of(secretary, original))}/change")

    assert "Leave blank to keep the original’s date" in form


async def test_the_letter_of_a_correction_does_not_ask_to_meet_a_past_date(
    suite: Suite, secretary: PortalClient
) -> None:
    original = await issued(
        secretary, acknowledge_by=await in_days(secretary, 1), reply_slip="姓名"
    )
    await suite.advance(3)

    draft = await secretary.complete(f"{page_of(original)}/correction")
    sent = await secretary.complete(f"{page_of(await correction_of(secretary, original))}/issue")

    assert MOVES not in draft
    assert "Please return" in await secretary.text(page_of(original))
    assert "Please return" not in sent


async def test_each_page_before_sending_says_that_the_date_moves(secretary: PortalClient) -> None:
    original = await issued(secretary, acknowledge_by=await in_days(secretary, 21))
    await secretary.complete(f"{page_of(original)}/correction")
    path = page_of(await correction_of(secretary, original))

    draft = await secretary.complete(
        f"{path}/change", {"acknowledge_by": await in_days(secretary, 28)}
    )

    assert MOVES in draft
    assert "Check the draft, then send it" in draft
    assert MOVES in await secretary.text(f"{path}/issue")
    assert MOVES in await secretary.text(f"{path}/scheduling")


async def test_sending_the_form_again_does_not_undo_an_edit(secretary: PortalClient) -> None:
    original = await issued(secretary, acknowledge_by=await in_days(secretary, 21))
    form = await secretary.open_form(f"{page_of(original)}/correction")
    await secretary.send(form)
    path = page_of(await correction_of(secretary, original))
    await secretary.complete(f"{path}/change", {"body_zh": "改过的正文。"})

    await secretary.follow(await secretary.send(form))

    assert (await correction_of(secretary, original))["body"]["zh"] == "改过的正文。"


async def test_a_correction_of_a_circular_for_information_asks_for_nothing(
    secretary: PortalClient,
) -> None:
    original = await issued(secretary)

    page = await secretary.complete(f"{page_of(original)}/correction")

    assert not (await correction_of(secretary, original))["acknowledgement_required"]
    assert MOVES not in page


async def test_a_draft_with_a_past_date_says_so_when_it_is_saved(secretary: PortalClient) -> None:
    draft = await secretary.api.post(
        "/v1/circulars", a_circular(acknowledgement_required=True), 201
    )
    form = f"{page_of(draft)}/change"

    pages = [
        await secretary.complete(form, {"acknowledge_by": await in_days(secretary, days)})
        for days in (-1, 0)
    ]

    assert ["Change it before sending" in page for page in pages] == [True, False]


async def test_home_asks_to_confirm_a_late_correction_and_does_not_call_it_overdue(
    suite: Suite, secretary: PortalClient
) -> None:
    title = "关于会议地点的通知"
    original = await issued(
        secretary, title={"zh": title}, acknowledge_by=await in_days(secretary, 1)
    )
    await suite.advance(3)
    (unit,) = await secretary.api.list_all("/v1/members")
    member, record = PortalClient.of_unit(suite, unit["id"]), f"/members/{unit['id']}/record"
    overdue_with_original = (await member.text(record)).count("Overdue")

    await secretary.api.act(await secretary.api.act(original, "correction", {}, 201), "issue")

    home = html.fromstring(await member.html("/"))

    rows = (row.text_content() for row in home.find_class("row"))
    (task,) = (text for text in rows if title in text and "Confirm receipt" in text)
    assert "Overdue" not in task
    assert (await member.text(record)).count("Overdue") == overdue_with_original - 1

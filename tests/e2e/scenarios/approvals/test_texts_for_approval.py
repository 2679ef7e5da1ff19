"""The page of a request shows the text that would be published or erased."""

import re
from typing import Any

import pytest

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def answered_petition(suite: Suite, first: PortalClient) -> Any:
    async with association(suite, 1) as scenario:
        question = {"title": "培训时间", "text": "何时举办？"}
        petition = await scenario.unit(0).post("/v1/petitions", question, 201)
    answer = {"petitions": [petition["id"]], "text": "培训定于五月举办。"}
    await first.api.post("/v1/petitions/answer", answer)
    return petition


async def request_a_correction(first: PortalClient, petition: Any) -> str:
    """Return the page of the request."""
    correction = {"text": "培训定于六月举办。"}
    return page_of(await first.api.act(petition, "correction", correction, 202))


async def test_a_corrected_answer_is_shown_beside_the_earlier_one(suite: Suite) -> None:
    first, second = (PortalClient(suite, sub, Role.SECRETARY) for sub in ("first", "second"))
    page = await request_a_correction(first, await answered_petition(suite, first))

    shown = await second.html(page)

    assert "培训定于<del>五</del>月举办。" in shown
    assert "培训定于<ins>六</ins>月举办。" in shown


async def test_a_declined_correction_can_be_requested_again_and_withdrawn(suite: Suite) -> None:
    first, second = (PortalClient(suite, sub, Role.SECRETARY) for sub in ("first", "second"))
    petition = await answered_petition(suite, first)

    page = await request_a_correction(first, petition)
    assert "Declined" in await second.complete(f"{page}/declining", {"reasons": "仍为五月。"})

    page = await request_a_correction(first, petition)
    assert "Request cancelled" in await first.complete(f"{page}/retraction")


async def test_a_result_is_shown_until_its_withdrawal_is_approved(suite: Suite) -> None:
    first, second = (PortalClient(suite, sub, Role.CASE_OFFICER) for sub in ("first", "second"))
    async with association(suite, 1) as scenario:
        case = await scenario.case(0)
        await scenario.decide(case, "circular")
        await scenario.officer(2).act(case, "publication", {"text": {"zh": "误写了投诉人的姓名。"}})
    (result,) = await first.api.list_all("/v1/case-results")
    waiting = await first.api.post(f"{path_of(result)}/blocking", {"reasons": "误发。"}, 202)
    page = page_of(waiting)
    shown = await second.text(f"{page}/agreement")
    assert all(
        words in shown for words in ("误写了投诉人的姓名。", "误发。", "deleted permanently")
    )
    assert "误写了" not in await second.complete(f"{page}/agreement")


async def test_a_meetings_decision_is_shown_with_its_wording_and_minutes(suite: Suite) -> None:
    first, second = (PortalClient(suite, sub, Role.SECRETARY) for sub in ("first", "second"))
    register = await first.api.get("/v1/register")
    change = {"kind": "replace", "id": "art_8", "texts": {"zh": "保护用户的个人信息。"}}
    words = {"title": {"zh": "修改第八条"}, "reasons": {"zh": "与现行法律一致。"}}
    draft = await first.api.post(
        "/v1/proposal-drafts", {**words, "base_version": 1, "changes": [change]}, 201
    )
    votes = {"consenting": register["members_count"], "against": 0, "abstaining": 0}
    minutes = {"held_on": register["as_of"], "minutes": "会员大会一致通过。", **votes}
    shown = await second.text(page_of(await first.api.act(draft, "minutes", minutes, 202)))
    for text in ("保护用户的个人信息。", "与现行法律一致。", "会员大会一致通过。", "0 against"):
        assert text in shown
    assert not re.search("[0-9a-f]{64}", shown)

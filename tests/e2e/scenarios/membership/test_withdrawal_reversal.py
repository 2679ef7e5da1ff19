"""Reversing a mistaken withdrawal: by the unit on the same day, or by two registrars later. The membership is
unbroken.
"""

from typing import Any

import pytest

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

PROPOSAL = {
    "base_version": 1,
    "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}],
    "title": {"zh": "修改第五条"},
    "reasons": {"zh": "更为清楚。"},
}


async def wait_for_notice(scenario: Scenario, kind: str) -> dict[str, Any]:
    """Wait for the first unit's only notice of this kind and return it with its body."""

    async def found() -> list[dict[str, Any]]:
        return await scenario.inbox(0, f"membership.member.{kind}")

    (only,) = await eventually(found)
    whole: dict[str, Any] = await scenario.unit(0).get(f"/v1/inbox/{only['id']}")
    return whole


async def assert_only_the_unit_is_offered_the_reversal(
    suite: Suite, scenario: Scenario, unit: PortalClient, page: str
) -> None:
    received = await wait_for_notice(scenario, "legal_representative_acted")
    assert "until the end of" in received["body"]["en"]
    assert "You can cancel the withdrawal until midnight" in await unit.text("/")
    assert "Cancel the withdrawal" in await unit.text(page)

    other = PortalClient.of_unit(suite, scenario.units[1])
    assert "Cancel the withdrawal" not in await other.text(page)


async def assert_the_unit_is_notified_of_the_reversal(
    scenario: Scenario, unit: PortalClient
) -> None:
    received = await wait_for_notice(scenario, "ending_notified")
    assert "never having left" in received["body"]["en"]
    assert received["title"]["zh"].endswith("：撤回退出声明")
    assert received["body"]["zh"].startswith("退出声明已撤回。")

    ending = await unit.api.get(received["link"][received["link"].index("/v1/") :])
    assert ending["outcome"] == "annulled"


async def assert_the_membership_is_unbroken(
    scenario: Scenario, before: dict[str, Any], after: dict[str, Any]
) -> None:
    assert after["status"] == "member"
    assert after["member_since"] == before["member_since"]
    assert after["details"]["periods"] == before["details"]["periods"]

    shown = await scenario.public().list_all("/v1/register/movements?by_day=true")
    assert "ceased" not in {movement["kind"] for movement in shown}


async def test_unit_reverses_its_withdrawal_on_the_same_day_and_can_vote(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        proposal = await scenario.with_role(Role.SECRETARY).post(
            "/v1/proposals", PROPOSAL, expect=201
        )
        await scenario.advance_days(16)
        unit = PortalClient.of_unit(suite, scenario.units[0])
        page = f"/members/{scenario.units[0]}"
        before = await unit.api.get(f"/v1{page}")

        async def can_vote() -> bool:
            answer = await unit.api.request("PUT", f"{path_of(proposal)}/vote", {"choice": "for"})
            return answer.is_success

        async def cannot_vote() -> bool:
            return not await can_vote()

        await unit.complete(f"{page}/withdrawal")
        await eventually(cannot_vote)
        await assert_only_the_unit_is_offered_the_reversal(suite, scenario, unit, page)

        await unit.complete(f"{page}/withdrawal-retraction")

        after = await unit.api.get(f"/v1{page}")
        await assert_the_membership_is_unbroken(scenario, before, after)
        await eventually(can_vote)
        await assert_the_unit_is_notified_of_the_reversal(scenario, unit)


async def assert_a_second_registrar_can_reject_a_reversal(
    first: PortalClient, second: PortalClient, ending: str
) -> None:
    assert "Restore the membership" in await first.text(ending)
    await first.api.post(f"/v1{ending}/reversal", {"evidence": "另一单位的来函"})
    assert "Keep the termination" in await second.text(ending)

    await second.complete(f"{ending}/reversal-retraction")
    assert ending not in await second.html("/")
    await second.api.post(f"/v1{ending}/confirmation", expect=409)
    await second.api.request("DELETE", f"/v1{ending}/reversal", expect=409)


async def assert_neither_author_nor_representative_can_confirm(
    suite: Suite, scenario: Scenario, first: PortalClient, ending: str
) -> None:
    own = PortalClient(suite, f"dev:{scenario.units[0]}", Role.REGISTRAR)
    for registrar in (first, own):
        await registrar.api.post(f"/v1{ending}/confirmation", expect=403)


async def assert_an_erratum_corrects_the_bulletin(suite: Suite, scenario: Scenario) -> None:
    (erratum, *_) = await scenario.public().list_all("/v1/bulletins")
    wrong = await scenario.public().get(f"/v1/bulletins/{erratum['erratum_of']}")
    assert erratum["members_count"] == wrong["members_count"] + 1
    assert "has been a member all along" in await PortalClient(suite).text(
        f"/bulletins/{erratum['number']}"
    )


async def test_later_reversal_requires_two_registrars_without_conflict(suite: Suite) -> None:
    """A bulletin has already published the withdrawal, so an erratum follows."""
    async with association(suite, 1) as scenario:
        unit = PortalClient.of_unit(suite, scenario.units[0])
        page = f"/members/{scenario.units[0]}"
        first, second = (PortalClient(suite, sub, Role.REGISTRAR) for sub in ("first", "second"))
        await unit.api.post(f"/v1{page}/withdrawal", {})

        await scenario.advance_days(32)
        assert "Cancel the withdrawal" not in await unit.text(page)
        await unit.api.request("DELETE", f"/v1{page}/withdrawal", expect=409)

        (period,) = (await first.api.get(f"/v1{page}"))["details"]["periods"]
        ending = f"/endings/{period['ending_id']}"
        assert ending in await first.html(page)
        await assert_a_second_registrar_can_reject_a_reversal(first, second, ending)

        text = await first.complete(f"{ending}/reversal", {"evidence": "来函〔2026〕第 9 号"})
        assert "A second registrar decides whether to restore the membership" in text
        await assert_neither_author_nor_representative_can_confirm(suite, scenario, first, ending)
        assert (await scenario.public().get(f"/v1{page}"))["status"] == "ceased"
        assert ending in await second.html("/")

        await second.complete(f"{ending}/confirmation")
        notice = await wait_for_notice(scenario, "ending_notified")
        assert "never having left" in notice["body"]["en"]
        await assert_an_erratum_corrects_the_bulletin(suite, scenario)

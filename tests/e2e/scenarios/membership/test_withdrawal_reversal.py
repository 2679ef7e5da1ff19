"""Reversing a mistaken withdrawal: by the unit on the same day, or by two registrars later. The membership is
unbroken.
"""

from dataclasses import dataclass
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

EVIDENCE = {"evidence": "来函〔2026〕第 9 号"}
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


def representative(suite: Suite, scenario: Scenario) -> tuple[PortalClient, str]:
    """Return the first unit's representative and the unit's page."""
    return PortalClient.of_unit(suite, scenario.units[0]), f"/members/{scenario.units[0]}"


async def test_only_the_unit_is_offered_the_reversal_of_its_withdrawal(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        unit, page = representative(suite, scenario)
        other = PortalClient.of_unit(suite, scenario.units[1])

        await unit.complete(f"{page}/withdrawal")

        received = await wait_for_notice(scenario, "legal_representative_acted")
        assert "until the end of" in received["body"]["en"]
        assert "You can cancel the withdrawal until midnight" in await unit.text("/")
        assert "Cancel the withdrawal" in await unit.text(page)
        assert "Cancel the withdrawal" not in await other.text(page)
        await unit.complete(f"{page}/withdrawal-retraction")


async def test_a_withdrawal_reversed_on_the_same_day_leaves_the_membership_unbroken(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        await scenario.advance_days(1)  # so that it does not leave on the day of its import
        unit, page = representative(suite, scenario)
        before = await unit.api.get(f"/v1{page}")

        await unit.complete(f"{page}/withdrawal")
        await unit.complete(f"{page}/withdrawal-retraction")

        after = await unit.api.get(f"/v1{page}")
        assert after["status"] == "member"
        assert after["member_since"] == before["member_since"]
        assert after["details"]["periods"] == before["details"]["periods"]
        shown = await scenario.public().list_all("/v1/register/movements?by_day=true")
        assert "ceased" not in {movement["kind"] for movement in shown}


async def test_a_withdrawal_ends_the_right_to_vote_and_its_reversal_restores_it(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        secretary = scenario.with_role(Role.SECRETARY)
        proposal = await secretary.post("/v1/proposals", PROPOSAL, expect=201)
        await scenario.advance_days(16)  # the ballot opens
        unit, page = representative(suite, scenario)

        async def can_vote() -> bool:
            answer = await unit.api.request("PUT", f"{path_of(proposal)}/vote", {"choice": "for"})
            return answer.is_success

        async def cannot_vote() -> bool:
            return not await can_vote()

        await unit.complete(f"{page}/withdrawal")
        await eventually(cannot_vote)

        await unit.complete(f"{page}/withdrawal-retraction")
        await eventually(can_vote)


async def test_the_unit_is_notified_that_its_withdrawal_is_reversed(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        unit, page = representative(suite, scenario)

        await unit.complete(f"{page}/withdrawal")
        await unit.complete(f"{page}/withdrawal-retraction")

        received = await wait_for_notice(scenario, "ending_notified")
        assert "never having left" in received["body"]["en"]
        assert received["title"]["zh"].endswith("：撤回退出声明")
        assert received["body"]["zh"].startswith("退出声明已撤回。")
        ending = await unit.api.get(received["link"][received["link"].index("/v1/") :])
        assert ending["outcome"] == "annulled"


@dataclass(frozen=True)
class FormerMember:
    """A unit that has withdrawn, with the pages of the unit and of the end of its membership."""

    scenario: Scenario
    unit: PortalClient
    page: str
    ending: str


@pytest.fixture
def first(suite: Suite) -> PortalClient:
    return PortalClient(suite, "first", Role.REGISTRAR)


@pytest.fixture
def second(suite: Suite) -> PortalClient:
    return PortalClient(suite, "second", Role.REGISTRAR)


@pytest_asyncio.fixture(loop_scope="module")
async def former(suite: Suite, first: PortalClient) -> FormerMember:
    """A unit that withdrew 32 days ago, so that a monthly bulletin has published the withdrawal."""
    async with association(suite, 1) as scenario:
        unit, page = representative(suite, scenario)
        await unit.api.post(f"/v1{page}/withdrawal", {})
        await scenario.advance_days(32)

        (period,) = (await first.api.get(f"/v1{page}"))["details"]["periods"]
        return FormerMember(scenario, unit, page, f"/endings/{period['ending_id']}")


async def test_the_unit_cannot_reverse_its_withdrawal_later(former: FormerMember) -> None:
    unit, page = former.unit, former.page

    assert "Cancel the withdrawal" not in await unit.text(page)
    await unit.api.request("DELETE", f"/v1{page}/withdrawal", expect=409)


async def test_a_reversal_that_the_second_registrar_rejects_is_no_longer_pending(
    former: FormerMember, first: PortalClient, second: PortalClient
) -> None:
    page, ending = former.page, former.ending
    assert ending in await first.html(page)
    assert "Restore the membership" in await first.text(ending)
    await first.api.post(f"/v1{ending}/reversal", {"evidence": "另一单位的来函"})
    assert "Keep the termination" in await second.text(ending)

    await second.complete(f"{ending}/reversal-retraction")

    assert ending not in await second.html("/")
    await second.api.post(f"/v1{ending}/confirmation", expect=409)
    await second.api.request("DELETE", f"/v1{ending}/reversal", expect=409)
    await first.complete(f"{ending}/reversal", EVIDENCE)  # so a new one can be entered


async def test_a_later_reversal_takes_effect_only_when_a_second_registrar_confirms_it(
    former: FormerMember, first: PortalClient, second: PortalClient
) -> None:
    scenario, page, ending = former.scenario, former.page, former.ending

    await first.complete(f"{ending}/reversal", EVIDENCE)
    await first.api.post(f"/v1{ending}/confirmation", expect=403)
    assert (await scenario.public().get(f"/v1{page}"))["status"] == "ceased"

    await second.complete(f"{ending}/confirmation")
    assert (await scenario.public().get(f"/v1{page}"))["status"] == "member"


async def test_a_pending_reversal_is_a_task_for_the_second_registrar(
    former: FormerMember, first: PortalClient, second: PortalClient
) -> None:
    ending = former.ending

    text = await first.complete(f"{ending}/reversal", EVIDENCE)

    assert "A second registrar decides whether to restore the membership" in text
    task = (await second.html("/")).partition(ending)[2].partition("</a>")[0]
    assert "Restore the membership: " in task


async def test_a_registrar_who_represented_the_unit_cannot_confirm_the_reversal(
    suite: Suite, former: FormerMember, first: PortalClient
) -> None:
    scenario, page, ending = former.scenario, former.page, former.ending
    registrar = PortalClient(suite, f"dev:{scenario.units[0]}", Role.REGISTRAR)
    await first.complete(f"{ending}/reversal", EVIDENCE)

    await registrar.api.post(f"/v1{ending}/confirmation", expect=403)

    assert (await scenario.public().get(f"/v1{page}"))["status"] == "ceased"


async def test_the_unit_is_notified_of_a_later_reversal(
    former: FormerMember, first: PortalClient, second: PortalClient
) -> None:
    scenario, ending = former.scenario, former.ending

    await first.complete(f"{ending}/reversal", EVIDENCE)
    await second.complete(f"{ending}/confirmation")

    notice = await wait_for_notice(scenario, "ending_notified")
    assert "never having left" in notice["body"]["en"]


async def test_an_erratum_corrects_the_bulletin_that_published_a_reversed_withdrawal(
    suite: Suite, former: FormerMember, first: PortalClient, second: PortalClient
) -> None:
    public = former.scenario.public()

    await first.complete(f"{former.ending}/reversal", EVIDENCE)
    await second.complete(f"{former.ending}/confirmation")
    await wait_for_notice(former.scenario, "ending_notified")

    (erratum, *_) = await public.list_all("/v1/bulletins")
    wrong = await public.get(f"/v1/bulletins/{erratum['erratum_of']}")
    assert erratum["members_count"] == wrong["members_count"] + 1
    assert "has been a member all along" in await PortalClient(suite).text(
        f"/bulletins/{erratum['number']}"
    )

"""Once a case result is published, the convention can no longer be imported.

An amendment adopted at a meeting is then recorded in the portal instead. The members' objection period is extended past
a non-working day.
"""

from datetime import date
from hashlib import sha256
from typing import Any

import pytest

from shared.kernel.actor import Role
from tests.support.amendments.convention import convention_import_body
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

HOLIDAYS = {
    "provision_id": "art_30",
    "text": {"zh": "期限遇休息日顺延。"},
    "reasons": {"zh": "便于办理。"},
    "rule_changes": [{"key": "holidays.CN", "value": {"days": 1}}],
}
SIGNED_MINUTES = b"%PDF-1.7 signed"
DRAFT = {
    "base_version": 1,
    "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "会议通过的条文。"}}],
    "title": {"zh": "修改第五条"},
    "reasons": {"zh": "更为清楚。"},
}


async def read_notice(scenario: Scenario, kind: str) -> Any:
    """Wait for the second unit's only notice of this kind and return its body."""
    (notice,) = await eventually(lambda: scenario.inbox(1, f"amendments.proposal.{kind}"))
    return (await scenario.unit(1).get(f"/v1/inbox/{notice['id']}"))["body"]


async def postpone_deadlines_on_days_off(secretary: PortalClient, registrar: PortalClient) -> None:
    await registrar.api.approve(await secretary.api.post("/v1/interpretations", HOLIDAYS, 409))


async def assert_publishing_blocks_imports(
    scenario: Scenario, secretary: PortalClient, case: dict[str, Any]
) -> None:
    async def is_locked() -> bool:
        checked = await secretary.api.post(
            "/v1/convention/imports?dry_run=true", convention_import_body(), 201
        )
        return not checked["can_be_imported"]

    assert not await is_locked()
    await scenario.do(scenario.officer(3), case, "publication", text={"zh": "违反第十三条。"})
    await eventually(is_locked)


async def assert_two_officers_record_a_meeting_with_a_majority(
    scenario: Scenario, secretary: PortalClient, registrar: PortalClient, today: str
) -> None:
    draft = page_of(await secretary.api.post("/v1/proposal-drafts", DRAFT, 201))
    path = f"{draft}/minutes"
    minutes = {"held_on": today, "against": "1", "minutes": "<b>大会</b>"}

    refused = await secretary.submit(path, {"consenting": "1", **minutes})
    assert "2 of the 3 members" in text_of(refused)

    signed = {"consenting": "2", "signed_copy": ("会议记录.pdf", SIGNED_MINUTES)}
    assert (await secretary.submit(path, minutes | signed)).status_code == 303
    assert "Awaiting approval" in await secretary.text(draft)
    pending, _ = (await registrar.api.get("/v1/amendments-pending-acts"))["items"]
    assert "2 of 3 in favour" in await registrar.text(page_of(pending))

    await registrar.api.approve(pending)
    assert "改为“会议通过的条文。”" in (await read_notice(scenario, "entered"))["zh"]


async def assert_member_reads_the_minutes_and_may_object(member: PortalClient, page: str) -> None:
    assert "<b>大会" not in await member.html(page)
    assert sha256(SIGNED_MINUTES).hexdigest() in await member.text(page)
    assert "Object and ask for a ballot" in await member.text(page)
    assert "This calls a ballot of all members" in await member.text(f"{page}/objection")
    assert "unless enough members object" in await member.text("/agenda")


async def assert_a_day_off_extends_the_objection_period(
    scenario: Scenario,
    secretary: PortalClient,
    registrar: PortalClient,
    entered: dict[str, Any],
    today: str,
) -> None:
    days = {"year": int(entered["due_on"][:4]), "days_off": entered["due_on"]}

    await registrar.api.approve(await secretary.api.post("/v1/days-off", days, 202))
    assert "object until that date" in (await read_notice(scenario, "last_day_moved"))["en"]

    await scenario.advance_days(
        (date.fromisoformat(entered["due_on"]) - date.fromisoformat(today)).days + 1
    )
    assert "objection" in (await scenario.unit(1).get(f"/v1{page_of(entered)}"))["allowed_actions"]


@pytest.mark.soak
async def test_an_amendment_adopted_at_a_meeting_takes_effect_without_a_ballot(
    suite: Suite,
) -> None:
    """A published case result blocks imports, so two officers record the meeting. No member objects."""
    secretary = PortalClient(suite, "li", Role.SECRETARY)
    registrar = PortalClient(suite, "wu", Role.REGISTRAR)

    async with association(suite, 3) as scenario:
        case = await scenario.case(0)
        await scenario.decide(case, "circular")
        await postpone_deadlines_on_days_off(secretary, registrar)
        today = (await secretary.api.get("/v1/days-off"))["today"]

        await assert_publishing_blocks_imports(scenario, secretary, case)
        await assert_two_officers_record_a_meeting_with_a_majority(
            scenario, secretary, registrar, today
        )

        (entered,) = (await secretary.api.get("/v1/proposals"))["items"]
        member, page = PortalClient.of_unit(suite, scenario.units[1]), page_of(entered)
        await assert_member_reads_the_minutes_and_may_object(member, page)
        await assert_a_day_off_extends_the_objection_period(
            scenario, secretary, registrar, entered, today
        )

        await scenario.advance_days(15)  # past the extended objection period
        assert "no votes to recount" in (await read_notice(scenario, "accepted"))["en"]
        await assert_the_public_reads_the_new_text_and_the_votes(PortalClient(suite), page)


async def assert_the_public_reads_the_new_text_and_the_votes(
    public: PortalClient, page: str
) -> None:
    assert "adopted without one" in await public.text(page)
    assert "会议通过的条文。" in await public.text("/convention", "zh")
    announcement = await public.text(f"{page}/papers/announcement")
    assert "Of the 3 members, 2 voted for it, 1 voted against it" in announcement

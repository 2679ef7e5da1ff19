"""Once a case result is published, the convention can no longer be imported.

An amendment adopted at a meeting is then recorded in the portal instead. The members' objection period is extended past
a non-working day.
"""

from collections.abc import AsyncIterator
from datetime import date
from hashlib import sha256
from typing import Any

import httpx
import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.amendments.convention import convention_import_body
from tests.support.deployment.topologies import Suite, embedded
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention

pytestmark = pytest.mark.soak

HOLIDAYS = {
    "provision_id": "art_30",
    "text": {"zh": "期限遇休息日顺延。"},
    "reasons": {"zh": "便于办理。"},
    "rule_changes": [{"key": "holidays.CN", "value": {"days": 1}}],
}
SIGNED_MINUTES = b"%PDF-1.7 signed"
SIGNED_MAJORITY = {"consenting": "2", "signed_copy": ("会议记录.pdf", SIGNED_MINUTES)}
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


@pytest_asyncio.fixture
async def suite(postgres: TestPostgres) -> AsyncIterator[Suite]:
    """A new installation for each test, because the tests count its members and amend its convention."""
    async with embedded(postgres) as suite:
        await ensure_convention(suite)
        yield suite


@pytest_asyncio.fixture
async def scenario(suite: Suite) -> AsyncIterator[Scenario]:
    async with association(suite, 3) as scenario:
        yield scenario


@pytest.fixture
def secretary(suite: Suite) -> PortalClient:
    return PortalClient(suite, "li", Role.SECRETARY)


@pytest.fixture
def registrar(suite: Suite) -> PortalClient:
    return PortalClient(suite, "wu", Role.REGISTRAR)


@pytest_asyncio.fixture
async def decided_case(scenario: Scenario) -> dict[str, Any]:
    case = await scenario.case(0)
    await scenario.decide(case, "circular")
    return case


async def is_locked(secretary: PortalClient) -> bool:
    checked = await secretary.api.post(
        "/v1/convention/imports?dry_run=true", convention_import_body(), 201
    )
    return not checked["can_be_imported"]


async def publish(scenario: Scenario, case: dict[str, Any]) -> None:
    await scenario.do(scenario.officer(3), case, "publication", text={"zh": "违反第十三条。"})


@pytest_asyncio.fixture
async def draft(
    scenario: Scenario,
    decided_case: dict[str, Any],
    secretary: PortalClient,
    registrar: PortalClient,
) -> str:
    """The page of a draft amendment. Imports are blocked, and deadlines are postponed on days off."""
    await registrar.api.approve(await secretary.api.post("/v1/interpretations", HOLIDAYS, 409))
    await publish(scenario, decided_case)
    await eventually(lambda: is_locked(secretary))
    return page_of(await secretary.api.post("/v1/proposal-drafts", DRAFT, 201))


async def today_of(secretary: PortalClient) -> str:
    return str((await secretary.api.get("/v1/days-off"))["today"])


async def submit_minutes(
    secretary: PortalClient, draft: str, votes: dict[str, Any]
) -> httpx.Response:
    """Enter the minutes of a meeting today, at which one member voted against."""
    minutes = {"held_on": await today_of(secretary), "against": "1", "minutes": "<b>大会</b>"}
    return await secretary.submit(f"{draft}/minutes", minutes | votes)


@pytest_asyncio.fixture
async def entered(
    scenario: Scenario, draft: str, secretary: PortalClient, registrar: PortalClient
) -> Any:
    """The proposal that two officers have recorded as adopted at a meeting. Its objection period is running."""
    await submit_minutes(secretary, draft, SIGNED_MAJORITY)
    pending, _ = (await registrar.api.get("/v1/amendments-pending-acts"))["items"]
    await registrar.api.approve(pending)
    await read_notice(scenario, "entered")

    (proposal,) = (await secretary.api.get("/v1/proposals"))["items"]
    return proposal


async def days_until_after(secretary: PortalClient, day: str) -> int:
    return (date.fromisoformat(day) - date.fromisoformat(await today_of(secretary))).days + 1


async def test_publishing_a_case_result_blocks_imports(
    scenario: Scenario, decided_case: dict[str, Any], secretary: PortalClient
) -> None:
    assert not await is_locked(secretary)

    await publish(scenario, decided_case)

    await eventually(lambda: is_locked(secretary))


async def test_recording_a_meeting_needs_a_majority(draft: str, secretary: PortalClient) -> None:
    refused = await submit_minutes(secretary, draft, {"consenting": "1"})

    assert "2 of the 3 members" in text_of(refused)


async def test_recording_a_meeting_needs_a_second_officer(
    scenario: Scenario, draft: str, secretary: PortalClient, registrar: PortalClient
) -> None:
    assert (await submit_minutes(secretary, draft, SIGNED_MAJORITY)).status_code == 303
    assert "Awaiting approval" in await secretary.text(draft)
    pending, _ = (await registrar.api.get("/v1/amendments-pending-acts"))["items"]
    assert "2 of 3 in favour" in await registrar.text(page_of(pending))

    await registrar.api.approve(pending)
    assert "改为“会议通过的条文。”" in (await read_notice(scenario, "entered"))["zh"]


async def test_a_member_reads_the_minutes_and_may_object(
    suite: Suite, scenario: Scenario, entered: Any
) -> None:
    member, page = PortalClient.of_unit(suite, scenario.units[1]), page_of(entered)

    assert "<b>大会" not in await member.html(page), "the minutes are escaped"
    assert sha256(SIGNED_MINUTES).hexdigest() in await member.text(page)
    assert "Object and ask for a ballot" in await member.text(page)
    assert "This calls a ballot of all members" in await member.text(f"{page}/objection")
    assert "unless enough members object" in await member.text("/agenda")


async def test_a_day_off_extends_the_objection_period(
    scenario: Scenario, entered: Any, secretary: PortalClient, registrar: PortalClient
) -> None:
    days = {"year": int(entered["due_on"][:4]), "days_off": entered["due_on"]}

    await registrar.api.approve(await secretary.api.post("/v1/days-off", days, 202))
    assert "object until that date" in (await read_notice(scenario, "last_day_moved"))["en"]

    await scenario.advance_days(await days_until_after(secretary, entered["due_on"]))
    assert "objection" in (await scenario.unit(1).get(f"/v1{page_of(entered)}"))["allowed_actions"]

    await scenario.advance_days(15)  # well past the extended period
    assert "no votes to recount" in (await read_notice(scenario, "accepted"))["en"]


async def test_an_amendment_adopted_at_a_meeting_takes_effect_without_a_ballot(
    suite: Suite, scenario: Scenario, entered: Any, secretary: PortalClient
) -> None:
    public, page = PortalClient(suite), page_of(entered)

    # No member objects.
    await scenario.advance_days(await days_until_after(secretary, entered["due_on"]))
    await scenario.advance_days(15)  # well past the objection period

    assert "no votes to recount" in (await read_notice(scenario, "accepted"))["en"]
    assert "adopted without one" in await public.text(page)
    assert "会议通过的条文。" in await public.text("/convention", "zh")
    announcement = await public.text(f"{page}/papers/announcement")
    assert "Of the 3 members, 2 voted for it, 1 voted against it" in announcement

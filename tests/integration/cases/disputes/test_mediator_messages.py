"""The mediator writes to the parties with the action ``response``."""

from datetime import date

import pytest

from shared.contracts.cases import MatterUpdated
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.submissions import caller_for, dispute_in, post
from tests.support.cases.violation_case import ANY_VERSION

pytestmark = pytest.mark.slow

PROPOSAL = {"text": "建议下周三上午会谈。"}


def due_on(dispute) -> date:
    (running,) = (one for one in dispute["deadlines"] if one["status"] == "running")
    return date.fromisoformat(running["due_on"])


async def test_all_parties_are_told_of_the_message(office: CaseOffice) -> None:
    stage = await dispute_in(office, "mediation")
    before = len(await office.published_events(MatterUpdated.type))

    await post(caller_for(office, "mediator 1"), f"{stage.path}/response", PROPOSAL)

    (notice,) = (await office.published_events(MatterUpdated.type))[before:]
    assert {one["member_id"] for one in notice["recipients"]} == set(office.units[:3])


async def test_the_message_restarts_the_deadline(office: CaseOffice) -> None:
    stage = await dispute_in(office, "mediation")
    before = await stage.sender.get(stage.path)
    await office.advance_days(7)

    after = await post(caller_for(office, "mediator 1"), f"{stage.path}/response", PROPOSAL)

    assert (due_on(after) - due_on(before)).days == 7


async def test_the_mediators_next_action_is_still_a_session(office: CaseOffice) -> None:
    stage = await dispute_in(office, "mediation")
    await stage.take("response")

    dispute = await caller_for(office, "mediator 1").get(stage.path)

    assert "response" in dispute["allowed_actions"]
    assert dispute["next_action"] == "session"


async def test_a_removed_mediator_cannot_write(office: CaseOffice) -> None:
    stage = await dispute_in(office, "mediation")
    await stage.take("challenge")

    removed = caller_for(office, "mediator 1")
    await removed.post(f"{stage.path}/response", PROPOSAL, headers=ANY_VERSION, expect=403)


async def test_a_party_reads_the_message_that_the_mediator_wrote_on_the_page(
    office: CaseOffice, pages: CasePages
) -> None:
    stage = await dispute_in(office, "mediation")
    mediator = ("mediator 1", Role.MEDIATOR)
    assert "Write to the parties" in await pages.text(mediator, stage.path)

    await pages.complete(mediator, f"{stage.path}/response", PROPOSAL)

    page = await pages.text(0, stage.path)
    assert "Message from the mediator" in page
    assert PROPOSAL["text"] in page

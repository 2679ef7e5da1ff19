"""A ballot that may have lost votes is not counted until two officers have decided."""

import json
from datetime import timedelta

import pytest
import pytest_asyncio

from deploy import verify
from deploy.demo.caller import path_of
from services.amendments.proposals.usecases.held_ballots import note_data_loss
from shared.kernel.actor import Role
from shared.timers import delays_of
from tests.support.amendments.office import a_draft

pytestmark = pytest.mark.asyncio(loop_scope="session")

AGENDA = "/v1/amendments-agenda?mine=true&overdue=true&days=366"


async def lose_data(office):
    async with office.database.begin() as tx:
        return await note_data_loss(tx)


async def pass_days(office, days):
    await office.execute("UPDATE test_clock SET advance = advance + :span", span=timedelta(days))
    await office.run_timer("proposals")


async def decide(office, ballot, action):
    request = await office.ballot_officer.post(f"{path_of(ballot)}/{action}", expect=202)
    await office.app.as_("colleague", Role.BALLOT_OFFICER).approve(request)
    return await office.read(ballot)


async def tasks_of_ballot_officer(office):
    return [item["rule"] for item in (await office.ballot_officer.get(AGENDA))["items"]]


@pytest_asyncio.fixture(loop_scope="session")
async def ballot(office):
    """An open ballot for which all three members have voted."""
    members = await office.members(3)
    ballot = await office.open()
    await office.votes(ballot, members)
    return ballot


@pytest_asyncio.fixture(loop_scope="session")
async def held(office, ballot):
    await office.at(ballot["closes_at"])
    await lose_data(office)
    return ballot


async def test_the_timer_does_not_count_a_held_ballot(office, held):
    await pass_days(office, 5)

    proposal = await office.read(held)
    assert (proposal["status"], proposal["is_held"]) == ("closed", True)
    assert proposal["tally"] is None


@pytest.mark.usefixtures("held")
async def test_a_held_ballot_is_no_late_timer(office):
    await pass_days(office, 5)

    assert "proposals" not in await delays_of(office.service.timers, office.database)


@pytest.mark.usefixtures("held")
async def test_a_held_ballot_is_a_task_for_the_ballot_officers(office):
    assert await tasks_of_ballot_officer(office) == ["ballot.held"]


async def test_one_officer_cannot_decide_alone(office, held):
    await office.ballot_officer.post(f"{path_of(held)}/ballot-withdrawal", expect=202)

    assert (await office.read(held))["is_held"]


async def test_a_confirmed_count_has_an_ordinary_record(office, held):
    counted = await decide(office, held, "count-confirmation")

    record = await office.ballot_officer.get(f"{path_of(held)}/record")
    holds, lines = verify.run(json.dumps(record).encode(), seal=counted["seal"])
    assert holds, lines
    assert (counted["status"], counted["closes_at"]) == ("adopted", held["closes_at"])


async def test_a_withdrawn_ballot_has_no_result_and_can_be_put_again(office, held):
    withdrawn = await decide(office, held, "ballot-withdrawal")

    assert (withdrawn["status"], withdrawn["tally"]) == ("withdrawn", None)
    assert await tasks_of_ballot_officer(office) == []
    assert (await office.adopt())["status"] == "adopted"


@pytest.mark.parametrize("action", ["count-confirmation", "ballot-withdrawal"])
async def test_a_ballot_that_is_only_waiting_for_the_timer_cannot_be_decided(
    office, ballot, action
):
    await office.at(ballot["closes_at"])

    problem = await office.ballot_officer.post(f"{path_of(ballot)}/{action}", expect=409)

    assert problem["code"] == "ballot_not_held"
    assert (await office.read(ballot))["allowed_actions"] == []


@pytest.mark.slow
async def test_a_conflicting_ballot_waits_for_a_held_one_without_being_late(office, held):
    rival = await office.propose(draft=a_draft(zh="另一种写法。"))

    await pass_days(office, 40)

    assert (await office.read(rival))["status"] == "notice"
    assert "proposals" not in await delays_of(office.service.timers, office.database)


@pytest.mark.slow
async def test_a_ballot_that_is_still_open_is_named_and_becomes_a_task(office, ballot):
    (line,) = await lose_data(office)

    assert f"The ballot {ballot['id']} is still open" in line
    assert await tasks_of_ballot_officer(office) == ["ballot.lost_votes"]


@pytest.mark.slow
async def test_a_ballot_that_was_still_open_is_counted_at_its_close(office, ballot):
    await lose_data(office)

    assert (await office.count(ballot))["status"] == "adopted"

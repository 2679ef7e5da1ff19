"""Voting under load, the receipts, and the secrecy of votes until the ballot closes (Art. 27)."""

import asyncio
from collections.abc import AsyncIterator
from datetime import datetime, timedelta
from itertools import cycle, pairwise
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from services.amendments.proposals.domain.vote import Choice
from services.amendments.proposals.store.votes import lock_ballot
from services.amendments.proposals.usecases.votes import VoteReceipt, VoteRequest, take_votes
from shared.http.load.group_commit import GroupCommit
from shared.kernel.actor import Actor, Scope, Subject
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.amendments.office import AmendmentsOffice, Json
from tests.support.suite import ISSUER, RunningApp, running, status_and_code, token
from tests.unit.amendments.ballots import verify_record

CHOICES = ("for", "against", "abstain")


@pytest_asyncio.fixture(loop_scope="session")
async def replicas(office: AmendmentsOffice, service: Service) -> AsyncIterator[list[RunningApp]]:
    """Three replicas of the API with the same database. Each has separate connections and group commits."""
    async with (
        running(service, MemoryBus(), parts={ServicePart.API}) as second,
        running(service, MemoryBus(), parts={ServicePart.API}) as third,
    ):
        yield [office.app, second, third]


async def vote_at(replica: RunningApp, ballot: Json, unit: str, choice: str) -> httpx.Response:
    """Vote as the representative of a unit, through one of the replicas."""
    headers = {"Authorization": f"Bearer {token(f'rep of {unit}')}"}
    path = f"{path_of(ballot)}/vote"
    return await replica.http.put(path, json={"choice": choice}, headers=headers)


async def record_of(office: AmendmentsOffice, ballot: Json) -> Any:
    """Count the ballot, and return its public record."""
    await office.count(ballot)
    return await office.public.get(f"{path_of(ballot)}/record")


async def test_only_the_last_vote_counts_and_a_repeated_vote_is_not_stored(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(2)
    ballot = await office.open()
    first = (await office.vote(ballot, units[0])).json()
    assert (await office.vote(ballot, units[0])).json() == first
    last = (await office.vote(ballot, units[0], "against")).json()
    own = (await office.as_member(units[0]).get(f"{path_of(ballot)}/vote"))["items"]
    assert own == [{**last, "counts": True}, {**first, "counts": False}]
    await office.as_member(units[1]).get(f"{path_of(ballot)}/vote", expect=404)
    record = await record_of(office, ballot)
    assert [called["choice"] for called in record["roll_call"] if called["choice"]] == ["against"]


@pytest.mark.slow
async def test_simultaneous_votes_at_several_replicas_form_one_hash_chain(
    office: AmendmentsOffice, replicas: list[RunningApp]
) -> None:
    units = await office.members(2)
    ballot = await office.open()
    turns = zip(range(50), cycle(replicas), cycle(CHOICES), strict=False)
    answers = await asyncio.gather(
        *(vote_at(replica, ballot, units[0], choice) for _, replica, choice in turns)
    )
    assert {answer.status_code for answer in answers} == {200}
    record = await record_of(office, ballot)
    assert verify_record(record, receipts=[answer.json() for answer in answers]).errors == []
    assert all(a["choice"] != b["choice"] for a, b in pairwise(record["votes"]))


async def test_a_vote_is_judged_by_the_time_at_which_it_gets_the_ballots_lock(
    office: AmendmentsOffice,
) -> None:
    """Otherwise a vote could be stored after the count, which holds the same lock."""
    (unit, _) = await office.members(2)
    ballot = await office.open()

    async with office.database.begin() as counting:
        await lock_ballot(counting, ballot["id"])
        vote = asyncio.create_task(office.vote(ballot, unit))
        await office.wait_until_blocked()
        await office.at(ballot["closes_at"])

    assert status_and_code(await vote) == (409, "voting_closed")


@pytest.mark.slow
async def test_a_ballot_that_closes_under_load_is_counted_once_with_exactly_the_accepted_votes(
    office: AmendmentsOffice, replicas: list[RunningApp]
) -> None:
    """Twenty units vote repeatedly at three replicas, while the ballot closes and three timers try to count it."""
    units = await office.members(20)
    ballot = await office.open()
    all_have_voted, is_over = asyncio.Event(), asyncio.Event()
    receipts: list[Json] = []

    async def count() -> int:
        counted = 0
        while not is_over.is_set():
            counted += await office.run_timer("proposals", in_a_race=True)
            await asyncio.sleep(0)
        return counted

    async def race(unit: str) -> tuple[int, str]:
        for replica, choice in zip(cycle(replicas), cycle(CHOICES), strict=False):
            answer = await vote_at(replica, ballot, unit, choice)
            if answer.status_code != 200:
                return status_and_code(answer)
            receipts.append(answer.json())
            if {receipt["unit"] for receipt in receipts} == set(units):
                all_have_voted.set()
        raise AssertionError("a cycle has no end")

    counting = [asyncio.create_task(count()) for _ in replicas]
    races = [asyncio.create_task(race(unit)) for unit in units]
    await all_have_voted.wait()
    await office.at(ballot["closes_at"])

    assert {await task for task in races} == {(409, "voting_closed")}
    while (await office.read(ballot))["tally"] is None:  # noqa: ASYNC110 - counted by the tasks
        await asyncio.sleep(0.01)
    is_over.set()
    assert sum([await task for task in counting]) == 1, "exactly one timer must count the ballot"

    record = await office.public.get(f"{path_of(ballot)}/record")
    assert verify_record(record, receipts=receipts).errors == []
    assert {vote["leaf"] for vote in record["votes"]} == {receipt["leaf"] for receipt in receipts}


@pytest.mark.slow
async def test_a_cancelled_request_does_not_affect_other_votes_of_the_same_batch(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(10)
    ballot = await office.open()
    commits = GroupCommit(office.database)
    casts = [
        VoteRequest(Actor(Subject(ISSUER, f"rep of {unit}"), member_id=unit), Choice.FOR)
        for unit in units
    ]

    waiting = [
        asyncio.ensure_future(commits.submit(take_votes, ballot["id"], cast)) for cast in casts
    ]
    await asyncio.sleep(0)
    for request in waiting[::2]:
        request.cancel()
    answers = await asyncio.gather(*waiting, return_exceptions=True)

    assert all(isinstance(answer, VoteReceipt) for answer in answers[1::2])
    assert verify_record(await record_of(office, ballot)).errors == []


async def test_a_mandate_must_be_valid_when_the_vote_is_cast(office: AmendmentsOffice) -> None:
    """If the representative is removed later, the vote still counts until the unit votes again."""
    units = await office.members(2)
    clerk, _ = await office.members(2, Scope.CIRCULARS)
    ballot = await office.open()
    await office.votes(ballot, units[:1])
    office.register.remove(units[0], office.mandates[units[0]])
    office.register.appoint(units[0], Subject(ISSUER, "successor"), Scope.VOTE)
    await office.sync_roster()
    assert status_and_code(await office.vote(ballot, units[0], "against")) == (404, "not_found")
    assert status_and_code(await office.vote(ballot, clerk)) == (404, "not_found")
    successor = office.app.as_("successor", member=units[0])
    await successor.request("PUT", f"{path_of(ballot)}/vote", {"choice": "against"}, expect=200)
    decided = await office.count(ballot)
    assert (decided["tally"]["consenting"], decided["tally"]["against"]) == (0, 1)


@pytest.mark.slow
async def test_votes_are_secret_until_the_ballot_closes(office: AmendmentsOffice) -> None:
    """Responses, ETags, events and metrics are the same with and without votes."""
    units = await office.members(3)
    ballot = await office.open()
    callers = (office.ballot_officer, office.secretary, office.as_member(units[2]))

    async def everything() -> list[Any]:
        seen: list[Any] = []
        for caller in callers:
            one = await caller.request("GET", path_of(ballot), expect=200)
            seen += [
                one.text,
                one.headers["etag"],
                (await caller.request("GET", "/v1/proposals")).text,
            ]
            seen.append((await caller.request("GET", f"{path_of(ballot)}/record")).status_code)
        return [*seen, await office.scalar("SELECT count(*) FROM outgoing_events")]

    before = await everything()
    await office.votes(ballot, units[:2])
    await office.vote(ballot, units[0], "against")
    assert await everything() == before
    metrics = (await office.public.request("GET", "/metrics")).text
    assert "cast_vote" not in metrics


@pytest.mark.slow
async def test_vote_timestamps_do_not_decrease_when_the_clock_is_set_back(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(2)
    ballot = await office.open()
    opened_at = datetime.fromisoformat(ballot["opened_at"])
    await office.at(opened_at + timedelta(days=2))
    first = (await office.vote(ballot, units[0])).json()
    await office.at(opened_at + timedelta(days=1))
    second = (await office.vote(ballot, units[1])).json()
    assert first["acted_at"] == second["acted_at"]
    assert verify_record(await record_of(office, ballot)).errors == []

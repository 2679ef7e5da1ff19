"""Recusals and the exclusion of accusers in merged cases."""

import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.cases.violation_case import (
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    Case,
)

ACCUSER, CHALLENGED = 2, 3  # case officers


async def served_by(office, officer):
    case = await Case.open(office)
    await case.assign(officer, "investigator")
    await case.as_officer(officer, "service")
    return case


async def ready_for_decision(office):
    case = await served_by(office, 1)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    return case


@pytest_asyncio.fixture(loop_scope="session")
async def chain(office):
    """The first and the last of three cases, each merged into the next.

    ``ACCUSER`` served the first case, and ``CHALLENGED`` was challenged in the second.
    """
    first = await served_by(office, ACCUSER)
    second = await served_by(office, CHALLENGED)
    last = await ready_for_decision(office)
    await second.do(second.unit, "challenge", {**STATEMENT, "capacity": "investigator"})

    await merge_into(second, first)
    await merge_into(last, second)
    return first, last


@pytest.mark.slow
async def test_the_first_case_in_a_chain_of_mergers_refers_to_the_last(office, chain):
    first, case = chain

    assert (await office.officer(1).get(first.path))["case_id"] == case.id


@pytest.mark.slow
async def test_the_accuser_in_the_first_case_of_a_chain_cannot_decide_the_last(chain):
    _, case = chain

    assert (await case.assign(ACCUSER, "decider", expect=403))["code"] == "took_part"


@pytest.mark.slow
async def test_an_officer_challenged_in_the_second_case_of_a_chain_cannot_see_the_first(
    office, chain
):
    first, _ = chain

    await office.officer(CHALLENGED).get(first.path, expect=404)


async def merge_into(case, merged):
    await merged.as_officer(1, "joining", {**STATEMENT, "case_id": case.id})


async def deciders_of(case):
    participants = (await case.office.officer().get(case.path))["participants"]
    return [
        participant["subject"]["sub"]
        for participant in participants
        if participant["capacity"] == "decider" and participant["until"] is None
    ]


@pytest.mark.parametrize(("server", "deciders"), [(2, []), (3, ["officer 2"])])
async def test_a_merger_removes_the_decider_who_served_the_merged_case(office, server, deciders):
    merged = await served_by(office, server)
    case = await ready_for_decision(office)
    await case.assign(2, "decider")

    await merge_into(case, merged)

    assert await deciders_of(case) == deciders


@pytest.mark.slow
async def test_the_page_says_why_the_decider_was_removed(office, pages):
    merged = await served_by(office, 2)
    case = await ready_for_decision(office)
    await case.assign(2, "decider")

    await merge_into(case, merged)

    page = await pages.text(("officer 3", Role.CASE_OFFICER), case.path)
    assert "This case needs another adjudicator" in page
    assert "opened or served a case that has been merged into this one" in page


@pytest.mark.slow
async def test_a_rejected_challenge_does_not_bring_back_a_decider_who_served(office):
    merged = await served_by(office, 2)
    case = await ready_for_decision(office)
    await case.assign(2, "decider")
    await case.do(case.unit, "challenge", {**STATEMENT, "capacity": "decider"})
    await merge_into(case, merged)

    await case.as_officer(3, "rejection", {**STATEMENT, "capacity": "decider"})

    assert await deciders_of(case) == []


@pytest.mark.slow
async def test_a_decider_whom_release_0_5_0_left_assigned_cannot_decide(office):
    merged = await served_by(office, 2)
    case = await ready_for_decision(office)
    await case.assign(2, "decider")
    await merge_into(case, merged)
    await office.execute("UPDATE participants SET until = NULL WHERE capacity = 'decider'")

    problem = await case.as_officer(2, "decision", DECISION, expect=403)

    assert problem["code"] == "took_part"

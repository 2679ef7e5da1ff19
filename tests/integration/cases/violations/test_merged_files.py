"""Recusals and the exclusion of accusers in merged cases."""

import pytest

from tests.support.cases.violation_case import (
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    Case,
)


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


@pytest.mark.parametrize("is_stored_by_0_4_0", [False, pytest.param(True, marks=pytest.mark.slow)])
@pytest.mark.slow
async def test_recusals_and_accusers_follow_a_chain_of_mergers(office, is_stored_by_0_4_0):
    first = await served_by(office, 2)
    second = await served_by(office, 3)
    case = await ready_for_decision(office)
    await second.do(second.unit, "challenge", {**STATEMENT, "capacity": "investigator"})
    await first.as_officer(1, "joining", {**STATEMENT, "case_id": second.id})
    await second.as_officer(1, "joining", {**STATEMENT, "case_id": case.id})
    if is_stored_by_0_4_0:
        await office.execute(
            "UPDATE matters SET file_id = :file WHERE id = :id", file=second.id, id=first.id
        )
        await office.run_timer("catch_up")

    assert (await case.assign(2, "decider", expect=403))["code"] == "took_part"
    await office.officer(3).get(first.path, expect=404)
    assert (await office.officer(1).get(first.path))["case_id"] == case.id


@pytest.mark.slow
async def test_a_merger_does_not_remove_the_assigned_decider(office):
    merged = await served_by(office, 2)
    case = await ready_for_decision(office)
    await case.assign(2, "decider")
    await merged.as_officer(1, "joining", {**STATEMENT, "case_id": case.id})
    await case.as_officer(2, "decision", DECISION)

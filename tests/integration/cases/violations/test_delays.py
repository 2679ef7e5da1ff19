"""The other case officers are told whenever one of them delays a case alone."""

import pytest

from shared.contracts.cases import CaseDelayed, DelayReported
from shared.kernel.actor import Role
from tests.support.cases.agenda import is_mine_flags
from tests.support.cases.deadlines import suspend
from tests.support.cases.violation_case import C, Case
from tests.support.staff import set_officer


async def told(office):
    notices = [one["how"] for one in await office.published_events(CaseDelayed.type)]
    return notices, [one["email"][0] for one in await office.published_events(DelayReported.type)]


@pytest.mark.slow
async def test_colleagues_are_told_of_each_suspension_after_the_decision_and_of_each_reopening(
    office,
):
    for number in (1, 4, 6):
        await set_officer(
            office, f"officer {number}", Role.CASE_OFFICER, account=f"{number}@a.example"
        )
    case = await Case.open(office)
    await case.decide("circular")
    for days in (30, 60, 0):
        await suspend(case, days, by=4)
    assert await told(office) == (["suspended"] * 2, ["1", "6"] * 2), "ending it early is no delay"

    await office.officer(6).post("/v1/recusals", {"unit": office.units[C], "reason": "亲属。"}, 201)
    await suspend(case, 90, by=4)
    assert await is_mine_flags(office.officer(1), "violation.suspended_alone") == [True]
    assert await is_mine_flags(office.officer(6), "violation.suspended_alone") == []
    await case.as_officer(4, "note")
    assert await is_mine_flags(office.officer(1), "violation.suspended_alone"), (
        "only a colleague closes it"
    )
    await suspend(case, 0, by=1)
    assert await is_mine_flags(office.officer(1), "violation.suspended_alone") == []
    await case.as_officer(4, "reopening")
    assert await told(office) == (["suspended"] * 2, [*"1616", "1", "1"]), "the inbox is shared"


async def test_before_the_decision_only_a_suspension_by_an_unassigned_officer_is_reported(office):
    case = await Case.open(office)
    await case.serve()
    await suspend(case, 30, by=1)
    await suspend(case, 60, by=4)
    assert await told(office) == (["suspended"], [])


async def test_with_an_identity_provider_the_assigned_officers_are_emailed(office):
    for number in (1, 6):
        await set_officer(office, f"officer {number}", account=f"{number}@a.example")
    async with office.database.begin() as tx:
        await tx.run("UPDATE officers SET roles = NULL")
    case = await Case.open(office)
    await case.serve()
    await suspend(case, 60, by=4)
    assert await told(office) == (["suspended"], ["1"])

"""The other case officers are told whenever one of them delays a case alone."""

import pytest

from shared.contracts.cases import CaseDelayed, DelayReported
from shared.kernel.actor import Role
from tests.support.cases.agenda import is_mine_flags
from tests.support.cases.deadlines import suspend
from tests.support.cases.violation_case import C, Case
from tests.support.staff import set_officer

COLLEAGUE, DELAYER, OTHER_COLLEAGUE = 1, 4, 6


async def told(office):
    """Return the kind of each notice in the officers' shared inbox, and the officer's number for each e-mail."""
    notices = [one["how"] for one in await office.published_events(CaseDelayed.type)]
    return notices, [one["email"][0] for one in await office.published_events(DelayReported.type)]


async def decided_case(office):
    """Return a decided case. The officers with an e-mail address are ``DELAYER`` and two colleagues."""
    for number in (COLLEAGUE, DELAYER, OTHER_COLLEAGUE):
        await set_officer(
            office, f"officer {number}", Role.CASE_OFFICER, account=f"{number}@a.example"
        )
    case = await Case.open(office)
    await case.decide("circular")
    return case


async def recuse_from_the_respondent(office, number):
    conflict = {"unit": office.units[C], "reason": "亲属。"}
    await office.officer(number).post("/v1/recusals", conflict, 201)


@pytest.mark.slow
async def test_colleagues_are_told_of_each_suspension_after_the_decision(office):
    case = await decided_case(office)

    for days in (30, 60, 0):
        await suspend(case, days, by=DELAYER)

    assert await told(office) == (["suspended"] * 2, ["1", "6"] * 2), "ending it early is no delay"


@pytest.mark.slow
async def test_a_suspended_decided_case_is_a_task_until_an_eligible_colleague_acts(office):
    case, rule = await decided_case(office), "violation.suspended_alone"
    colleague, recused = office.officer(COLLEAGUE), office.officer(OTHER_COLLEAGUE)
    await recuse_from_the_respondent(office, OTHER_COLLEAGUE)

    await suspend(case, 90, by=DELAYER)
    assert await is_mine_flags(colleague, rule) == [True]
    assert await is_mine_flags(recused, rule) == []

    await case.as_officer(DELAYER, "note")
    assert await is_mine_flags(colleague, rule), "only a colleague closes it"

    await suspend(case, 0, by=COLLEAGUE)
    assert await is_mine_flags(colleague, rule) == []


@pytest.mark.slow
async def test_after_a_recusal_a_suspension_or_reopening_is_reported_only_by_email(office):
    """The recused officer gets no e-mail, and would read a notice in the shared inbox."""
    case = await decided_case(office)
    for days in (30, 60, 0):
        await suspend(case, days, by=DELAYER)
    notices_before, emails_before = ["suspended"] * 2, ["1", "6"] * 2
    await recuse_from_the_respondent(office, OTHER_COLLEAGUE)

    await suspend(case, 90, by=DELAYER)
    await suspend(case, 0, by=COLLEAGUE)
    await case.as_officer(DELAYER, "reopening")

    assert await told(office) == (notices_before, [*emails_before, "1", "1"])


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

"""Interactions between cancellations, reopenings and suspended cases (Art. 23)."""

from datetime import date

from services.cases.docket.domain.acts import Effect
from services.cases.overview.usecases import enter_effect
from shared.kernel.actor import Role
from tests.integration.cases.violations.test_suspension import later, wait
from tests.support.a_case import FINDINGS, HEARD, STATEMENT, Case
from tests.support.case_office import CaseOffice

ANNULLED = {**STATEMENT, "outcome": "annulled", "cancellation": "never_ceased"}


async def to_decide(office: CaseOffice, *cases: Case) -> None:
    for case in cases:
        await case.serve()
        await case.do(case.unit, "response", HEARD)
        await case.as_officer(1, "findings", {**FINDINGS, "intended": "cancellation"})
        await case.take(2, "decider")
    await later(office, 16)


async def test_membership_hears_again_of_moot_cancellations_that_were_annulled(
    office: CaseOffice,
) -> None:
    first, annulled, standing = cases = [await Case.opened(office) for _ in range(3)]
    await to_decide(office, *cases)
    for case in cases:
        await case.as_officer(2, "decision", {**STATEMENT, "measure": "cancellation"})
        async with office.database.begin() as tx:
            await enter_effect(tx, case.id, Effect("ended" if case is first else "moot"))
        await case.do(case.unit, "reconsideration-request", HEARD)
        await case.take(3, "reviewer")
    await standing.as_officer(3, "reconsideration", {**STATEMENT, "outcome": "confirmed"})
    for case in (annulled, first):
        await case.as_officer(3, "reconsideration", ANNULLED)
    told = await office.announced("cases.measure.annulled.v1")
    assert [event["case_id"] for event in told] == [annulled.id, annulled.id, first.id]
    assert told[0] == told[1]


async def test_a_cancellation_after_the_last_day_to_ask_waits_with_its_case(
    office: CaseOffice,
) -> None:
    case = await Case.opened(office)
    await to_decide(office, case)
    day = (await office.officer(2).get(case.path))["proposed_effective_on"]
    await case.as_officer(
        2, "decision", {**STATEMENT, "measure": "cancellation", "effective_on": day}
    )
    for days in (60, 0):
        await wait(case, days)
    told = await office.announced("cases.measure.cancellation_decided.v1")
    first, *moved = (date.fromisoformat(event["effective_at"][:10]) for event in told)
    assert [(one - first).days for one in moved] == [60, 0]


async def test_a_reopening_does_not_hold_up_a_publication_unseen(office: CaseOffice) -> None:
    case = await Case.opened(office)
    await case.decide("circular")
    await case.as_officer(4, "reopening")
    assert (await office.officer(3).get(case.path))["next_action"] == "assignment"
    assert case.id in str(await office.officer(3).get("/v1/cases-agenda?days=366"))
    await later(office, 40)
    docket = await office.app.as_("authority", Role.AUTHORITY).pages(f"{case.path}/docket")
    assert "violation.publication_term" in [entry["details"]["deadline"] for entry in docket]

"""What remains of a case for a respondent that has merged into another member."""

from datetime import timedelta

import pytest

from services.cases.docket.domain.place import TerminationReversal
from services.cases.memberships.usecases import replace_by_successor, restore_respondent
from services.portal.client.cases.matters import Participant
from shared.contracts.membership import Ending
from shared.kernel.actor import Scope
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import COMPLETE_RESPONSE, STATEMENT, C, Case

SUCCESSOR = 6

pytestmark = pytest.mark.slow


async def case_taken_over(office: CaseOffice) -> Case:
    case = await Case.open(office)
    await office.end_membership(office.units[C], Ending.MERGED)
    async with office.database.begin() as tx:
        await replace_by_successor(tx, office.units[C], office.units[SUCCESSOR])
    case.unit = office.unit(SUCCESSOR)
    return case


async def test_a_respondent_that_left_before_service_never_sees_the_case(
    office: CaseOffice,
) -> None:
    case = await case_taken_over(office)

    await case.serve()

    await case.unit.get(case.path)
    await office.unit(C).get(case.path, expect=404)
    assert await office.unit(C).list_all("/v1/violation-cases") == []


async def purge_published_events(office: CaseOffice) -> None:
    """Empty the outbox, as happens after 90 days."""
    await office.execute("DELETE FROM outgoing_events")


@pytest.mark.parametrize(
    "has_rejoined", [False, True], ids=["accused is gone", "accused rejoined and outbox was purged"]
)
async def test_a_cancellation_is_annulled_for_the_accused_and_not_for_its_successor(
    office: CaseOffice, has_rejoined: bool
) -> None:
    case = await case_taken_over(office)
    await case.decide("cancellation")
    if has_rejoined:
        await office.add_member(scope=Scope.CASES, former=office.units[C])
        await purge_published_events(office)

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    outcome = {**STATEMENT, "outcome": "annulled", "cancellation": "never_ceased"}
    await case.as_officer(3, "reconsideration", outcome)

    (annulled,) = await office.published_events("cases.measure.annulled.v1")
    assert annulled["member_id"] == office.units[C]


async def test_later_mergers_do_not_change_who_was_the_respondent_before(office):
    """A paper names the respondent at the time of its issue."""
    case = await case_taken_over(office)
    first = office.units[SUCCESSOR]
    second = office.units[SUCCESSOR - 1]
    respondent_at = {}

    for _ in range(2):
        async with office.database.begin() as tx:
            await replace_by_successor(tx, first, second)
            respondent_at[tx.now] = second
        async with office.database.begin() as tx:
            await restore_respondent(
                tx, TerminationReversal(first, None, tx.now - timedelta(days=1), tx.now)
            )
            respondent_at[tx.now] = first

    shown = (await office.officer(1).get(case.path))["participants"]
    respondents = [Participant(**row) for row in shown if row["capacity"] == "respondent"]
    for time, member_id in respondent_at.items():
        assert [p.member_id for p in respondents if p.took_part_at(time)] == [member_id]

"""What remains of a case for a respondent that has merged into another member."""

from datetime import timedelta

import pytest

from services.cases.docket.domain.acts import Effect
from services.cases.docket.domain.place import TerminationReversal
from services.cases.memberships.usecases import (
    record_cancellation_effect,
    replace_by_successor,
    restore_respondent,
)
from services.portal.client.cases.matters import Participant
from shared.contracts.membership import Ending
from shared.kernel.actor import Scope
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import COMPLETE_RESPONSE, STATEMENT, C, Case

SUCCESSOR = 6
ANNULLED = {**STATEMENT, "outcome": "annulled", "cancellation": "never_ceased"}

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


async def win_appeal(case: Case) -> None:
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", ANNULLED)


async def report_as_moot(case: Case) -> None:
    async with case.office.database.begin() as tx:
        await record_cancellation_effect(tx, case.id, Effect("moot"))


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

    await win_appeal(case)

    (annulled,) = await office.published_events("cases.measure.annulled.v1")
    assert annulled["member_id"] == office.units[C]


@pytest.mark.parametrize("is_purged", [False, True], ids=["recent", "outbox was purged"])
async def test_a_successors_own_appeal_does_not_repeat_the_annulment_for_the_accused(
    office: CaseOffice, is_purged: bool
) -> None:
    inherited = await case_taken_over(office)
    await inherited.decide("cancellation")
    await report_as_moot(inherited)
    await win_appeal(inherited)
    if is_purged:
        await purge_published_events(office)
    own = await Case.open(office, SUCCESSOR)
    own.unit = office.unit(SUCCESSOR)
    await own.decide("cancellation")

    await win_appeal(own)

    events = await office.published_events("cases.measure.annulled.v1")
    for_successor = [event for event in events if event["member_id"] == office.units[SUCCESSOR]]
    assert [event["case_id"] for event in for_successor] == [own.id]


async def test_the_annulment_of_a_moot_cancellation_is_repeated_for_an_accused_that_has_merged(
    office: CaseOffice,
) -> None:
    other = await Case.open(office)
    moot = await case_taken_over(office)
    other.unit = moot.unit
    for case in (other, moot):
        await case.decide("cancellation")
    await report_as_moot(moot)
    await win_appeal(moot)

    await other.as_officer(4, "reopening")
    await other.assign(3, "reviewer")
    await other.as_officer(3, "reconsideration", ANNULLED)

    events = await office.published_events("cases.measure.annulled.v1")
    assert [event["case_id"] for event in events] == [moot.id, moot.id, other.id]
    assert {event["member_id"] for event in events} == {office.units[C]}


async def test_one_officer_can_handle_two_cases_that_a_successor_has_taken_over(
    office: CaseOffice,
) -> None:
    first = await Case.open(office)
    second = await case_taken_over(office)
    await first.assign(1, "investigator")

    assigned = await second.assign(1, "investigator")

    assert assigned["next_action"] == "service"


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

"""The amendments service is notified once a case has applied the text, so that no import can replace it (Art. 27)."""

from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import Case


async def test_a_result_that_an_earlier_release_published_is_announced_once(
    office: CaseOffice,
) -> None:
    assert await office.run_timer("tell_of_results") == 0
    case = await Case.open(office)
    await case.decide("circular")
    await case.publish()
    assert await office.run_timer("tell_of_results") == 0
    await office.execute("DELETE FROM outgoing_events WHERE type = 'cases.text.applied.v1'")
    await office.execute("DELETE FROM announcement_counts WHERE aggregate_id LIKE 'result/%'")
    assert [await office.run_timer("tell_of_results") for _ in range(2)] == [1, 0]

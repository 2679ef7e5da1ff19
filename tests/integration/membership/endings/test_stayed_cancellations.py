"""A stay suspends a cancellation, even if its event arrives after the cancellation took effect (Art. 23)."""

from datetime import timedelta

from shared.contracts.cases import CancellationStayed
from tests.support.membership.office import MembershipOffice

DAY = timedelta(days=1)


async def test_late_stay_reverses_a_cancellation_that_already_took_effect(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    decided = await office.cancel(unit, effective_at=await office.now() + DAY)
    await office.advance(2 * DAY)
    assert (await office.public.get(unit.path))["status"] == "ceased"
    same = decided.model_dump(include={"case_id", "member_id", "decision_number"})
    await office.deliver(office.cases, CancellationStayed(**same))
    (period,) = (await office.chair(unit).get(unit.path))["details"]["periods"]
    assert period["ending"] is None
    await office.deliver(office.cases, decided)
    details = (await office.read(unit))["details"]
    assert (details["periods"][0]["ending"], details["settled_endings"]) == ("cancelled", [])

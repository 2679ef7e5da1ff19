"""The voter roll of a ballot consists of the members at its opening (Art. 27)."""

from shared.contracts.amendments import RollRequested
from shared.contracts.membership import RollCertified
from shared.kernel.chain import roll_digest
from shared.kernel.ids import new_id
from tests.support.membership.office import DAY, Json, MembershipOffice


async def request_roll(office: MembershipOffice) -> Json:
    """Request the roll of a new ballot. Returns the data of the certified roll."""
    request = RollRequested(request_id=new_id("rrq"), proposal_id=new_id("prp"))
    await office.deliver(office.amendments, request)
    roll = (await office.published_events(RollCertified))[-1].data
    assert roll["proposal_id"] == request.proposal_id
    return roll


async def test_roll_has_all_members_and_the_register_version(office: MembershipOffice) -> None:
    units = [await office.member() for _ in range(3)]
    await office.withdraw(units.pop())
    roll = await request_roll(office)
    assert (roll["count"], roll["digest"]) == (2, roll_digest(unit.member_id for unit in units))
    listed = await office.public.list_all("/v1/members")
    assert roll["digest"] == roll_digest(member["id"] for member in listed)
    register = await office.public.get("/v1/register")
    assert roll["register_version"] == register["register_version"]
    assert roll["register_head"] == register["register_head"]


async def test_unit_is_not_on_the_roll_after_its_withdrawal_took_effect(
    office: MembershipOffice,
) -> None:
    leaving, staying = await office.member(), await office.member()
    await office.withdraw(leaving, await office.today() + 2 * DAY)
    assert (await request_roll(office))["count"] == 2
    await office.advance(3 * DAY)
    assert (await request_roll(office))["digest"] == roll_digest([staying.member_id])


async def test_roll_is_empty_if_there_are_no_members(office: MembershipOffice) -> None:
    roll = await request_roll(office)
    assert (roll["count"], roll["register_version"]) == (0, 0)
    assert roll["digest"] == roll_digest([])

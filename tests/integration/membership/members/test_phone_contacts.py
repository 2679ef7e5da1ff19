"""A secretary can read members' contact persons and phone numbers, but no other contact details."""

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit

PATH = "/v1/register/phone-contacts"
ANY_VERSION = {"If-Match": "*"}


def secretary_of(office: MembershipOffice) -> Caller:
    return office.app.as_("secretary", Role.SECRETARY)


async def contacts(office: MembershipOffice, *ids: str) -> list[Json]:
    items: list[Json] = (await secretary_of(office).get(PATH, params={"id": ids}))["items"]
    return items


async def change(office: MembershipOffice, unit: Unit, **changes: str | None) -> None:
    await office.registrar.request("PATCH", unit.path, changes, headers=ANY_VERSION, expect=200)


async def record_a_contact_person_and_a_postal_address(
    office: MembershipOffice, unit: Unit
) -> None:
    extras = {
        "contact_person": "王敏",
        "postal_address": "北京市海淀区",
        "function": None,
        "remark": None,
        "others": [],
    }
    await office.registrar.request(
        "PUT", f"{unit.path}/extras", extras, headers=ANY_VERSION, expect=200
    )


async def test_a_secretary_gets_only_one_contact_person_and_current_phone_number_per_requested_member(
    office: MembershipOffice,
) -> None:
    unit, _not_requested = await office.member(), await office.member()
    await change(office, unit, contact_phone="010-12345678")
    next_week = await office.today() + 7 * DAY
    await change(office, unit, contact_phone="010-87654321", valid_from=next_week.isoformat())
    await record_a_contact_person_and_a_postal_address(office, unit)

    assert await contacts(office, unit.member_id, unit.member_id) == [
        {"member_id": unit.member_id, "contact_person": "王敏", "contact_phone": "010-12345678"}
    ]
    assert (await secretary_of(office).get(unit.path))["contact"] is None


async def test_former_members_are_left_out(office: MembershipOffice) -> None:
    stays, leaves = await office.member(), await office.member()
    await office.withdraw(leaves)
    await office.advance(DAY)
    (found,) = await contacts(office, stays.member_id, leaves.member_id)
    assert (found["member_id"], found["contact_person"]) == (stays.member_id, None)


async def test_a_request_takes_1_to_200_ids(office: MembershipOffice) -> None:
    ids = [*(new_id("mem") for _ in range(199)), (await office.member()).member_id]
    assert [one["member_id"] for one in await contacts(office, *ids)] == ids[-1:]
    for rejected in ([], [*ids, new_id("mem")]):
        await secretary_of(office).get(PATH, params={"id": rejected}, expect=422)

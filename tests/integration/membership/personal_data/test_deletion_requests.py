"""A person can have only one open deletion request, and the response reveals nothing about other people."""

import asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.membership.office import MembershipOffice

REQUESTS = "/v1/deletion-requests"


async def test_of_two_simultaneous_requests_one_is_accepted(office: MembershipOffice) -> None:
    person = office.app.as_("person")
    async with asyncio.TaskGroup() as group, office.database.begin() as tx:
        await tx.run("LOCK TABLE deletion_requests IN SHARE MODE")
        both = [group.create_task(person.request("POST", REQUESTS, {})) for _ in range(2)]
        await office.wait_until_blocked(2)
    assert sorted(one.result().status_code for one in both) == [201, 409]


async def test_response_does_not_reveal_the_unit_of_someone_elses_address(
    office: MembershipOffice,
) -> None:
    unit, requester = await office.member(), office.app.as_("stranger")
    address = "liaison@unit.example"
    request = await requester.post(REQUESTS, {"person_email": address}, 201)
    assert unit.member_id in str(await office.registrar.get(path_of(request)))
    waits = await office.registrar.request("POST", f"{path_of(request)}/deletion")
    if waits.status_code == 202:
        await office.app.as_("second", Role.REGISTRAR).approve(waits.json())
    answer = await requester.get(path_of(request))
    assert "contact" in {one["place"] for one in answer["places"]}
    assert [word for word in (unit.member_id, unit.name, "app_") if word in str(answer)] == []


async def test_the_deadline_of_a_request_cites_no_article(office: MembershipOffice) -> None:
    await office.app.as_("person").post(REQUESTS, {}, 201)

    (due,) = (await office.registrar.get("/v1/membership-agenda"))["items"]

    assert due["rule"] == "deletion_request"
    assert due["article"] == ""

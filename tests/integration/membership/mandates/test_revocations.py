"""Registrars can always revoke a mandate, and its holder cannot dodge a revocation that awaits approval."""

import pytest

from deploy.demo.caller import Caller, path_of
from tests.support.membership.claim_codes import accept_invitation, invite, second_registrar
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit
from tests.support.membership.representatives import appoint, end_in, hand_over, mandates_of

pytestmark = pytest.mark.asyncio(loop_scope="session")

SUCCESSOR = {"kind": "legal_representative", "name": "王强", "scopes": ["all"]}


async def revoke(registrar: Caller, mandate: Json, expect: int = 200) -> Json:
    path = f"{path_of(mandate)}/revocation"
    answer: Json = await registrar.post(path, {"evidence": "来函"}, expect=expect)
    return answer


async def request_revocation_of_chair(office: MembershipOffice, unit: Unit) -> Json:
    (mandate,) = await mandates_of(office, unit, unit.chair)
    return await revoke(office.registrar, mandate)


async def awaiting_approval(office: MembershipOffice) -> list[str]:
    """Return the paths of the mandates on the second registrar's agenda."""
    agenda = await second_registrar(office).get("/v1/membership-agenda?mine=true&overdue=true")
    return [path for path in map(path_of, agenda["items"]) if "/representatives/" in path]


async def members_of(office: MembershipOffice, sub: str) -> list[str]:
    return [mandate["member_id"] for mandate in await office.app.as_(sub).list_all("/v1/mandates")]


@pytest.mark.parametrize(
    ("route", "body"),
    [
        ("invitations", SUCCESSOR),
        ("representatives", {**SUCCESSOR, "kind": "entrusted", "subject": {"sub": "alias"}}),
        (
            "representatives",
            {"kind": "machine", "name": "OA", "scopes": ["circulars"], "subject": {"sub": "oa"}},
        ),
    ],
    ids=["successor", "colleague", "system"],
)
async def test_the_holder_gives_no_access_while_a_revocation_waits(office, route, body):
    unit = await office.member()
    await request_revocation_of_chair(office, unit)

    refused = await office.chair(unit).post(f"{unit.path}/{route}", body, expect=409)

    assert refused["code"] == "revocation_pending"


async def test_the_holder_widens_no_systems_access_while_a_revocation_waits(office):
    unit = await office.member()
    system = await appoint(office, unit, "oa", kind="machine")
    await request_revocation_of_chair(office, unit)

    refused = await office.chair(unit).post(f"{path_of(system)}/reading", {"reads_all": True}, 409)

    assert refused["code"] == "revocation_pending"


async def test_the_holders_earlier_invitation_does_not_work_while_a_revocation_waits(office):
    unit = await office.member()
    invitation = await invite(office, unit, **SUCCESSOR)
    await request_revocation_of_chair(office, unit)

    refused = await accept_invitation(office, invitation, "alias", expect=409)

    assert refused["code"] == "revocation_pending"


async def test_a_colleague_of_the_holder_can_still_give_access(office):
    unit = await office.member()
    await revoke(office.registrar, await appoint(office, unit, "li", "all"))

    assert (await appoint(office, unit, "zhao"))["revocation"] is None
    assert [mandate["revocation"] for mandate in await mandates_of(office, unit, "zhao")] == [None]


async def test_a_dropped_revocation_lets_the_holder_give_access_again(office):
    unit = await office.member()
    mandate = await request_revocation_of_chair(office, unit)

    await second_registrar(office).request("DELETE", f"{path_of(mandate)}/revocation", expect=200)

    assert await awaiting_approval(office) == []
    assert (await appoint(office, unit, "li"))["status"] == "valid"


async def test_only_a_waiting_revocation_can_be_dropped(office):
    mandate = await appoint(office, await office.member(), "li")

    refused = await office.registrar.request("DELETE", f"{path_of(mandate)}/revocation", expect=409)

    assert refused.json()["code"] == "no_revocation_pending"


@pytest.mark.parametrize("is_extended_first", [True, False], ids=["before", "after"])
async def test_a_waiting_revocation_passes_to_an_extension(office, is_extended_first):
    unit, end = await office.member(), await end_in(office, 1)
    current = await appoint(office, unit, "li", valid_until=end)
    if not is_extended_first:
        await revoke(office.registrar, current)
    extension = await appoint(office, unit, "li", valid_from=end)
    if is_extended_first:
        await revoke(office.registrar, current)
    assert await awaiting_approval(office) == [path_of(current)]

    await office.skip(3 * DAY)

    assert await awaiting_approval(office) == [path_of(extension)]


async def test_a_waiting_revocation_follows_a_colleague_who_becomes_legal_representative(office):
    unit = await office.member()
    await revoke(office.registrar, await appoint(office, unit, "li"))

    successor = await hand_over(office, unit, "li")

    assert await awaiting_approval(office) == [path_of(successor)]


async def test_a_waiting_revocation_survives_the_members_withdrawal(office):
    unit = await office.member()
    mandate = await request_revocation_of_chair(office, unit)

    await office.withdraw(unit)

    assert await awaiting_approval(office) == [path_of(mandate)]


async def test_two_registrars_revoke_a_representative_of_a_former_member(office):
    unit = await office.member()
    mandate = await appoint(office, unit, "li", "all")
    await office.withdraw(unit)
    assert await members_of(office, "li") == [unit.member_id]

    await revoke(office.registrar, mandate)
    await revoke(second_registrar(office), mandate)

    assert await members_of(office, "li") == []
    assert await members_of(office, unit.chair) == [unit.member_id]
    await office.acting_for(unit, "li").request("DELETE", f"{unit.path}/withdrawal", expect=403)


async def test_a_last_day_also_applies_after_the_member_has_left(office):
    unit = await office.member()
    await appoint(office, unit, "li", "all", valid_until=await end_in(office, 1))
    await office.withdraw(unit)

    await office.skip(3 * DAY)

    assert await members_of(office, "li") == []
    await office.acting_for(unit, "li").get("/v1/endings", expect=404)

"""An invitation or claim code does not outlast, or bring back, an authority that has ended."""

import pytest

from deploy.demo.caller import path_of
from tests.support.membership.claim_codes import (
    accept_invitation,
    claim,
    invite,
    issue_code_batch,
    second_registrar,
)
from tests.support.membership.office import Json, MembershipOffice, Unit, facts
from tests.support.membership.representatives import appoint, edit, end_in, mandates_of, removal_of

pytestmark = pytest.mark.asyncio(loop_scope="session")


async def revoke(office: MembershipOffice, mandate: Json) -> None:
    for registrar in (office.registrar, second_registrar(office)):
        await registrar.post(f"{path_of(mandate)}/revocation", {"evidence": "来函"})


async def refusal_of(office: MembershipOffice, invitation: Json, sub: str = "guest") -> str:
    return str((await accept_invitation(office, invitation, sub, expect=409))["reason"])


async def invitation_of_removed_colleague(office: MembershipOffice, unit: Unit) -> Json:
    mandate = await appoint(office, unit, "li", "all")
    invitation = await invite(office, unit, by=office.acting_for(unit, "li"))
    await office.chair(unit).post(removal_of(mandate))
    return invitation


async def spare_code_of_revoked_representative(office: MembershipOffice) -> str:
    """Issue two codes to a member without a representative. Its first one uses one of them, and is then revoked."""
    unit = await office.member()
    await revoke(office, *await mandates_of(office, unit, unit.chair))
    (letter,) = await issue_code_batch(office)
    (reminder,) = await issue_code_batch(office, also_again=True)
    mandate = await office.app.as_("wang").post("/v1/claims", {"code": letter["code"]}, 201)
    await revoke(office, mandate)
    return reminder["code"]


async def test_a_removed_colleagues_invitation_is_not_listed(office):
    unit = await office.member()
    own = await invite(office, unit)

    await invitation_of_removed_colleague(office, unit)

    listed = await office.chair(unit).list_all(f"{unit.path}/invitations")
    assert [invitation["id"] for invitation in listed] == [own["id"]]


async def test_an_invitation_does_not_return_with_its_inviter(office):
    unit = await office.member()
    invitation = await invitation_of_removed_colleague(office, unit)

    await appoint(office, unit, "li", "all")

    assert await refusal_of(office, invitation) == "inviter_left"


async def test_an_invitation_does_not_return_with_a_new_membership(office):
    unit = await office.member()
    invitation = await invite(office, unit)
    await office.withdraw(unit)

    await office.member(Unit(unit.number, unit.name))

    assert await refusal_of(office, invitation) == "inviter_left"


async def test_an_invitation_outlasts_an_edit_of_its_inviter(office):
    unit = await office.member()
    mandate = await appoint(office, unit, "li", "all", valid_until=await end_in(office, 5))
    until = await end_in(office, 4)
    invitation = await invite(office, unit, by=office.acting_for(unit, "li"), valid_until=until)

    await edit(office.chair(unit), mandate, "all")

    assert (await accept_invitation(office, invitation))["status"] == "valid"


async def test_a_removed_colleague_cannot_return_with_an_earlier_code(office):
    unit = await office.member()
    mandate = await appoint(office, unit, "li")
    invitation = await invite(office, unit)

    await office.chair(unit).post(removal_of(mandate))

    assert await refusal_of(office, invitation, "li") == "removed"
    assert (await accept_invitation(office, invitation, "zhao"))["status"] == "valid"


async def test_a_removed_colleague_can_return_with_a_new_code(office):
    unit = await office.member()
    await office.chair(unit).post(removal_of(await appoint(office, unit, "li")))

    accepted = await accept_invitation(office, await invite(office, unit), "li")

    assert accepted["status"] == "valid"


async def test_a_spare_claim_code_stays_void_after_a_revocation(office):
    spare = await spare_code_of_revoked_representative(office)

    refused = await claim(office, spare, "alias", expect=409)

    assert facts(refused, "reason") == ("claim_code_not_valid", "superseded")


async def test_a_member_whose_spare_code_is_void_gets_a_new_one(office):
    await spare_code_of_revoked_representative(office)

    (row,) = await issue_code_batch(office, also_again=False)

    assert (await claim(office, row["code"], "zhao"))["status"] == "valid"


async def test_leaving_for_a_minute_does_not_void_the_code_that_replaces_the_representative(office):
    unit = await office.member()
    replaced, code = [
        await office.registrar.post(f"{unit.path}/claim-code", {"reasons": "已离职。"}, 201)
        for _ in range(2)
    ]

    await office.withdraw(unit)
    await office.chair(unit).request("DELETE", f"{unit.path}/withdrawal", expect=200)

    await second_registrar(office).post(f"/v1/claim-codes/{code['batch_id']}/release")
    assert await refusal_of(office, replaced) == "superseded"
    assert (await claim(office, code["code"]))["status"] == "valid"

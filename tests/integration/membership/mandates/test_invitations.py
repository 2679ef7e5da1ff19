"""Invitations: a member gives a mandate to a person whose `sub` it does not know."""

import pytest

from deploy.demo.caller import path_of
from tests.support.membership.claim_codes import accept_invitation, invite
from tests.support.membership.office import DAY, Json, MembershipOffice, facts


@pytest.mark.slow
async def test_an_invited_person_gets_the_mandate_and_finds_it_in_its_list(
    office: MembershipOffice,
) -> None:
    """Neither side needs to know an internal id: the person signs in and enters the code."""
    unit = await office.member()
    invitation = await invite(office, unit)
    mandate = await accept_invitation(office, invitation)
    assert (mandate["name"], mandate["kind"], mandate["scopes"]) == ("李敏", "entrusted", ["vote"])
    (held,) = (await office.app.as_("li.min").get("/v1/mandates"))["items"]
    assert (held["member_id"], held["is_member"], held["scopes"]) == (
        unit.member_id,
        True,
        ["vote"],
    )
    assert (await accept_invitation(office, invitation, "another", 409))["reason"] == "used"


async def test_a_retried_invitation_replaces_the_first_code(office: MembershipOffice) -> None:
    unit = await office.member()
    chair, path = office.chair(unit), f"{unit.path}/invitations"
    body, key = {"kind": "entrusted", "name": "李敏", "scopes": ["vote"]}, {"Idempotency-Key": "a"}
    first, _, last = [
        (await chair.request("POST", path, body, headers=key, expect=201)).json() for _ in range(3)
    ]
    assert [one["id"] for one in (await chair.get(path))["items"]] == [last["id"]]
    assert (await accept_invitation(office, first, expect=409))["reason"] == "superseded"
    await accept_invitation(office, last)


async def test_open_invitations_are_listed_and_can_be_withdrawn(office: MembershipOffice) -> None:
    unit = await office.member()
    invitation, chair = await invite(office, unit), office.chair(unit)
    (listed,) = (await chair.get(f"{unit.path}/invitations"))["items"]
    assert listed == {**invitation, "code": None}
    await chair.request("DELETE", path_of(invitation), expect=204)
    assert (await chair.get(f"{unit.path}/invitations"))["items"] == []
    assert (await accept_invitation(office, invitation, expect=409))["reason"] == "superseded"


@pytest.mark.slow
async def test_a_new_claim_code_does_not_end_invitations(office: MembershipOffice) -> None:
    """Invitations are internal to the member, so registrars do not see them."""
    unit = await office.member()
    invitation = await invite(office, unit)
    await office.registrar.post(f"{unit.path}/claim-code", {"reasons": "x"}, expect=201)
    assert len((await office.registrar.get("/v1/claim-codes"))["items"]) == 1
    await accept_invitation(office, invitation)


@pytest.mark.slow
async def test_an_invitation_ends_with_the_mandate_of_the_inviter(office: MembershipOffice) -> None:
    unit = await office.member()
    deputy = await accept_invitation(office, await invite(office, unit, scopes=["all"]), "deputy")
    invitation = await invite(office, unit, office.app.as_("deputy"))
    await office.chair(unit).post(f"{path_of(deputy)}/removal")
    refused = await accept_invitation(office, invitation, expect=409)
    assert facts(refused, "reason") == ("claim_code_not_valid", "inviter_left")


@pytest.mark.parametrize(
    ("changes", "status", "code"),
    [
        ({"kind": "machine"}, 422, "scopes_not_of_kind"),
        ({"valid_until": "2020-01-01T00:00:00Z"}, 422, "mandate_term_not_valid"),
        ({"kind": "legal_representative", "scopes": ["all"]}, 403, "not_the_legal_representative"),
    ],
)
@pytest.mark.slow
async def test_invitation_for_an_invalid_mandate_is_rejected(
    office: MembershipOffice, changes: Json, status: int, code: str
) -> None:
    unit = await office.member()
    await accept_invitation(office, await invite(office, unit, scopes=["all"]), "deputy")
    body = {"kind": "entrusted", "name": "李敏", "scopes": ["vote"], **changes}
    deputy = office.app.as_("deputy")
    assert (await deputy.post(f"{unit.path}/invitations", body, expect=status))["code"] == code


@pytest.mark.slow
async def test_an_invitation_expires(office: MembershipOffice) -> None:
    unit = await office.member()
    invitation = await invite(office, unit)
    await office.advance(30 * DAY)
    assert (await accept_invitation(office, invitation, expect=409))["reason"] == "expired"
    assert (await office.chair(unit).get(f"{unit.path}/invitations"))["items"] == []


@pytest.mark.slow
async def test_representative_of_several_members_can_act_for_each(office: MembershipOffice) -> None:
    """Routes that have the member in their path work without selecting a member."""
    first, second = await office.member(), await office.member()
    for unit in (first, second):
        await accept_invitation(office, await invite(office, unit, scopes=["all"]), "both")
    both = office.app.as_("both")
    assert len((await both.get("/v1/mandates"))["items"]) == 2
    await both.get(f"{first.path}/representatives")
    await both.get(f"{second.path}/representatives")


async def test_an_invitation_expires_with_the_mandate_that_it_offers(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    end = f"{await office.today() + 2 * DAY}T00:00:00+08:00"
    invitation = await invite(office, unit, valid_until=end)

    await office.skip(3 * DAY)

    assert (await office.chair(unit).get(f"{unit.path}/invitations"))["items"] == []
    refused = await accept_invitation(office, invitation, expect=409)
    assert facts(refused, "reason") == ("claim_code_not_valid", "expired")

"""A search for personal data finds the person's own records, and omits data that has been erased."""

import pytest

from deploy.demo.caller import path_of
from services.membership.personal_data.usecases import find_deletable
from shared.contracts.amendments import ConventionFounded, InitiatingUnit
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.membership.claim_codes import accept_invitation, invite, second_registrar
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.office import DAY, MembershipOffice, Unit
from tests.support.requests.mistake import REFUSAL
from tests.support.suite import ISSUER

pytestmark = pytest.mark.slow

REQUESTS = "/v1/deletion-requests"


async def places_of_account(office: MembershipOffice, sub: str) -> set[str]:
    """Return the kinds of record in the person's own export."""
    export = await office.app.as_(sub).get("/v1/membership-personal-data")
    return {finding["place"] for finding in export["places"]}


async def places_of_address(office: MembershipOffice, address: str) -> set[str]:
    """Return the kinds of record that a registrar sees in a deletion request for the address."""
    request = await office.registrar.post(REQUESTS, {"person_email": address}, 201)
    return {
        finding["place"] for finding in (await office.registrar.get(path_of(request)))["places"]
    }


async def delete_data_of(office: MembershipOffice, sub: str) -> None:
    request = await office.app.as_(sub).post(REQUESTS, {}, 201)
    pending = await office.registrar.post(f"{path_of(request)}/deletion", expect=202)
    await second_registrar(office).approve(pending)


async def deletable_ids(office: MembershipOffice) -> list[str]:
    async with office.database.begin() as tx:
        return [held.place.id for held in await find_deletable(tx)]


async def founding_member(office: MembershipOffice, contact_email: str) -> Unit:
    """Found the convention three days ago with one initiating unit, and return that member."""
    unit = office.unit()
    initiator = InitiatingUnit(
        legal_name_zh=unit.name,
        legal_name_en="Founder Ltd.",
        identifier=unit.identifier,
        sectors=["access_service"],
        legal_representative="张磊",
        subject_issuer=ISSUER,
        subject_sub=unit.chair,
        contact_email=contact_email,
    )
    founding = ConventionFounded(
        convention_id=new_id("cnv"),
        valid_on=await office.today() - 3 * DAY,
        initiating_units=[initiator],
    )
    await office.deliver(office.amendments, founding)

    (member,) = await office.public.list_all("/v1/members")
    return Unit(unit.number, unit.name, member["id"])


async def test_a_representative_named_in_an_application_is_in_no_other_persons_export(
    office: MembershipOffice,
) -> None:
    deputy = {"name": "李敏", "subject": {"sub": "deputy"}, "valid_from": "2020-01-01T00:00:00Z"}

    await office.apply(office.unit(), entrusted=[deputy])

    assert "application" in await places_of_account(office, "deputy")
    assert "application" not in await places_of_account(office, "third party")


async def test_the_invitation_of_a_namesake_at_another_member_is_not_in_the_export(
    office: MembershipOffice,
) -> None:
    own, other = await office.member(), await office.member()
    await accept_invitation(office, await invite(office, own, name="李敏"), "deputy")
    await accept_invitation(office, await invite(office, other, name="李敏"), "namesake")

    export = await office.app.as_("deputy").get("/v1/membership-personal-data")

    invitations = [finding for finding in export["places"] if finding["place"] == "invitation"]
    assert [finding["legal_name_zh"] for finding in invitations] == [own.name]


async def test_an_erased_application_is_not_due_for_deletion_again(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    application = await office.handle(await office.apply(unit), "refusal", REFUSAL)
    assert await deletable_ids(office) == [application["id"]]

    await delete_data_of(office, unit.liaison)

    assert await deletable_ids(office) == []


async def test_a_mandate_whose_name_was_erased_is_no_longer_in_the_export(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    mandate = await accept_invitation(office, await invite(office, unit), "deputy")
    await office.chair(unit).post(f"{unit.path}/representatives/{mandate['id']}/removal")
    await office.skip(DAY)
    assert "mandate" in await places_of_account(office, "deputy")

    await delete_data_of(office, "deputy")

    assert "mandate" not in await places_of_account(office, "deputy")


async def test_an_officers_record_is_found_by_the_email_address_alone(
    office: MembershipOffice,
) -> None:
    officer = {"name": "王芳", "account": "wang@office.example"}

    await office.app.as_("secretary", Role.SECRETARY).post("/v1/officers", officer, 201)

    assert "officer" in await places_of_address(office, "wang@office.example")
    assert "officer" not in await places_of_address(office, "li@office.example")


async def test_a_founding_members_later_contact_address_is_not_part_of_the_founding_record(
    office: MembershipOffice,
) -> None:
    unit = await founding_member(office, "first@unit.example")

    (await change_particulars(office, unit, contact_email="later@unit.example")).raise_for_status()

    assert "founding" in await places_of_address(office, "first@unit.example")
    assert "founding" not in await places_of_address(office, "later@unit.example")

"""Extra columns of a member import: in claim code letters, in events, and after a unit has left."""

import csv
import io

from deploy.demo.caller import Caller
from shared.contracts.membership import ContactsAnnounced
from tests.support.membership.claim_codes import claim, second_registrar
from tests.support.membership.office import DAY, Json, MembershipOffice


async def import_unit_with_only_a_contact_person(office: MembershipOffice) -> Json:
    """The list has the contact person 王芳 and a postal address, but no e-mail address or legal representative."""
    unit = office.unit()
    file = f"单位名称,信用代码,联系人,地址\n{unit.name},{unit.identifier},王芳,示例路1号\n".encode()
    return await office.import_file(file, query="&with_extras=true&answer=no_date=include")


async def issue_claim_letter(office: MembershipOffice, job: Json) -> dict[str, str]:
    """Issue and approve the claim code of the import's only unit, and return the row for its letter."""
    path = f"/v1/imports/{job['id']}/claim-codes"
    codes = await office.registrar.request("POST", path, expect=201)
    await second_registrar(office).post(f"{codes.headers['location']}/release")
    (letter,) = csv.DictReader(io.StringIO(codes.text))
    return letter


async def assert_no_email_address_is_announced(office: MembershipOffice) -> None:
    assert await office.published_events(ContactsAnnounced) == []


async def assert_no_event_names_the_contact_person(office: MembershipOffice) -> None:
    assert not any("王芳" in str(event.data) for event in await office.published_events())


async def assert_the_contact_person_is_not_taken_for_the_legal_representative(
    office: MembershipOffice, letter: dict[str, str], chair: Caller, path: str
) -> None:
    """The list names no legal representative, so the claim must name one."""
    nameless = await chair.post("/v1/claims", {"code": letter["code"]}, 422)
    assert nameless["errors"][0]["pointer"] == "/name"
    await claim(office, letter["code"])

    assert (await chair.get(path))["contact"]["legal_representative"] == "王强"


async def assert_extras_are_deleted_24_months_after_leaving(
    office: MembershipOffice, chair: Caller, path: str
) -> None:
    await chair.post(f"{path}/withdrawal", {})
    for days, person in ((700, "王芳"), (40, None)):
        await office.skip(days * DAY)
        await office.run_timer("end_memberships")
        await office.run_timer("forget_extras")
        assert (await office.registrar.get(path))["extras"]["contact_person"] == person


async def test_imported_contact_person_is_used_only_for_the_claim_letter_and_deleted_after_leaving(
    office: MembershipOffice,
) -> None:
    job = await import_unit_with_only_a_contact_person(office)

    letter = await issue_claim_letter(office, job)
    assert list(letter.values())[-2:] == ["王芳", "示例路1号"], "contact person and address"
    await assert_no_email_address_is_announced(office)

    path, chair = f"/v1/members/{letter['member_id']}", office.app.as_("claimer")
    await assert_the_contact_person_is_not_taken_for_the_legal_representative(
        office, letter, chair, path
    )
    await assert_no_event_names_the_contact_person(office)
    await assert_extras_are_deleted_24_months_after_leaving(office, chair, path)

"""Extra columns of a member import: in claim code letters, in events, and after a unit has left."""

import csv
import io

from deploy.demo.caller import Caller
from shared.contracts.membership import ContactsAnnounced
from tests.support.membership.claim_codes import claim, second_registrar
from tests.support.membership.office import DAY, MembershipOffice


async def assert_no_email_address_is_announced(office: MembershipOffice) -> None:
    assert await office.published_events(ContactsAnnounced) == []


async def claim_with_the_required_name(
    office: MembershipOffice, letter: dict[str, str], chair: Caller, path: str
) -> None:
    """The list names no legal representative, so the claim must name one."""
    nameless = await chair.post("/v1/claims", {"code": letter["code"]}, 422)
    assert nameless["errors"][0]["pointer"] == "/name"
    await claim(office, letter["code"])

    assert (await chair.get(path))["contact"]["legal_representative"] == "王强"


async def assert_no_event_names_the_contact_person(office: MembershipOffice) -> None:
    assert not any("王芳" in str(event.data) for event in await office.published_events())


async def assert_extras_are_deleted_24_months_after_leaving(
    office: MembershipOffice, chair: Caller, path: str
) -> None:
    await chair.post(f"{path}/withdrawal", {})
    for days, person in ((700, "王芳"), (40, None)):
        await office.skip(days * DAY)
        await office.run_timer("end_memberships")
        await office.run_timer("forget_extras")
        assert (await office.registrar.get(path))["extras"]["contact_person"] == person


async def test_imported_contact_person_is_on_the_claim_letter_in_no_event_and_deleted_after_leaving(
    office: MembershipOffice,
) -> None:
    """The list has a contact person and a postal address, but no e-mail address and no legal representative.

    The unit gets its letter, claims its entry and withdraws. The contact person is deleted 24 months later.
    """
    unit = office.unit()
    file = f"单位名称,信用代码,联系人,地址\n{unit.name},{unit.identifier},王芳,示例路1号\n".encode()
    job = await office.registrar.post(
        "/v1/imports?with_extras=true",
        content=file,
        headers={"Content-Type": "text/csv"},
        expect=202,
    )
    await office.run_timer("run_imports")

    codes = await office.registrar.request(
        "POST", f"/v1/imports/{job['id']}/claim-codes", expect=201
    )
    (letter,) = csv.DictReader(io.StringIO(codes.text))
    assert list(letter.values())[-2:] == ["王芳", "示例路1号"], "contact person and address"
    await assert_no_email_address_is_announced(office)

    path, chair = f"/v1/members/{letter['member_id']}", office.app.as_("claimer")
    await second_registrar(office).post(f"{codes.headers['location']}/release")
    await claim_with_the_required_name(office, letter, chair, path)
    await assert_no_event_names_the_contact_person(office)
    await assert_extras_are_deleted_24_months_after_leaving(office, chair, path)

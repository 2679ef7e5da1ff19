"""Issuing and reading membership certificates."""

import hashlib

from deploy.demo.caller import path_of
from shared.contracts.membership import CertificateIssued
from shared.kernel.ids import new_id
from tests.support.membership.office import Json, MembershipOffice, Unit


async def assert_the_certificates_digest_is_published(
    office: MembershipOffice, unit: Unit, certificate: Json
) -> None:
    issued = (await office.published_events(CertificateIssued))[-1].data
    digest = hashlib.sha256(certificate["original"].encode()).hexdigest()
    assert issued == {
        "certificate_id": certificate["id"],
        "member_id": unit.member_id,
        "digest": digest,
    }


async def test_unit_and_registrar_get_a_certificate_of_the_current_entry_with_a_published_digest(
    office: MembershipOffice,
) -> None:
    unit = await office.member()

    for caller in (office.chair(unit), office.registrar):
        certificate = await caller.post(f"{unit.path}/certificates", expect=201)

        assert certificate["legal_name_zh"] == unit.name
        assert certificate["identifier"] == unit.identifier
        assert certificate["as_of"] == certificate["member_since"] == str(await office.today())
        register = await office.public.get("/v1/register")
        assert certificate["register_version"] == register["register_version"]
        assert await caller.get(path_of(certificate)) == certificate

        await assert_the_certificates_digest_is_published(office, unit, certificate)


async def test_a_certificate_does_not_change_with_the_register(office: MembershipOffice) -> None:
    unit = await office.member()
    made = await office.registrar.post(f"{unit.path}/certificates", expect=201)
    headers = {"If-Match": "*"}
    body = {"legal_name_zh": "新名公司"}
    await office.registrar.request("PATCH", unit.path, body, headers=headers, expect=200)
    assert await office.registrar.get(path_of(made)) == made


async def test_other_members_and_the_public_cannot_request_or_read_a_certificate(
    office: MembershipOffice,
) -> None:
    unit, other = await office.member(), await office.member()
    made = await office.chair(unit).post(f"{unit.path}/certificates", expect=201)
    for caller, status in ((office.chair(other), 403), (office.public, 401)):
        await caller.post(f"{unit.path}/certificates", expect=status)
        await caller.get(path_of(made), expect=status)
    elsewhere = f"{other.path}/certificates/{made['id']}"
    await office.chair(other).get(elsewhere, expect=404)
    await office.registrar.get(elsewhere, expect=404)


async def test_anybody_who_knows_the_id_reads_what_is_printed(office: MembershipOffice) -> None:
    unit = await office.member()
    made = await office.chair(unit).post(f"{unit.path}/certificates", expect=201)
    await office.withdraw(unit)
    found = await office.public.request("GET", f"/v1/certificates/{made['id']}", expect=200)
    assert found.headers["cache-control"] == "no-store"
    assert found.json() == made
    public = """id object url member_id identifier legal_name_zh legal_name_en member_since as_of ended_on
        register_version signed_text name_status issued_at original"""
    assert set(made) == set(public.split()), "a new field of a certificate becomes public"
    same_number = f"crt_{'0' * 26}{made['id'][-6:]}"
    problem = await office.public.get(f"/v1/certificates/{same_number}", expect=404)
    assert problem["code"] == "certificate_unknown"


async def test_a_certificate_stored_by_release_0_2_can_be_verified(
    office: MembershipOffice,
) -> None:
    unit, id = await office.member(), new_id("crt")
    made = await office.registrar.post(f"{unit.path}/certificates", expect=201)
    original = made["original"].replace(made["id"], id)
    await office.execute(
        "INSERT INTO certificates (id, member_id, original, issued_at) VALUES (:id, :member, :original, procedure_now())",
        id=id,
        member=unit.member_id,
        original=original,
    )
    assert (await office.public.get(f"/v1/certificates/{id}"))["original"] == original


async def test_former_member_cannot_get_a_certificate(office: MembershipOffice) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    problem = await office.registrar.post(f"{unit.path}/certificates", expect=409)
    assert problem["code"] == "not_member"
    assert await office.scalar("SELECT count(*) FROM certificates") == 0

"""Representatives named by e-mail address in a member import can act once a second registrar approves them."""

import pytest

from services.membership.imports.usecases.imports import run_imports
from services.membership.service import membership
from shared.kernel.actor import Role
from shared.service.declaration import Service
from tests.support.membership.claim_codes import claim, second_registrar
from tests.support.membership.fixtures import MEMBERSHIP_ONLY
from tests.support.membership.member_changes import record_successor
from tests.support.membership.member_lists import (
    COLUMNS,
    list_with_representatives,
    member_list_csv,
    problems_by_line,
)
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, facts
from tests.support.membership.rulebooks import one_registrar_decides
from tests.support.suite import ISSUER


@pytest.fixture
def service(service: Service) -> Service:
    """The membership service, configured to identify users by e-mail address."""
    return membership(
        service.settings, MEMBERSHIP_ONLY.model_copy(update={"subject_claim": "email"})
    )


async def batches(office: MembershipOffice) -> list[Json]:
    """Return the batches that the second registrar can approve."""
    found = await second_registrar(office).get("/v1/claim-codes")
    return [batch for batch in found["items"] if batch["allowed_actions"]]


async def release(office: MembershipOffice) -> Json:
    """Approve the only pending batch as the second registrar."""
    (batch,) = await batches(office)
    released: Json = await second_registrar(office).post(f"/v1/claim-codes/{batch['id']}/release")
    return released


async def mandate_count(office: MembershipOffice, address: str) -> int:
    """Return the number of mandates that the person with this e-mail address holds."""
    return len((await office.app.as_(address).get("/v1/mandates"))["items"])


async def import_zhang_wang_and_a_unit_without_an_address(office: MembershipOffice) -> Json:
    addresses = ("Zhang@unit.example", "wang@unit.example", "")
    units = {office.unit(): address for address in addresses}
    job = await office.import_file(list_with_representatives(units))
    assert job["status"] == "done"
    return job


async def test_only_registrars_see_the_imported_addresses(office: MembershipOffice) -> None:
    await import_zhang_wang_and_a_unit_without_an_address(office)
    (batch,) = await batches(office)
    path, headers = f"/v1/claim-codes/{batch['id']}/addresses", {"Accept": "text/csv"}

    people = await second_registrar(office).list_all(path)
    file = await second_registrar(office).request("GET", path, headers=headers, expect=200)

    assert [(person["name"], person["email"]) for person in people] == [
        ("张磊", "zhang@unit.example"),
        ("张磊", "wang@unit.example"),
    ]
    assert "zhang@unit.example" in file.text
    assert "wang@unit.example" not in str(await office.public.get("/v1/members"))


async def test_an_imported_address_becomes_the_legal_representative_once_a_second_registrar_approves(
    office: MembershipOffice,
) -> None:
    await import_zhang_wang_and_a_unit_without_an_address(office)
    (batch,) = await batches(office)
    zhang, _ = await second_registrar(office).list_all(f"/v1/claim-codes/{batch['id']}/addresses")
    member_id = zhang["member_id"]
    assert await mandate_count(office, "zhang@unit.example") == 0

    released = await release(office)

    assert released["addresses"] == 2
    assert released["not_appointed"] == []
    assert await mandate_count(office, "zhang@unit.example") == 1

    acting = office.app.as_("zhang@unit.example", member=member_id)
    (mandate,) = (await acting.get(f"/v1/members/{member_id}/representatives"))["items"]
    assert mandate["kind"] == "legal_representative"
    assert mandate["name"] == "张磊"
    assert mandate["subject"] == {"issuer": ISSUER, "sub": "zhang@unit.example"}


@pytest.mark.slow
async def test_the_addresses_of_an_import_form_one_batch_without_claim_codes(
    office: MembershipOffice,
) -> None:
    await import_zhang_wang_and_a_unit_without_an_address(office)

    (batch,) = await batches(office)
    assert (batch["addresses"], batch["codes"]) == (2, 0)
    assert batch["member_id"] is None, "the batch covers the whole import"


async def test_the_registrar_who_imported_the_addresses_cannot_approve_them(
    office: MembershipOffice,
) -> None:
    await import_zhang_wang_and_a_unit_without_an_address(office)
    (batch,) = await batches(office)

    own = await office.registrar.get("/v1/claim-codes")
    problem = await office.registrar.post(f"/v1/claim-codes/{batch['id']}/release", expect=403)

    assert own["items"][0]["allowed_actions"] == []
    assert problem["code"] == "second_registrar_needed"
    assert await batches(office) == [batch], "a second registrar can still approve"


@pytest.mark.slow
async def test_only_the_unit_without_an_address_gets_a_claim_code(office: MembershipOffice) -> None:
    job = await import_zhang_wang_and_a_unit_without_an_address(office)
    await release(office)

    codes = await office.registrar.request(
        "POST", f"/v1/imports/{job['id']}/claim-codes", expect=201
    )

    assert codes.text.count("\n") == 2, "the header and one code"


@pytest.mark.slow
async def test_corrected_list_replaces_addresses_only_before_approval(
    office: MembershipOffice,
) -> None:
    unit, other = office.unit(), office.unit()
    await office.import_file(
        list_with_representatives({unit: "typo@unit.example", other: "wang@unit.example"})
    )

    corrected = list_with_representatives({unit: "zhang@unit.example", other: ""})
    assert (await office.import_file(corrected, dry_run=True))["status"] == "checked"
    assert (await office.import_file(corrected))["status"] == "done"
    assert (await release(office))["addresses"] == 1

    late = await office.import_file(
        list_with_representatives({unit: "late@unit.example", other: ""})
    )
    assert late["status"] == "refused"
    assert await batches(office) == []

    mandate_counts = [
        await mandate_count(office, f"{mailbox}@unit.example")
        for mailbox in ("typo", "wang", "zhang", "late")
    ]
    assert mandate_counts == [0, 0, 1, 0], "only the corrected list counts"
    assert (await office.public.get("/v1/register"))["members_count"] == 2, (
        "the later lists added no members"
    )


@pytest.mark.slow
async def test_a_list_with_addresses_changes_nothing_else_about_members(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    await office.import_file(list_with_representatives({unit: "zhang@unit.example"}))
    renamed = list_with_representatives({Unit(unit.number, "另一名称有限公司"): "li@unit.example"})
    job = await office.import_file(renamed)
    assert await problems_by_line(office, job) == {
        2: ["legal_name_zh: the unit is a member, and the register says something else"]
    }
    assert (await batches(office))[0]["addresses"] == 1


async def import_addresses(office: MembershipOffice, *addresses: str) -> list[str]:
    """Import one unit for each address, as the registrar ``registrar@unit.example``. Return the member IDs."""
    importer = office.app.as_("registrar@unit.example", Role.REGISTRAR)
    file = list_with_representatives({office.unit(): address for address in addresses})
    headers = {"Content-Type": "text/csv"}
    job = await importer.post("/v1/imports", content=file, headers=headers, expect=202)
    await office.run_timer("run_imports")
    return [row["member_id"] for row in await importer.list_all(f"/v1/imports/{job['id']}/rows")]


def skipped(released: Json) -> dict[str, str]:
    """Return the reason for each member whose representative was not appointed."""
    return {person["member_id"]: person["reason"] for person in released["not_appointed"]}


@pytest.mark.slow
async def test_neither_registrar_is_appointed_by_their_own_batch(office: MembershipOffice) -> None:
    addresses = ("registrar@unit.example", "Second.Registrar@unit.example", "zhang@unit.example")
    of_importer, of_approver, _ = await import_addresses(office, *addresses)
    approver = office.app.as_("second.registrar@unit.example", Role.REGISTRAR)
    (batch,) = await batches(office)

    released = await approver.post(f"/v1/claim-codes/{batch['id']}/release")

    assert skipped(released) == {of_importer: "claimed_by_issuer", of_approver: "claimed_by_issuer"}
    assert released["addresses"] == 1, "only Zhang is appointed"


@pytest.mark.slow
async def test_nobody_is_appointed_for_a_unit_that_was_expelled_before_the_approval(
    office: MembershipOffice,
) -> None:
    expelled, _ = await import_addresses(office, "gone@unit.example", "zhang@unit.example")
    await office.cancel(Unit(0, "", expelled), deciders=[])

    assert skipped(await release(office)) == {expelled: "not_member"}


@pytest.mark.slow
async def test_nobody_is_appointed_for_a_member_that_was_claimed_before_the_approval(
    office: MembershipOffice,
) -> None:
    claimed, _ = await import_addresses(office, "claimed@unit.example", "zhang@unit.example")
    issued = await office.registrar.post(f"/v1/members/{claimed}/claim-code", expect=201)
    await second_registrar(office).post(f"/v1/claim-codes/{issued['batch_id']}/release")
    await claim(office, issued["code"])

    assert skipped(await release(office)) == {claimed: "represented"}


@pytest.mark.slow
async def test_skipped_appointments_can_be_read_again_after_the_approval(
    office: MembershipOffice,
) -> None:
    await import_addresses(office, "registrar@unit.example", "zhang@unit.example")

    released = await release(office)

    assert skipped(released)
    assert await second_registrar(office).get(f"/v1/claim-codes/{released['id']}") == released


@pytest.mark.slow
async def test_addresses_expire_like_claim_codes(office: MembershipOffice) -> None:
    await office.import_file(list_with_representatives({office.unit(): "zhang@unit.example"}))
    await office.advance(30 * DAY)
    assert (await release(office))["not_appointed"][0]["reason"] == "expired"
    assert await mandate_count(office, "zhang@unit.example") == 0


@pytest.mark.slow
async def test_import_appoints_representatives_at_once_if_one_registrar_is_enough(
    office: MembershipOffice,
) -> None:
    await one_registrar_decides(office)
    await office.import_file(list_with_representatives({office.unit(): "zhang@unit.example"}))
    assert (await mandate_count(office, "zhang@unit.example"), await batches(office)) == (1, [])


@pytest.mark.slow
async def test_members_with_a_pending_representative_get_no_claim_code(
    office: MembershipOffice,
) -> None:
    job = await office.import_file(list_with_representatives({office.unit(): "zhang@unit.example"}))
    path = f"/v1/imports/{job['id']}/claim-codes"
    assert facts(await office.registrar.post(path, expect=409)) == ("all_represented",)


@pytest.mark.slow
async def test_a_dry_run_shows_the_addresses(office: MembershipOffice) -> None:
    job = await office.import_file(
        list_with_representatives({office.unit(): "zhang@unit.example"}), dry_run=True
    )
    (row,) = await office.registrar.list_all(f"/v1/imports/{job['id']}/rows")
    assert row["entry"]["representative_email"] == "zhang@unit.example"
    assert (await office.import_file(member_list_csv(office.unit()), dry_run=True))[
        "status"
    ] == "checked"
    assert "representative_email" not in COLUMNS


async def test_the_address_of_a_former_legal_representative_is_not_appointed(
    office: MembershipOffice,
) -> None:
    await office.import_file(list_with_representatives({office.unit(): "zhang@unit.example"}))
    (unit,) = await office.public.list_all("/v1/members")
    await record_successor(office, unit["id"])
    assert (await release(office))["not_appointed"][0]["reason"] == "representative_changed"
    assert await mandate_count(office, "zhang@unit.example") == 0


@pytest.mark.slow
async def test_reimport_reports_columns_that_conflict_with_an_existing_member(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    await office.import_file(list_with_representatives({unit: "zhang@unit.example"}))
    await release(office)
    header, row = list_with_representatives({unit: "zhang@unit.example"}).decode().splitlines()
    assert (await office.import_file(f"{header}\n{row}".encode()))["status"] == "done"
    job = await office.import_file(f"{header},group\n{row.replace('zhang', 'li')},甲集团".encode())
    assert await problems_by_line(office, job) == {
        2: [
            "group: the unit is a member, and the register says something else",
            "representative_email: somebody else represents this member",
        ]
    }


async def test_list_with_addresses_replaces_development_representatives(
    office: MembershipOffice,
) -> None:
    """Released versions of ``gongyue up`` created development representatives even with e-mail sign-in."""
    unit, csv_file = office.unit(), {"Content-Type": "text/csv"}
    await office.registrar.post(
        "/v1/imports", content=member_list_csv(unit), headers=csv_file, expect=202
    )
    await run_imports(office.database, ISSUER)
    assert await office.registrar.list_all("/v1/members?represented=false") == []
    await office.import_file(list_with_representatives({unit: "zhang@unit.example"}))
    assert (await release(office))["not_appointed"] == []
    assert await mandate_count(office, "zhang@unit.example") == 1

"""Claim codes: single-use codes that give an imported member its first representative."""

import csv
import hashlib
import io

import httpx

from deploy.demo.member_list import invented_member_list
from services.membership.mandates.domain.claim_codes import digest_of
from shared.contracts.membership import MemberClaimCodeIssued
from shared.kernel.actor import TOKEN_ROLES, Role
from tests.support.membership.claim_codes import claim, issue_code_batch, second_registrar
from tests.support.membership.office import DAY, MembershipOffice, Unit, facts
from tests.support.membership.rulebooks import one_registrar_decides

REASONS = {"reasons": "The legal representative has died."}


async def issue(office: MembershipOffice, unit: Unit, *, released: bool = True) -> str:
    """Issue a claim code for a unit that has a representative. If ``released``, a second registrar approves it."""
    issued = await office.registrar.post(f"{unit.path}/claim-code", REASONS, expect=201)
    if released:
        await second_registrar(office).post(f"/v1/claim-codes/{issued['batch_id']}/release")
    return str(issued["code"])


async def test_redeeming_a_code_makes_the_caller_the_legal_representative(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    mandate = await claim(office, await issue(office, unit))
    assert (mandate["kind"], mandate["scopes"]) == ("legal_representative", ["all"])
    assert mandate["subject"]["sub"] == "claimer"
    await office.acting_for(unit, "claimer").get(f"{unit.path}/representatives")
    await office.chair(unit).get(f"{unit.path}/representatives", expect=403)


async def test_code_works_once(office: MembershipOffice) -> None:
    code = await issue(office, await office.member())
    await claim(office, code)
    problem = await claim(office, code, "another", expect=409)
    assert facts(problem, "reason") == ("claim_code_not_valid", "used")


async def test_code_may_have_spaces_and_lower_case_letters(office: MembershipOffice) -> None:
    code = await issue(office, await office.member())
    await claim(office, f" {code.replace('-', ' ').lower()} ")


async def test_code_expires_after_30_days_of_procedure_time(office: MembershipOffice) -> None:
    unit = await office.member()
    code = await issue(office, unit)
    await office.advance(30 * DAY)
    problem = await claim(office, code, expect=409)
    assert facts(problem, "reason") == ("claim_code_not_valid", "expired")


async def test_new_code_replaces_the_earlier_one(office: MembershipOffice) -> None:
    unit = await office.member()
    earlier, newer = await issue(office, unit), await issue(office, unit)
    problem = await claim(office, earlier, expect=409)
    assert facts(problem, "reason") == ("claim_code_not_valid", "superseded")
    await claim(office, newer)


async def test_issuer_of_a_code_cannot_redeem_it(office: MembershipOffice) -> None:
    """This holds with and without the registrar's role in the token."""
    code = await issue(office, await office.member())
    assert (await claim(office, code, "registrar", expect=403))["code"] == "claimed_by_issuer"
    body = {"code": code, "name": "王强"}
    problem = await office.registrar.post("/v1/claims", body, expect=403)
    assert problem["code"] == "claimed_by_issuer"
    await claim(office, code)


async def test_only_the_digest_of_a_code_is_stored(office: MembershipOffice) -> None:
    unit = await office.member()
    code = await issue(office, unit)
    assert await office.scalar("SELECT digest FROM claim_codes") == digest_of(code)
    plain = code.replace("-", "")
    for table in ("claim_codes", "idempotency_keys", "outgoing_events", "register_changes"):
        found = f"SELECT count(*) FROM {table} AS kept WHERE strpos(kept::text, :code) > 0"
        for text in (code, plain, hashlib.sha256(code.encode()).hexdigest()):
            assert await office.scalar(found, code=text) == 0


async def test_retried_request_gets_a_new_code(office: MembershipOffice) -> None:
    """The response is not stored under the Idempotency-Key, because it contains the code."""
    unit = await office.member()
    key = {"Idempotency-Key": "again"}
    path = f"{unit.path}/claim-code"
    first = await office.registrar.request("POST", path, REASONS, headers=key, expect=201)
    second = await office.registrar.request("POST", path, REASONS, headers=key, expect=201)
    assert first.headers["cache-control"] == "no-store"
    assert first.json()["code"] != second.json()["code"]


async def test_retried_batch_replaces_the_codes_of_the_first(office: MembershipOffice) -> None:
    await office.import_file(invented_member_list(1))
    for _ in range(3):
        await office.registrar.request(
            "POST", "/v1/claim-codes", {}, headers={"Idempotency-Key": "again"}, expect=201
        )
    assert await office.scalar("SELECT count(*) FROM claim_codes WHERE superseded_at IS NULL") == 1


async def test_unknown_code_is_not_found(office: MembershipOffice) -> None:
    assert (await claim(office, "AAAAAAA-AAAAAAA-AAAAAAA-AAAAAAA", expect=404))[
        "code"
    ] == "not_found"


async def test_former_member_gets_no_code(office: MembershipOffice) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    problem = await office.registrar.post(f"{unit.path}/claim-code", expect=409)
    assert facts(problem, "ended_by") == ("not_member", "withdrawn")


async def test_only_the_registrar_can_issue_codes_or_list_unrepresented_members(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    for role in sorted(TOKEN_ROLES - {Role.REGISTRAR}):
        problem = await office.app.as_("someone", role).post(f"{unit.path}/claim-code", expect=403)
        assert problem["code"] == "role_missing"
    own = await office.chair(unit).post(f"{unit.path}/claim-code", expect=403)
    assert own["code"] == "role_missing"

    assert (await office.public.request("GET", "/v1/members?represented=false")).status_code == 403


async def assert_a_code_needs_reasons(office: MembershipOffice, unit: Unit) -> None:
    refused = await office.registrar.post(f"{unit.path}/claim-code", expect=422)
    assert refused["code"] == "reasons_missing"


async def assert_the_member_is_told_the_reasons(office: MembershipOffice, unit: Unit) -> None:
    (notice,) = await office.published_events(MemberClaimCodeIssued)
    assert notice.data == {"member_id": unit.member_id, **REASONS}


async def assert_the_code_does_not_work_before_its_release(
    office: MembershipOffice, code: str
) -> None:
    problem = await claim(office, code, "second login", expect=409)
    assert facts(problem, "reason") == ("claim_code_not_valid", "not_released")


async def assert_only_a_second_registrar_can_release_it_and_only_once(
    office: MembershipOffice, unit: Unit
) -> None:
    (batch,) = (await office.registrar.get("/v1/claim-codes"))["items"]
    assert batch["allowed_actions"] == []
    assert batch["member_id"] == unit.member_id
    release = f"/v1/claim-codes/{batch['id']}/release"
    self_approval = await office.registrar.post(release, expect=403)
    assert self_approval["code"] == "second_registrar_needed"

    released = await second_registrar(office).post(release)
    assert released["released_by"]["sub"] == "second registrar"

    again = await second_registrar(office).post(release, expect=409)
    assert again["code"] == "already_released"


async def test_code_for_a_represented_member_needs_reasons_a_notice_and_a_second_registrar(
    office: MembershipOffice,
) -> None:
    """Otherwise one registrar alone could replace the member's representatives."""
    unit = await office.member()
    await assert_a_code_needs_reasons(office, unit)

    code = await issue(office, unit, released=False)

    await assert_the_member_is_told_the_reasons(office, unit)
    await assert_the_code_does_not_work_before_its_release(office, code)
    await assert_only_a_second_registrar_can_release_it_and_only_once(office, unit)
    await claim(office, code)


async def test_one_registrar_is_enough_if_the_rulebook_says_so(office: MembershipOffice) -> None:
    """A small association may have just one officer."""
    await one_registrar_decides(office)
    code = await issue(office, await office.member(), released=False)
    await claim(office, code)


async def assert_codes_work_once_the_batch_is_released(
    office: MembershipOffice, first_file: httpx.Response, units: list[dict[str, str]]
) -> None:
    early = await claim(office, units[0]["code"], expect=409)
    assert facts(early, "reason") == ("claim_code_not_valid", "not_released")

    batch = httpx.URL(first_file.headers["location"]).path
    assert (await second_registrar(office).get(batch))["codes"] == 3
    await second_registrar(office).post(f"{batch}/release")
    mandate = await claim(office, units[0]["code"])
    assert mandate["member_id"] == units[0]["member_id"]


async def assert_a_second_file_omits_represented_members_and_revokes_no_code(
    office: MembershipOffice, second_file: httpx.Response, units: list[dict[str, str]]
) -> None:
    assert units[0]["member_id"] not in second_file.text
    await claim(office, units[1]["code"], "another")  # the code from the first file still works


async def assert_a_row_has_the_last_day_the_address_and_the_page(
    office: MembershipOffice, second_file: httpx.Response, units: list[dict[str, str]]
) -> None:
    """A code expires after 30 days, so day 29 is the last full day."""
    reissued = next(row for row in csv.DictReader(io.StringIO(second_file.text)) if row["code"])
    assert reissued["last_day"] == f"{await office.today() + 29 * DAY}"
    assert reissued["contact_email"] == units[1]["contact_email"]
    assert reissued["page"][-12:] == "/zh/mandates"


async def test_members_of_an_import_get_their_codes_as_one_file(office: MembershipOffice) -> None:
    job = await office.import_file(invented_member_list(3))
    path = f"/v1/imports/{job['id']}/claim-codes"

    first_file = await office.registrar.request("POST", path, expect=201)
    units = list(csv.DictReader(io.StringIO(first_file.text)))
    assert len({unit["member_id"] for unit in units}) == 3

    await assert_codes_work_once_the_batch_is_released(office, first_file, units)

    second_file = await office.registrar.request("POST", path, expect=201)
    await assert_a_second_file_omits_represented_members_and_revokes_no_code(
        office, second_file, units
    )
    await assert_a_row_has_the_last_day_the_address_and_the_page(office, second_file, units)


async def assert_the_batch_covers_the_members_listed_as_unrepresented(
    office: MembershipOffice, first: list[dict[str, str]], with_chair: Unit
) -> None:
    listed = await office.registrar.list_all("/v1/members?represented=false")
    assert with_chair.member_id not in {unit["id"] for unit in listed}
    assert len(listed) == 2
    assert {unit["member_id"] for unit in first} == {unit["id"] for unit in listed}


async def assert_a_second_code_is_issued_only_as_a_reminder(office: MembershipOffice) -> None:
    again = await office.registrar.post("/v1/claim-codes", {}, expect=409)
    assert again["code"] == "all_represented"


async def assert_redeeming_a_code_voids_only_that_members_reminder(
    office: MembershipOffice, first: list[dict[str, str]]
) -> None:
    reminder = await issue_code_batch(office, also_again=True)

    await claim(office, first[0]["code"])

    taken = await claim(office, reminder[0]["code"], "another", expect=409)
    assert facts(taken, "reason") == ("claim_code_not_valid", "represented")
    await claim(office, reminder[1]["code"], "another")


async def test_each_unrepresented_member_gets_a_code_and_can_be_claimed_once(
    office: MembershipOffice,
) -> None:
    with_chair = await office.member()
    await office.import_file(invented_member_list(2))

    first = await issue_code_batch(office)

    await assert_the_batch_covers_the_members_listed_as_unrepresented(office, first, with_chair)
    await assert_a_second_code_is_issued_only_as_a_reminder(office)
    await assert_redeeming_a_code_voids_only_that_members_reminder(office, first)


async def test_new_batch_can_revoke_all_earlier_codes(office: MembershipOffice) -> None:
    await office.import_file(invented_member_list(2))
    seen = await issue_code_batch(office)
    new = await issue_code_batch(office, ends_earlier=True)
    assert {unit["member_id"] for unit in new} == {unit["member_id"] for unit in seen}
    for unit in seen:
        refused = await claim(office, unit["code"], "thief", expect=409)
        assert facts(refused, "reason") == ("claim_code_not_valid", "superseded")
    await claim(office, new[0]["code"])

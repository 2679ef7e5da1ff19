"""If the legal representative changes while an application or claim code is open, the predecessor gets no mandate."""

import asyncio

import pytest

from deploy.demo.caller import path_of
from shared.contracts.membership import ApplicationWaits
from shared.db.migration_runner import downgrade, upgrade
from shared.service.declaration import Service
from tests.support.membership.claim_codes import claim, issue_code_batch
from tests.support.membership.member_changes import record_successor
from tests.support.membership.member_lists import member_list_csv
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, facts

SUCCESSOR = {"legal_representative": "王强", "subject": {"sub": "wang"}}
CHANGED = ("claim_code_not_valid", "representative_changed")


async def assert_a_new_review_starts_and_blocks_signing(
    office: MembershipOffice, named: Json
) -> None:
    assert (named["status"], named["signature_due_on"]) == ("submitted", None)
    assert named["review_due_on"] == f"{await office.today() + 30 * DAY}"
    assert (await office.published_events(ApplicationWaits))[-1].data["stage"] == "resubmitted"

    path, wang = path_of(named), office.app.as_("wang")
    await wang.post(f"{path}/instrument", expect=409)


async def assert_naming_the_same_successor_keeps_the_approval(
    office: MembershipOffice, unit: Unit, path: str
) -> None:
    again = await office.liaison(unit).post(f"{path}/succession", SUCCESSOR, expect=409)
    assert again["code"] == "nothing_changed"


async def assert_only_the_successor_signs_and_gets_a_mandate(
    office: MembershipOffice, unit: Unit, path: str
) -> None:
    await office.chair(unit).post(f"{path}/instrument", expect=404)  # hidden from the predecessor

    member = (await office.app.as_("wang").post(f"{path}/instrument"))["member_id"]

    (held,) = await office.registrar.list_all(f"/v1/members/{member}/representatives")
    assert (held["name"], held["subject"]["sub"]) == ("王强", "wang")


async def test_a_successor_named_after_approval_signs_instead_but_only_after_another_review(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    path = path_of(await office.approved(unit))
    await office.advance(20 * DAY)  # so that a new review period of 30 days ends on another day

    named = await office.liaison(unit).post(f"{path}/succession", SUCCESSOR)
    await assert_a_new_review_starts_and_blocks_signing(office, named)

    await office.handle(named, "approval")
    await assert_naming_the_same_successor_keeps_the_approval(office, unit, path)
    await assert_only_the_successor_signs_and_gets_a_mandate(office, unit, path)


@pytest.mark.slow
async def test_the_registrar_who_approved_cannot_be_the_successor(office: MembershipOffice) -> None:
    unit = office.unit()
    path, body = (
        path_of(await office.approved(unit)),
        {**SUCCESSOR, "subject": {"sub": "registrar"}},
    )
    problem = await office.liaison(unit).post(f"{path}/succession", body, expect=403)
    assert problem["code"] == "handled_by_representative"


async def imported_member_code(office: MembershipOffice) -> dict[str, str]:
    """Import a member and return the CSV row of its approved claim code."""
    await office.import_file(member_list_csv(office.unit()))
    (sent,) = await issue_code_batch(office)
    return sent


@pytest.mark.slow
async def test_claim_code_of_the_former_legal_representative_is_rejected(
    office: MembershipOffice,
) -> None:
    old = await imported_member_code(office)
    await record_successor(office, old["member_id"], days=2)
    await office.registrar.post("/v1/claim-codes", {}, expect=409)
    await office.skip(2 * DAY)
    assert facts(await claim(office, old["code"], "zhang", expect=409), "reason") == CHANGED
    (new,) = await issue_code_batch(office)
    assert new["legal_representative"] == "王强"
    await claim(office, new["code"], "wang")


@pytest.mark.slow
async def test_migration_backfills_the_addressees_of_unused_claim_codes(
    office: MembershipOffice, service: Service
) -> None:
    old, unchanged = await imported_member_code(office), await imported_member_code(office)
    await record_successor(office, old["member_id"])
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "0020")
    await asyncio.to_thread(upgrade, url, service.migrations)
    assert facts(await claim(office, old["code"], "zhang", expect=409), "reason") == CHANGED
    await claim(office, unchanged["code"])

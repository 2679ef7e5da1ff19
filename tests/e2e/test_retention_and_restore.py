"""Retention periods delete data automatically, and restoring an older backup does not bring deleted data back.

This applies both to expired data and to data that was deleted on request.
"""

import asyncio
from pathlib import Path

import pytest

from deploy.backups import archive
from deploy.backups.deletion_list import DELETIONS
from deploy.demo.caller import path_of
from deploy.trial.suite import SERVICES
from shared.kernel.actor import Role
from tests.support.deployment.commands import run_gongyue
from tests.support.deployment.restarting import command_settings, running, urls_of
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.membership.personal_data_search import find_traces
from tests.support.notifications.endpoints import release_waiting_mail
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import TestPostgres
from tests.support.requests.world import a_circular, a_mandate, application_fields
from tests.support.scenario import Scenario, association, ensure_convention, scenario_of
from tests.support.scenarios.house_rules import change_rule
from tests.support.scenarios.inbox import wait_for_notices
from tests.support.scenarios.personal_data import ACCOUNT_COLUMNS
from tests.support.scenarios.register_samples import IDENTIFIERS

ACCOUNT, NAME, INVITED = "account-of-lin", "Lin Qiuyue", "Lin Dongmei"
ADDRESS, PHONE = "lin.qiuyue@unit.example", "13900017735"
APPLIED_WITH, PAPER = "lin.private@home.example", "identity card 110105"
REQUESTER, REQUESTER_NAME = "account-of-zhou", "周雨桐"
PERSONAL = {REQUESTER_NAME, NAME, INVITED, ADDRESS, PHONE, APPLIED_WITH, PAPER}
ANY = {"If-Match": "*"}


async def stored_personal_values(postgres: TestPostgres) -> set[str]:
    """Return the values in ``PERSONAL`` that occur anywhere in the databases."""
    return {value for value in PERSONAL if await find_traces(urls_of(postgres), value)}


async def create_personal_data(
    scenario: Scenario, postgres: TestPostgres, mails: Mailbox
) -> tuple[str, str]:
    """Make Lin the applicant for one unit, and the contact and a representative of another.

    Return the paths of the application and the mandate.
    """
    unit, member, lin = scenario.unit(0), f"/v1/members/{scenario.units[0]}", scenario.as_(ACCOUNT)
    body = {**application_fields("another"), "identifier": IDENTIFIERS[0]}
    body["particulars"]["contact_email"] = APPLIED_WITH
    application = path_of(await lin.post("/v1/applications", body, expect=201))
    paper = {
        "content": f"%PDF-1.7 {PAPER}".encode(),
        "headers": {"Content-Type": "application/pdf"},
    }
    await lin.post(f"{application}/documents?title=licence", expect=201, **paper)
    mandate = await unit.post(f"{member}/representatives", a_mandate(ACCOUNT, name=NAME), 201)
    invitation = {"kind": "entrusted", "name": INVITED, "scopes": ["vote"]}
    await unit.post(f"{member}/invitations", invitation, 201)
    await set_contact(scenario, ADDRESS, PHONE)
    await issue_circular(scenario, postgres, mails, ADDRESS)
    return application, path_of(mandate)


async def set_contact(scenario: Scenario, address: str, phone: str) -> None:
    body = {"contact_email": address, "contact_phone": phone}
    await scenario.unit(0).request(
        "PATCH", f"/v1/members/{scenario.units[0]}", body, headers=ANY, expect=200
    )
    await scenario.advance_days(1)


async def issue_circular(
    scenario: Scenario, postgres: TestPostgres, mails: Mailbox, address: str
) -> None:
    secretary, before = scenario.with_role(Role.SECRETARY), len(mails.to(address))
    draft = await secretary.post("/v1/circulars", a_circular(), expect=201)
    await secretary.post(f"{path_of(draft)}/issue", headers=ANY)
    await scenario.advance_days(1)

    async def has_arrived() -> bool:
        await release_waiting_mail(postgres)
        return len(mails.to(address)) > before

    await eventually(has_arrived)


async def set_retention_period(
    suite: Suite, scenario: Scenario, key: str, months: int = 2, days: int = 0
) -> None:
    sent = await change_rule(
        PortalClient(suite, "s", Role.SECRETARY), key, months=months, days=days
    )
    act = sent.headers["location"].rpartition("/")[2]
    question = await PortalClient(suite, "r", Role.REGISTRAR).text(
        f"/amendments-pending-acts/{act}"
    )
    assert "deleted permanently" in question
    assert "and still stored: " in question
    await scenario.with_role(Role.REGISTRAR).post(f"/v1/amendments-pending-acts/{act}/agreement")
    await scenario.advance_days(1)


async def leave_and_request_deletion(
    scenario: Scenario, mandate: str
) -> set[tuple[str, str | None]]:
    """End Zhou's mandate and process Zhou's deletion request.

    Return each data location in the response with its reason for retention, or None if it was deleted.
    """
    await scenario.unit(0).post(f"{mandate}/removal")
    request = path_of(await scenario.as_(REQUESTER).post("/v1/deletion-requests", {}, 201))
    pending = await scenario.with_role(Role.REGISTRAR).post(f"{request}/deletion", expect=202)
    await scenario.as_("second", Role.REGISTRAR).approve(pending)
    answer = await scenario.as_(REQUESTER).get(request)
    return {(one["place"], one["kept_because"]) for one in answer["places"]}


async def rule_page(suite: Suite, key: str) -> str:
    return await PortalClient(suite, "s", Role.SECRETARY).text(f"/rulebook?rule={key}")


async def assert_nothing_expires_without_a_retention_period(
    suite: Suite, scenario: Scenario, postgres: TestPostgres
) -> None:
    await scenario.advance_days(100)

    assert await stored_personal_values(postgres) == PERSONAL - {REQUESTER_NAME}
    assert "and still stored: 1" in await rule_page(suite, "keeping.applications")


async def assert_a_new_period_deletes_nothing_for_ten_days(
    suite: Suite, scenario: Scenario, postgres: TestPostgres
) -> None:
    await set_retention_period(suite, scenario, "keeping.applications")
    await set_retention_period(suite, scenario, "keeping.contacts", months=0, days=1)
    await scenario.advance_days(7)

    assert await stored_personal_values(postgres) == PERSONAL - {REQUESTER_NAME}


async def assert_a_period_corrected_in_time_deletes_nothing(
    suite: Suite, scenario: Scenario, postgres: TestPostgres
) -> None:
    """The contact details stay, while the application expires. Members are notified of all three changes."""
    await set_retention_period(suite, scenario, "keeping.contacts", months=12)
    await scenario.advance_days(3)

    notices = await wait_for_notices(scenario.unit(1), "amendments.rules.changed", 3)
    assert any("“not set” becomes “2 months" in one for one in notices)
    assert await stored_personal_values(postgres) == {NAME, INVITED, ADDRESS, PHONE}
    assert "No stored data falls under this rule" in await rule_page(suite, "keeping.applications")


async def assert_expired_periods_delete_the_remaining_data(
    suite: Suite, scenario: Scenario, postgres: TestPostgres
) -> None:
    await set_retention_period(suite, scenario, "keeping.representatives")
    await set_retention_period(suite, scenario, "keeping.contacts")
    await scenario.advance_days(10)

    assert await stored_personal_values(postgres) == set()


async def assert_a_deletion_request_says_what_is_retained(scenario: Scenario, mandate: str) -> None:
    answer = await leave_and_request_deletion(scenario, mandate)
    assert {("mandate", None), ("account", "record"), ("backup", "recovery")} <= answer


def assert_the_deletion_list_has_no_personal_data(file: Path) -> None:
    listed = file.read_text()
    assert not [value for value in (*PERSONAL, ACCOUNT, REQUESTER) if value in listed]


async def assert_no_personal_data_remains_except_account_ids(postgres: TestPostgres) -> None:
    assert await stored_personal_values(postgres) == set()
    assert await find_traces(urls_of(postgres), ACCOUNT, REQUESTER) <= ACCOUNT_COLUMNS


async def assert_the_deleted_application_is_retracted(scenario: Scenario, application: str) -> None:
    """It was still open at the time of the backup."""
    assert (await scenario.with_role(Role.REGISTRAR).get(application))["status"] == "retracted"


async def assert_a_new_contact_address_gets_email(
    scenario: Scenario, postgres: TestPostgres, mails: Mailbox
) -> None:
    await set_contact(scenario, "again@unit.example", "01012345678")
    await issue_circular(scenario, postgres, mails, "again@unit.example")


@pytest.mark.deploy
async def test_personal_data_is_deleted_when_due_and_stays_deleted_after_a_restore(
    postgres: TestPostgres, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A deletion request and retention periods delete personal data on time, never early, and for good.

    The older backup has all that data. The newer backup writes the list of deletions into the same folder. After the
    older backup is restored, the data must be deleted again, without blocking a contact address that is entered later.
    """
    urls = command_settings(postgres)
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with mailbox() as mails:
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.cn")
        async with running(postgres, tmp_path / "keys") as (suite, made):
            await ensure_convention(suite)
            async with association(suite, 2) as scenario:
                mandates = f"/v1/members/{scenario.units[0]}/representatives"
                zhou = await scenario.unit(0).post(
                    mandates, a_mandate(REQUESTER, name=REQUESTER_NAME), 201
                )
                application, mandate = await create_personal_data(scenario, postgres, mails)
                await archive.backup(tmp_path / "older.zip", made.services)
                assert await stored_personal_values(postgres) == PERSONAL, "incomplete setup"

                await assert_a_deletion_request_says_what_is_retained(scenario, path_of(zhou))
                await scenario.as_(ACCOUNT).post(f"{application}/retraction")
                await scenario.unit(0).post(f"{mandate}/removal")
                await set_contact(scenario, "office@unit.example", "01012345678")

                await assert_nothing_expires_without_a_retention_period(suite, scenario, postgres)
                await assert_a_new_period_deletes_nothing_for_ten_days(suite, scenario, postgres)
                await assert_a_period_corrected_in_time_deletes_nothing(suite, scenario, postgres)
                await assert_expired_periods_delete_the_remaining_data(suite, scenario, postgres)

                await issue_circular(scenario, postgres, mails, "office@unit.example")
                await run_gongyue("backup", str(tmp_path / "newer.zip"), settings=urls)
        assert_the_deletion_list_has_no_personal_data(tmp_path / DELETIONS.file_name)

        await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
        await run_gongyue("restore", str(tmp_path / "older.zip"), "--other-keys", settings=urls)
        async with running(postgres, tmp_path / "keys") as (suite, _):
            scenario = scenario_of(suite, scenario.units)
            await scenario.advance_days(1)

            await assert_no_personal_data_remains_except_account_ids(postgres)
            await assert_the_deleted_application_is_retracted(scenario, application)
            await assert_a_new_contact_address_gets_email(scenario, postgres, mails)

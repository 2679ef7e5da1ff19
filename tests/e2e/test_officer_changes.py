"""Appointing, changing and dismissing officers who sign in by e-mail.

Covers two-person approval, an office with a single officer, and the ``GONGYUE_OFFICERS`` setting.
"""

import asyncio
from collections.abc import AsyncIterator
from datetime import datetime
from pathlib import Path

import httpx
import pytest

from deploy.backups.archive import describe_officers
from deploy.demo.caller import Caller, path_of
from deploy.trial.suite import SERVICES
from services.signin.by_mail import create_provider
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import mailbox
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import TestPostgres
from tests.support.scenarios.officers import (
    ANY_VERSION,
    HE,
    HE_NEW,
    LI,
    WANG,
    XU,
    StaffedInstallation,
)
from tests.support.sign_in.provider_settings import NO_API, mail_settings

FIRST = f"{LI} secretary registrar, {WANG} registrar"
IN_EACH_SERVICE = ("officers", "violation-cases", "amendments-agenda", "inbox")


@pytest.fixture
async def office(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> AsyncIterator[StaffedInstallation]:
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with mailbox() as mails:
        monkeypatch.setenv("GONGYUE_SECOND_FACTOR", "true")
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "Association <office@association.example>")
        yield StaffedInstallation(postgres, monkeypatch, mails, tmp_path)


async def appoint_with_approval(office: StaffedInstallation) -> None:
    """Appoint an officer on the page, and check that the appointment takes effect only once a second officer
    approves.
    """
    li = PortalClient(office.suite, LI, Role.SECRETARY)
    own = page_of(await office.entry_of(LI))
    await li.complete(f"{own}/change", {"name": "Li Min"})
    he = {"name": "He Ping", "account": "He@office.example", "roles": ["secretary", "case_officer"]}
    waiting = (await li.submit("/officers/new", he)).headers["location"][3:]
    assert (await office.signed_in(HE)).roles == set()
    wang = PortalClient(office.suite, WANG, Role.REGISTRAR)
    shown = await wang.text(waiting, "zh")
    assert all(
        words in shown for words in ("任命He Ping", HE, "秘书处工作人员、案件专员", "Li Min")
    )
    await li.api.post(f"/v1{waiting}/agreement", expect=403)
    await wang.api.post(f"/v1{waiting}/agreement")
    await office.wait_for_email(HE, "set up an authenticator app")
    await office.wait_for_email(LI, HE, "secretary, case officer")
    assert await office.renewed_roles(HE) is None, "he signed in without a number"
    assert (await office.signed_in(HE)).roles == {"secretary", "case_officer"}
    assert HE in office.apps


async def change_email_address(office: StaffedInstallation) -> Caller:
    """Change an officer's e-mail address and return a client with the officer's new token.

    Officers cannot approve a change to their own account. The token's subject stays the same, and the old address
    cannot sign in.
    """
    entry, he = path_of(await office.entry_of(HE)), office.as_(HE, Role.SECRETARY)
    li = office.as_(LI, Role.SECRETARY)
    await li.request("PATCH", entry, {"account": WANG}, headers=ANY_VERSION, expect=409)
    waiting = await li.request("PATCH", entry, {"account": HE_NEW}, headers=ANY_VERSION, expect=202)
    assert (await he.approve(waiting.json(), 403))["code"] == "officer_is_concerned"
    await office.as_(WANG, Role.REGISTRAR).approve(waiting.json())
    await office.wait_for_email(HE, HE_NEW)
    assert await office.renewed_roles(HE) is None
    assert "Your account uses another e-mail address" in str(await office.sign_in(HE))
    office.apps[HE_NEW] = office.apps[HE]
    moved = await office.signed_in(HE_NEW)
    assert office.apps[HE_NEW] is office.apps[HE], "the new mailbox alone sets up no app"
    assert (moved.sub, moved.roles) == (HE, {"secretary", "case_officer"})
    return Caller(office.suite.http, moved.token)


async def sign_in_without_membership(office: StaffedInstallation) -> None:
    """Check that a restarted provider signs officers in with their roles while membership is unavailable.

    An officer who is listed only in the setting is signing in for the first time.
    """
    settings = office.embedded.services[0].suite
    provider = create_provider(
        office.keys / "issuer.json", settings, mail_settings(office.mails.url), NO_API
    )
    for address, roles in (
        (WANG, {"registrar"}),
        (HE_NEW, {"secretary", "case_officer"}),
        (XU, set()),
    ):
        assert (await office.signed_in(address, httpx.ASGITransport(provider))).roles == roles


async def dismiss(office: StaffedInstallation, address: str, second: Caller) -> None:
    entry = path_of(await office.entry_of(address))
    await second.approve(
        await office.as_(LI, Role.SECRETARY).post(f"{entry}/dismissal", expect=202)
    )


async def assert_removed_officers_lose_their_roles(
    office: StaffedInstallation, copied: Caller
) -> None:
    """``copied`` uses a token that He Ping got before he was removed."""
    await office.signed_in(WANG)
    assert await office.renewed_roles(WANG) == {"registrar"}

    await dismiss(office, WANG, copied)
    assert await office.renewed_roles(WANG) == set()
    await dismiss(office, HE, office.as_("zhou@office.example", Role.REGISTRAR))
    await office.wait_for_status(copied, 401, *IN_EACH_SERVICE)
    await office.wait_for_email(HE_NEW, "Staff member removed: He Ping")
    assert (await office.signed_in(WANG)).roles == set()


async def assert_changed_entries_apply_and_are_announced(office: StaffedInstallation) -> None:
    for address in (LI, XU):
        await office.wait_for_email(address, XU, "made in the server settings")
    await office.wait_for_email(LI, "Staff member removed: zhou@", "made in the server settings")

    await office.wait_for_status(office.as_("zhou@office.example", Role.REGISTRAR), 401, "inbox")


async def assert_an_unchanged_entry_does_not_undo_a_removal(office: StaffedInstallation) -> None:
    assert (await office.entry_of(WANG))["status"] == "left"


async def assert_a_recreated_database_learns_of_a_removal(office: StaffedInstallation) -> None:
    """The amendments service requests a replay of the events that it missed."""
    await office.wait_for_status(office.as_(HE, Role.SECRETARY), 401, "amendments-agenda")


@pytest.mark.soak
async def test_approved_officer_changes_hold_until_the_settings_entry_changes(
    office: StaffedInstallation,
) -> None:
    async with office.running(f"{FIRST}, zhou@office.example registrar"):
        await office.import_members()

        await appoint_with_approval(office)
        copied = await change_email_address(office)
        await office.wait_for_status(copied, 200, *IN_EACH_SERVICE)
        await sign_in_without_membership(office)
        await assert_removed_officers_lose_their_roles(office, copied)

    await asyncio.to_thread(office.postgres.server.drop_databases, ["amendments"])
    async with office.running(f"{FIRST}, {XU} mediator"):
        await assert_changed_entries_apply_and_are_announced(office)
        await assert_an_unchanged_entry_does_not_undo_a_removal(office)
        await assert_a_recreated_database_learns_of_a_removal(office)
        assert await describe_officers(office.embedded.services[0]) == [
            f"Li Min <{LI}>: registrar, secretary",
            f"{XU} <{XU}>: mediator",
        ]


async def assert_the_last_officer_cannot_leave(li: Caller, own: str) -> None:
    assert (await li.post(f"{own}/dismissal", expect=409))["code"] == "last_officer"


async def assert_appointments_need_no_approval_without_members(li: Caller) -> None:
    await li.post("/v1/officers", {"name": "徐", "account": XU, "roles": ["mediator"]}, 201)


async def assert_the_authority_cannot_be_appointed_through_the_api(li: Caller) -> None:
    await li.post("/v1/officers", {"name": "何", "account": HE, "roles": ["authority"]}, 422)


async def assert_the_author_approves_alone_only_after_waiting(
    office: StaffedInstallation, li: Caller, own: str
) -> None:
    moving = await li.request("PATCH", own, {"account": HE_NEW}, headers=ANY_VERSION, expect=202)
    wang = {"name": "王", "account": WANG, "roles": ["registrar"]}
    waiting = await li.post("/v1/officers", wang, 202)
    await li.approve(waiting, 403)

    days = (
        datetime.fromisoformat(waiting["alone_from"])
        - datetime.fromisoformat(waiting["created_at"])
    ).days
    await office.suite.advance(days + 1)
    await li.approve(moving.json())
    await li.approve(waiting)

    assert (await office.signed_in(WANG)).roles == {"registrar"}
    assert (await office.signed_in(HE_NEW)).sub == LI


@pytest.mark.soak
async def test_sole_officer_cannot_leave_and_must_wait_to_self_approve_once_there_are_members(
    office: StaffedInstallation,
) -> None:
    async with office.running(f"{LI} secretary registrar"):
        li, own = office.as_(LI, Role.SECRETARY), path_of(await office.entry_of(LI))
        await assert_the_last_officer_cannot_leave(li, own)
        await assert_appointments_need_no_approval_without_members(li)
        await assert_the_authority_cannot_be_appointed_through_the_api(li)

        await office.import_members()
        await assert_the_author_approves_alone_only_after_waiting(office, li, own)


async def assert_an_approved_officer_for_one_case_is_labelled(office: StaffedInstallation) -> None:
    li, wang = office.as_(LI, Role.SECRETARY), office.as_(WANG, Role.REGISTRAR)
    any_case_id = f"cas_{'0' * 32}"
    counsel = {"name": "何", "account": HE, "only_case": any_case_id}

    await wang.approve(await li.post("/v1/officers", counsel, 202))

    assert "For one case only" in await PortalClient(office.suite, LI, Role.SECRETARY).text(
        "/officers"
    )


async def assert_a_new_address_always_needs_the_colleagues_approval(
    li: Caller, wang: Caller, entry: str
) -> None:
    """Otherwise an officer could take over the colleague's account."""
    moving = (
        await li.request("PATCH", entry, {"account": XU}, headers=ANY_VERSION, expect=202)
    ).json()

    assert moving["alone_from"] is None
    assert (await wang.get(path_of(moving)))["allowed_actions"] == ["agreement", "declining"]


async def assert_a_removal_can_be_approved_alone_after_waiting(li: Caller, entry: str) -> None:
    assert (await li.post(f"{entry}/dismissal", expect=202))["alone_from"]


async def test_staff_changes_in_an_office_of_two_wait_for_the_right_approval(
    office: StaffedInstallation,
) -> None:
    async with office.running(FIRST):
        li, wang = office.as_(LI, Role.SECRETARY), office.as_(WANG, Role.REGISTRAR)
        entry = path_of(await office.entry_of(WANG))
        await office.import_members()

        await assert_a_new_address_always_needs_the_colleagues_approval(li, wang, entry)
        await assert_a_removal_can_be_approved_alone_after_waiting(li, entry)
        await assert_an_approved_officer_for_one_case_is_labelled(office)


async def test_customer_is_emailed_about_an_officers_question(office: StaffedInstallation) -> None:
    async with office.running(f"{FIRST}, {HE} case_officer"):
        await office.import_members()
        unit = (await office.as_(LI, Role.REGISTRAR).get("/v1/members"))["items"][0]["id"]
        conduct = {
            "citation": "第十三条",
            "facts": "账号无法注销。",
            "from_on": "2026-01-01",
            "to_on": "2026-01-31",
        }
        complaint = {"respondent": unit, "text": "请调查。", "allegations": [conduct]}

        async def is_known() -> bool:
            return (
                await office.as_(XU).request("POST", "/v1/reports", complaint)
            ).status_code == 201

        await eventually(is_known)
        (report,) = (await office.as_(XU).get("/v1/reports"))["items"]

        question = {"text": "哪一天？"}
        await office.as_(HE, Role.CASE_OFFICER).post(f"{path_of(report)}/question", question)
        await office.suite.advance(4)  # the e-mail waits for office hours

        await office.wait_for_email(XU, "To read it, follow the link", page_of(report))

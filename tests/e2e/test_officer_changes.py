"""Appointing, changing and dismissing officers who sign in by e-mail.

Covers two-person approval, an office with a single officer, and the ``GONGYUE_OFFICERS`` setting.
"""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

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


@asynccontextmanager
async def running_with_members(office: StaffedInstallation) -> AsyncIterator[None]:
    """Run with Li, Wang and Zhou as officers. With members, changes of staff need approval."""
    async with office.running(f"{FIRST}, zhou@office.example registrar"):
        await office.import_members()
        yield


async def request_appointment(office: StaffedInstallation) -> str:
    """As Li Min, ask on the page to appoint He Ping. Return the page of the pending request."""
    li = PortalClient(office.suite, LI, Role.SECRETARY)
    own = page_of(await office.entry_of(LI))
    await li.complete(f"{own}/change", {"name": "Li Min"})
    he = {"name": "He Ping", "account": "He@office.example", "roles": ["secretary", "case_officer"]}
    return (await li.submit("/officers/new", he)).headers["location"][3:]


async def approve_appointment(office: StaffedInstallation, waiting: str) -> None:
    await PortalClient(office.suite, WANG, Role.REGISTRAR).api.post(f"/v1{waiting}/agreement")
    await office.wait_for_email(HE, "set up an authenticator app")
    await office.wait_for_email(LI, HE, "secretary, case officer")


async def appoint_he_ping(office: StaffedInstallation) -> None:
    await approve_appointment(office, await request_appointment(office))
    await office.signed_in(HE)


async def request_new_address(office: StaffedInstallation, address: str, expect: int = 202) -> Any:
    """As Li, ask to change He Ping's e-mail address."""
    entry, li = path_of(await office.entry_of(HE)), office.as_(LI, Role.SECRETARY)
    body = {"account": address}
    return (await li.request("PATCH", entry, body, headers=ANY_VERSION, expect=expect)).json()


async def change_email_address(office: StaffedInstallation) -> None:
    """Move He Ping from ``HE`` to ``HE_NEW``. He keeps his phone."""
    waiting = await request_new_address(office, HE_NEW)
    await office.as_(WANG, Role.REGISTRAR).approve(waiting)
    await office.wait_for_email(HE, HE_NEW)
    office.apps[HE_NEW] = office.apps[HE]


async def dismiss(office: StaffedInstallation, address: str, second: Caller) -> None:
    entry = path_of(await office.entry_of(address))
    await second.approve(
        await office.as_(LI, Role.SECRETARY).post(f"{entry}/dismissal", expect=202)
    )


@pytest.mark.soak
async def test_an_appointment_takes_effect_only_when_a_second_officer_approves(office):
    async with running_with_members(office):
        li = PortalClient(office.suite, LI, Role.SECRETARY)
        wang = PortalClient(office.suite, WANG, Role.REGISTRAR)

        waiting = await request_appointment(office)
        assert (await office.signed_in(HE)).roles == set()
        shown = await wang.text(waiting, "zh")
        assert all(
            words in shown for words in ("任命He Ping", HE, "秘书处工作人员、案件专员", "Li Min")
        )
        await li.api.post(f"/v1{waiting}/agreement", expect=403)

        await approve_appointment(office, waiting)
        assert (await office.signed_in(HE)).roles == {"secretary", "case_officer"}


@pytest.mark.soak
async def test_a_newly_appointed_officer_must_sign_in_again_with_2fa(office):
    async with running_with_members(office):
        waiting = await request_appointment(office)
        await office.signed_in(HE)

        await approve_appointment(office, waiting)

        assert await office.renewed_roles(HE) is None, "a session without 2FA was renewed"
        await office.signed_in(HE)
        assert HE in office.apps


@pytest.mark.soak
async def test_an_officer_cannot_be_given_a_colleagues_address(office):
    async with running_with_members(office):
        await appoint_he_ping(office)

        await request_new_address(office, WANG, expect=409)


@pytest.mark.soak
async def test_officers_cannot_approve_a_change_of_their_own_address(office):
    async with running_with_members(office):
        await appoint_he_ping(office)
        waiting = await request_new_address(office, HE_NEW)

        he = office.as_(HE, Role.SECRETARY)
        assert (await he.approve(waiting, 403))["code"] == "officer_is_concerned"


@pytest.mark.soak
async def test_an_officers_account_moves_to_a_new_address_and_the_old_one_is_locked_out(office):
    async with running_with_members(office):
        await appoint_he_ping(office)

        await change_email_address(office)

        assert await office.renewed_roles(HE) is None
        assert "Your account uses another e-mail address" in str(await office.sign_in(HE))
        moved = await office.signed_in(HE_NEW)
        assert office.apps[HE_NEW] is office.apps[HE], "the new mailbox alone sets up no app"
        assert (moved.sub, moved.roles) == (HE, {"secretary", "case_officer"})


@pytest.mark.soak
async def test_an_officer_can_approve_a_removal_with_the_token_of_his_new_address(office):
    async with running_with_members(office):
        await appoint_he_ping(office)
        await change_email_address(office)
        he = Caller(office.suite.http, (await office.signed_in(HE_NEW)).token)
        await office.wait_for_status(he, 200, *IN_EACH_SERVICE)
        await office.signed_in(WANG)
        assert await office.renewed_roles(WANG) == {"registrar"}

        await dismiss(office, WANG, he)

        assert await office.renewed_roles(WANG) == set()


@pytest.mark.soak
async def test_a_restarted_provider_gives_officers_their_roles_while_membership_is_down(office):
    """Wang is listed only in the setting, and signs in for the first time. Xu is no officer."""
    async with running_with_members(office):
        await appoint_he_ping(office)
        await change_email_address(office)
        await office.signed_in(HE_NEW)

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


@pytest.mark.soak
async def test_a_removed_officer_gets_no_roles_from_a_renewal_or_a_new_sign_in(office):
    async with running_with_members(office):
        await office.signed_in(WANG)
        assert await office.renewed_roles(WANG) == {"registrar"}

        await dismiss(office, WANG, office.as_("zhou@office.example", Role.REGISTRAR))

        assert await office.renewed_roles(WANG) == set()
        assert (await office.signed_in(WANG)).roles == set()


@pytest.mark.soak
async def test_every_service_rejects_the_token_of_a_removed_officer(office):
    async with running_with_members(office):
        await appoint_he_ping(office)
        await change_email_address(office)
        he = Caller(office.suite.http, (await office.signed_in(HE_NEW)).token)
        await office.wait_for_status(he, 200, *IN_EACH_SERVICE)

        await dismiss(office, HE, office.as_("zhou@office.example", Role.REGISTRAR))

        await office.wait_for_email(HE_NEW, "Staff member removed: He Ping")
        await office.wait_for_status(he, 401, *IN_EACH_SERVICE)


async def assert_the_changed_entries_are_announced(office: StaffedInstallation) -> None:
    for address in (LI, XU):
        await office.wait_for_email(address, XU, "made in the server settings")
    await office.wait_for_email(LI, "Staff member removed: zhou@", "made in the server settings")


async def assert_xu_has_replaced_zhou(office: StaffedInstallation) -> None:
    zhou = office.as_("zhou@office.example", Role.REGISTRAR)
    await office.wait_for_status(zhou, 401, "inbox")
    assert await describe_officers(office.embedded.services[0]) == [
        f"Li Min <{LI}>: registrar, secretary",
        f"{XU} <{XU}>: mediator",
    ]


async def assert_wangs_unchanged_entry_does_not_undo_the_removal(
    office: StaffedInstallation,
) -> None:
    assert (await office.entry_of(WANG))["status"] == "left"


@pytest.mark.soak
async def test_a_restart_applies_and_announces_only_the_changed_entries_of_the_setting(office):
    """Wang is removed through the API but stays in ``GONGYUE_OFFICERS``. There, Xu replaces Zhou."""
    async with running_with_members(office):
        await appoint_he_ping(office)
        await dismiss(office, WANG, office.as_("zhou@office.example", Role.REGISTRAR))
        await dismiss(office, HE, office.as_("zhou@office.example", Role.REGISTRAR))

    async with office.running(f"{FIRST}, {XU} mediator"):
        await assert_the_changed_entries_are_announced(office)
        await assert_xu_has_replaced_zhou(office)
        await assert_wangs_unchanged_entry_does_not_undo_the_removal(office)


@pytest.mark.soak
async def test_a_service_with_a_recreated_database_still_rejects_a_removed_officer(office):
    """The amendments service requests a replay of the events that it missed."""
    async with running_with_members(office):
        await appoint_he_ping(office)
        await dismiss(office, HE, office.as_("zhou@office.example", Role.REGISTRAR))

    await asyncio.to_thread(office.postgres.server.drop_databases, ["amendments"])

    async with office.running(f"{FIRST}, {XU} mediator"):
        await office.wait_for_status(office.as_(HE, Role.SECRETARY), 401, "amendments-agenda")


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


async def report_a_member(office: StaffedInstallation, reporter: str) -> Any:
    """Import members and file a report against one, retrying until the cases service knows that member."""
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
        filed = await office.as_(reporter).request("POST", "/v1/reports", complaint)
        return filed.status_code == 201

    await eventually(is_known)
    (report,) = (await office.as_(reporter).get("/v1/reports"))["items"]
    return report


async def test_a_reporter_who_represents_no_member_is_emailed_about_an_officers_question(
    office: StaffedInstallation,
) -> None:
    async with office.running(f"{FIRST}, {HE} case_officer"):
        report = await report_a_member(office, reporter=XU)

        question = {"text": "哪一天？"}
        await office.as_(HE, Role.CASE_OFFICER).post(f"{path_of(report)}/question", question)
        await office.suite.advance(4)  # the e-mail waits for office hours

        await office.wait_for_email(XU, "To read it, follow the link", page_of(report))

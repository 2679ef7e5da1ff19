"""Exporting a person's data, and deleting the data that need not be retained (PIPL, Art. 45 and 47)."""

from dataclasses import dataclass
from datetime import date, timedelta
from io import BytesIO
from itertools import count
from typing import Any

import pytest
import pytest_asyncio
from openpyxl import load_workbook

from deploy.demo.association import CONDUCT
from deploy.demo.caller import Caller, if_match, path_of
from deploy.demo.member_list import invented_identifier
from services.cases.overview.usecases.upkeep import list_units_in_cases
from services.membership.register.usecases import CONTACTS_ID, publish_digest
from services.notifications.overview.store import delete_contacts
from shared.contracts.notifications import NotificationsReplayRequested
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.eventually import eventually
from tests.support.membership.deletion_office import RNG, DeletionOffice
from tests.support.membership.personal_data_search import find_traces
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.mistake import REFUSAL
from tests.support.requests.world import a_circular, a_mandate, application_fields
from tests.support.scenarios.house_rules import rule_change
from tests.support.scenarios.personal_data import (
    ACCOUNT_COLUMNS,
    LONG_AGO,
    office,
    request_deletion,
)

__all__ = ["office"]


pytestmark = pytest.mark.asyncio(loop_scope="module")

REQUESTS = "/v1/deletion-requests"
EMAIL_LOG = "notifications.letters.address"
APPLICATION_DELETED = ("application", None)
"""A line of the answer to a deletion request: the place of the data, and the reason for retaining it, if any."""


async def cells(reader: PortalClient, address: str) -> str:
    (sheet,) = load_workbook(BytesIO(await reader.download(address)))
    return " ".join(str(cell) for row in sheet.values for cell in row if cell)


@dataclass(frozen=True)
class Applicant:
    """A person who has applied for a unit, with the personal data in the application."""

    person: PortalClient
    account: str
    application: dict[str, Any]
    phone: str
    exported: tuple[str, ...]
    identity_number: str


APPLICANT_NUMBERS = count(1111)


@pytest_asyncio.fixture(loop_scope="module")
async def applicant(office: DeletionOffice) -> Applicant:
    """An applicant whose details no other test shares, and who has uploaded an identity card."""
    number = next(APPLICANT_NUMBERS)
    own, contact = f"zhao{number}@home.example", f"Zhao{number}@Work.example"
    phone, name = f"1390000{number}", f"赵晓岚{number}"
    identity_number = f"11010119900101{number}"
    person = PortalClient(office.suite, own)

    application = await office.apply(
        own, own, contact_email=contact, contact_phone=phone, legal_representative=name
    )
    files = f"{path_of(application)}/documents?title=identity-card-{number}.txt"
    await person.api.post(files, content=identity_number.encode(), expect=201)
    exported = (contact, phone, name, f"identity-card-{number}")
    return Applicant(person, own, application, phone, exported, identity_number)


@pytest_asyncio.fixture(loop_scope="module")
async def refused(office: DeletionOffice, applicant: Applicant) -> Applicant:
    """The applicant, three days after a registrar has refused the application."""
    await office.first.api.act(applicant.application, "refusal", REFUSAL)
    await office.suite.advance(3)
    return applicant


async def test_an_applicant_reads_that_the_data_of_an_open_application_is_in_use(
    applicant: Applicant,
) -> None:
    person = applicant.person

    assert "still in use" in await person.text("/my-data")


async def test_an_export_has_all_of_a_persons_data_and_nobody_elses(
    office: DeletionOffice, refused: Applicant
) -> None:
    stored, phone = refused.exported, refused.phone
    third_party = PortalClient(office.suite, "x@home.example")

    file = (await refused.person.download("/en/my-data.json")).decode()

    assert [secret for secret in stored if secret.lower() not in file.lower()] == []
    assert phone not in (await third_party.download("/zh/my-data.json")).decode()


async def test_the_excel_export_labels_personal_data_in_words(refused: Applicant) -> None:
    readable = await cells(refused.person, "/zh/my-data.xlsx")

    assert f"联系电话：{refused.phone}" in readable
    assert "_" not in readable, "it has no names of the API"


async def test_only_one_deletion_request_of_a_person_waits_for_the_registrar(
    office: DeletionOffice, refused: Applicant
) -> None:
    person = refused.person

    page = await request_deletion(person)

    assert (await person.api.post(REQUESTS, {}, 409))["code"] == "already_requested"
    assert page in await office.first.html("/")
    assert "Will be deleted" in await office.first.text(page)
    await office.delete(page)  # leaves no request pending for other tests


async def test_deletion_leaves_only_the_account_of_a_refused_applicant(
    office: DeletionOffice, refused: Applicant
) -> None:
    own, secrets = refused.account, (*refused.exported, refused.identity_number)
    assert EMAIL_LOG in await find_traces(office.urls, *secrets)

    page = await request_deletion(refused.person)
    assert APPLICATION_DELETED in await office.delete(page)
    await office.wait_for_email(own, "已有答复")

    assert await find_traces(office.urls, *secrets) == set()
    assert await find_traces(office.urls, own) <= ACCOUNT_COLUMNS


async def test_a_person_is_told_that_the_data_was_deleted(
    office: DeletionOffice, refused: Applicant
) -> None:
    person, address = refused.person, refused.account
    page = await request_deletion(person)

    await office.delete(page)

    await office.wait_for_email(address, "已有答复")
    assert "已删除" in await person.text(page, "zh")
    assert "已删除" in await cells(person, f"/zh{page}/data.xlsx")
    assert "Your deletion request was answered" in await person.text("/")


async def test_an_application_remains_after_deletion_but_cannot_be_reopened(
    office: DeletionOffice, refused: Applicant
) -> None:
    registrar, application = office.first.api, refused.application

    await office.delete(await request_deletion(refused.person))

    assert (await registrar.get(path_of(application)))["allowed_actions"] == []
    assert application["identifier"] in await office.first.text(page_of(application))
    await registrar.act(application, "reopening", {"reasons": "有误。"}, 409)


async def end_every_role_of(
    office: DeletionOffice, chief: Caller, unit: str, own: str, name: str
) -> None:
    """Give the person a mandate that is removed and one that expires, and replace the unit's contact details."""
    invited = {"kind": "entrusted", "name": name, "scopes": ["vote"]}
    invitation = await chief.post(f"{unit}/invitations", invited, 201)
    person = PortalClient(office.suite, own)
    claimed = await person.api.request("POST", "/v1/claims", {"code": invitation["code"]})
    await chief.post(f"{unit}/representatives/{claimed.json()['id']}/removal")

    until = (await office.run("membership", _in_a_week)).isoformat()
    await chief.post(f"{unit}/representatives", a_mandate(own, name=name, valid_until=until), 201)
    new = {"contact_email": "new@unit.example", "contact_phone": "010-12345678"}
    await chief.request("PATCH", unit, new, headers=if_match(await chief.get(unit)), expect=200)
    await office.suite.advance(10)


@dataclass(frozen=True)
class Deletion:
    """A deletion request that has been carried out, and the hash of the register from before it."""

    person: PortalClient
    chief: Caller
    unit: str
    page: str
    answer: set[tuple[str, str | None]]
    register_head: str


FORMER_ACCOUNT, FORMER_NAME, FORMER_PHONE = "qian@unit.example", "钱若彤", "13900002222"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def deletion(office: DeletionOffice) -> Deletion:
    """The deletion of a person who was a member's contact and representative."""
    own, name, phone = FORMER_ACCOUNT, FORMER_NAME, FORMER_PHONE
    person = PortalClient(office.suite, own)
    chief, unit = await office.admit("chief@unit.example", contact_email=own, contact_phone=phone)
    await end_every_role_of(office, chief, unit, own, name)
    assert "notifications.notices.body" in await find_traces(office.urls, name), "there is a copy"
    head = (await chief.get("/v1/register"))["register_head"]

    page = await request_deletion(person)
    return Deletion(person, chief, unit, page, await office.delete(page), head)


async def test_a_deletion_leaves_the_hash_chain_of_the_register_unchanged(
    deletion: Deletion,
) -> None:
    chief, head = deletion.chief, deletion.register_head

    assert (await chief.get("/v1/register"))["register_head"] == head


@pytest.mark.usefixtures("deletion")
async def test_deletion_leaves_only_the_account_of_a_former_representative(
    office: DeletionOffice,
) -> None:
    assert await find_traces(office.urls, FORMER_NAME, FORMER_PHONE) == set()
    assert await find_traces(office.urls, FORMER_ACCOUNT) <= ACCOUNT_COLUMNS


async def test_the_answer_to_a_deletion_request_says_what_is_retained_and_why(
    deletion: Deletion,
) -> None:
    """Each pair is a place of the data and the reason for retaining it, or None if it was deleted."""
    assert (await deletion.person.text(deletion.page)).count("The account in the register") == 1
    assert deletion.answer == {
        *((place, None) for place in ("application", "mandate", "invitation", "contact")),
        *(("account", "record"), ("free_text", "record"), ("letter", "delivery")),
        ("backup", "recovery"),
        *(("sender", "record"), ("unread_message", "repair"), ("elsewhere", "not_shown")),
    }


@pytest.mark.usefixtures("deletion")
async def test_rebuilding_a_roster_restores_no_deleted_data(office: DeletionOffice) -> None:
    """The daily digest of the register makes a service notice that its roster is lost."""
    await office.run("notifications", _lose_roster)
    await office.suite.advance(1)
    await office.run("membership", publish_digest)

    async def is_rebuilt() -> bool:
        return bool(await office.run("notifications", _has_roster))

    await eventually(is_rebuilt)
    assert await find_traces(office.urls, FORMER_NAME, FORMER_PHONE) == set()


async def test_deleting_a_former_contact_retains_the_current_contact_address(
    office: DeletionOffice, deletion: Deletion
) -> None:
    """It is on the member's page, gets the member's e-mail, and can be replayed."""
    assert "new@unit.example" in await office.first.text(deletion.unit.removeprefix("/v1"))
    present = {"notifications.webhook_endpoints.url", "membership.outgoing_events.body"}
    assert present <= await find_traces(office.urls, "new@unit.example")


async def _in_a_week(tx: Transaction) -> Any:
    return await tx.value("SELECT procedure_now() + interval '7 days'")


async def _lose_roster(tx: Transaction) -> None:
    await tx.run("DELETE FROM roster_mandates")


async def _has_roster(tx: Transaction) -> Any:
    return await tx.value("SELECT count(*) > 0 FROM roster_mandates")


async def pass_the_retention_period_after_an_exit(office: DeletionOffice) -> None:
    """It lasts 24 months."""
    await office.suite.advance(366)
    await office.suite.advance(366)
    await office.run_hourly_jobs()


async def leave_with_an_open_petition(office: DeletionOffice, address: str) -> Any:
    """Admit a member with this contact address, which petitions and withdraws. Return the petition."""
    chief, unit = await office.admit(f"chief@{address.partition('@')[2]}", contact_email=address)
    petition = await chief.post("/v1/petitions", {"title": "接口", "text": "何时？"}, 201)
    await chief.post(f"{unit}/withdrawal", {})
    return petition


async def answer_the_petition(office: DeletionOffice, petition: Any, address: str) -> None:
    """Answer, and wait for the e-mail to ``address``."""
    answer = {"petitions": [petition["id"]], "text": "五月。"}
    await office.first.api.post("/v1/petitions/answer", answer)
    before = len(office.mails.to(address))
    await office.run_hourly_jobs()

    async def is_answered() -> bool:
        return len(office.mails.to(address)) > before

    await eventually(is_answered)


@pytest.mark.soak
async def test_the_answer_says_that_a_former_members_contact_is_retained_after_the_exit(
    office: DeletionOffice,
) -> None:
    await leave_with_an_open_petition(office, "sun@left.example")

    page = await request_deletion(office.first, person_email="sun@left.example")

    assert ("contact", "after_exit") in await office.delete(page)
    assert "Retained until" in await office.first.text(page)


@pytest.mark.soak
async def test_the_answer_says_that_it_omits_data_that_a_registrar_may_not_read(
    office: DeletionOffice,
) -> None:
    """A registrar may not read petitions."""
    await leave_with_an_open_petition(office, "sun@omitted.example")
    page = await request_deletion(office.first, person_email="sun@omitted.example")

    await office.delete(page)

    assert "is not listed here" in await office.first.text(page)
    assert "is not listed here" in (await office.first.download(f"/files{page}")).decode()


@pytest.mark.soak
async def test_former_members_email_is_retained_while_a_petition_is_open(
    office: DeletionOffice,
) -> None:
    address = "sun@gone.example"
    petition = await leave_with_an_open_petition(office, address)
    await office.delete(await request_deletion(office.first, person_email=address))
    await office.run_hourly_jobs()

    await pass_the_retention_period_after_an_exit(office)
    assert "open cases or questions" in await PortalClient(office.suite, address).text("/my-data")

    await answer_the_petition(office, petition, address)
    await office.suite.advance(31)
    await office.run_hourly_jobs()
    assert await find_traces(office.urls, address) == set()


async def request_by_a_third_party(
    office: DeletionOffice, address: str, phone: str
) -> tuple[PortalClient, str]:
    """Admit a member with these contact details. Return a third party and the page of its request to delete them."""
    await office.admit(f"chief.{address}", contact_email=address, contact_phone=phone)
    stranger = PortalClient(office.suite, f"stranger-{phone}@home.example")
    return stranger, await request_deletion(stranger, person_email=address)


async def test_request_for_unverified_email_shows_data_only_to_registrars(
    office: DeletionOffice,
) -> None:
    address, phone = "zhou@other.example", "13900003333"

    stranger, page = await request_by_a_third_party(office, address, phone)

    assert phone in await office.first.text(page)
    assert phone in (await office.first.download(f"/files{page}")).decode()
    assert (await stranger.api.get(f"/v1{page}"))["places"] == []
    assert (await PortalClient(office.suite, address).get_page(page)).status_code == 404


async def test_an_open_request_is_in_the_registrars_lists(office: DeletionOffice) -> None:
    _, page = await request_by_a_third_party(office, "feng@listed.example", "13900004444")

    for listing in ("/deletion-requests", "/agenda"):
        assert page in await office.first.html(listing, "zh")
    assert await office.first.download("/zh/sheets/deletion-requests.csv")


async def test_a_requester_cannot_carry_out_the_deletion(office: DeletionOffice) -> None:
    stranger, page = await request_by_a_third_party(office, "wei@own.example", "13900005555")

    await stranger.api.post(f"/v1{page}/deletion", expect=404)


async def test_a_closed_request_deletes_nothing_but_its_own_copy_of_the_address(
    office: DeletionOffice,
) -> None:
    address, phone = "chu@closed.example", "13900006666"
    stranger, page = await request_by_a_third_party(office, address, phone)

    await office.first.complete(f"{page}/closing", {"reasons": "The address is not yours."})

    assert "The address is not yours." in await stranger.text(page)
    await office.first.api.post(f"/v1{page}/deletion", expect=409)
    assert "membership.particulars.contact_phone" in await find_traces(office.urls, phone)
    assert "membership.deletion_requests.address" not in await find_traces(office.urls, address)


async def open_a_case(officer: Caller, member: str) -> None:
    opening = {"respondent": member, "text": "立案。", "allegations": [CONDUCT]}
    await officer.post("/v1/violation-cases", opening, 201)


async def test_cases_notifies_membership_of_a_former_member_in_an_open_case(
    office: DeletionOffice,
) -> None:
    """Membership retains a former member's personal data while it is listed in ``open_matters``."""
    chief, unit = await office.admit("chief@accused.example")
    member = unit.rpartition("/")[2]
    await open_a_case(PortalClient(office.suite, "he", Role.CASE_OFFICER).api, member)
    assert await office.run("cases", list_units_in_cases) == 0, "a current member is not reported"

    await chief.post(f"{unit}/withdrawal", {})
    await office.suite.advance(1)
    await office.run_hourly_jobs()

    assert "membership.open_matters.member_id" in await find_traces(office.urls, member)


async def test_an_officers_personal_data_includes_their_docket_entries(
    office: DeletionOffice,
) -> None:
    _, unit = await office.admit("chief@docket.example")
    officer = PortalClient(office.suite, "lu", Role.CASE_OFFICER).api
    await open_a_case(officer, unit.rpartition("/")[2])

    listed = (await officer.get("/v1/cases-personal-data"))["places"]

    assert "opening" in {place["data"].get("action") for place in listed}


@dataclass(frozen=True)
class Admitted:
    """The paths of a member and of its application's files, and the people whom the application names."""

    unit: str
    files: str
    clerk: str
    former_contact: str
    agent: str
    agent_name: str


@pytest_asyncio.fixture(loop_scope="module")
async def admitted(office: DeletionOffice) -> Admitted:
    """A member for which a clerk applied with a licence, and which has since changed its contact address."""
    number = next(APPLICANT_NUMBERS)
    chief, clerk, contact, agent = (
        f"{name}{number}@stays.example" for name in ("chief", "clerk", "li", "wu")
    )
    agent_name = f"吴思远{number}"
    body = {"identifier": invented_identifier(RNG), **application_fields(chief)}
    body["particulars"] |= {"contact_email": contact}
    body["entrusted"] = [{"name": agent_name, "subject": {"sub": agent}, "valid_from": LONG_AGO}]
    applicant = PortalClient(office.suite, clerk).api
    application = await applicant.post("/v1/applications", body, 201)
    files = f"{path_of(application)}/documents"
    await applicant.post(f"{files}?title=licence.txt", content=b"licence", expect=201)

    await office.first.api.act(await applicant.get(path_of(application)), "approval")
    signer = PortalClient(office.suite, chief).api
    signed = await signer.act(await signer.get(path_of(application)), "instrument")
    await office.suite.advance(1)

    unit = f"/v1/members/{signed['member_id']}"
    await edit_member(office, unit, contact_email="next@stays.example")
    return Admitted(unit, files, clerk, contact, agent, agent_name)


async def edit_member(office: DeletionOffice, unit: str, **change: str) -> None:
    await office.first.api.request("PATCH", unit, change, headers={"If-Match": "*"}, expect=200)
    await office.suite.advance(1)


async def test_people_named_in_a_members_application_are_deleted_from_it(
    office: DeletionOffice, admitted: Admitted
) -> None:
    contact, agent_name = admitted.former_contact, admitted.agent_name

    for address in (contact, admitted.agent):
        text = await office.delete(await request_deletion(office.first, person_email=address))
        assert APPLICATION_DELETED in text

    assert "membership.applications.entrusted" not in await find_traces(office.urls, agent_name)
    assert "membership.applications.particulars" not in await find_traces(office.urls, contact)


async def test_deletion_retains_another_address_that_only_ends_with_the_deleted_one(
    office: DeletionOffice, admitted: Admitted
) -> None:
    registrar, unit, contact = office.first.api, admitted.unit, admitted.former_contact
    await edit_member(office, unit, contact_person=f"李{contact}或wang{contact}")

    await office.delete(await request_deletion(office.first, person_email=contact))

    assert f"李或wang{contact}" in str(await registrar.get(unit))


async def test_a_members_application_is_retained_if_the_person_who_filed_it_asks_for_deletion(
    office: DeletionOffice, admitted: Admitted
) -> None:
    clerk = PortalClient(office.suite, admitted.clerk)

    answer = await office.delete(await request_deletion(clerk))

    assert ("application", "membership") in answer
    files = (await clerk.api.get(admitted.files))["items"]
    assert [file["title"] for file in files] == ["licence.txt"]


async def import_change(office: DeletionOffice, path: str, column: str, value: str) -> None:
    file = f"id,{column}\n{path.rpartition('/')[2]},{value}\n".encode()
    sent = {"content": file, "headers": {"Content-Type": "text/csv"}}
    job = path_of(await office.first.api.post("/v1/imports?has_changes=true", expect=202, **sent))

    async def is_done() -> bool:
        return bool((await office.first.api.get(job))["status"] == "done")

    await eventually(is_done)
    await office.suite.advance(1)


async def test_deletion_covers_import_reports_delivery_logs_and_emails(
    office: DeletionOffice,
) -> None:
    earlier, dead = "earlier@copies.example", "dead@copies.example"
    registrar = office.first.api
    _, unit = await office.admit("chief@copies.example", contact_email=earlier)

    office.mails.refusals[dead] = "550 5.1.1 No such mailbox"
    await import_change(office, unit, "contact_email", dead)
    text = a_circular(audience={"kind": "members", "members": [unit.rpartition("/")[2]]})
    await registrar.act(await registrar.post("/v1/circulars", text, 201), "issue")

    async def was_tried() -> bool:
        await office.suite.advance(1)
        return "notifications.webhook_attempts.target_url" in await find_traces(office.urls, dead)

    await eventually(was_tried)
    await import_change(office, unit, "contact_email", "alive@copies.example")
    copies = {"membership.import_rows.changes", EMAIL_LOG}
    assert copies <= await find_traces(office.urls, dead, earlier)

    await office.delete(await request_deletion(office.first, person_email=earlier))
    await office.delete(await request_deletion(office.first, person_email=dead))

    assert await find_traces(office.urls, dead, earlier) == set()


async def switch_on_public_holidays(office: DeletionOffice) -> None:
    """The rulebook stores the switch as one day. The 409 says that the change awaits the second officer."""
    first, second = office.first.api, office.second.api
    await second.approve(
        await first.post("/v1/interpretations", rule_change("holidays.CN", days=1), 409)
    )
    await office.suite.advance(2)


async def record_a_week_off_before(office: DeletionOffice, day: date) -> None:
    week = f"{day - timedelta(days=8)} to {day - timedelta(days=2)}"
    pending = await office.first.api.post("/v1/days-off", {"year": day.year, "days_off": week}, 202)
    await office.second.api.approve(pending)
    await office.suite.advance(1)


async def test_holidays_recorded_later_postpone_a_deletion_requests_deadline(
    office: DeletionOffice,
) -> None:
    first = office.first.api
    await switch_on_public_holidays(office)
    path = f"/v1{await request_deletion(office.first, person_email='late@home.example')}"
    was = date.fromisoformat((await first.get(path))["due_on"])

    await record_a_week_off_before(office, was)

    assert date.fromisoformat((await first.get(path))["due_on"]) > was


async def test_event_replay_restores_current_email_but_not_the_deleted_one(
    office: DeletionOffice,
) -> None:
    deleted, present = "deleted@replay.example", "present@replay.example"
    _, unit = await office.admit("chief@replay.example", contact_email=deleted)
    await import_change(office, unit, "contact_email", present)
    await office.delete(await request_deletion(office.first, person_email=deleted))

    async def lose_contacts(tx: Transaction) -> None:
        await delete_contacts(tx, [unit.rpartition("/")[2]])
        for table in ("incoming_events", "incoming_aggregates"):
            await tx.run(f"DELETE FROM {table} WHERE aggregate_id = :id", id=CONTACTS_ID)

    async def is_back() -> bool:
        return "notifications.webhook_endpoints.url" in await find_traces(office.urls, present)

    await office.run("notifications", lose_contacts)
    assert not await is_back()
    request = NotificationsReplayRequested(
        replay_id=new_id("rpl"), publisher="membership", asker="notifications", missing=CONTACTS_ID
    )
    await office.run("notifications", lambda tx: tx.publish(request))
    await office.suite.advance(1)
    await eventually(is_back)
    assert await find_traces(office.urls, deleted) == set()

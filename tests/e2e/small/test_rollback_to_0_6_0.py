"""A small server moves between 0.6.0 and the current code with queued e-mails and with records that 0.6.0 lacks."""

import csv
from collections import Counter
from dataclasses import dataclass
from shlex import quote

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT
from deploy.demo.caller import Caller, if_match, path_of
from deploy.demo.member_list import invented_member_list
from tests.e2e.small.backup_sources import CSV
from tests.e2e.small.office import (
    CONFIRM,
    ENGLISH,
    LI,
    WANG,
    answers_since_0_4_0,
    backup_numbers,
    new_office,
    zone_at_noon,
)
from tests.e2e.small.published import ReleaseRepository
from tests.support.amendments.convention import convention_import_body
from tests.support.bare.sftp_server import SftpServer
from tests.support.cases.submissions import marked_files
from tests.support.cases.violation_case import STATEMENT
from tests.support.eventually import eventually
from tests.support.notifications.circulars import wait_until_circular_reaches
from tests.support.pages.portal_client import page_of

pytestmark = [pytest.mark.soak, pytest.mark.timeout(1200)]

MEMBERS = 60
STAFF = f"{LI} secretary registrar operator case_officer, {WANG} registrar mediator"
PARTIES = ("chen@unit.example", "sun@unit.example")
REFUSED_TITLE = "抽奖活动"
ALERT_SUBJECT = "收到新材料"
MESSAGE = "建议下周三上午会谈。"

END_LONG_WAITS = """
    UPDATE letters SET due_at = now() WHERE due_at > now() AND refusal IS NOT NULL;
    UPDATE webhook_deliveries SET next_attempt_at = now() WHERE next_attempt_at > now();
    UPDATE webhook_queues SET due_at = now() WHERE due_at > now() AND running = '{}';
    UPDATE refused_texts SET next_retry_at = now() WHERE next_retry_at > now();
    UPDATE mailbox_faults SET next_probe_at = now() WHERE next_probe_at > now()
"""


@dataclass(frozen=True)
class People:
    """``officer`` is the secretary and the investigator. Each of the two ``parties`` represents one of ``members``."""

    officer: Caller
    mediator: Caller
    parties: list[Caller]
    members: list[str]


async def set_up_association(office):
    """Import the convention and the members, and give two members a representative."""
    await office.run_documented("change officers", [("all staff", STAFF)])
    parties = [await office.sign_in_as_visitor(address) for address in PARTIES]
    mediator, _ = await office.sign_in(WANG)
    officer, _ = await office.sign_in(LI)

    await officer.post("/v1/convention/imports", convention_import_body(), 201)
    rows = invented_member_list(MEMBERS)
    job = await officer.post("/v1/imports", content=rows, headers=CSV, expect=202)

    async def is_done():
        return (await officer.get(path_of(job)))["status"] == "done"

    await eventually(is_done)

    members = (await officer.list_all("/v1/members"))[:2]
    for party, member in zip(parties, members, strict=True):
        reasons = {"reasons": "首次领取。"}
        issued = await officer.post(f"{path_of(member)}/claim-code", reasons, 201)
        await mediator.post(f"/v1/claim-codes/{issued['batch_id']}/release")
        await party.post("/v1/claims", {"code": issued["code"], "name": "陈静"}, 201)

    return People(officer, mediator, parties, [member["id"] for member in members])


async def issue_circular(secretary, title):
    circular = {"category": "regulation", "title": {"zh": title}, "body": {"zh": "请准时出席。"}}
    draft = await secretary.post("/v1/circulars", {**circular, "audience": {"kind": "all"}}, 201)
    await wait_until_circular_reaches(secretary, draft, MEMBERS)
    await secretary.post(f"{path_of(draft)}/issue", headers=if_match(draft))


def copies(office, words):
    """Count the e-mails with ``words`` in their subject, by address."""
    return Counter(email["To"] for email in office.mails.received if words in email["Subject"])


async def wait_for_emails(office, words, addresses):
    async def all_have_it():
        return addresses <= copies(office, words).keys()

    await eventually(all_have_it, within=180)


async def wait_for_circular(office, title):
    rows = csv.DictReader(invented_member_list(MEMBERS).decode("utf-8-sig").splitlines())
    await wait_for_emails(office, title, {row["contact_email"] for row in rows})


async def wait_for_refused_notices(secretary, count):
    async def has_that_many():
        return len((await secretary.get("/v1/mailbox"))["refused_notices"]) == count

    await eventually(has_that_many, within=400)


async def issue_a_refused_circular(office, secretary):
    office.mails.spam_words.add(REFUSED_TITLE)
    attempts = office.mails.attempts
    await issue_circular(secretary, REFUSED_TITLE)

    async def has_been_refused():
        return office.mails.attempts >= attempts + 5

    await eventually(has_been_refused)


async def assert_other_email_passes_the_refused_circular(office, secretary):
    await issue_circular(secretary, "年度会议")
    await wait_for_circular(office, "年度会议")
    await wait_for_refused_notices(secretary, count=1)


async def write_as_the_mediator(people):
    """Bring a dispute to mediation, and write to the parties. Return the dispute."""
    filing = {**STATEMENT, "parties": people.members[1:]}
    dispute = await people.parties[0].post("/v1/disputes", filing, 201)
    for party in people.parties:
        await party.act(dispute, "mediation-consent")

    await people.mediator.act(dispute, "assignment", NO_CONFLICT)
    await people.mediator.act(dispute, "response", {"text": MESSAGE})
    return dispute


async def submit_while_the_investigators_mailbox_is_busy(office, people):
    """Let a respondent write in its case, so that the alert stays queued. Return the case."""
    opening = {**STATEMENT, "respondent": people.members[0], "allegations": [CONDUCT]}
    case = await people.officer.post("/v1/violation-cases", opening, 201)
    await people.officer.act(case, "assignment", {"capacity": "investigator", **NO_CONFLICT})
    await people.officer.act(case, "service", STATEMENT)

    office.mails.refusals[LI] = "450 4.2.1 Mailbox busy"
    await people.parties[0].act(case, "response", STATEMENT)

    assert await marked_files(people.officer) == [path_of(case)]
    return case


async def read_dockets(people, *matters):
    """Return the texts of each matter's entries, as a party reads them."""
    dockets = [await people.parties[0].list_all(f"{path_of(one)}/docket") for one in matters]
    return [[(entry["action"], entry["text"]) for entry in docket] for docket in dockets]


async def assert_0_6_0_shows_the_message_and_no_mark(office, people, dispute):
    await office.sign_in_as_visitor(PARTIES[1])
    page = await office.http.get(f"/en{page_of(dispute)}")

    assert MESSAGE in page.text
    assert await marked_files(people.officer) == []


async def assert_0_6_0_sends_the_queued_emails(office):
    assert not copies(office, REFUSED_TITLE)
    assert LI not in copies(office, ALERT_SUBJECT)

    office.mails.spam_words.clear()
    office.mails.refusals.clear()
    # The next retry of a refused text is up to an hour away.
    await office.run(f"sudo -u postgres psql gongyue_notifications -c {quote(END_LONG_WAITS)}")

    await wait_for_circular(office, REFUSED_TITLE)
    await wait_for_emails(office, ALERT_SUBJECT, {LI})


async def restore_a_new_backup(office):
    await office.run_documented("server backup")
    newest = ("Which one", lambda screen: backup_numbers(screen, "this")[-1])
    await office.run_documented("server restore", [newest, CONFIRM])


async def test_a_rollback_to_0_6_0_loses_no_email_submission_or_message(tmp_path):
    published = ReleaseRepository(tmp_path / "published", first="4097a5fe")
    with SftpServer(tmp_path / "place") as place:
        async with new_office(ENGLISH, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", answers_since_0_4_0(office))
            people = await set_up_association(office)
            await issue_a_refused_circular(office, people.officer)

            await office.publish("today")
            await office.run_documented("server upgrade")

            await assert_other_email_passes_the_refused_circular(office, people.officer)
            dispute = await write_as_the_mediator(people)
            case = await submit_while_the_investigators_mailbox_is_busy(office, people)
            dockets = await read_dockets(people, dispute, case)

            await office.run_documented("server back$")

            assert await office.running_release() == "first"
            assert await read_dockets(people, dispute, case) == dockets
            await assert_0_6_0_shows_the_message_and_no_mark(office, people, dispute)
            await assert_0_6_0_sends_the_queued_emails(office)
            await restore_a_new_backup(office)

            await office.run_documented("server upgrade")

            assert await office.running_release() == "today"
            assert await read_dockets(people, dispute, case) == dockets
            assert await marked_files(people.officer) == [path_of(case)]
            await wait_for_refused_notices(people.officer, count=0)
            assert set(copies(office, REFUSED_TITLE).values()) == {1}
            assert copies(office, ALERT_SUBJECT)[LI] == 1
            await office.run_documented("server check")

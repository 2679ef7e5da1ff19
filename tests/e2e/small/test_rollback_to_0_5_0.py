"""A small server moves between 0.5.0 and the current code with queued e-mails and with records that 0.5.0 lacks."""

import csv
from collections import Counter
from contextlib import asynccontextmanager

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT
from deploy.demo.caller import if_match, path_of
from deploy.demo.member_list import invented_member_list
from tests.e2e.small.backup_sources import CSV
from tests.e2e.small.office import (
    ENGLISH,
    LI,
    WANG,
    answers_since_0_4_0,
    new_office,
    zone_at_noon,
)
from tests.e2e.small.published import ReleaseRepository
from tests.support.amendments.convention import convention_import_body
from tests.support.bare.sftp_server import SftpServer
from tests.support.cases.violation_case import COMPLETE_RESPONSE, DECISION, FINDINGS, STATEMENT
from tests.support.eventually import eventually
from tests.support.notifications.circulars import wait_until_circular_reaches
from tests.support.pages.documents import printed_papers
from tests.support.pages.portal_client import main_of, page_of

pytestmark = [pytest.mark.soak, pytest.mark.timeout(1200)]

MEMBERS = 60
ZHAO = "zhao@association.cn"
STAFF = (
    f"{LI} secretary registrar operator case_officer, {WANG} registrar case_officer,"
    f" {ZHAO} case_officer"
)
RESULT = "/v1/case-results/1"
CLEARANCE = "原处理决定已撤销。"


async def set_up_association(office):
    """Import the convention and the members. Return the investigator, the decider, the reviewer and a visitor."""
    await office.run_documented("change officers", [("all staff", STAFF)])
    visitor = await office.sign_in_as_visitor("chen@unit.example")
    decider, _ = await office.sign_in(WANG)
    reviewer, _ = await office.sign_in(ZHAO)
    investigator, _ = await office.sign_in(LI)

    await investigator.post("/v1/convention/imports", convention_import_body(), 201)
    rows = invented_member_list(MEMBERS)
    job = await investigator.post("/v1/imports", content=rows, headers=CSV, expect=202)

    async def is_done():
        return (await investigator.get(path_of(job)))["status"] == "done"

    await eventually(is_done)
    return investigator, decider, reviewer, visitor


@asynccontextmanager
async def emails_in_the_queue(office, secretary, title):
    """Keep a circular's e-mails queued during the block. Then assert that each contact address gets one."""
    rows = csv.DictReader(invented_member_list(MEMBERS).decode("utf-8-sig").splitlines())
    contacts = {row["contact_email"] for row in rows}

    def copies():
        """Count the e-mails to each address. A repeated one has the same Message-ID, and counts once."""
        emails = (email for email in office.mails.received if title in email["Subject"])
        distinct = {(email["To"], email["Message-ID"]) for email in emails}
        return Counter(address for address, _ in distinct)

    async def all_have_it():
        return contacts <= copies().keys()

    circular = {"category": "regulation", "title": {"zh": title}, "body": {"zh": "请准时出席。"}}
    draft = await secretary.post("/v1/circulars", {**circular, "audience": {"kind": "all"}}, 201)
    await wait_until_circular_reaches(secretary, draft, MEMBERS)
    office.mails.seconds = 10
    await secretary.post(f"{path_of(draft)}/issue", headers=if_match(draft))

    yield

    assert not await all_have_it(), "the queue was empty too early to test anything"
    office.mails.seconds = 0
    await eventually(all_have_it, within=120)
    assert set(copies().values()) == {1}


async def appoint_representative(person, registrar, second_registrar):
    """Let ``person`` claim the first member, and return that member."""
    member = (await registrar.list_all("/v1/members"))[0]
    issued = await registrar.post(f"{path_of(member)}/claim-code", {"reasons": "首次领取。"}, 201)
    await second_registrar.post(f"/v1/claim-codes/{issued['batch_id']}/release")
    await person.post("/v1/claims", {"code": issued["code"], "name": "陈静"}, 201)
    return member


async def clear_a_member_on_appeal(investigator, decider, reviewer, respondent):
    """Publish a sanction, set it aside, and publish that. Return the page of the first decision."""
    member = await appoint_representative(respondent, investigator, decider)
    opening = {**STATEMENT, "respondent": member["id"], "allegations": [CONDUCT]}
    case = await investigator.post("/v1/violation-cases", opening, 201)

    async def respondent_can_open_it():
        return (await respondent.request("GET", path_of(case))).is_success

    await investigator.act(case, "assignment", {"capacity": "investigator", **NO_CONFLICT})
    await investigator.act(case, "service", STATEMENT)
    await eventually(respondent_can_open_it)
    await respondent.act(case, "response", COMPLETE_RESPONSE)
    await investigator.act(case, "findings", FINDINGS)
    await respondent.act(case, "response", COMPLETE_RESPONSE)

    await decider.act(case, "assignment", {"capacity": "decider", **NO_CONFLICT})
    decided = await decider.act(case, "decision", DECISION)
    await decider.act(case, "publication", {"text": {"zh": "违反第十三条。"}})

    await respondent.act(case, "reconsideration-request", COMPLETE_RESPONSE)
    await reviewer.act(case, "assignment", {"capacity": "reviewer", **NO_CONFLICT})
    await reviewer.act(case, "reconsideration", {**STATEMENT, "outcome": "annulled"})
    clearance = {"text": {"zh": CLEARANCE}, "names_cleared_member": True}
    await reviewer.act(case, "publication", clearance)

    return f"/en{page_of(case)}/letters/{decided['version']}"


async def read_paper(office, path):
    """Return the paper at ``path``, as the officer who signed in last sees it."""
    page = (await office.http.get(path)).raise_for_status()
    return printed_papers(main_of(page))[0]


async def assert_0_5_0_shows_the_clearance_and_the_decision(office, officer, decision_page):
    result = await officer.get(RESULT)
    assert (result["edition"], result["text_zh"]) == (2, CLEARANCE)
    assert result["member_id"] is None, "0.5.0 would present a named member as sanctioned"

    assert (await office.http.get(decision_page)).status_code == 200


async def test_a_rollback_to_0_5_0_loses_no_note_edition_or_email(tmp_path):
    published = ReleaseRepository(tmp_path / "published", first="40727c9a")
    with SftpServer(tmp_path / "place") as place:
        async with new_office(ENGLISH, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", answers_since_0_4_0(office))
            officer, *others = await set_up_association(office)
            await office.publish("today")

            async with emails_in_the_queue(office, officer, "年度会议"):
                await office.run_documented("server upgrade")

            decision_page = await clear_a_member_on_appeal(officer, *others)
            decision = await read_paper(office, decision_page)
            result = await officer.get(RESULT)
            assert "set aside" in " ".join(decision.notes)
            assert result["cleared_member_id"]

            async with emails_in_the_queue(office, officer, "培训通知"):
                await office.run_documented("server back$")

            assert await office.running_release() == "first"
            await assert_0_5_0_shows_the_clearance_and_the_decision(office, officer, decision_page)

            await office.run_documented("server upgrade")

            assert await read_paper(office, decision_page) == decision
            assert await officer.get(RESULT) == result
            await office.run_documented("server check")

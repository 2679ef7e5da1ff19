"""An approver is notified of a pending request, can read its subject, and sees whether its author has lost a role."""

from collections.abc import AsyncIterator
from functools import partial

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from shared.contracts.amendments import AmendmentsActAdvanced
from shared.kernel.actor import Role
from shared.stores.approvals.pending import call_authority
from shared.stores.roster.mandates import represented_lookup
from tests.support.cases.stages import REPORTED
from tests.support.deployment.topologies import embedded
from tests.support.membership.deletion_office import DeletionOffice
from tests.support.notifications.mailbox import mailbox
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import TestPostgres
from tests.support.requests.world import a_circular
from tests.support.scenario import ensure_convention
from tests.support.scenarios.house_rules import rule_change
from tests.support.scenarios.register_samples import EVIDENCE

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

AUTHORITY = "liu@authority.example"
ESCALATE = partial(call_authority, event=AmendmentsActAdvanced, represented=represented_lookup())


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def office(postgres: TestPostgres) -> AsyncIterator[DeletionOffice]:
    officers = f"li@association.example secretary registrar, wang@association.example registrar, {AUTHORITY} authority"
    async with mailbox() as mails:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("GONGYUE_OFFICERS", officers)
            patch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
            patch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
            async with embedded(postgres) as suite:
                await ensure_convention(suite)
                yield DeletionOffice(suite, postgres, mails)


async def test_a_registrar_can_read_a_circular_only_while_its_block_is_pending(
    office: DeletionOffice,
) -> None:
    await office.admit("chief@reader.example")
    secretary, registrar = office.first.api, office.second
    circular = await secretary.post("/v1/circulars", a_circular(), 201)
    files = f"{path_of(circular)}/documents"
    file = await secretary.post(f"{files}?title=list.txt", content=b"names", expect=201)
    await secretary.post(f"{path_of(circular)}/issue", headers={"If-Match": "*"})
    paths = (path_of(circular), files, f"{files}/{file['id']}")

    async def answers() -> set[int]:
        return {(await registrar.api.request("GET", path)).status_code for path in paths}

    assert await answers() == {404}

    waits = await secretary.post(f"{paths[0]}/blocking", {"reasons": "误发。"}, 202)
    assert await answers() == {200}
    assert page_of(circular) in await registrar.html(page_of(waits))
    assert circular["body"]["zh"] in await registrar.text(page_of(waits))
    page = await registrar.text(page_of(circular))
    assert circular["body"]["zh"] in page
    assert "Attachment: list" in page

    await registrar.api.act(waits, "declining", {"reasons": "无须屏蔽。"})
    assert await answers() == {404}


async def test_an_approver_sees_that_the_author_has_lost_a_role(office: DeletionOffice) -> None:
    await office.admit("chief@member.example")  # without members, an appointment needs no approval
    second, account = office.second.api, "zhao@association.example"
    author = await appoint(office, "赵强", account)
    rule = rule_change("inspection.answer_term", days=41)
    waits = await author.post("/v1/interpretations", rule, 409)
    act = f"/v1{page_of(waits)}"
    assert not (await second.get(act))["author_dismissed"]

    path, fewer = path_of(await author.get("/v1/officers/self")), {"roles": ["secretary"]}
    asked = await office.first.api.request("PATCH", path, fewer, headers={"If-Match": "*"})
    await second.approve(asked.json())
    await office.suite.advance(1)

    assert (await second.get(act))["status"] == "waiting"
    assert (await second.get(act))["author_dismissed"]
    assert "has since lost a role" in await office.second.text(page_of(waits))
    # The approver can act on what they see, and no request is left pending for other tests.
    await second.act(await second.get(act), "declining", {"reasons": "提交人的职务已变更。"})
    await dismiss(office, account)


async def test_a_termination_shows_that_its_author_was_dismissed(office: DeletionOffice) -> None:
    _, unit = await office.admit("chief@dissolved.example")
    account = "qian@association.example"
    author = await appoint(office, "钱强", account)
    await author.act(await author.get(unit), "dissolution", EVIDENCE)
    (ending,) = await office.first.api.list_all("/v1/endings")

    await dismiss(office, account)

    assert "钱强 (no longer in office)" in await office.second.text(page_of(ending))


async def appoint(office: DeletionOffice, name: str, account: str) -> Caller:
    new = {"name": name, "account": account, "roles": ["secretary", "registrar"]}
    await office.second.api.approve(await office.first.api.post("/v1/officers", new, 202))
    await office.suite.advance(1)
    return PortalClient(office.suite, account, Role.SECRETARY, Role.REGISTRAR).api


async def dismiss(office: DeletionOffice, account: str) -> None:
    (officer,) = (
        o for o in await office.first.api.list_all("/v1/officers") if o["account"] == account
    )
    sent = await office.first.submit(f"{page_of(officer)}/dismissal")
    waits = sent.headers["location"].removeprefix("/en")
    await office.second.complete(f"{waits}/agreement")
    await office.suite.advance(1)
    await office.second.html(page_of(officer))  # this page reloads the officers immediately


async def test_the_authority_gets_one_email_about_a_request_that_only_it_can_approve(
    office: DeletionOffice,
) -> None:
    chief, _ = await office.admit("chief@reporter.example")
    _, other = await office.admit("chief@reported.example")
    before = len(office.mails.to(AUTHORITY))

    # Neither a report nor a request that a colleague can approve is e-mailed to the authority.
    await chief.post("/v1/reports", {"respondent": other.rpartition("/")[2], **REPORTED}, 201)
    rule = rule_change("inspection.answer_term", days=42)
    waits = await office.first.api.post("/v1/interpretations", rule, 409)
    escalated = await office.run("amendments", ESCALATE)
    assert escalated == 0, "a colleague can approve it"
    await office.suite.advance(3)
    assert len(office.mails.to(AUTHORITY)) == before

    await office.run("amendments", the_only_colleague_leaves)
    for _ in range(2):  # the timer's second run must not send another e-mail
        await office.run("amendments", ESCALATE)
    await office.suite.advance(3)

    await office.wait_for_email(AUTHORITY, "")
    (email,) = office.mails.to(AUTHORITY)[before:]
    assert page_of(waits) in email.get_body(("plain",)).get_content()


async def the_only_colleague_leaves(tx) -> None:
    await tx.run("UPDATE officers SET roles = '{}' WHERE account = 'wang@association.example'")

"""Approvals, staff, webhooks, settings, statistics and system status, on the pages."""

import csv
import io
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from deploy.demo.association import NO_CONFLICT
from deploy.demo.caller import path_of
from services.portal.views.office import (
    approvals,
    association,
    disclaimers,
    figures,
    officers,
    operations,
    public_log,
    receivers,
    webhooks,
    wordings,
)
from shared.db.database import Database
from shared.kernel.actor import Role
from tests.e2e.pages.coverage import covering
from tests.support.eventually import eventually
from tests.support.messaging.events import add_dead_event
from tests.support.notifications.webhook_receiver import Reply, echo_challenge, running_receiver
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import ZONE
from tests.support.requests.association import png_image
from tests.support.requests.world import a_circular, a_mandate
from tests.support.scenario import summary_import_body

pytestmark = pytest.mark.asyncio(loop_scope="module")

SECRET_PREFIX = "whsec_"
SAME_VIEW = "one view serves all services; tests/e2e/scenarios/approvals covers them"
OTHER_APPROVALS = {
    f"/{service}-pending-acts/{{id}}{action}": SAME_VIEW
    for service in ("membership", "amendments", "notifications", "cases")
    for action in ("", "/agreement", "/declining", "/retraction")
    if service != "amendments"
}
OTHER_EVENTS = {
    f"/operations/{service}/incoming-events/{{id}}/{action}": "one view serves all services"
    for service in ("membership", "amendments", "cases")
    for action in ("retry", "discarding")
}
ROBOT = {
    "/webhook-endpoints/{id}/confirmation": "needs a chat service, which test_group_robots.py simulates"
}


@pytest_asyncio.fixture(loop_scope="module")
async def notifications(suite, postgres) -> AsyncIterator[Database]:
    database = Database(postgres.server.url("notifications", "notifications"), zone=ZONE)
    yield database
    await database.close()


def rule_change(key, **value):
    return {
        "provision_id": "art_18",
        "text": {"zh": "协会依照本条制定和调整工作规则。"},
        "reasons": {"zh": "经理事会讨论，现行规则已不适应工作需要。"},
        "rule_changes": [{"key": key, "value": value}],
    }


async def request_approval(suite, path, body):
    """Ask for a change as the secretary. The API answers with 409 and the pending request."""
    return await PortalClient(suite, "dev:secretary", Role.SECRETARY).api.post(path, body, 409)


async def request_an_import(suite):
    secretary = PortalClient(suite, "dev:secretary", Role.SECRETARY).api
    text = await summary_import_body(secretary)
    text["text"] = text["text"].replace("用户", "消费者", 1)
    return await request_approval(suite, "/v1/convention/imports", text)


async def request_a_rule_change(suite, key, **value):
    return await request_approval(suite, "/v1/interpretations", rule_change(key, **value))


@pytest_asyncio.fixture(loop_scope="module")
async def they(browser, suite, office, screenshots):
    """A visitor who need not cover any routes."""
    async with covering(browser, suite, [], screenshots) as visitor:
        yield visitor


@pytest_asyncio.fixture(loop_scope="module")
async def retention(suite, office):
    """A pending request for a retention period. It is withdrawn afterwards, if it is still pending."""
    request = await request_a_rule_change(suite, "keeping.applications", months=24)
    yield request
    secretary = PortalClient(suite, "dev:secretary", Role.SECRETARY).api
    if "retraction" in (await secretary.get(path_of(request)))["allowed_actions"]:
        await secretary.act(request, "retraction")


async def test_the_author_can_withdraw_a_request_before_it_changes_anything(suite, they):
    imported = await request_an_import(suite)
    await they.become("secretary")
    await they.open(page_of(imported))
    await they.sees("Nothing has changed yet")

    await they.do("Cancel the request")

    await they.sees("Your request has been cancelled.")


async def test_the_approver_of_a_retention_period_sees_how_much_it_would_delete(they, retention):
    await they.become("registrar")

    await they.open(page_of(retention))

    await they.sees("No stored data falls under this rule yet.")


async def test_a_request_cannot_be_declined_without_reasons(they, retention):
    await they.become("registrar")
    await they.open(page_of(retention))

    await they.refused("Decline", {}, "Fill in")

    await they.do("Decline", {"reasons": "保存期限应先报主管部门同意。"})


async def test_a_colleague_finds_a_pending_request_and_carries_it_out_by_approving(suite, they):
    term = await request_a_rule_change(suite, "inspection.answer_term", days=45)
    await they.become("registrar")
    await they.open("/pending-acts")
    await they.follow("Change the rules")
    assert they.path == page_of(term)

    await they.do("Approve")

    await they.sees("The request has been carried out.")


async def test_every_approval_page_passes_the_audit_and_every_form_can_be_sent(
    browser, suite, office, retention, screenshots
):
    imported = await request_an_import(suite)
    term = await request_a_rule_change(suite, "inspection.answer_term", days=40)

    async with covering(browser, suite, [approvals.router], screenshots, OTHER_APPROVALS) as they:
        await they.become("secretary")
        await they.open(page_of(imported))
        await they.keep_snapshot("import")
        await they.do("Cancel the request")

        await they.become("registrar")
        await they.open(page_of(retention))
        await they.do("Decline", {"reasons": "保存期限应先报主管部门同意。"})
        await they.keep_snapshot("declined")

        await they.open("/pending-acts")
        await they.open(page_of(term))
        await they.do("Approve")
        await they.keep_snapshot("approved")


async def test_a_request_to_block_a_circular_shows_its_text_to_the_approver(
    browser, suite, office, screenshots
):
    secretary = PortalClient(suite, "dev:secretary", Role.SECRETARY).api
    circular = await secretary.post("/v1/circulars", a_circular(), 201)
    await secretary.act(circular, "issue")
    blocking = await secretary.act(circular, "blocking", {"reasons": "正文误用了旧稿。"}, 202)

    async with covering(browser, suite, [], screenshots) as they:
        await they.become("registrar")
        await they.open(page_of(blocking))
        await they.sees("请各成员单位执行。")
        await they.keep_snapshot("blocking")


async def assign_a_case_and_a_mediation(office):
    """Return the case."""
    case, dispute = await office.case(0), await office.dispute(1, 2)
    for party in (1, 2):
        await office.unit(party).act(dispute, "mediation-consent")
    await office.as_("dev:mediator", Role.MEDIATOR).act(dispute, "assignment", NO_CONFLICT)
    investigator = {"capacity": "investigator", **NO_CONFLICT}
    await office.as_("dev:case_officer", Role.CASE_OFFICER).act(case, "assignment", investigator)
    return case


async def add_the_case_officer_and_the_mediator(they):
    """Return their pages by account. The mediator's page stays open."""
    pages = {}
    for name, account in ("吴建华", "dev:case_officer"), ("马兰兰", "dev:mediator"):
        await they.open("/officers")
        await they.do("Add a staff member", {"name": name, "account": account})
        pages[account] = they.path
    await they.do("Edit details", {"name": "马兰"})
    return pages


async def seek_a_stand_in_for_the_mediator(they):
    await they.sees("A mediation, due")
    await they.keep_snapshot("mediator")
    await they.do("Find a stand-in")
    await they.sees("A stand-in is being sought")


async def appoint_and_remove_an_outsider_with_approval(they, office, case):
    await they.open(f"/officers/new?only_case={case['id']}")
    await they.keep_snapshot("outsider")
    await they.do("Submit for approval", {"name": "王律师", "account": "dev:counsel"})
    await office.with_role(Role.REGISTRAR).post(f"/v1{they.path}/agreement")
    await they.open("/officers")
    await they.keep_snapshot("filled")

    await they.follow("王律师")
    await they.do("Remove from staff")
    await office.with_role(Role.REGISTRAR).post(f"/v1{they.path}/agreement")
    await they.open("/officers")
    await they.sees("Has left")


async def assert_colleagues_are_offered_the_open_work(they, pages):
    for colleague, account in (
        ("case_officer-2", "dev:case_officer"),
        ("mediator-2", "dev:mediator"),
    ):
        await they.become(colleague)
        await they.open(pages[account])
        await they.sees("Take over" if "mediator" in colleague else "Take this case")


async def test_every_page_and_form_for_adding_replacing_and_removing_staff_works(
    browser, suite, office, screenshots
):
    case = await assign_a_case_and_a_mediation(office)

    async with covering(browser, suite, [officers.router], screenshots) as they:
        await they.become("secretary")
        pages = await add_the_case_officer_and_the_mediator(they)
        await seek_a_stand_in_for_the_mediator(they)
        await appoint_and_remove_an_outsider_with_approval(they, office, case)
        await assert_colleagues_are_offered_the_open_work(they, pages)


async def test_an_officer_disclaims_a_members_appointment(browser, suite, office, screenshots):
    path = f"/v1/members/{office.units[3]}/representatives"
    await office.unit(3).post(path, a_mandate("dev:mediator-2"), expect=201)
    async with covering(browser, suite, [disclaimers.router], screenshots) as they:
        await they.become("mediator-2")
        await they.open("/mandates")
        await they.follow("I did not agree to this")
        await they.refused("Disclaim an appointment", {}, "Tick this box")
        await they.do("Disclaim an appointment", {"is_true": True})
        await they.sees("Does not represent")
        await they.open("/mandates")
        await they.sees("You have disclaimed this appointment.")
        await they.open("/inbox")
        await they.sees("has disclaimed an appointment by")


async def give_up_a_delivery(notifications, endpoint_id):
    """Mark one delivered notice as failed. Return its id, or None if none has been delivered yet."""
    async with notifications.begin() as tx:
        return await tx.value(
            """
            UPDATE webhook_deliveries SET status = 'failed' WHERE id = (
                SELECT min(d.id) FROM webhook_deliveries AS d JOIN webhook_messages AS m ON m.id = d.message_id
                WHERE d.endpoint_id = :id AND d.status = 'delivered' AND m.notice_id IS NOT NULL)
            RETURNING id
            """,
            id=endpoint_id,
        )


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def receiver():
    """A member's server. Its address ``old`` answers 410 Gone."""

    def behave(request):
        return Reply(410) if request.path.endswith("old") else echo_challenge(request)

    async with running_receiver(behave) as running:
        yield running


async def add_a_webhook(they, url):
    """Stop at the page that shows the secret."""
    await they.open("/webhook-endpoints/new")
    await they.do("Add and verify", {"target_url": url, "description": "办公系统"})


async def subscribe_to_circulars(they):
    """Go from the secret to the webhook's page, wait until the address is verified, and return that page's path."""
    await they.follow("I have saved it")
    endpoint = they.path
    await they.sees("Send a test message")
    await they.do("Edit the settings", {"event_types": "A circular was sent"})
    return endpoint


@pytest_asyncio.fixture(loop_scope="module")
async def endpoint(they, receiver):
    """The path of a verified webhook's page, which is open. The webhook is deleted afterwards."""
    await they.become("member-b")  # not member-a: each may add only five webhooks an hour
    await add_a_webhook(they, receiver.url("subscribed"))
    path = await subscribe_to_circulars(they)
    yield path
    await they.open(path)
    await they.do("Delete this address")


async def fail_to_deliver_a_circular(suite, notifications, endpoint):
    secretary = PortalClient(suite, "dev:secretary", Role.SECRETARY).api
    await secretary.act(await secretary.post("/v1/circulars", a_circular(), 201), "issue")
    await eventually(lambda: give_up_a_delivery(notifications, endpoint.rpartition("/")[2]))


async def add_a_webhook_that_is_gone(they, receiver):
    await they.open("/webhook-endpoints")
    await they.do("Add a webhook", {"target_url": receiver.url("old")})
    await they.follow("I have saved it")


async def test_the_form_for_a_webhook_explains_the_verification_challenge(they):
    await they.become("member-b")

    await they.open("/webhook-endpoints/new")

    await they.sees("data.challenge")


async def test_a_webhook_with_an_invalid_url_is_refused(they):
    await they.become("member-b")
    await they.open("/webhook-endpoints/new")

    await they.refused("Add and verify", {"target_url": "oa"}, "Webhook URL")


async def test_adding_a_webhook_shows_its_secret(they, receiver):
    await they.become("member-a")

    await add_a_webhook(they, receiver.url("oa"))

    assert SECRET_PREFIX in they.page.text()


async def test_a_webhooks_test_message_is_listed_and_delivered(they, endpoint):
    await they.do("Send a test message")

    await they.sees("Test")
    await they.follow("A circular was sent")
    await they.sees("Delivered")


async def test_a_webhooks_page_reports_an_undelivered_message(suite, notifications, they, endpoint):
    await fail_to_deliver_a_circular(suite, notifications, endpoint)

    await they.open(endpoint)

    await they.sees("1 message could not be delivered")


async def test_a_stopped_webhook_says_that_the_member_stopped_it(they, endpoint):
    await they.do("Stop sending")

    await they.sees("Stopped at the member’s request.")


async def test_a_webhook_that_answers_gone_is_reported_as_no_longer_existing(they, receiver):
    await they.become("member-a")

    await add_a_webhook_that_is_gone(they, receiver)

    await they.sees("The address no longer exists")


async def test_a_member_can_delete_a_webhook(they, receiver):
    await they.become("member-a")
    await add_a_webhook(they, receiver.url("unwanted"))
    await subscribe_to_circulars(they)

    await they.do("Delete this address")

    await they.sees("The address has been deleted.")


async def open_the_form_for_a_group_chat(they):
    await they.open("/deliveries")
    they.opened.add(("member", "/deliveries"))  # it redirects
    # Its link is gone as soon as an address is verified, so it is opened below, in a lasting state.
    they.opened.add(("member", "/webhook-endpoints/{id}/enabling"))
    await they.follow("Add a group chat")
    await they.keep_snapshot("robot")


async def send_the_forms_for_a_new_webhook(they, receiver):
    """Return the path of the webhook's page."""
    await they.open("/webhook-endpoints/new")
    await they.keep_snapshot("webhook")
    await add_a_webhook(they, receiver.url("oa"))
    await they.keep_snapshot("secret")
    return await subscribe_to_circulars(they)


async def send_a_test_message_and_send_it_again(they):
    await they.do("Send a test message")
    await they.sees("Test")
    await they.keep_snapshot("active")

    await they.follow("A circular was sent")
    await they.sees("Delivered")
    await they.do("Send again")


async def replace_the_secret_and_resend(they, endpoint):
    await they.open(endpoint)
    await they.do("Replace the secret")
    await they.follow("I have saved it")
    await they.do("Resend messages", {"since": "2026-01-01T09:00"})


async def resend_an_undelivered_message(they, notifications, endpoint):
    await fail_to_deliver_a_circular(they.suite, notifications, endpoint)
    await they.open(endpoint)
    await they.sees("1 message could not be delivered")
    await they.keep_snapshot("given-up")
    await they.do("Resend messages")  # the form suggests the time


async def enable_a_failed_webhook_again(they, receiver):
    await add_a_webhook_that_is_gone(they, receiver)
    await they.sees("The address no longer exists")
    await they.keep_snapshot("failed")

    await they.open(f"{they.path}/enabling")
    await they.do("Enable again")
    await they.open("/webhook-endpoints")
    await they.keep_snapshot("filled")


async def test_every_webhook_page_passes_the_audit_and_every_form_can_be_sent(
    browser, suite, office, notifications, receiver, screenshots
):
    """``covering`` checks this. The steps only lead to each page and form; the tests above check their results."""
    async with covering(browser, suite, [webhooks.router], screenshots, ROBOT) as they:
        await they.become("member-c")
        await open_the_form_for_a_group_chat(they)
        endpoint = await send_the_forms_for_a_new_webhook(they, receiver)
        await send_a_test_message_and_send_it_again(they)
        await replace_the_secret_and_resend(they, endpoint)
        await resend_an_undelivered_message(they, notifications, endpoint)
        await they.do("Stop sending")
        await enable_a_failed_webhook_again(they, receiver)

        await they.open(endpoint)
        await they.do("Delete this address")


async def test_the_secretary_edits_the_associations_public_details(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [association.router], screenshots) as they:
        await they.become("secretary")
        await they.open("/association")
        await they.do("Edit the name", {"office_address": "云川市示例路1号"})
        assert "云川市示例路1号" in they.page.text("footer")

        await they.attach("Upload a logo", "logo.png", "image/png", png_image())
        await they.keep_snapshot("logo")
        await they.do("Remove the logo")
        await they.sees("No logo has been uploaded.")

        await they.become("public")
        await they.open("/association")
        await they.sees("云川市示例路1号")


async def test_the_secretary_exports_the_statistics_and_the_public_must_ask_for_them(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [figures.router], screenshots) as they:
        await they.become("secretary")
        await they.open("/figures")
        link = they.page.links("Export as CSV")[0].get("href")
        file = (await they.page.http.get(they.url + link)).content
        assert dict(csv.reader(io.StringIO(file.decode("utf-8-sig"))))["Members"] == "6"
        await they.open("/figures/members?kind=joined&from_day=2000-01-01")
        assert len(they.page.document.xpath("//main//tbody/tr")) == 6

        await they.become("public")
        await they.open("/figures")
        await they.sees("Ask the secretary")


async def test_the_public_log_shows_the_command_that_verifies_it(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [public_log.router], screenshots) as they:
        await they.become("public")

        await they.open("/log")

        await they.sees("gongyue verify")


async def add_an_event_that_keeps_failing(tx):
    await tx.run(
        """
        UPDATE incoming_events SET status = 'pending', attempts = 3, last_error = 'KeyError',
            next_attempt_at = clock_timestamp() + interval '1 hour'
        WHERE event_id = :id
        """,
        id=await add_dead_event(tx),
    )


async def disable_contact_email(tx, member_id):
    await tx.run(
        """
        UPDATE webhook_endpoints SET status = 'disabled', disabled_reason = 'gone'
        WHERE member_id = :id AND starts_with(url, 'mailto:')
        """,
        id=member_id,
    )


async def assert_a_dead_event_can_be_skipped_or_retried(they):
    await they.sees("Events that failed repeatedly: 2")
    await they.do("Skip")
    await they.sees("Events that failed repeatedly: 1")
    await they.do("Retry")


async def assert_an_event_that_keeps_failing_shows_its_error_and_can_be_skipped(they):
    await they.sees("Events that keep failing: 1")
    await they.sees("KeyError")
    await they.do("Skip")
    assert "KeyError" not in they.page.text()


async def test_the_operator_skips_or_retries_failed_events(
    browser, suite, office, notifications, screenshots
):
    async with notifications.begin() as tx:
        await add_dead_event(tx)
        await add_dead_event(tx)
        await add_an_event_that_keeps_failing(tx)

    async with covering(browser, suite, [operations.router], screenshots, OTHER_EVENTS) as they:
        await they.become("operator")
        await they.open("/operator")
        await assert_a_dead_event_can_be_skipped_or_retried(they)
        await assert_an_event_that_keeps_failing_shows_its_error_and_can_be_skipped(they)


async def test_the_operator_enables_a_disabled_contact_address_again(
    browser, suite, office, notifications, screenshots
):
    async with notifications.begin() as tx:
        await disable_contact_email(tx, office.units[0])

    async with covering(browser, suite, [receivers.router], screenshots) as they:
        await they.become("operator")
        await they.open("/receivers")
        await they.click(they.links_in("row", "Contact e-mail")[0])
        await they.keep_snapshot("disabled")
        await they.do("Enable again")


async def open_the_wording_of_a_message(they):
    await they.become("operator")
    await they.open("/wordings")
    await they.press("Search", {"q": "表决延期"})
    await they.follow("A ballot has been extended")


async def test_a_wording_with_an_unknown_variable_is_refused(browser, suite, office, screenshots):
    async with covering(browser, suite, [], screenshots) as they:
        await open_the_wording_of_a_message(they)

        unknown_variable = {"title_zh": "{{ nothing }}"}
        await they.refused("Save", unknown_variable, "Chinese subject")


async def test_the_operator_previews_saves_and_undoes_a_custom_wording(
    browser, suite, office, screenshots
):
    async with covering(browser, suite, [wordings.router], screenshots) as they:
        await open_the_wording_of_a_message(they)

        await they.press("Preview", {"title_zh": "请注意，表决已延期"})
        assert "not saved yet" in they.page.text()
        await they.keep_snapshot("preview")
        await they.do("Save")
        await they.sees("Customized")

        await they.follow("A ballot has been extended")
        await they.do("Restore the original")
        assert "Customized" not in they.page.text()

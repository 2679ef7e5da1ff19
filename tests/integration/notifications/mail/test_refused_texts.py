"""Both queues set aside a notice whose text the mail server refuses, and go on with other e-mail."""

from datetime import timedelta

import pytest
import pytest_asyncio

from services.notifications.mail.usecases.mail_queue import QueueName
from shared.contracts.cases import MatterUpdated, ResultPublished
from shared.kernel.actor import Role, Scope, Subject
from tests.support.notifications.mailbox import SPAM
from tests.support.notifications.mailroom import in_both_queues
from tests.support.notifications.notice_events import example_event
from tests.support.suite import ISSUER

pytestmark = pytest.mark.slow

PROBE = timedelta(seconds=20)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)

LOTTERY = {"zh": "抽奖活动"}


@pytest_asyncio.fixture(loop_scope="session")
async def addresses(mailroom):
    """Twelve addresses that have accepted one circular."""
    addresses = await mailroom.add_members(12)
    await mailroom.send_circular()
    return addresses


@pytest_asyncio.fixture(loop_scope="session")
async def refused_often(mailroom, addresses):
    """The circular that the server has begun to refuse."""
    mailroom.box.spam_words.add(LOTTERY["zh"])
    circular = await mailroom.queue_circular(title=LOTTERY)
    await mailroom.send()
    return circular


@pytest_asyncio.fixture(loop_scope="session")
async def set_aside(mailroom, refused_often):
    await accept_a_sign_in_code(mailroom)
    return refused_often


async def accept_a_sign_in_code(mailroom):
    sign_in = mailroom.office.app.as_("sign-in", Role.OPERATOR)
    await sign_in.request("POST", "/v1/mailbox/reports", {}, expect=204)
    await mailroom.send()


async def refused_notices(mailroom, role=Role.SECRETARY):
    return (await mailroom.office.app.as_("officer", role).get("/v1/mailbox"))["refused_notices"]


async def set_aside_notice(mailroom, event, word):
    mailroom.box.spam_words.add(word)
    await mailroom.queue_notice(event)
    await mailroom.send()
    await accept_a_sign_in_code(mailroom)


@in_both_queues
async def test_the_notice_of_a_case_arrives_behind_a_refused_circular(
    mailroom, addresses, refused_often
):
    await mailroom.queue_notice(example_event(MatterUpdated, mailroom.units[addresses[0]]))

    await mailroom.wait(PROBE)

    assert "案件" in mailroom.box.to(addresses[0])[-1]["Subject"]
    assert not await mailroom.has_alarm()
    assert len(await refused_notices(mailroom)) == 1


@in_both_queues
async def test_a_circular_passes_two_refused_ones(mailroom, addresses, refused_often):
    await mailroom.queue_circular(title=LOTTERY)
    await mailroom.queue_circular()

    for _ in range(4):
        await mailroom.wait(4 * PROBE)
    assert mailroom.copies(addresses) == {2}

    # A retry that overlaps with other e-mail of its text may decide nothing, and is then repeated.
    await mailroom.wait(timedelta(minutes=5))
    assert len(await refused_notices(mailroom)) == 2


@in_both_queues
async def test_an_outage_that_ends_leaves_nothing_set_aside(mailroom, addresses):
    mailroom.box.refusals["DATA"] = SPAM
    await mailroom.send_circular()
    await mailroom.queue_circular()
    mailroom.box.refusals.clear()

    await mailroom.wait(PROBE)

    assert mailroom.copies(addresses) == {3}
    assert await refused_notices(mailroom) == []


@in_both_queues
async def test_one_email_an_hour_is_retried(mailroom, set_aside):
    before = mailroom.box.attempts

    for _ in range(6):
        await mailroom.wait(HOUR / 2)

    assert mailroom.box.attempts - before == 3


@in_both_queues
async def test_the_rest_follows_an_accepted_retry(mailroom, addresses, set_aside):
    mailroom.box.spam_words.clear()

    await mailroom.wait(HOUR)

    assert mailroom.copies(addresses) == {2}
    assert await refused_notices(mailroom) == []


@in_both_queues
async def test_the_emails_stay_pending_for_a_release_that_does_not_know_refused_texts(
    mailroom, addresses, set_aside
):
    await mailroom.office.execute("DELETE FROM refused_texts")
    mailroom.box.spam_words.clear()

    await mailroom.wait(HOUR)

    assert mailroom.copies(addresses) == {2}


@in_both_queues
async def test_giving_up_after_three_days_blames_no_recipient(mailroom, set_aside):
    events = await mailroom.office.scalar("SELECT count(*) FROM outgoing_events")

    await mailroom.wait(3 * DAY)

    assert await mailroom.unsent() == 0
    assert await mailroom.office.scalar("SELECT count(*) FROM outgoing_events") == events
    assert (await mailroom.office.secretary.get("/v1/receivers?failing=true"))["items"] == []
    assert await mailroom.office.scalar("SELECT count(refusal) FROM webhook_queues") == 0


@pytest.mark.parametrize("queue", [QueueName.PEOPLE])
async def test_a_representative_whose_email_was_given_up_is_still_reported_when_it_dies(
    mailroom, addresses, set_aside
):
    await mailroom.wait(3 * DAY)
    await mailroom.office.go_to_office_hours(days=7)
    mailroom.box.refusals[addresses[0]] = "550 5.1.1 No such user"

    await mailroom.send_circular()

    reports = "SELECT count(*) FROM outgoing_events WHERE type LIKE '%representative.unreachable%'"
    assert await mailroom.office.scalar(reports) == 1


async def test_the_delivery_log_says_why_an_email_was_given_up(mailroom, addresses, set_aside):
    unit = mailroom.units[addresses[0]]
    mailroom.office.register.appoint(unit, Subject(ISSUER, "reader"), Scope.ALL)
    await mailroom.office.sync_roster()

    await mailroom.wait(3 * DAY)

    member = mailroom.office.app.as_("reader", member=unit)
    (endpoint,) = (await member.get("/v1/webhook-endpoints"))["items"]
    latest, _ = (await member.get(f"/v1/webhook-endpoints/{endpoint['id']}/deliveries"))["items"]
    delivery = await member.get(f"/v1/deliveries/{latest['id']}")

    assert delivery["status"] == "failed"
    assert "refused the text of this notice" in delivery["attempts"][-1]["response_excerpt"]


@in_both_queues
async def test_nothing_is_given_up_while_every_text_is_refused(mailroom, addresses, refused_often):
    mailroom.box.refusals["DATA"] = SPAM
    await mailroom.queue_circular()

    for _ in range(5):
        await mailroom.wait(DAY)

    alarm = await mailroom.alarm()
    assert (alarm["is_refusing"], alarm["may_be_one_text"]) == (True, False)
    assert (alarm["emails_waiting"], alarm["refused_notices"]) == (24, [])


@in_both_queues
async def test_a_secretary_learns_how_many_emails_went_out(mailroom, addresses):
    mailroom.box.spam_words.add(LOTTERY["zh"])
    mailroom.box.spam_after = len(addresses) + 3
    await mailroom.queue_circular(title=LOTTERY)
    await mailroom.send()

    await accept_a_sign_in_code(mailroom)

    (notice,) = await refused_notices(mailroom)
    assert (notice["title"]["zh"], notice["refusal"]) == (LOTTERY["zh"], SPAM)
    assert (notice["emails_sent"], notice["emails_total"]) == (3, 12)


@pytest.mark.parametrize("role", [Role.CASE_OFFICER, Role.REGISTRAR])
async def test_only_a_secretary_hears_of_a_refused_circular(mailroom, set_aside, role):
    assert await refused_notices(mailroom, role) == []


async def test_a_case_officer_hears_of_a_refused_result_but_a_registrar_does_not(
    mailroom, addresses
):
    result = example_event(ResultPublished, mailroom.units[addresses[0]])

    await set_aside_notice(mailroom, result, "通报")

    (notice,) = await refused_notices(mailroom, Role.CASE_OFFICER)
    assert notice["link"].endswith(f"/v1/case-results/{result.number}")
    assert await refused_notices(mailroom, Role.REGISTRAR) == []


async def test_a_confidential_notice_is_not_named(mailroom, addresses):
    parties = [{"member_id": unit} for unit in mailroom.units.values()]

    await set_aside_notice(mailroom, example_event(MatterUpdated, recipients=parties), "案件")

    (notice,) = await refused_notices(mailroom)
    assert [notice[name] for name in ("notice_id", "kind", "title", "link")] == [None] * 4


async def test_the_record_of_a_text_loses_an_erased_address(mailroom, refused_often):
    await mailroom.office.execute("DELETE FROM webhook_endpoints")

    await mailroom.office.run_timer("forget_erased_addresses")
    await mailroom.office.run_timer("forget_refused_texts")

    assert await mailroom.office.scalar("SELECT refused_by FROM refused_texts") == []


async def test_the_record_of_a_text_is_deleted_with_the_delivery_log(mailroom, set_aside):
    await mailroom.wait(3 * DAY)
    assert await mailroom.office.run_timer("forget_refused_texts") == 0

    await mailroom.wait(400 * DAY)

    assert await mailroom.office.run_timer("forget_refused_texts") == 1

"""A queued e-mail about a circular is still true when it leaves, in both queues."""

import asyncio
import json
from datetime import timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.contracts.notifications import AcknowledgementDue
from shared.kernel.actor import Role
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.mailroom import Mailroom, in_both_queues

A_WHILE = timedelta(minutes=15)
SECRET = "工资表"


@pytest_asyncio.fixture(loop_scope="session")
async def address(mailroom: Mailroom) -> str:
    (address,) = await mailroom.add_members(1)
    return address


def texts_to(mailroom: Mailroom, address: str) -> list[str]:
    return [str(next(email.iter_parts()).get_content()) for email in mailroom.box.to(address)]


async def queue_secret(mailroom: Mailroom) -> dict[str, Any]:
    return await mailroom.queue_circular(body={"zh": SECRET}, acknowledgement_required=True)


async def request_withdrawal(mailroom: Mailroom, circular: dict[str, Any]) -> Any:
    return await mailroom.office.act(circular, "/blocking", {"reasons": "误发。"}, expect=202)


async def approve(mailroom: Mailroom, request: Any) -> None:
    await mailroom.office.app.as_("registrar", Role.REGISTRAR).approve(request)


async def correct(mailroom: Mailroom, circular: dict[str, Any]) -> Any:
    """Issue a correction with the same text. Its own e-mails are not queued."""
    draft = await mailroom.office.act(circular, "/correction", expect=201)
    return await mailroom.office.act(draft, "/issue")


@in_both_queues
async def test_a_text_whose_withdrawal_awaits_approval_waits_too(mailroom, address):
    await request_withdrawal(mailroom, await queue_secret(mailroom))
    await mailroom.queue_circular(body={"zh": "另一份"})

    await mailroom.send()
    await mailroom.wait(A_WHILE)

    assert ["另一份" in text for text in texts_to(mailroom, address)] == [True]
    assert await mailroom.unsent() == 1


@in_both_queues
async def test_a_withdrawn_text_leaves_without_its_deadline(mailroom, address):
    await approve(mailroom, await request_withdrawal(mailroom, await queue_secret(mailroom)))

    await mailroom.send()

    (text,) = texts_to(mailroom, address)
    assert "已撤回" in text
    assert "确认收悉" not in text


@in_both_queues
async def test_a_text_leaves_once_the_request_to_withdraw_it_is_cancelled(mailroom, address):
    request = await request_withdrawal(mailroom, await queue_secret(mailroom))
    await mailroom.send()
    assert texts_to(mailroom, address) == []

    await mailroom.office.secretary.post(f"{path_of(request)}/retraction")
    await mailroom.wait(A_WHILE)

    (text,) = texts_to(mailroom, address)
    assert SECRET in text
    assert "确认收悉" in text


async def test_an_original_waits_for_the_withdrawal_of_a_correction_with_the_same_text(
    mailroom, address
):
    correction = await correct(mailroom, await queue_secret(mailroom))
    await request_withdrawal(mailroom, correction)

    await mailroom.send()

    assert texts_to(mailroom, address) == []


@pytest.mark.parametrize("keep", [True, False])
async def test_a_correction_waits_only_if_the_withdrawal_covers_it(mailroom, address, keep):
    original = await queue_secret(mailroom)
    await mailroom.send()
    await correct(mailroom, original)
    await mailroom.queue_emails()
    request = {"reasons": "发错了单位。", "keep_correction": keep}
    await mailroom.office.act(original, "/blocking", request, expect=202)

    await mailroom.send()

    assert len(texts_to(mailroom, address)) == (2 if keep else 1)


async def test_the_same_text_in_a_new_circular_does_not_wait(mailroom, address):
    await request_withdrawal(mailroom, await queue_secret(mailroom))
    await queue_secret(mailroom)

    await mailroom.send()

    assert len(texts_to(mailroom, address)) == 1


async def test_a_corrected_circular_leaves_without_its_deadline(mailroom, address):
    await correct(mailroom, await queue_secret(mailroom))

    await mailroom.send()

    assert ["确认收悉" in text for text in texts_to(mailroom, address)] == [False]


@pytest.mark.slow
@in_both_queues
async def test_a_text_that_was_refused_as_spam_is_not_retried_while_its_withdrawal_waits(mailroom):
    addresses = await mailroom.add_members(8)
    await mailroom.send_circular()
    mailroom.box.spam_words.add("抽奖")
    circular = await mailroom.queue_circular(title={"zh": "抽奖"})
    await mailroom.send()
    sign_in = mailroom.office.app.as_("sign-in", Role.OPERATOR)
    await sign_in.request("POST", "/v1/mailbox/reports", {}, expect=204)
    await mailroom.send()

    await request_withdrawal(mailroom, circular)
    mailroom.box.spam_words.clear()
    async with asyncio.timeout(60):  # the loop must not spin on the retry
        await mailroom.wait(timedelta(hours=1, minutes=1))

    assert mailroom.copies(addresses) == {1}


@in_both_queues
async def test_a_reminder_is_not_sent_to_a_member_that_has_replied_meanwhile(mailroom):
    office = mailroom.office
    replies, silent = await mailroom.add_members(2)
    form = await ReplyForm.of(office, await mailroom.queue_circular(reply_slip="姓名"))
    await mailroom.send()
    await office.act(form.circular, "/reminder")
    body = await office.scalar(
        "SELECT body FROM outgoing_events WHERE type = :type", type=AcknowledgementDue.type
    )
    await mailroom.queue_notice(AcknowledgementDue.model_validate(json.loads(body)["data"]))

    await form.enter(mailroom.units[replies], {"姓名": "王敏"})
    await mailroom.send()

    assert (len(mailroom.box.to(replies)), len(mailroom.box.to(silent))) == (1, 2)
    assert await mailroom.unsent() == 0

"""The delivery record says which members e-mail has not reached, and why. They get the circular by post."""

from datetime import timedelta

import pytest
import pytest_asyncio

from services.notifications.endpoints.store import save_contacts
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.notifications.bounces import MAILBOX_NOT_FOUND, report_bounce
from tests.support.notifications.mailroom import Mailroom

UNKNOWN = "550 5.1.1 User unknown"


@pytest_asyncio.fixture(loop_scope="session")
async def address(mailroom: Mailroom) -> str:
    """The contact address of one of two members."""
    first, _other = await mailroom.add_members(2)
    return first


async def send(mailroom: Mailroom) -> ReplyForm:
    circular = await mailroom.queue_circular()
    await mailroom.send()
    return await ReplyForm.of(mailroom.office, circular)


async def postal_list(sent: ReplyForm) -> dict[str, str]:
    """Return why each member needs a letter."""
    listed = await sent.office.secretary.list_all(f"{sent.path}/receipts?by_post=true")
    return {member["member_id"]: member["email_failure"] for member in listed}


@pytest.mark.parametrize("answer", [UNKNOWN, MAILBOX_NOT_FOUND])
async def test_a_member_whose_address_is_refused_as_unknown_needs_a_letter(
    mailroom, address, answer
):
    mailroom.box.refusals[address] = answer

    sent = await send(mailroom)

    assert await postal_list(sent) == {mailroom.units[address]: "bounced"}


async def test_a_member_whose_address_bounced_earlier_needs_a_letter(mailroom, address):
    mailroom.box.refusals[address] = UNKNOWN
    await send(mailroom)

    later = await send(mailroom)

    assert await postal_list(later) == {mailroom.units[address]: "bounced"}


async def test_a_circular_that_arrived_before_the_address_died_needs_no_letter(mailroom, address):
    earlier = await send(mailroom)
    mailroom.box.refusals[address] = UNKNOWN

    await send(mailroom)

    assert await postal_list(earlier) == {}


async def test_an_accepted_email_that_comes_back_does_not_count_as_delivered(mailroom, address):
    sent = await send(mailroom)

    await report_bounce(mailroom.office, address)

    (receipt,) = await sent.office.secretary.list_all(
        f"/v1/notices/receipts?unit={mailroom.units[address]}"
    )
    assert (receipt["email_at"], receipt["email_failure"]) == (None, "bounced")


async def test_a_full_mailbox_that_is_still_retried_needs_no_letter(mailroom, address):
    mailroom.box.refusals[address] = "452 4.2.2 Mailbox full"

    assert await postal_list(await send(mailroom)) == {}


async def test_a_new_address_does_not_make_up_for_a_circular_that_was_not_emailed(
    mailroom, address
):
    mailroom.box.refusals[address] = UNKNOWN
    await send(mailroom)
    missed = await send(mailroom)
    await mailroom.wait(timedelta(hours=1))

    async with mailroom.office.database.begin() as tx:
        await save_contacts(tx, {mailroom.units[address]: "new@unit.example"})

    assert await postal_list(missed) == {mailroom.units[address]: "no_address"}
    assert await postal_list(await send(mailroom)) == {}


async def test_a_member_without_an_address_needs_a_letter_until_it_leaves(mailroom, address):
    stays, leaves = [await mailroom.office.add_member() for _ in range(2)]
    sent = await send(mailroom)

    await mailroom.office.end_membership(leaves)

    assert await postal_list(sent) == {stays: "no_address"}


async def test_the_preview_counts_the_recipients_that_will_need_a_letter(mailroom, address):
    await mailroom.office.add_member()
    mailroom.box.refusals[address] = UNKNOWN
    await send(mailroom)

    draft = await mailroom.office.draft()

    preview = await mailroom.office.secretary.get(f"/v1/circulars/{draft['id']}/preview")
    assert (preview["reach"], preview["by_post"]) == (3, 2)

"""An internal error in one delivery, or while a message is expanded, does not stop deliveries that already exist."""

from sqlalchemy import text

from services.notifications.delivery.store.messages import expand_messages
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import CIRCULAR, Owners, webhook_body
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_delivery import delivering, members_with_endpoints
from tests.support.notifications.webhook_receiver import echo_challenge, running_receiver

BREAK_CHECK = "UPDATE webhook_messages SET data = '{}'"
BREAK_NOTICE = """
UPDATE notices SET audience = 'nobody'
WHERE id = (SELECT notice_id FROM webhook_messages WHERE NOT is_expanded)
"""


async def test_an_internal_error_uses_up_one_of_the_three_attempts_of_a_check(
    office: NotificationsOffice,
) -> None:
    """The stored ownership check has lost its challenge, so processing the response fails."""
    unit = await office.add_member()
    async with running_receiver(echo_challenge) as receiver:
        owners = Owners(office, receiver)
        endpoint = await owners.register(unit)
        async with office.database.begin() as tx:
            await tx.run(text(BREAK_CHECK))

        async with delivering(office):
            await owners.idle()
            (entry,) = await owners.log(unit, endpoint)
            assert (entry["status"], entry["tried"], entry["last_outcome"]) == (
                "pending",
                1,
                "fault",
            )

            for _ in range(2):
                await owners.make_due()
            (entry,) = await owners.log(unit, endpoint)
            assert (entry["status"], entry["tried"]) == ("failed", 3)
            assert len(owners.checks()) == 3


async def test_a_message_that_cannot_be_expanded_does_not_stop_existing_deliveries(
    office: NotificationsOffice,
) -> None:
    """The first circular has its delivery. The second has an invalid audience, so creating its deliveries fails."""
    async with running_receiver() as receiver:
        await members_with_endpoints(office, 1, receiver)
        await office.issue()
        async with office.database.begin() as tx:
            await expand_messages(tx)

        await office.issue()
        async with office.database.begin() as tx:
            await tx.run(text(BREAK_NOTICE))

        async def has_arrived() -> bool:
            return bool(receiver.received)

        async with delivering(office):
            await eventually(has_arrived, within=5)
    assert [webhook_body(request)["type"] for request in receiver.received] == [CIRCULAR]

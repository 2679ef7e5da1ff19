"""The event feed of a unit whose membership has ended."""

from datetime import timedelta

import pytest_asyncio

from services.notifications.delivery.usecases.member_webhooks import create_member_webhooks
from shared.contracts.membership import MandateKind
from shared.kernel.actor import Scope, Subject
from tests.support.notifications.endpoint_owners import CIRCULAR
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import ISSUER

ENDED = "membership.member.ended.v1"
LONG_AFTER_THE_INBOX_CLOSES = timedelta(days=3650)
"""The rule ``inbox.after_exit_term`` lets a former member read its inbox for two years."""


async def connect_system(office: NotificationsOffice, *units: str):
    for unit in units:
        office.register.appoint(
            unit, Subject(ISSUER, "system"), Scope.CIRCULARS, kind=MandateKind.MACHINE
        )
    await office.receive_changes()
    return office.app.as_("system")


async def publish_last_change(office: NotificationsOffice) -> None:
    async with office.database.begin() as tx:
        await create_member_webhooks(tx, office.register.changes[-1:])
    await office.receive_changes()


async def polled_types(system) -> list[str]:
    return [event["body"]["type"] for event in (await system.get("/v1/events"))["items"]]


@pytest_asyncio.fixture(loop_scope="session")
async def former_member(office: NotificationsOffice):
    """A unit and its system. One circular was issued before the unit left, and one afterwards."""
    unit = await office.add_member()
    await office.add_member()  # the later circulars need an addressee
    system = await connect_system(office, unit)
    await office.issue()

    office.register.end(unit)
    await publish_last_change(office)
    await office.issue()
    return unit, system


async def test_a_former_members_system_polls_no_event_after_the_exit_even_after_readmission(
    office: NotificationsOffice, former_member
) -> None:
    unit, system = former_member
    assert await polled_types(system) == [CIRCULAR, ENDED]

    office.register.accede(unit)  # the system has no mandate in the new membership
    await publish_last_change(office)
    await office.issue()

    assert await polled_types(system) == [CIRCULAR, ENDED]


async def test_a_former_members_event_feed_closes_with_its_inbox(
    office: NotificationsOffice, former_member
) -> None:
    unit, system = former_member
    office.register.accede(unit)  # a new membership does not extend the system's access
    await publish_last_change(office)

    await office.set_clock(office.register.now + LONG_AFTER_THE_INBOX_CLOSES)

    for path in ("/v1/inbox", "/v1/events"):
        await system.request("GET", path, expect=404)


async def test_a_system_of_a_member_and_a_former_member_need_not_name_the_member(
    office: NotificationsOffice,
) -> None:
    leaves = await office.add_member()
    stays = await office.add_member()
    system = await connect_system(office, leaves, stays)

    office.register.end(leaves)
    await publish_last_change(office)
    await office.issue()

    assert await polled_types(system) == [CIRCULAR]
    assert await polled_types(office.app.as_("system", member=leaves)) == [ENDED]

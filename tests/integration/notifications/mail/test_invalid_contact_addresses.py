"""The registrars are notified once of each contact address that does not exist."""

from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import Interval, bindparam, text

from services.notifications.delivery.usecases.endpoints import enable_address
from services.notifications.mail.domain.missing_contact import MAX_BOUNCE_DELAY
from services.notifications.mail.usecases.missing_contacts import tell_of_missing_contacts
from shared.contracts.notifications import ContactUnreachable
from shared.kernel.time_limits import civil_day
from tests.support.notifications.bounces import MAILBOX_NOT_FOUND, mail_refused, report_bounce
from tests.support.notifications.contact_emails import (
    DISABLE_ENDPOINTS,
    delivering_mail,
    set_contact_address,
)
from tests.support.notifications.endpoint_owners import Owners
from tests.support.notifications.mailbox import Mailbox
from tests.support.notifications.office import NotificationsOffice
from tests.support.postgres import ZONE

DEAD, ALIVE = "dead@provider.example", "alive@provider.example"
EVENTS_OF_TYPE = "SELECT json_agg(CAST(body AS json) -> 'data' ORDER BY position) FROM outgoing_events WHERE type = :type"
TIME_PASSES = (
    "UPDATE missing_contacts SET since = since - :span, latest_at = latest_at - :span, told_at = told_at - :span",
    "UPDATE webhook_attempts SET started_at = started_at - :span",
)
DAY = timedelta(days=1)


async def unreachable_events(office: NotificationsOffice) -> list[dict[str, Any]]:
    """Run the timer twice, and return the data of all ``ContactUnreachable`` events."""
    for _ in range(2):
        async with office.database.begin() as tx:
            await tell_of_missing_contacts(tx)
    found = await office.scalar(EVENTS_OF_TYPE, type=ContactUnreachable.type)
    return list(found or [])


async def simulate_elapsed_time(office: NotificationsOffice, span: timedelta) -> None:
    """Move the timestamps of delivery attempts and failures into the past, because machine time cannot be advanced."""
    async with office.database.begin() as tx:
        for statement in TIME_PASSES:
            await tx.run(text(statement).bindparams(bindparam("span", type_=Interval)), span=span)


async def issue_next_day(owners: Owners, comes_back: str | None = None) -> None:
    """Skip a day, issue a circular, and skip the period in which e-mail can bounce.

    If ``comes_back`` is given, the e-mail to that address bounces.
    """
    await simulate_elapsed_time(owners.office, DAY)
    await owners.office.issue()
    await owners.idle()
    if comes_back is not None:
        await report_bounce(owners.office, comes_back)
    await simulate_elapsed_time(owners.office, MAX_BOUNCE_DELAY)


async def system_day(office: NotificationsOffice) -> str:
    """Return today's date by the system clock, with which rejected e-mails are recorded."""
    return str(civil_day(await office.scalar("SELECT clock_timestamp()"), ZONE))


@pytest.mark.slow
async def test_registrars_are_notified_immediately_on_smtp_status_5_1_1(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        box.refusals[DEAD] = "550 5.1.1 No such mailbox"
        first_day = await system_day(office)
        unit = await set_contact_address(owners, DEAD)

        await office.issue()
        await owners.idle()

        (event,) = await unreachable_events(office)
        assert event["since"] in (first_day, await system_day(office))  # midnight may have passed
        assert (event["member_id"], event["email"]) == (unit, DEAD)
        assert event["legal_name_zh"] == f"示例{unit[-4:]}公司"


@pytest.mark.slow
async def test_a_reenabled_address_that_still_does_not_exist_is_reported_again(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        box.refusals[DEAD] = "550 5.1.1 No such mailbox"
        unit = await set_contact_address(owners, DEAD)
        await office.issue()
        await owners.idle()
        assert len(await unreachable_events(office)) == 1

        (address,) = (await owners.of(unit).get("/v1/webhook-endpoints"))["items"]
        async with office.database.begin() as tx:
            await enable_address(tx, address["id"])
        await office.issue()
        await owners.idle()

        assert len(await unreachable_events(office)) == 2


async def assert_the_first_day_shows_only_in_the_operators_gauge(owners: Owners) -> None:
    office = owners.office
    await issue_next_day(owners)

    assert await unreachable_events(office) == []
    assert await mail_refused(office) == 1


async def assert_the_second_day_passes_the_address_to_the_registrars(owners: Owners) -> None:
    office = owners.office
    await issue_next_day(owners)

    assert [event["email"] for event in await unreachable_events(office)] == [DEAD]
    assert await mail_refused(office) == 0


async def assert_the_address_stays_active_and_is_reported_once(owners: Owners, unit: str) -> None:
    (address,) = (await owners.of(unit).get("/v1/webhook-endpoints"))["items"]
    assert address["status"] == "active"

    for _ in range(2):
        await issue_next_day(owners)
    assert len(await unreachable_events(owners.office)) == 1


async def assert_a_delivered_email_restarts_the_two_days(owners: Owners, box: Mailbox) -> None:
    office = owners.office
    box.refusals.clear()
    await owners.make_due()
    assert len(box.to(DEAD)) == 4, "one circular for each day so far"

    box.refusals[DEAD] = MAILBOX_NOT_FOUND
    await issue_next_day(owners)
    assert len(await unreachable_events(office)) == 1
    await issue_next_day(owners)
    assert len(await unreachable_events(office)) == 2


@pytest.mark.slow
async def test_registrars_are_notified_if_an_address_is_not_found_on_two_days(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        box.refusals[DEAD] = MAILBOX_NOT_FOUND
        unit, _ = await set_contact_address(owners, DEAD), await set_contact_address(owners, ALIVE)

        await assert_the_first_day_shows_only_in_the_operators_gauge(owners)
        await assert_the_second_day_passes_the_address_to_the_registrars(owners)
        await assert_the_address_stays_active_and_is_reported_once(owners, unit)
        await assert_a_delivered_email_restarts_the_two_days(owners, box)


@pytest.mark.slow
async def test_a_provider_rejecting_all_recipients_alerts_the_operator_not_registrars(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        for address in (DEAD, ALIVE):
            await set_contact_address(owners, address)
            box.refusals[address] = MAILBOX_NOT_FOUND
        for _ in range(2):
            await issue_next_day(owners)
        assert await unreachable_events(office) == []
        assert await mail_refused(office) == 2


@pytest.mark.slow
async def test_registrars_are_notified_if_an_address_bounces_on_two_days(
    office: NotificationsOffice,
) -> None:
    """The association's mail server first accepts every e-mail. Two members share the address."""
    async with delivering_mail(office) as (owners, box):
        units = {await set_contact_address(owners, DEAD) for _ in range(2)}
        for day in range(4):
            await issue_next_day(owners, comes_back=DEAD)
            assert {event["member_id"] for event in await unreachable_events(office)} == (
                units if day else set()
            )
        assert (len(await unreachable_events(office)), len(box.to(DEAD))) == (2, 8)


@pytest.mark.slow
async def test_an_invalid_replacement_address_is_reported_separately(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        box.refusals = dict.fromkeys((DEAD, "new@unit.example"), "550 5.1.1 No such mailbox")
        unit = await set_contact_address(owners, DEAD)
        for address in (DEAD, "new@unit.example"):
            await set_contact_address(owners, address, unit)
            await office.issue()
            await owners.idle()
            assert (await unreachable_events(office))[-1]["email"] == address
        assert len(await unreachable_events(office)) == 2


async def test_registrars_are_notified_of_a_disabled_address_without_a_rejection_record(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, _):
        await set_contact_address(owners, DEAD)
        await office.scalar(DISABLE_ENDPOINTS)

        assert [event["email"] for event in await unreachable_events(office)] == [DEAD]

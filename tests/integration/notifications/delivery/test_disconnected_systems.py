"""The check for webhooks that a disconnected system has left running."""

from datetime import timedelta
from typing import Any

import pytest

from services.notifications.delivery.usecases.disconnected_systems import schedule_webhook_check
from services.notifications.mail.store.mandates import record_machine_mandates
from services.notifications.notices.errors import RosterBehind
from shared.contracts.membership import MandateKind
from shared.contracts.membership_systems import SystemDisconnected
from shared.contracts.notifications_systems import WebhooksLeft
from shared.kernel.actor import Scope, Subject
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import ISSUER


async def connect(office: NotificationsOffice, unit: str) -> str:
    vendor = Subject(ISSUER, "vendor")
    mandate = office.register.appoint(unit, vendor, Scope.CIRCULARS, kind=MandateKind.MACHINE)
    await office.sync_roster()
    async with office.database.begin() as tx:
        await record_machine_mandates(tx, [mandate])
    return mandate


async def handle_disconnection(office: NotificationsOffice, unit: str, mandate: str) -> None:
    event = SystemDisconnected(representative_id=mandate, member_id=unit, name="OA")
    async with office.database.begin() as tx:
        await schedule_webhook_check(tx, event)


async def test_the_check_waits_until_the_roster_has_the_removal(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    mandate = await connect(office, unit)
    with pytest.raises(RosterBehind):
        await handle_disconnection(office, unit, mandate)


async def published_warnings(office: NotificationsOffice) -> list[dict[str, Any]]:
    query = "SELECT json_agg(CAST(body AS json) -> 'data') FROM outgoing_events WHERE type = :type"
    return list(await office.scalar(query, type=WebhooksLeft.type))


async def disconnect_a_system_that_has_a_webhook(
    office: NotificationsOffice, unit: str
) -> dict[str, Any]:
    """Return the webhook, which keeps running."""
    mandate = await connect(office, unit)
    vendor = office.app.as_("vendor", member=unit)
    body = {"target_url": "https://vendor.example/in"}
    webhook = await vendor.post("/v1/webhook-endpoints", body, expect=201)

    office.register.remove(unit, mandate)
    await office.sync_roster()
    await handle_disconnection(office, unit, mandate)
    return dict(webhook)


async def test_a_member_is_warned_once_unless_it_stops_the_webhook_or_reconnects_the_system(
    office: NotificationsOffice,
) -> None:
    forgetful, careful, reconnecting = units = [await office.add_member() for _ in range(3)]
    webhooks = {unit: await disconnect_a_system_that_has_a_webhook(office, unit) for unit in units}

    await office.as_member(careful).act(webhooks[careful], "disabling")
    await connect(office, reconnecting)
    await office.set_clock_offset(timedelta(minutes=1))  # the checks are due by then

    assert await office.run_timer("report_remaining_webhooks") == 3, "all three systems are checked"
    assert await office.run_timer("report_remaining_webhooks") == 0, "no system is checked twice"
    (report,) = await published_warnings(office)
    assert report["member_id"] == forgetful
    assert [webhook["endpoint_id"] for webhook in report["webhooks"]] == [webhooks[forgetful]["id"]]

"""Webhook delivery when a membership ends."""

from datetime import timedelta

import pytest

from shared.contracts.cases import MatterUpdated
from tests.support.notifications.contact_emails import set_contact_address
from tests.support.notifications.endpoint_owners import CIRCULAR, answering, owners_of, path_of
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import Reply, echo_challenge
from tests.support.suite import status_and_code

pytestmark = pytest.mark.slow

ENDED = "membership.member.ended.v1"


async def test_the_end_of_a_membership_is_the_last_webhook_even_after_readmission(
    office: NotificationsOffice,
) -> None:
    unit, stays = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "leaves")
        await owners.endpoint(stays, "stays")
        await office.issue()

        office.register.end(unit)
        await owners.publish_register_changes()
        await office.issue()
        await owners.idle()
        assert owners.received_types("leaves") == [CIRCULAR, ENDED]
        assert owners.received_types("stays") == [CIRCULAR, CIRCULAR]

        await office.add_member(former=unit)
        await office.issue()
        await owners.idle()
        assert owners.received_types("leaves") == [CIRCULAR, ENDED]


async def test_an_exit_retires_no_endpoint_of_another_member_in_the_same_batch(
    office: NotificationsOffice,
) -> None:
    leaves, stays = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(stays)
        office.register.change_particulars(stays)
        office.register.end(leaves)
        await owners.publish_register_changes()

        await office.issue()
        await owners.idle()

        assert CIRCULAR in owners.received_types()


async def test_a_former_member_can_read_its_inbox_but_not_its_endpoints(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        await office.issue()

        office.register.end(unit)
        await owners.publish_register_changes()

        api = owners.of(unit)
        assert len(await office.inbox(unit)) == 1
        for path in ("/v1/webhook-endpoints", path_of(endpoint)):
            assert status_and_code(await api.request("GET", path)) == (404, "not_found")


async def test_a_readmitted_member_can_delete_its_retired_endpoint_but_not_enable_it(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        office.register.end(unit)
        await owners.publish_register_changes()

        await office.add_member(former=unit)

        api = owners.of(unit)
        retired = await owners.get_endpoint(unit, endpoint)
        assert (retired["status"], retired["allowed_actions"]) == ("retired", [])
        refused = await api.request("POST", f"{path_of(endpoint)}/enabling")
        assert status_and_code(refused) == (409, "not_allowed_now")
        await api.request("DELETE", path_of(endpoint), expect=204)


async def test_endpoints_stay_retired_if_exit_and_readmission_arrive_in_one_batch(
    office: NotificationsOffice,
) -> None:
    """This happens after an outage of notifications."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit)
        office.register.change_particulars(unit)
        office.register.end(unit)
        office.register.accede(unit)
        office.register.change_particulars(unit)
        await owners.publish_register_changes()
        await owners.idle()
        assert owners.received_types() == ["membership.member.particulars_changed.v1", ENDED]


async def test_reinstatement_reactivates_only_the_endpoints_of_the_latest_membership(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "earlier")
        office.register.end(unit)
        await owners.publish_register_changes()
        await office.add_member(former=unit)
        await owners.endpoint(unit, "present")
        office.register.end(unit)

        office.register.reinstate(unit)
        await owners.publish_register_changes()
        await office.issue()
        await owners.idle()

        assert owners.received_types("present") == [ENDED, "membership.member.acceded.v1", CIRCULAR]
        assert owners.received_types("earlier") == [ENDED]


async def test_reinstatement_skips_the_endpoints_of_an_annulled_entry(
    office: NotificationsOffice,
) -> None:
    """A unit leaves, and is entered again by mistake. That entry is annulled, and the real membership reinstated."""
    unit = await office.add_member()
    register = office.register
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "real")
        # The exit must be later than the endpoint's creation, which shows the membership that it belongs to.
        register.now = await office.scalar("SELECT procedure_now()")
        register.end(unit)
        real_period = register.changes[-1].period_id
        await owners.publish_register_changes()

        await office.add_member(former=unit)
        await owners.endpoint(unit, "mistaken")
        register.end(unit, entered_by_mistake=True)
        await owners.publish_register_changes()
        register.reinstate(unit, period_id=real_period)
        await owners.publish_register_changes()

        await office.issue()
        await owners.idle()
        assert CIRCULAR in owners.received_types("real")
        assert owners.received_types("mistaken") == [ENDED]


async def test_deliveries_pending_at_the_exit_are_still_made(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()
        office.register.end(unit)
        await owners.publish_register_changes()
        await owners.idle()
        owners.receiver.behave = echo_challenge
        await owners.make_due()
        delivered = "SELECT count(*) FROM webhook_deliveries WHERE status = 'delivered'"
        assert await office.scalar(delivered) == 3


async def test_an_unverified_url_gets_no_webhooks_after_the_exit(
    office: NotificationsOffice,
) -> None:
    """The pending delivery was meant for the former URL, and the new one has not confirmed its ownership check."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "old")
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()
        owners.receiver.behave = lambda _: Reply(500)
        change = {"target_url": owners.receiver.url("somebody")}
        await owners.of(unit).request("PATCH", path_of(endpoint), change, expect=200)
        await owners.idle()

        office.register.end(unit)
        await owners.publish_register_changes()
        await owners.make_due()

        assert owners.received_types("somebody") == []


async def test_a_disabled_endpoint_gets_no_webhooks_after_the_exit(
    office: NotificationsOffice,
) -> None:
    """The endpoint gets neither the pending retry nor the webhook about the exit."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        owners.receiver.behave = answering(503)
        await office.issue()
        await owners.idle()
        owners.receiver.behave = answering(410)
        await office.issue()
        await owners.until(unit, endpoint, status="disabled")
        owners.receiver.behave = echo_challenge

        office.register.end(unit)
        await owners.publish_register_changes()
        await owners.make_due()

        # These are the requests that got the 503 and the 410, before the exit.
        assert owners.received_types() == [CIRCULAR, CIRCULAR]


@pytest.mark.parametrize("status", [410, 500])
async def test_an_exit_retires_disabled_and_failing_endpoints(
    office: NotificationsOffice, status: int
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        owners.receiver.behave = answering(status)
        await office.issue()
        await owners.until(unit, made, status="disabled" if status == 410 else "active")
        office.register.end(unit)
        await owners.publish_register_changes()
        known = await office.scalar("SELECT watermark FROM roster_state")
        assert known == office.register.version
        assert await office.scalar("SELECT status FROM webhook_endpoints") == "retired"


async def test_after_an_expulsion_only_case_entries_from_before_it_are_sent(office):
    """Events of two services arrive in either order, so the expulsion can overtake the decision that caused it."""
    unit = await office.add_member()
    decision = example_event(MatterUpdated, recipients=[{"member_id": unit}])
    later_entry = example_event(MatterUpdated, recipients=[{"member_id": unit}])

    async with owners_of(office) as owners:
        await owners.endpoint(unit)
        office.register.end(unit)
        await owners.publish_register_changes()
        await owners.announce(decision)
        await owners.idle()
        assert owners.received_types() == [ENDED, MatterUpdated.type], "the decision is sent"

        # Announced events carry the register's time, which has stood still at the expulsion.
        office.register.now = await office.scalar("SELECT procedure_now()")
        await owners.announce(later_entry)
        await owners.idle()

    assert owners.received_types() == [ENDED, MatterUpdated.type]


async def test_an_endpoint_that_stays_retired_is_not_told_of_a_reinstatement_in_the_same_batch(
    office: NotificationsOffice,
) -> None:
    """The endpoint predates the day on which the reinstated membership begins, so only the contact is reactivated."""
    async with owners_of(office) as owners:
        unit = await set_contact_address(owners, "office@unit.example")
        await owners.endpoint(unit)
        office.register.end(unit)
        office.register.now += timedelta(days=2)
        office.register.reinstate(unit)

        await owners.publish_register_changes()
        await owners.idle()

        assert owners.received_types() == [ENDED]


async def test_a_second_reinstatement_reactivates_an_endpoint_added_after_the_first(
    office: NotificationsOffice,
) -> None:
    """The second exit and its reversal arrive in one batch, so the roster knows only the first exit."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        office.register.end(unit)
        office.register.reinstate(unit)
        await owners.publish_register_changes()
        endpoint = await owners.endpoint(unit)

        office.register.end(unit)
        office.register.reinstate(unit)
        await owners.publish_register_changes()

        assert (await owners.get_endpoint(unit, endpoint))["status"] == "active"

"""Webhooks for notices about amendments and bulletins."""

from typing import Any

from shared.contracts import amendments
from shared.contracts.membership import BulletinPublished
from shared.kernel.ids import new_id
from tests.support.messaging.events import a_numbered_event
from tests.support.notifications.endpoint_owners import owners_of, webhook_body
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import Received

PROMULGATED = "amendments.convention.promulgated.v1"
BULLETIN = "membership.bulletin.published.v1"


def a_bulletin(office: NotificationsOffice) -> BulletinPublished:
    version = {"register_version": office.register.version}
    return a_numbered_event(new_id("bul"), 3).model_copy(update=version)


async def test_a_notice_to_all_members_is_sent_once_to_each_endpoint_whose_filter_matches(
    office: NotificationsOffice,
) -> None:
    unit, other = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "everything")
        await owners.endpoint(other, "convention", "amendments.convention.*")
        await owners.endpoint(other, "bulletins", "membership.bulletin.*")
        await owners.endpoint(other, "circulars", "notifications.circular.*")

        await owners.announce(example_event(amendments.ConventionPromulgated), a_bulletin(office))
        await owners.idle()

    assert sorted(owners.received_types("everything")) == [PROMULGATED, BULLETIN]
    assert owners.received_types("convention") == [PROMULGATED]
    assert owners.received_types("bulletins") == [BULLETIN]
    assert owners.received_types("circulars") == []


def reference_to(
    office: NotificationsOffice, notice: dict[str, Any], **fields: str
) -> dict[str, Any]:
    """The expected ``data`` of the webhook for a notice that has no deadline."""
    return {
        "notice_id": notice["id"],
        "number": notice["number"],
        "register_version": office.register.version,
        "acknowledge_by": None,
        "last_day": None,
        "url": f"http://suite.test/v1/inbox/{notice['id']}",
        **fields,
    }


async def test_every_members_webhook_contains_only_a_reference_to_the_notice(
    office: NotificationsOffice,
) -> None:
    unit, other = await office.add_member(), await office.add_member()
    promulgated, edition = example_event(amendments.ConventionPromulgated), a_bulletin(office)
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "one")
        await owners.endpoint(other, "two")

        for event in (promulgated, edition):
            await owners.announce(event)
            await owners.idle()

    bulletin, promulgation = await office.inbox(unit)
    number = f"P-{office.register.today.year}-001"
    for path in ("one", "two"):
        assert [webhook_body(request)["data"] for request in owners.requests(path)] == [
            reference_to(
                office,
                promulgation,
                about_id=promulgated.convention_id,
                category="convention",
                number=number,
            ),
            reference_to(office, bulletin, about_id=edition.bulletin_id, category="register"),
        ]


def assert_has_no_serial_number(request: Received) -> None:
    """The members that do not get the notice would see a gap in the numbers."""
    assert webhook_body(request)["data"]["number"] is None


def assert_does_not_reveal_which_unit_the_event_names(request: Received, unit: str) -> None:
    assert unit not in str(webhook_body(request)["data"])


async def test_events_about_one_unit_stay_private_to_that_unit(office: NotificationsOffice) -> None:
    unit, other = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "one")
        await owners.endpoint(other, "two")

        await owners.announce(
            example_event(amendments.ProposalReminderDue, unit),
            example_event(amendments.ProposalVotesCast, unit),
        )
        await owners.idle()

        assert sorted(owners.received_types("one")) == [
            "amendments.proposal.reminder_due.v1",
            "amendments.proposal.votes_cast.v1",
        ]
        assert owners.received_types("two") == []
        for request in owners.requests("one"):
            assert_has_no_serial_number(request)
            assert_does_not_reveal_which_unit_the_event_names(request, unit)

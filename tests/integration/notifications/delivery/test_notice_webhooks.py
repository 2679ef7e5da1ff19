"""Webhooks for notices about amendments and bulletins."""

from typing import Any

from shared.contracts import amendments
from shared.contracts.membership import BulletinPublished
from shared.kernel.ids import new_id
from tests.support.messaging.events import a_numbered_event
from tests.support.notifications.endpoint_owners import Owners, owners_of, webhook_body
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice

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


async def deliver_two_events_about(office: NotificationsOffice, unit: str) -> Owners:
    """The unit receives webhooks at the path ``own``, and another member at ``other``."""
    other = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "own")
        await owners.endpoint(other, "other")

        await owners.announce(
            example_event(amendments.ProposalReminderDue, unit),
            example_event(amendments.ProposalVotesCast, unit),
        )
        await owners.idle()
    return owners


async def test_events_about_one_unit_are_sent_only_to_that_unit(
    office: NotificationsOffice,
) -> None:
    owners = await deliver_two_events_about(office, await office.add_member())

    assert sorted(owners.received_types("own")) == [
        "amendments.proposal.reminder_due.v1",
        "amendments.proposal.votes_cast.v1",
    ]
    assert owners.received_types("other") == []


async def test_a_notice_to_one_unit_has_no_serial_number(office: NotificationsOffice) -> None:
    """The members that do not get the notice would see a gap in the numbers."""
    owners = await deliver_two_events_about(office, await office.add_member())

    numbers = [webhook_body(request)["data"]["number"] for request in owners.requests("own")]
    assert numbers == [None, None]


async def test_a_webhooks_data_does_not_name_the_unit_that_the_event_is_about(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()

    owners = await deliver_two_events_about(office, unit)

    reminder, votes = owners.requests("own")
    for request in (reminder, votes):
        assert unit not in str(webhook_body(request)["data"])

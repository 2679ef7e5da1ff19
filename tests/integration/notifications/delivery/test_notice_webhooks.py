"""Webhooks for notices about amendments and bulletins."""

from shared.contracts import amendments
from shared.kernel.ids import new_id
from tests.support.messaging.events import a_numbered_event
from tests.support.notifications.endpoint_owners import owners_of, webhook_body
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import Received


async def test_a_promulgation_reaches_every_members_endpoint(office: NotificationsOffice) -> None:
    unit, other = await office.add_member(), await office.add_member()
    promulgated = example_event(amendments.ConventionPromulgated)
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "one")
        await owners.endpoint(other, "two", "amendments.convention.*")

        await owners.announce(promulgated)
        await owners.idle()

        (notice,) = await office.inbox(unit)
        for path in ("one", "two"):
            (request,) = owners.requests(path)
            assert webhook_body(request)["type"] == "amendments.convention.promulgated.v1"
            assert webhook_body(request)["data"] == {
                "notice_id": notice["id"],
                "about_id": promulgated.convention_id,
                "number": f"P-{office.register.today.year}-001",
                "category": "convention",
                "register_version": office.register.version,
                "acknowledge_by": None,
                "last_day": None,
                "url": f"http://suite.test/v1/inbox/{notice['id']}",
            }


async def test_a_bulletin_is_sent_once_to_each_endpoint_whose_filter_matches(
    office: NotificationsOffice,
) -> None:
    unit, other = await office.add_member(), await office.add_member()
    edition = a_numbered_event(new_id("bul"), 3).model_copy(
        update={"register_version": office.register.version}
    )
    async with owners_of(office) as owners:
        await owners.endpoint(unit, "one")
        await owners.endpoint(other, "two", "membership.bulletin.*")
        await owners.endpoint(other, "circulars", "notifications.circular.*")

        await owners.announce(edition)
        await owners.idle()

        (notice,) = await office.inbox(unit)
        for path in ("one", "two"):
            (request,) = owners.requests(path)
            assert webhook_body(request)["type"] == "membership.bulletin.published.v1"
            assert webhook_body(request)["data"] == {
                "notice_id": notice["id"],
                "about_id": edition.bulletin_id,
                "number": notice["number"],
                "category": "register",
                "register_version": edition.register_version,
                "acknowledge_by": None,
                "last_day": None,
                "url": f"http://suite.test/v1/inbox/{notice['id']}",
            }
        assert owners.received_types("circulars") == []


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

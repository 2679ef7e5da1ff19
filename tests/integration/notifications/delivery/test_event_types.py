"""The published list of event types matches the webhooks that are sent."""

from datetime import date
from typing import Any

import pytest
from jsonschema import Draft202012Validator  # type: ignore[import-untyped]

from services.notifications.notices.wording import SUBSCRIBABLE
from shared.contracts.amendments import DaysAnnounced
from shared.contracts.membership import (
    BulletinPublished,
    MemberEndingAnnounced,
    MemberEndingRetracted,
)
from shared.contracts.pending import PendingActAdvanced
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id
from shared.stores.roster.changes import rebuild_roster
from tests.support.notifications.endpoint_owners import owners_of, webhook_body
from tests.support.notifications.notice_events import NOTICE_EVENTS, example_event
from tests.support.notifications.office import NotificationsOffice


async def types_of(office: NotificationsOffice) -> dict[str, dict[str, Any]]:
    page = await office.app.public.get("/v1/event-types")
    assert page["next_cursor"] is None
    return {item["type"]: item for item in page["items"]}


async def test_the_list_of_event_types_is_public(office: NotificationsOffice) -> None:
    types = await types_of(office)
    assert {name for name, item in types.items() if item["choosable"]} == SUBSCRIBABLE
    for name, item in types.items():
        assert item["description"]["zh"]
        assert item["description"]["en"]
        assert item["docs_url"] == f"http://suite.test/docs/webhooks#{name}"


@pytest.mark.slow
async def test_webhooks_match_the_published_schema_of_their_type(
    office: NotificationsOffice,
) -> None:
    """The test sends one webhook of every type."""
    unit = await office.add_member()
    register, on = office.register, office.register.today
    ending = {"member_id": unit, "ending": "withdrawn", "effective_on": on}
    async with owners_of(office) as owners:
        await owners.endpoint(unit)

        await office.issue(acknowledgement_required=True)
        register.change_particulars(unit)
        mandate = register.appoint(unit, Subject("https://issuer.test", "li.min"))
        register.remove(unit, mandate)
        register.reinstate(unit)
        await owners.publish_register_changes()
        await owners.announce(
            _bulletin(office),
            MemberEndingAnnounced.model_validate(ending),
            MemberEndingRetracted.model_validate(ending),
            *(example_event(type_, unit) for type_ in NOTICE_EVENTS),
            *(
                example_event(t, role=None)
                for t in NOTICE_EVENTS
                if issubclass(t, PendingActAdvanced)
            ),
            example_event(DaysAnnounced, role=None),
        )
        register.end(unit)
        await owners.publish_register_changes()
        await owners.idle()

        sent = {
            webhook_body(request)["type"]: webhook_body(request)
            for request in owners.receiver.received
        }
        schemas = await types_of(office)
        assert sent.keys() == schemas.keys()
        for name, body in sent.items():
            Draft202012Validator(schemas[name]["payload_schema"]).validate(body)


async def test_rebuilding_the_roster_sends_no_webhook_again(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        await owners.endpoint(unit)
        office.register.change_particulars(unit)
        await owners.publish_register_changes()
        await owners.idle()
        sent = len(owners.receiver.received)
        assert sent > 1
        async with office.database.begin() as tx:
            await rebuild_roster(tx)
        await owners.announce(*office.register.changes)
        await owners.idle()
        assert len(owners.receiver.received) == sent


def _bulletin(office: NotificationsOffice) -> BulletinPublished:
    return BulletinPublished.model_validate(
        {
            "bulletin_id": new_id("bul"),
            "number": 12,
            "erratum_of": None,
            "from_day": date(2026, 2, 1),
            "to_day": date(2026, 2, 28),
            "members_count": 34,
            "joined_count": 2,
            "ceased_count": 1,
            "register_version": office.register.version,
            "register_head": office.register.head,
        }
    )

"""The handlers for events of other services: register changes, bulletins and the rulebook."""

from datetime import timedelta

from shared.contracts.amendments import RulebookInForce
from shared.contracts.base import Envelope, Event, envelope
from shared.contracts.membership import BulletinPublished
from shared.kernel.ids import new_id
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice


def _in_envelope(office: NotificationsOffice, event: Event, sequence: int = 1) -> Envelope:
    return envelope(event, id=new_id("evt"), sequence=sequence, time=office.register.now)


async def _deliver(office: NotificationsOffice, *envelopes: Envelope) -> None:
    await consume_events(office.database, office.service.handlers, envelopes)


async def test_a_bulletin_and_its_register_changes_can_arrive_in_one_batch(
    office: NotificationsOffice,
) -> None:
    unit = office.register.accede()
    changes = office.register.to_envelopes(office.register.changes)
    await _deliver(office, _in_envelope(office, example_event(BulletinPublished)), *changes)
    assert await office.scalar("SELECT count(*) FROM notices") == 1
    assert await office.scalar("SELECT member_id FROM roster_periods") == unit


async def test_the_rulebook_sets_the_acknowledgement_deadline(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    entry = {
        "key": "circular.acknowledgement_term",
        "value": {"months": 0, "days": 3},
        "article": "19",
        "given_by": "house",
    }
    in_force = RulebookInForce.model_validate(
        {
            "rulebook_id": new_id("rbk"),
            "rulebook_version": 2,
            "in_force_at": office.register.now,
            "entries": [entry],
            "sectors": [],
        }
    )
    await _deliver(office, _in_envelope(office, in_force))

    await office.issue(acknowledgement_required=True)

    (notice,) = await office.inbox(unit)
    async with office.database.begin() as tx:
        last_day = tx.today + timedelta(days=3)
    assert notice["acknowledge_by"] == {
        "on": last_day.isoformat(),
        "rule": "circular.acknowledgement_term",
        "article": "19",
        "rulebook_version": 2,
    }

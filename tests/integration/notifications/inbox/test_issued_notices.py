"""The secretary's list of issued notices omits those of matters that the secretary cannot open."""

from typing import Any

import pytest

from shared.contracts import cases
from shared.contracts.base import Event, envelope
from shared.kernel.ids import new_id
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice


async def notice_of(office: NotificationsOffice, event: Event) -> str:
    published = envelope(event, id=new_id("evt"), sequence=1, time=office.register.now)
    await consume_events(office.database, office.service.handlers, [published])
    return str(await office.scalar("SELECT id FROM notices WHERE kind = :kind", kind=event.type))


@pytest.mark.parametrize(
    ("event_type", "fields"),
    [
        (cases.WorkWaits, {"role": "case_officer"}),
        (cases.WorkWaits, {"role": "mediator"}),
        (cases.InspectionAnnounced, {}),
        (cases.AnswerDue, {}),
    ],
)
async def test_the_secretary_does_not_see_alerts_and_inspections(
    office: NotificationsOffice, event_type: type[Event], fields: dict[str, Any]
) -> None:
    unit = await office.add_member()

    notice_id = await notice_of(office, example_event(event_type, unit, **fields))

    assert notice_id.startswith("ntc_")
    assert await office.secretary.list_all("/v1/notices") == []
    await office.secretary.request("GET", f"/v1/notices/{notice_id}/addressees", expect=404)


async def test_the_secretary_sees_what_the_cases_service_asks_of_the_secretariat(
    office: NotificationsOffice,
) -> None:
    await office.add_member()

    notice_id = await notice_of(office, example_event(cases.MediatorMissing))

    assert [notice["id"] for notice in await office.secretary.list_all("/v1/notices")] == [
        notice_id
    ]

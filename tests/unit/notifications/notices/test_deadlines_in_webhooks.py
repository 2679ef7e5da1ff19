"""The webhook of a notice about a deadline includes that deadline as ``last_day``."""

from datetime import date, datetime
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from services.notifications.notices.wording import EVENT_TYPES, TEMPLATES, render_announcement
from shared.contracts.amendments import ProposalOpened
from shared.contracts.base import Event
from shared.contracts.cases import MatterUpdated
from shared.contracts.membership import (
    LegalRepresentativeActed,
    MemberEndingNotified,
    MemberRecordChanged,
)
from tests.support.notifications.notice_events import NOTICE_EVENTS, example_event

ZONE = ZoneInfo("Asia/Shanghai")
UNIT = f"mem_{'a' * 32}"
NON_DEADLINE_FIELDS = {
    *("effective_on", "leaves_on", "valid_on", "in_force_on", "joined_on", "from_day", "to_day"),
    *("confirmed_at", "ended_at", "erased_at", "published_at", "since", "sent_on"),
}
"""Date fields that are not deadlines: they record when something happened or begins."""


@pytest.mark.parametrize(
    "type_", [event for event in NOTICE_EVENTS if event.type in EVENT_TYPES], ids=lambda e: e.type
)
def test_every_webhook_about_a_deadline_includes_last_day(type_: type[Event]) -> None:
    fields = type_.model_json_schema()["properties"]
    days = {name for name, schema in fields.items() if "'format': 'date" in str(schema)}
    if type_ in (MemberRecordChanged, LegalRepresentativeActed):
        days.remove("valid_until")  # it describes the mandate, and asks nothing of the member
    expression = TEMPLATES[type_.type].last_day
    assert expression or days <= NON_DEADLINE_FIELDS
    if expression:
        field = expression.split()[0]
        assert field in days
        event = example_event(type_, UNIT)
        has_day = render_announcement(event, ZONE).last_day is not None
        assert has_day == (getattr(event, field) is not None)


@pytest.mark.parametrize(
    ("type_", "fields", "last_day"),
    [
        (ProposalOpened, {"closes_at": datetime(2026, 11, 1, tzinfo=ZONE)}, date(2026, 10, 31)),
        (ProposalOpened, {"closes_at": "2026-10-31T17:00:00Z"}, date(2026, 11, 1)),
        (MatterUpdated, {"due_on": "2026-11-01"}, date(2026, 11, 1)),
        (MatterUpdated, {"due_on": None}, None),
        (
            MemberEndingNotified,
            {"stage": "entered", "effective_on": "2026-11-01"},
            date(2026, 10, 31),
        ),
        (MemberEndingNotified, {"stage": "called_off"}, None),
    ],
)
def test_last_day_is_the_final_date_on_which_a_unit_can_act(
    type_: type[Event], fields: dict[str, Any], last_day: date | None
) -> None:
    assert render_announcement(example_event(type_, UNIT, **fields), ZONE).last_day == last_day

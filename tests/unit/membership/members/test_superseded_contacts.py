"""Which scheduled contact details a backdated change cancels."""

from dataclasses import replace
from datetime import date

from services.membership.members.domain.scheduled_changes import without_superseded_contacts
from services.membership.register.domain.particulars import (
    Particulars,
    ParticularsRow,
    history_with_changes,
)

TODAY = date(2026, 6, 1)
DETAILS = Particulars("甲公司", "甲公司", ("general",), "张磊", "first@unit.example")
HISTORY = [
    ParticularsRow(date(2026, 1, 1), 1, DETAILS),
    ParticularsRow(date(2026, 3, 1), 2, replace(DETAILS, contact_email="present@unit.example")),
    ParticularsRow(
        date(2026, 7, 1), 3, replace(DETAILS, contact_email="future@unit.example"), is_pending=True
    ),
]


def last_address_after_change_from(day: date) -> str:
    change = {"contact_email": "new@unit.example"}
    history = history_with_changes(HISTORY, change, valid_from=day, today=TODAY, register_version=4)
    return without_superseded_contacts(history, HISTORY, day, TODAY)[-1].particulars.contact_email


def test_a_backdated_address_that_lasts_until_today_cancels_the_scheduled_one():
    assert last_address_after_change_from(date(2026, 4, 1)) == "new@unit.example"


def test_correcting_an_address_that_was_replaced_long_ago_cancels_nothing():
    assert last_address_after_change_from(date(2026, 2, 1)) == "future@unit.example"

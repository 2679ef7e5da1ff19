"""Detecting a dead contact address from repeated bounces that have no precise status code."""

from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from services.notifications.mail.domain.missing_contact import MAX_BOUNCE_DELAY, MissingContact

ZONE = ZoneInfo("Asia/Shanghai")
NINE = datetime(2027, 10, 8, 9, tzinfo=ZONE)
URL = "mailto:liaison@qq.example"
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
FIRST = MissingContact(endpoint_id="whe_1", url=URL, since=NINE, latest_at=NINE)


def is_dead(contact: MissingContact, *, others: int = 2, reached: int = 1) -> bool:
    return contact.is_dead(
        contact.latest_at + MAX_BOUNCE_DELAY, ZONE, others=others, reached=reached
    )


@pytest.mark.parametrize(
    ("after", "dead"), [(timedelta(0), False), (14 * HOUR, False), (15 * HOUR, True), (DAY, True)]
)
def test_an_address_is_dead_after_bounces_on_two_different_days(
    after: timedelta, dead: bool
) -> None:
    assert is_dead(FIRST.with_rejection(URL, NINE + after, None)) is dead


@pytest.mark.parametrize(
    ("others", "reached", "dead"), [(0, 0, True), (1, 0, False), (9, 0, False), (9, 1, True)]
)
def test_an_address_is_not_dead_if_its_provider_rejects_all_our_email(
    others: int, reached: int, dead: bool
) -> None:
    again = FIRST.with_rejection(URL, NINE + DAY, None)
    assert is_dead(again, others=others, reached=reached) is dead


def test_an_address_is_not_dead_while_email_to_others_may_still_bounce() -> None:
    again = FIRST.with_rejection(URL, NINE + DAY, None)
    soon = again.latest_at + MAX_BOUNCE_DELAY / 2
    assert not again.is_dead(soon, ZONE, others=1, reached=1)


def test_bounce_tracking_restarts_after_a_delivery_or_an_address_change() -> None:
    contact = FIRST.with_rejection(URL, NINE + DAY, arrived_at=NINE - HOUR)
    assert contact.since == NINE
    later = NINE + 9 * DAY
    assert contact.with_rejection(URL, later, arrived_at=NINE + 2 * DAY).since == later
    assert contact.with_rejection("mailto:new@qq.example", later, arrived_at=None).since == later

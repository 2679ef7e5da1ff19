"""Detecting a dead contact address from repeated bounces that have no precise status code."""

from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from services.notifications.mail.domain.missing_contact import RETURN_TIME, MissingContact

ZONE = ZoneInfo("Asia/Shanghai")
NINE = datetime(2027, 10, 8, 9, tzinfo=ZONE)
URL = "mailto:liaison@qq.example"
HOUR, DAY = timedelta(hours=1), timedelta(days=1)
FIRST = MissingContact(endpoint_id="whe_1", url=URL, since=NINE, latest_at=NINE)


def is_dead(contact: MissingContact, *, others: int = 2, reached: int = 1) -> bool:
    return contact.is_dead(contact.latest_at + RETURN_TIME, ZONE, others=others, reached=reached)


@pytest.mark.parametrize(
    ("after", "dead"), [(timedelta(0), False), (14 * HOUR, False), (15 * HOUR, True), (DAY, True)]
)
def test_an_address_is_dead_if_servers_say_so_on_two_days(after: timedelta, dead: bool) -> None:
    assert is_dead(FIRST.said_again(URL, NINE + after, None)) is dead


@pytest.mark.parametrize(
    ("others", "reached", "dead"), [(0, 0, True), (1, 0, False), (9, 0, False), (9, 1, True)]
)
def test_a_provider_that_takes_no_email_from_us_says_nothing_about_an_address(
    others: int, reached: int, dead: bool
) -> None:
    again = FIRST.said_again(URL, NINE + DAY, None)
    assert is_dead(again, others=others, reached=reached) is dead


def test_email_to_others_has_time_to_come_back_first() -> None:
    again = FIRST.said_again(URL, NINE + DAY, None)
    soon = again.latest_at + RETURN_TIME / 2
    assert not again.is_dead(soon, ZONE, others=1, reached=1)


def test_it_begins_anew_if_an_email_arrived_meanwhile_or_the_address_was_corrected() -> None:
    told = FIRST.said_again(URL, NINE + DAY, arrived_at=NINE - HOUR)
    assert told.since == NINE
    later = NINE + 9 * DAY
    assert told.said_again(URL, later, arrived_at=NINE + 2 * DAY).since == later
    assert told.said_again("mailto:new@qq.example", later, arrived_at=None).since == later

"""The delay before the latest of several notices on the same topic is sent."""

from datetime import timedelta

import pytest

from services.notifications.notices.domain.topic import held_until
from tests.unit.notifications.examples import NOW


@pytest.mark.parametrize(
    ("minutes", "until"), [([0], 10), ([0, 1, 9], 10), ([0, 9, 10], 20), ([0, 9, 18, 27], 28)]
)
def test_repeated_changes_cannot_delay_the_message_indefinitely(
    minutes: list[int], until: int
) -> None:
    issued = (NOW + timedelta(minutes=minute) for minute in minutes)
    assert held_until(issued) == NOW + timedelta(minutes=until)

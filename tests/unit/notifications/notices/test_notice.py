"""Reading and acknowledging notices."""

from copy import deepcopy
from datetime import date, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.notices.domain.lifecycle import NOTICE, NoticeAction, NoticeStatus
from services.notifications.notices.domain.notice import (
    AcknowledgementDeadline,
    NoticeReading,
    allowed_actions,
)
from services.notifications.notices.errors import NoAcknowledgementAsked
from shared.kernel.actor import Subject
from shared.kernel.rulebook import Basis
from tests.unit.notifications.examples import CLERK, HOUR, NOW

DEADLINE = AcknowledgementDeadline(
    date(2026, 3, 20), Basis("circular.acknowledgement_term", "19", 1)
)
CHAIR = Subject("https://issuer.example", "chair of a member")


def test_reading_and_acknowledgement_are_recorded_separately() -> None:
    reading = NoticeReading("ntc_1", "mem_1")
    assert reading.status is NoticeStatus.UNREAD

    reading.read(CLERK, NOW)
    assert (reading.status, reading.read_at, reading.acknowledged_at) == (
        NoticeStatus.READ,
        NOW,
        None,
    )

    reading.acknowledge(DEADLINE, CHAIR, NOW + HOUR)
    assert (reading.status, reading.read_at, reading.acknowledged_at) == (
        NoticeStatus.ACKNOWLEDGED,
        NOW,
        NOW + HOUR,
    )
    assert (reading.read_by, reading.acknowledged_by) == (CLERK, CHAIR)


def test_acknowledgement_marks_the_notice_as_read() -> None:
    reading = NoticeReading("ntc_1", "mem_1")
    reading.acknowledge(DEADLINE, CLERK, NOW)
    assert (reading.read_at, reading.read_by) == (NOW, CLERK)


def test_late_acknowledgement_is_accepted() -> None:
    reading = NoticeReading("ntc_1", "mem_1")
    reading.acknowledge(DEADLINE, CLERK, NOW + timedelta(days=40))
    assert reading.status is NoticeStatus.ACKNOWLEDGED


@given(st.lists(st.sampled_from(["read", "acknowledge"]), min_size=1, max_size=6))
def test_only_first_reading_and_first_acknowledgement_are_recorded(acts: list[str]) -> None:
    reading = NoticeReading("ntc_1", "mem_1")
    for count, act in enumerate(acts):
        before = deepcopy(reading)
        by, at = Subject("https://issuer.example", f"clerk {count}"), NOW + count * HOUR
        if act == "read":
            reading.read(by, at)
        else:
            reading.acknowledge(DEADLINE, by, at)
        if before.read_at is not None:
            assert (reading.read_at, reading.read_by) == (before.read_at, before.read_by)
        if before.acknowledged_at is not None:
            assert reading == before
    assert reading.read_at == NOW


def test_notice_without_deadline_cannot_be_acknowledged() -> None:
    reading = NoticeReading("ntc_1", "mem_1")
    with pytest.raises(NoAcknowledgementAsked):
        reading.acknowledge(None, CLERK, NOW)
    assert reading == NoticeReading("ntc_1", "mem_1")


def test_allowed_actions_depend_on_the_status() -> None:
    offered = {
        status: allowed_actions(status, acknowledgement_required=True) for status in NoticeStatus
    }
    assert offered == {
        NoticeStatus.UNREAD: ["read", "acknowledgement"],
        NoticeStatus.READ: ["acknowledgement"],
        NoticeStatus.ACKNOWLEDGED: [],
    }
    assert allowed_actions(NoticeStatus.UNREAD, acknowledgement_required=False) == ["read"]


def test_acknowledged_is_the_final_status() -> None:
    assert NOTICE.after(NoticeStatus.UNREAD, NoticeAction.READ) is NoticeStatus.READ
    assert NOTICE.is_final(NoticeStatus.ACKNOWLEDGED)

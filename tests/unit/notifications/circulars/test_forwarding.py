"""Recording that the replies to a circular were sent to a department (Art. 19)."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from services.notifications.circulars.domain.circular import Circular
from services.notifications.circulars.domain.forwarding import ForwardingErrorMark, ReplyForwarding
from services.notifications.circulars.domain.lifecycle import CircularAction
from tests.unit.notifications.examples import NOW, SECRETARY, TODAY, draft, issued

FORWARDING = ReplyForwarding(
    department="通信管理局", sent_on=TODAY, receipt="收文118号", at=NOW, by=SECRETARY
)
MARK = ForwardingErrorMark(reason="日期有误。", at=NOW, by=SECRETARY)


@pytest.mark.parametrize(
    "change",
    [{"department": "网信办"}, {"sent_on": TODAY - timedelta(days=1)}, {"receipt": "收文119号"}],
)
def test_a_sending_that_differs_in_one_detail_is_new(change: dict[str, Any]) -> None:
    replace(FORWARDING, **change).check_is_new([FORWARDING])


@pytest.mark.parametrize(
    ("circular", "is_allowed"),
    [
        (replace(issued(), reply_slip="意见"), True),
        (replace(draft(), reply_slip="意见"), False),
        (issued(), False),
    ],
)
def test_only_an_issued_circular_with_a_slip_allows_a_forwarding(
    circular: Circular, is_allowed: bool
) -> None:
    assert (CircularAction.FORWARDING in circular.allowed_actions({"secretary"})) is is_allowed


def test_a_mark_is_offered_only_while_a_record_is_valid() -> None:
    circular = issued()
    circular.add_forwarding(FORWARDING)
    before = circular.allowed_actions({"secretary"})

    circular.mark_forwarding(1, MARK)

    assert set(before) - set(circular.allowed_actions({"secretary"})) == {
        CircularAction.FORWARDING_IN_ERROR
    }


def test_a_record_and_its_mark_each_make_a_new_version() -> None:
    circular = issued()

    circular.add_forwarding(FORWARDING)
    circular.mark_forwarding(1, MARK)

    assert circular.version == issued().version + 2

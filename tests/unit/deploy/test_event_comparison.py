"""Which differences between an outbox and an inbox are losses."""

from datetime import UTC, datetime, timedelta

import pytest

from deploy.consistency.comparison import (
    Inbox,
    ReceivedAggregate,
    SentAggregate,
    SentEvent,
    compare,
)
from shared.contracts.catalog import LATER_SUBSCRIPTIONS

STARTED = datetime(2026, 10, 13, tzinfo=UTC)
DAY = timedelta(days=1)
EVENT = SentEvent("a", "membership.member.ending_announced.v1", False, STARTED + DAY, STARTED + DAY)


def findings(last, events, handled, ids, aggregate="mem_1"):
    inbox = Inbox("cases", since=STARTED)
    inbox.aggregates["membership"][aggregate] = ReceivedAggregate(handled, ids)

    differences = compare(inbox, "membership", {aggregate: SentAggregate(last, events)})
    return {
        kind: list(getattr(found, kind))
        for found in differences
        for kind in ("lost", "missing", "expired")
        if getattr(found, kind)
    }


@pytest.mark.parametrize(
    ("last", "events", "handled", "ids", "expected"),
    [
        pytest.param(1, {1: EVENT}, 1, {1: "a"}, {}, id="handled"),
        pytest.param(1, {1: EVENT}, 0, {1: "a"}, {}, id="pending"),
        pytest.param(1, {1: EVENT._replace(published_at=None)}, 0, {}, {}, id="unpublished"),
        pytest.param(1, {}, 1, {}, {}, id="both rows expired"),
        pytest.param(1, {1: EVENT._replace(is_retained=True)}, 1, {}, {}, id="inbox row expired"),
        pytest.param(
            1, {1: EVENT._replace(recorded_at=STARTED - DAY)}, 0, {}, {}, id="enabled later"
        ),
        pytest.param(
            1,
            {1: EVENT._replace(type="membership.bulletin.published.v1")},
            0,
            {},
            {},
            id="no subscriber",
        ),
        pytest.param(1, {1: EVENT}, 0, {}, {"missing": [1]}, id="never arrived"),
        pytest.param(2, {1: EVENT}, 2, {2: "b"}, {"missing": [1]}, id="skipped by a replay"),
        pytest.param(2, {}, 1, {}, {"expired": [2]}, id="too old"),
        pytest.param(1, {}, 3, {}, {"lost": [2, 3]}, id="counter went back"),
        pytest.param(0, {}, 0, {1: "a"}, {"lost": [1]}, id="lost while pending"),
        pytest.param(1, {1: EVENT}, 1, {1: "b"}, {"lost": [1], "missing": [1]}, id="replaced"),
    ],
)
def test_what_differs(last, events, handled, ids, expected):
    assert findings(last, events, handled, ids) == expected


def test_an_expired_event_of_an_officer_may_have_been_for_another_service():
    assert findings(2, {}, 1, {}, aggregate="ofc_1") == {}


RECOVERY_CODES = EVENT._replace(type="membership.officer_code.reported.v1")


def test_an_event_from_before_a_later_subscription_is_not_missing():
    assert findings(1, {1: RECOVERY_CODES}, 0, {}, aggregate="ofc_1") == {}


def test_such_an_event_is_missing_if_its_publisher_has_listed_it_as_sent():
    inbox = Inbox("cases", since=STARTED)
    inbox.aggregates["membership"]["ofc_1"].requested.add(1)

    (difference,) = compare(inbox, "membership", {"ofc_1": SentAggregate(1, {1: RECOVERY_CODES})})

    assert list(difference.missing) == [1]


@pytest.mark.parametrize(
    ("first_arrival", "is_missing"), [(STARTED, True), (STARTED + 2 * DAY, False)]
)
def test_a_later_subscriber_is_owed_the_events_after_the_first_that_it_got(
    monkeypatch, first_arrival, is_missing
):
    monkeypatch.setitem(LATER_SUBSCRIPTIONS, ("cases", "membership.member.#"), "9.0.0")
    joined = EVENT._replace(type="membership.member.acceded.v1")
    inbox = Inbox("cases", since=STARTED, since_by_type={joined.type: first_arrival})

    differences = compare(inbox, "membership", {"mem_1": SentAggregate(1, {1: joined})})

    assert bool(differences) is is_missing

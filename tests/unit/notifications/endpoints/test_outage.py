"""The rules for a receiver that keeps failing."""

from datetime import timedelta

from hypothesis import given
from hypothesis import strategies as st

from services.notifications.endpoints.domain.outage import Outage, is_lost
from services.notifications.notices.domain.attempt import AttemptOutcome
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from services.notifications.notices.domain.message import WARNINGS, WebhookMessage
from tests.unit.notifications.examples import NOW


@given(st.lists(st.tuples(st.integers(0, 200), st.booleans())))
def test_only_the_time_of_retries_counts(waits):
    earlier_outage = NOW - timedelta(days=1)
    outage = Outage(failed_at=earlier_outage, idle_time=timedelta(days=9))
    now = NOW
    hours_retried = 0

    for hours, was_retrying in waits:
        now += timedelta(hours=hours)
        if was_retrying:
            hours_retried += hours

        outage.record_attempt(
            AttemptOutcome.REFUSED, at=now, failing_since=NOW, was_retrying=was_retrying
        )
        assert outage.is_too_long(NOW, now) == (hours_retried >= 5 * 24)


def test_only_a_success_allows_another_warning():
    outage = Outage()
    assert outage.claim_warning(NOW)

    outage.record_attempt(AttemptOutcome.TIMED_OUT, at=NOW, failing_since=None, was_retrying=False)
    assert not outage.claim_warning(NOW)

    outage.record_attempt(AttemptOutcome.DELIVERED, at=NOW, failing_since=None, was_retrying=False)
    assert outage.claim_warning(NOW)


def test_a_warning_that_is_given_up_causes_no_further_warning():
    def message(type):
        return WebhookMessage(id="whm_1", type=type, data={}, link="", created_at=NOW)

    assert is_lost(message("cases.matter.updated.v1"), DeliveryStatus.FAILED)
    assert not any(is_lost(message(type), DeliveryStatus.FAILED) for type in WARNINGS)

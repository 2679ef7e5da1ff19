"""When a failed delivery is retried: schedule, jitter and ``Retry-After``."""

from collections import Counter
from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.notices.domain.attempt import (
    MAX_RETRY_AFTER,
    RETRY_SCHEDULE,
    AttemptOutcome,
    AttemptResponse,
    NetworkMonitor,
    failing_since,
    retry_delay,
)

NOW = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)
DAY = timedelta(days=1)
MINUTE = timedelta(minutes=1)
BUCKET = timedelta(seconds=10)
ENDPOINTS = 1000

FAILED = AttemptResponse.of(500)
JITTERS = st.floats(-1, 1)
FAILURES = st.integers(1, len(RETRY_SCHEDULE))

OUTCOMES_WITHOUT_RESPONSE = [
    AttemptOutcome.UNREACHABLE,
    AttemptOutcome.UNRESOLVED,
    AttemptOutcome.FORBIDDEN_ADDRESS,
    AttemptOutcome.TLS_FAILED,
    AttemptOutcome.MALFORMED,
    AttemptOutcome.INTERRUPTED,
    AttemptOutcome.UNCONFIRMED,
]


def delay_after(answer: AttemptResponse, failures: int = 1, lot: float = 0) -> timedelta:
    """Return the delay before the next attempt, and assert that there is a next attempt."""
    found = retry_delay(answer, failures, now=NOW, random_factor=lot)
    assert found is not None
    return found


def delay_for(retry_after: str, status: int = 503) -> timedelta:
    """Return the delay after a first failure with this ``Retry-After``: 5 seconds if the header has no effect."""
    return delay_after(AttemptResponse.of(status, retry_after))


def retry_times(failures: int, lots: Iterable[float]) -> list[timedelta]:
    """Return the retry delays of endpoints that failed at the same time, one for each jitter value."""
    return [delay_after(FAILED, failures, lot) for lot in lots]


def peak_to_average_ratio(due: list[timedelta], failures: int) -> float:
    """Group the retry times into buckets and return the ratio of the fullest bucket to the average.

    A bucket is ten seconds, or a hundredth of the jitter window if that is longer. Smaller buckets would make the
    result too noisy.
    """
    window = RETRY_SCHEDULE[failures - 1] * 2 / 5
    bucket = max(BUCKET, window / 100)
    fullest = max(Counter(at // bucket for at in due).values())
    return fullest / (len(due) / max(1, window / bucket))


@pytest.mark.parametrize(
    ("status", "outcome"),
    [
        (200, AttemptOutcome.DELIVERED),
        (204, AttemptOutcome.DELIVERED),
        (299, AttemptOutcome.DELIVERED),
        (301, AttemptOutcome.REDIRECTED),
        (308, AttemptOutcome.REDIRECTED),
        (400, AttemptOutcome.REFUSED),
        (410, AttemptOutcome.GONE),
        (429, AttemptOutcome.REFUSED),
        (500, AttemptOutcome.REFUSED),
        (599, AttemptOutcome.REFUSED),
    ],
)
def test_http_status_determines_the_outcome(status: int, outcome: AttemptOutcome) -> None:
    assert AttemptResponse.of(status).outcome is outcome


def test_ten_attempts_take_seventy_five_and_a_half_hours() -> None:
    pauses = [delay_after(FAILED, failures) for failures in range(1, 10)]
    assert pauses == list(RETRY_SCHEDULE)
    assert sum(pauses, timedelta(0)) == timedelta(hours=75, minutes=35, seconds=5)
    assert retry_delay(FAILED, 10, now=NOW, random_factor=0) is None


@given(failures=FAILURES, lot=JITTERS)
def test_jitter_is_at_most_20_percent(failures: int, lot: float) -> None:
    scheduled = RETRY_SCHEDULE[failures - 1]
    assert abs(delay_after(FAILED, failures, lot) - scheduled) <= scheduled / 5
    assert delay_after(FAILED, failures, 1) == scheduled * 1.2
    assert delay_after(FAILED, failures, -1) == scheduled * 0.8


@pytest.mark.parametrize("outcome", OUTCOMES_WITHOUT_RESPONSE)
def test_attempt_without_response_is_retried_on_schedule(
    outcome: AttemptOutcome,
) -> None:
    assert delay_after(AttemptResponse(outcome)) == RETRY_SCHEDULE[0]


@pytest.mark.parametrize(
    "answer",
    [AttemptResponse(AttemptOutcome.TIMED_OUT), *(AttemptResponse.of(s) for s in (502, 504))],
    ids=str,
)
@given(failures=FAILURES, lot=JITTERS)
def test_overloaded_receiver_is_retried_after_at_least_a_minute(
    answer: AttemptResponse, failures: int, lot: float
) -> None:
    assert delay_after(answer, failures, lot) == max(MINUTE, delay_after(FAILED, failures, lot))


@given(failures=FAILURES, lot=JITTERS)
def test_delivery_is_not_retried_after_410(failures: int, lot: float) -> None:
    assert retry_delay(AttemptResponse.of(410), failures, now=NOW, random_factor=lot) is None


@given(
    status=st.sampled_from([429, 503]),
    seconds=st.integers(0, 10**12),
    failures=FAILURES,
    lot=JITTERS,
)
def test_retry_after_in_seconds_is_respected_up_to_a_day(
    status: int, seconds: int, failures: int, lot: float
) -> None:
    waited = delay_after(AttemptResponse.of(status, str(seconds)), failures, lot)
    assert waited >= timedelta(seconds=min(seconds, 24 * 3600))
    assert waited <= max(MAX_RETRY_AFTER, RETRY_SCHEDULE[failures - 1] * 1.2)


@given(st.timedeltas(timedelta(0), DAY))
def test_retry_after_with_a_date_is_respected(ahead: timedelta) -> None:
    until = (NOW + ahead).replace(microsecond=0)
    assert delay_for(format_datetime(until, usegmt=True)) == max(RETRY_SCHEDULE[0], until - NOW)


FORMS = ("%a, %d %b %Y %H:%M:%S GMT", "%A, %d-%b-%y %H:%M:%S GMT", "%a %b %e %H:%M:%S %Y")


@pytest.mark.parametrize("form", FORMS)
def test_retry_after_is_understood_in_all_forms_of_a_date(form: str) -> None:
    until = NOW + timedelta(hours=2)
    assert delay_for(until.strftime(form)) == timedelta(hours=2)


@pytest.mark.parametrize(
    ("now", "date", "waited"),
    [
        (2026, "Sunday, 01-Jan-75 00:00:00 GMT", DAY),
        (2026, "Sunday, 01-Jan-77 00:00:00 GMT", RETRY_SCHEDULE[0]),
        (2026, "Thursday, 31-Dec-76 00:00:00 GMT", RETRY_SCHEDULE[0]),
        (2026, "Tuesday, 29-Feb-00 00:00:00 GMT", RETRY_SCHEDULE[0]),
        (2099, "Saturday, 01-Jan-00 00:00:00 GMT", DAY),
    ],
)
def test_a_year_of_two_digits_is_at_most_fifty_years_ahead(
    now: int, date: str, waited: timedelta
) -> None:
    answer = AttemptResponse.of(503, date)
    assert retry_delay(answer, 1, now=NOW.replace(year=now), random_factor=0) == waited


RETRY_AFTER = {
    "negative": ("-1", RETRY_SCHEDULE[0]),
    "a billion": ("1000000000", DAY),
    "forty nines": ("9" * 40, DAY),
    "a megabyte of nines": ("9" * 2**20, RETRY_SCHEDULE[0]),
    "an exponent": ("1e9", RETRY_SCHEDULE[0]),
    "a fraction": ("120.5", RETRY_SCHEDULE[0]),
    "full-width digits": ("１２０", RETRY_SCHEDULE[0]),
    "superscript": ("²", RETRY_SCHEDULE[0]),
    "empty": ("", RETRY_SCHEDULE[0]),
    "surrounding spaces": ("  120  ", 2 * MINUTE),
    "not a date": ("tomorrow", RETRY_SCHEDULE[0]),
    "impossible date": ("Fri, 32 Feb 2026 25:61:61 GMT", RETRY_SCHEDULE[0]),
    "no zone": ("Tue, 10 Mar 2026 05:00:00", 60 * MINUTE),
    "unknown zone": ("Tue, 10 Mar 2026 05:00:00 -0000", 60 * MINUTE),
    "invalid zone": ("Tue, 10 Mar 2026 05:00:00 +9999", RETRY_SCHEDULE[0]),
    "the past": ("Tue, 10 Mar 2020 05:00:00 GMT", RETRY_SCHEDULE[0]),
    "year 9999": ("Fri, 31 Dec 9999 23:59:59 GMT", DAY),
    "year 9999, zone -2359": ("Fri, 31 Dec 9999 23:59:59 -2359", DAY),
    "year 0": ("Fri, 31 Dec 0000 23:59:59 GMT", RETRY_SCHEDULE[0]),
    "year 99999": ("Fri, 31 Dec 99999 23:59:59 GMT", RETRY_SCHEDULE[0]),
    "NUL": ("120\0", RETRY_SCHEDULE[0]),
}


@pytest.mark.parametrize(("retry_after", "waited"), RETRY_AFTER.values(), ids=RETRY_AFTER.keys())
def test_unusual_retry_after_is_limited_or_ignored(retry_after: str, waited: timedelta) -> None:
    assert delay_for(retry_after) == waited


@given(st.text(max_size=50))
def test_any_retry_after_keeps_the_scheduled_delay_and_the_limit_of_a_day(retry_after: str) -> None:
    assert RETRY_SCHEDULE[0] <= delay_for(retry_after) <= MAX_RETRY_AFTER


def test_retry_after_counts_only_with_429_and_503() -> None:
    assert delay_for("7200", status=429) == delay_for("7200", status=503) == timedelta(hours=2)
    assert delay_for("7200", status=500) == RETRY_SCHEDULE[0]
    assert delay_for("7200", status=301) == RETRY_SCHEDULE[0]


@pytest.mark.parametrize("failures", range(1, len(RETRY_SCHEDULE) + 1))
def test_jitter_spreads_the_retries_of_many_endpoints(failures: int) -> None:
    lots = Random(failures)
    due = retry_times(failures, (lots.uniform(-1, 1) for _ in range(ENDPOINTS)))
    assert peak_to_average_ratio(due, failures) <= 3


@pytest.mark.parametrize("failures", range(2, len(RETRY_SCHEDULE) + 1))
def test_retries_are_not_spread_without_jitter(failures: int) -> None:
    assert peak_to_average_ratio(retry_times(failures, [0] * ENDPOINTS), failures) > 3


def test_no_response_counts_against_a_receiver_only_if_any_responded_recently() -> None:
    way_out = NetworkMonitor()
    assert not way_out.blames_receiver(None, NOW)
    assert way_out.blames_receiver(500, NOW)
    assert way_out.blames_receiver(None, NOW + timedelta(seconds=59))
    assert way_out.blames_receiver(None, NOW - timedelta(seconds=20))
    assert not way_out.blames_receiver(None, NOW + timedelta(seconds=61))
    assert way_out.blames_receiver(200, NOW + DAY)


def test_failing_since_is_reset_by_a_success_and_ignores_internal_errors() -> None:
    refused, delivered, error = (
        AttemptOutcome.REFUSED,
        AttemptOutcome.DELIVERED,
        AttemptOutcome.FAULT,
    )
    assert failing_since(None, refused, NOW) == NOW
    assert failing_since(NOW, refused, NOW + DAY) == NOW
    assert failing_since(NOW, error, NOW + DAY) == NOW
    assert failing_since(None, error, NOW) is None
    assert failing_since(NOW, delivered, NOW + DAY) is None

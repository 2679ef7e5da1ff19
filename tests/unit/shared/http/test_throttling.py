"""Rate limiting per caller."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from shared.http.load.throttling import RateLimiter
from shared.kernel.errors import TooOften


class Clock:
    """A fake clock."""

    now = 1_000.0

    def __call__(self) -> float:
        return self.now


def test_quota_allows_a_burst_and_refills_over_time() -> None:
    clock = Clock()
    limits = RateLimiter(clock)
    for _ in range(3):
        limits.check("zhang", 3, 60)
    with pytest.raises(TooOften) as refusal:
        limits.check("zhang", 3, 60)
    assert refusal.value.retry_after == 20
    limits.check("li", 3, 60)
    clock.now += 20
    limits.check("zhang", 3, 60)
    with pytest.raises(TooOften):
        limits.check("zhang", 3, 60)


@given(uptime=st.floats(0, 1e9), most=st.integers(1, 100), seconds=st.integers(1, 86_400))
@example(uptime=30_000.41, most=1, seconds=3600)
def test_a_burst_has_its_exact_size_at_any_uptime(uptime, most, seconds):
    limits = RateLimiter(lambda: uptime)
    for _ in range(most):
        limits.check("zhang", most, seconds)
    limits.give_back("zhang", most, seconds)
    limits.check("zhang", most, seconds)
    with pytest.raises(TooOften):
        limits.check("zhang", most, seconds)


def test_counted_request_can_be_refunded() -> None:
    clock = Clock()
    limits = RateLimiter(clock)
    for _ in range(10):
        limits.check("zhang", 1, 60)
        limits.give_back("zhang", 1, 60)
    limits.check("zhang", 1, 60)
    limits.give_back("li", 1, 60)
    with pytest.raises(TooOften):
        limits.check("zhang", 1, 60)
    clock.now += 600
    limits.give_back("zhang", 1, 60)  # a late refund does not add to a full quota
    limits.check("zhang", 1, 60)
    with pytest.raises(TooOften):
        limits.check("zhang", 1, 60)


def test_old_counts_are_dropped(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shared.http.load.throttling.MAX_TRACKED_KEYS", 2)
    clock = Clock()
    limits = RateLimiter(clock)
    for caller in range(10):
        limits.check(caller, 1, 60)
        clock.now += 60
    assert len(limits._full_at) <= 2

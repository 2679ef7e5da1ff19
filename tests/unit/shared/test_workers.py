"""Health status and retry backoff of background workers."""

from collections import Counter

from shared.workers import Failures


class Part:
    """A fake worker whose every attempt fails immediately. It advances its own clock by each retry delay."""

    def __init__(self) -> None:
        self.now = 1000.0
        self.counted = Counter[str]()
        self.failures = Failures("timer", self._count, lambda: self.now)

    def _count(self, part: str, count: int) -> None:
        self.counted[part] += count

    def fail_for(self, seconds: float) -> None:
        until = self.now + seconds
        while self.now < until:
            self.now += self.failures.add(OSError("No space left on device"))


def test_a_part_fails_for_a_minute_before_it_counts_as_failing() -> None:
    part = Part()
    part.fail_for(30)
    assert not part.failures.are_lasting
    part.fail_for(60)
    assert part.failures.are_lasting


def test_a_part_is_well_again_when_it_has_run_for_a_while() -> None:
    part = Part()
    part.fail_for(600)
    part.now += 30
    assert part.failures.are_lasting
    part.now += 60
    assert not part.failures.are_lasting
    part.fail_for(1)
    assert not part.failures.are_lasting, "an earlier outage does not count"


def test_a_long_outage_does_not_fill_the_log_and_a_short_one_is_over_soon() -> None:
    part = Part()
    part.fail_for(5)
    assert part.counted["timer"] >= 3
    part.fail_for(900)
    assert part.counted["timer"] < 90

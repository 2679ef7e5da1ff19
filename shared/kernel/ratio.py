"""Exact ratios for thresholds. Only integer arithmetic is used, so rounding cannot change the result of a vote."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Ratio:
    """A threshold such as "at least two thirds of all members".

    ``inclusive`` is True for "at least" (以上) and False for "more than". ``of`` names what is counted.
    """

    numerator: int
    denominator: int
    inclusive: bool = True
    of: str = "members"

    def __post_init__(self) -> None:
        least, most = (1, self.denominator) if self.inclusive else (0, self.denominator - 1)
        if not least <= self.numerator <= most:
            raise ValueError("the ratio is always reached or cannot be reached")

    def reached_by(self, count: int, total: int) -> bool:
        """Check whether ``count`` out of ``total`` meets the threshold. Return False if ``total`` is 0."""
        if total <= 0:
            return False
        scaled_count = count * self.denominator
        scaled_threshold = total * self.numerator
        return (
            scaled_count >= scaled_threshold if self.inclusive else scaled_count > scaled_threshold
        )

    def needed_of(self, total: int) -> int:
        """Return the smallest count out of ``total`` that meets the threshold. ``total`` must be at least 1."""
        if total <= 0:
            raise ValueError("total must be at least 1")
        product = total * self.numerator
        if self.inclusive:
            return -(-product // self.denominator)  # rounds up
        return product // self.denominator + 1

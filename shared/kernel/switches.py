"""The rules that are either on or off, although the rulebook and the API hold them as a ratio or a period."""

from typing import Any

TWO_PERSON_RULE = "organ.four_eyes"
HOLIDAYS_PREFIX = "holidays."
HOLIDAYS_RULE = "holidays.CN"


def is_switch(key: str) -> bool:
    return key == TWO_PERSON_RULE or key.startswith(HOLIDAYS_PREFIX)


def is_on(key: str, value: Any) -> bool:
    """Decode the switch ``key``. ``value`` is any model of a ratio or a period.

    Two-person approval is on if one of two officers does not reach the ratio. A country's public holidays are on if the
    period is longer than zero.
    """
    if key == TWO_PERSON_RULE:
        excess = 2 * value.numerator - value.denominator
        return bool(excess > 0 or (excess == 0 and not value.inclusive))
    return bool(value.months or value.days)

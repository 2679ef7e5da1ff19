"""The rules that are on or off."""

from contextlib import suppress
from itertools import product

from shared.kernel.ratio import Ratio
from shared.kernel.switches import TWO_PERSON_RULE, is_on
from shared.kernel.time_limits import Term


def test_two_person_approval_is_on_if_the_ratio_needs_both_of_two_officers():
    ratios = []
    for parts in product(range(7), range(1, 7), (True, False)):
        with suppress(ValueError):
            ratios.append(Ratio(*parts))
    assert len(ratios) == 42
    assert [is_on(TWO_PERSON_RULE, one) for one in ratios] == [
        one.needed_of(2) == 2 for one in ratios
    ]


def test_holidays_are_on_with_any_period():
    periods = (Term(), Term(days=1), Term(months=1))
    assert [is_on("holidays.CN", one) for one in periods] == [False, True, True]

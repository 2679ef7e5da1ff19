"""When System status says that a roster differs from the register."""

import pytest

from services.portal.views.office.gauges import problems_in


@pytest.mark.parametrize(
    ("seconds_since_change", "roster", "is_reported"),
    [
        (61, {"roster_version": 7}, False),
        (5, {"roster_version": 6}, False),
        (61, {"roster_version": 6}, True),
        (61, {"roster_version": 9}, True),
        (5, {"roster_version": 7, "roster_differs": 1}, True),
        (61, {"incoming_waiting": 0}, False),  # a service without a roster
    ],
)
def test_a_differing_roster_is_a_problem(seconds_since_change, roster, is_reported):
    register = {"register_version": 7, "register_unchanged_seconds": seconds_since_change}
    problems = problems_in({"membership": register, "cases": roster})
    assert [problem.services for problem in problems] == ([["cases"]] if is_reported else [])

"""The regular expressions of routes are cheap."""

import re

from tests.architecture.source_code import SOURCE_PACKAGES, sources

AMBIGUOUS_ROUTE = re.compile(r'(?<!f)"/[^"\n]*\}[^/"\n]*\{\w+(?::str|:path)?\}[^"\n]*"')


def test_no_route_has_two_open_ended_parameters_in_one_segment():
    """Matching a long address against such a route takes quadratic time, in which no other request runs."""
    routes = [
        route
        for file in sources(*SOURCE_PACKAGES)
        for route in AMBIGUOUS_ROUTE.findall(file.read_text("utf-8"))
    ]

    assert routes == []

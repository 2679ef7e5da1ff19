"""Regular expressions, including those of routes, are cheap and work on Python 3.11.2, which Debian 12 has.

Before 3.11.5, a group with a possessive quantifier keeps the text of a repetition that failed halfway (CPython issue
106052). An atomic group, ``(?>(?:…)*)``, means the same and is not affected.
"""

import re

from tests.architecture.source_code import ROOT, SOURCE_PACKAGES, sources

POSSESSIVE_GROUP = re.compile(r"(?<![\\(])\)(?:[*+?]|\{+[\d,]+\}+)\+")
AMBIGUOUS_ROUTE = re.compile(r'(?<!f)"/[^"\n]*\}[^/"\n]*\{\w+(?::str|:path)?\}[^"\n]*"')
SAFE = {
    # No repetition can fail after its first character. An atomic group would need memory for each repetition.
    "shared/http/strict.py": 1,
}


def test_no_group_has_a_possessive_quantifier():
    found = {
        file.relative_to(ROOT).as_posix(): len(POSSESSIVE_GROUP.findall(file.read_text("utf-8")))
        for file in sources(*SOURCE_PACKAGES)
    }
    assert {file: count for file, count in found.items() if count} == SAFE


def test_no_route_has_two_open_ended_parameters_in_one_segment():
    """Matching a long address against such a route takes quadratic time, in which no other request runs."""
    routes = [
        route
        for file in sources(*SOURCE_PACKAGES)
        for route in AMBIGUOUS_ROUTE.findall(file.read_text("utf-8"))
    ]

    assert routes == []

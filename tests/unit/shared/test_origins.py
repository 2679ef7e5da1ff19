"""Configured origins are normalized to the form that browsers send, and a form must come from our own."""

import pytest

from shared.origins import is_same_origin, malformed_origins, parse_origins


@pytest.mark.parametrize(
    ("typed", "sent"),
    [
        ("HTTPS://Portal.Example/", "https://portal.example"),
        ("https://portal.example:443", "https://portal.example"),
        ("http://portal.example:80", "http://portal.example"),
        ("http://portal.example:443", "http://portal.example:443"),
        ("https://例子.测试", "https://xn--fsqu00a.xn--0zwm56d"),
        ("http://[::1]:5173", "http://[::1]:5173"),
        ("capacitor://localhost", "capacitor://localhost"),
        ("*", "*"),
    ],
)
def test_origin_is_normalized_to_the_form_browsers_send(typed, sent):
    assert (parse_origins(typed)[0], malformed_origins(typed)) == (sent, [])


@pytest.mark.parametrize(
    "typed",
    [
        "portal.example",
        "localhost:5173",
        "https://:5173",
        "https://portal.example/app",
        "https://portal.example?a=1",
        "https://*.portal.example",
        "https://li@portal.example",
        "https://portal.example:https",
        "https://[::1",
    ],
)
def test_malformed_origin_is_reported(typed):
    assert malformed_origins(f"https://other.example, {typed}") == [typed]


@pytest.mark.parametrize(
    ("site", "expected"),
    [("same-origin", True), ("same-site", False), ("cross-site", False), ("none", False)],
)
def test_a_form_is_accepted_only_from_the_same_origin_and_not_from_a_sibling_subdomain(
    site, expected
):
    assert is_same_origin({"sec-fetch-site": site}, "https://gongyue.example") is expected

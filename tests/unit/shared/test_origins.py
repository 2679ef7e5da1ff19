"""Configured origins are normalized to the form that browsers send."""

import pytest

from shared.origins import malformed_origins, parse_origins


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

"""Response excerpts in the delivery log contain no invisible or control characters."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.delivery.schemas.deliveries import escape_invisible


@pytest.mark.parametrize(
    ("answer", "shown"),
    [
        (b"", ""),
        (b'{"ok":true}\n', '{"ok":true}\n'),
        ("维护中".encode(), "维护中"),
        (b"a\x00b\x1b[31m\x7f", "a\\x00b\\x1b[31m\\x7f"),
        (b"\r\n", "\\r\n"),
        ("\u202eevil\u200b\u2028".encode(), "\\u202eevil\\u200b\\u2028"),
        ("\U000e0041".encode(), "\\U000e0041"),
        (b"caf\xe9 \xff", "caf� �"),
        ("维".encode()[:2], "�"),
    ],
)
def test_invisible_characters_are_escaped(answer: bytes, shown: str) -> None:
    assert escape_invisible(answer) == shown


@given(st.binary(max_size=1024))
def test_result_has_only_printable_characters_newlines_and_tabs(answer: bytes) -> None:
    assert all(c.isprintable() or c in "\n\t" for c in escape_invisible(answer))

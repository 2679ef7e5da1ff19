"""Request bodies and the register accept the same email addresses."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from pydantic import TypeAdapter, ValidationError

from services.membership.register.domain.particulars import check_email
from shared.http.strict import Email
from shared.kernel.addresses import is_mail_address

BODY: TypeAdapter[str] = TypeAdapter(Email)
PIECES = st.text("aB9._%+'-@!#=/é\n", max_size=12)


def is_valid_in_body(text: str) -> bool:
    """Check whether a request body accepts the address unchanged."""
    try:
        return BODY.validate_python(text) == text
    except ValidationError:
        return False


@given(st.builds("{}@{}.cn".format, PIECES, PIECES))
@example("!cmd@unit.example")
@example("a..b@unit.example")
@example(".a@unit.example")
@example("=a@unit.example")
@example(f"{'x' * 65}@unit.example")
@example("a@unit.example\n")
def test_body_and_register_accept_the_same_addresses(text: str) -> None:
    """Otherwise the register could reject an initiating unit after the convention was signed."""
    assert is_valid_in_body(text) is is_mail_address(text)
    if text == text.strip():
        assert is_mail_address(text) is (not list(check_email("contact_email", text)))


@pytest.mark.parametrize(
    "text", ["a@b.cn", "first.last+tag@sub.unit-1.example", "x@xn--fiq228c.example"]
)
def test_valid_address_is_accepted(text: str) -> None:
    assert is_mail_address(text)
    assert is_valid_in_body(text)

"""The query parameters that filter forms send."""

import pytest
from pydantic import TypeAdapter

from services.portal.web.params import OptionalInt


@pytest.mark.parametrize(
    ("typed", "number"), [("2027", 2027), ("２０２７", 2027), ("0", 0), ("", None)]
)
def test_a_number_can_be_blank_or_have_full_width_digits(typed, number):
    assert TypeAdapter(OptionalInt).validate_python(typed) == number

"""The unified social credit code."""

import pytest

from services.membership.register.domain.rules import checked_identifier
from services.membership.register.errors import IdentifierNotValid
from tests.unit.membership.examples import IDENTIFIER

DIGITS = "0123456789ABCDEFGHJKLMNPQRTUWXY"


@pytest.mark.parametrize(
    "written",
    [
        "91110000600037341L",
        "91110000600037341l",
        "  91110000600037341L\n",
        "９１１１００００６０００３７３４１Ｌ",
    ],
)
def test_case_width_and_surrounding_spaces_do_not_matter(written: str) -> None:
    assert checked_identifier(written) == IDENTIFIER


@pytest.mark.parametrize(
    ("written", "reason"),
    [
        ("", "missing"),
        ("   ", "missing"),
        ("91110000600037341", "length"),
        ("91110000600037341LL", "length"),
        ("9111-0000-60003734", "length"),
        ("91A10000600037341L", "characters"),
        ("S1110000600037341L", "characters"),
        ("A1110000600037341L", "check digit"),
        ("9111000060003734IL", "characters"),
        ("9111000060003734ОL", "characters"),
        ("911100006000373418", "check digit"),
        ("91110000600037314L", "check digit"),
    ],
)
def test_an_invalid_identifier_is_refused_with_a_reason_but_without_the_input(
    written: str, reason: str
) -> None:
    with pytest.raises(IdentifierNotValid) as refusal:
        checked_identifier(written)
    assert refusal.value.facts == {"reason": reason}


@pytest.mark.parametrize("department", ["1", "5", "9", "A", "N", "Y"])
def test_identifiers_of_all_registration_departments_are_accepted(department: str) -> None:
    """The first character identifies the registration department (GB 32100-2015)."""
    for begun in (department + "1", department + "A"):
        number = f"{begun}110000600037341"
        total = sum(DIGITS.index(sign) * 3**place for place, sign in enumerate(number))
        assert checked_identifier(number + DIGITS[-total % 31]) == number + DIGITS[-total % 31]

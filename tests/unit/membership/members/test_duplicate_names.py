"""When a duplicate unit name requires confirmation (Art. 27: one unit, one vote)."""

import pytest

from services.membership.members.domain.namesakes import Bearer, check_no_namesake, namesake
from services.membership.members.errors import NameTaken

MEMBER, APPLICANT = Bearer("B", "mem_1", is_public=True), Bearer("A", None, is_public=False)


def test_a_unit_that_has_the_name_already_is_not_asked_again() -> None:
    assert [namesake([MEMBER, APPLICANT], unit) for unit in ("mem_1", "B", "A")] == [None] * 3


def test_a_public_bearer_is_named_first() -> None:
    assert namesake([APPLICANT, MEMBER], "C") == MEMBER


def test_only_registrars_learn_of_a_name_that_is_not_public() -> None:
    check_no_namesake([APPLICANT], is_registrar=False)
    with pytest.raises(NameTaken):
        check_no_namesake([APPLICANT], is_registrar=True)

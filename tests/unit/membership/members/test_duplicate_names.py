"""When a duplicate unit name requires confirmation (Art. 27: one unit, one vote)."""

import pytest

from services.membership.members.domain.namesakes import NameHolder, check_no_namesake, namesake
from services.membership.members.errors import NameTaken

MEMBER, APPLICANT = NameHolder("B", "mem_1", is_public=True), NameHolder("A", None, is_public=False)


def test_no_conflict_if_the_unit_already_has_the_name() -> None:
    assert [namesake([MEMBER, APPLICANT], unit) for unit in ("mem_1", "B", "A")] == [None] * 3


def test_conflict_with_a_public_name_is_reported_first() -> None:
    assert namesake([APPLICANT, MEMBER], "C") == MEMBER


def test_conflict_with_a_non_public_name_is_shown_only_to_registrars() -> None:
    check_no_namesake([APPLICANT], is_registrar=False)
    with pytest.raises(NameTaken):
        check_no_namesake([APPLICANT], is_registrar=True)

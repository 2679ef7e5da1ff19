"""A clearance certificate shows a unit's identifier only if it is unambiguous."""

import json
from datetime import date

import pytest

from services.cases.optional.clearances.domain import UnitViolationRecord, build_clearance


@pytest.mark.parametrize(("had", "named"), [(["A"], "A"), (["A", "B"], None), ([], None)])
def test_clearance_has_an_identifier_only_if_the_unit_never_had_another(
    had: list[str], named: str | None
) -> None:
    unit = UnitViolationRecord("mem_1", "甲", "A Ltd.", had, has_result=False)
    assert json.loads(build_clearance("clr_1", unit, date(2026, 3, 10)))["identifier"] == named

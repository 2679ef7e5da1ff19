"""A recusal hides only the matters that it concerns."""

import pytest

from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import Case

pytestmark = pytest.mark.slow

RESPONDENT, OTHER_MEMBER = 0, 1


async def test_an_officer_who_is_recused_from_one_member_still_sees_the_case_of_another(
    office: CaseOffice,
) -> None:
    case = await Case.open(office, RESPONDENT)
    conflict = {"unit": office.units[OTHER_MEMBER], "reason": "亲属任职。"}

    await office.officer(4).post("/v1/recusals", conflict, expect=201)

    visible = await office.officer(4).list_all("/v1/violation-cases")
    assert [matter["id"] for matter in visible] == [case.id]

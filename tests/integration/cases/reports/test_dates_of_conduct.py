"""Conduct cannot start in the future."""

import pytest

from deploy.demo.association import CONDUCT
from tests.support.cases.deadlines import day_in
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import report_body
from tests.support.cases.violation_case import CASES

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("path", "more"), [("/v1/reports", {"citation": "–"}), (CASES, {})])
async def test_a_first_day_after_today_is_refused_at_its_field(
    office: CaseOffice, path: str, more: dict[str, str]
) -> None:
    conduct = [{**CONDUCT, **more, "from_on": str(await day_in(office, days))} for days in (0, 1)]

    body = {**report_body(office), "allegations": conduct}
    refused = await office.officer().post(path, body, expect=422)

    assert refused["code"] == "conduct_in_future"
    assert [error["pointer"] for error in refused["errors"]] == ["/allegations/1/from_on"]

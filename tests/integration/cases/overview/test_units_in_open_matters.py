"""The units that take part in open matters, whose last contact details must be retained if they leave."""

import pytest

from deploy.demo.association import TEXT
from services.cases.overview.store.personal import units_in_open_matters
from tests.support.cases.deadlines import advance_days
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import C, Case

pytestmark = pytest.mark.slow

REPORTER = 0


async def listed_units(office: CaseOffice) -> list[str]:
    async with office.database.begin() as tx:
        return await units_in_open_matters(tx)


async def file_and_withdraw_report(office: CaseOffice) -> None:
    reporter = office.unit(REPORTER)
    path = await file_report(office, reporter)
    await reporter.post(f"{path}/withdrawal", {"text": TEXT})


async def test_the_respondent_of_a_case_is_listed_but_not_its_investigator(
    office: CaseOffice,
) -> None:
    case = await Case.open(office, C)

    await case.assign(1, "investigator")

    assert await listed_units(office) == [office.units[C]]


async def test_a_finished_matter_counts_as_open_for_30_days(office: CaseOffice) -> None:
    await file_and_withdraw_report(office)

    await advance_days(office, 29)

    assert await listed_units(office) == [office.units[REPORTER]]


async def test_a_finished_matter_no_longer_counts_after_30_days(office: CaseOffice) -> None:
    await file_and_withdraw_report(office)

    await advance_days(office, 31)

    assert await listed_units(office) == []

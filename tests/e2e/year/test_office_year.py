"""A full year in a small office with three officers and 100 members, using only the Chinese pages in a browser."""

import pytest

from tests.e2e.year import autumn, december, spring, winter
from tests.e2e.year.people import installed
from tests.support.postgres import TestPostgres

SCENARIO = (
    winter.january_the_office_sets_up_the_system,
    winter.january_members_are_imported,
    winter.february_letters_bring_access_codes,
    winter.march_the_council_replies,
    spring.april_a_unit_joins,
    spring.may_a_unit_is_renamed,
    spring.june_a_mediator_is_ill,
    spring.july_a_holiday_is_announced_late,
    autumn.august_one_withdrawal_is_reversed_and_one_is_final,
    autumn.september_email_fails_for_a_day,
    autumn.october_and_november_an_amendment_is_rejected,
    december.december_the_secretary_is_reminded_of_next_year,
    december.december_report_and_member_export_are_complete,
    december.december_help_explains_the_year_end_tasks,
)


@pytest.mark.timeout(900)
@pytest.mark.soak
async def test_small_office_completes_a_full_year_in_the_browser(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with installed(postgres, monkeypatch) as they:
        for month in SCENARIO:
            await month(they)

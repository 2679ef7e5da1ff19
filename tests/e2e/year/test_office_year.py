"""A full year in a small office with three officers and 100 members, using only the Chinese pages in a browser."""

import pytest

from tests.e2e.year import autumn, december, spring, winter
from tests.e2e.year.people import installed
from tests.support.postgres import TestPostgres

STORY = (
    winter.january_the_office_moves_in,
    winter.january_the_list_goes_in,
    winter.february_letters_bring_access_codes,
    winter.march_the_council_replies,
    spring.april_a_unit_joins,
    spring.may_a_unit_is_renamed,
    spring.june_a_mediator_is_ill,
    spring.july_a_holiday_is_announced_late,
    autumn.august_one_leaves_by_mistake_and_one_for_good,
    autumn.september_the_mailbox_refuses_for_a_day,
    autumn.october_and_november_an_amendment_finds_too_few_votes,
    december.december_the_secretary_is_reminded_of_next_year,
    december.december_the_year_comes_out_whole,
    december.december_help_tells_a_successor_what_to_do,
)


@pytest.mark.timeout(900)
async def test_a_small_office_does_the_work_of_a_whole_year_on_the_pages(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with installed(postgres, monkeypatch) as they:
        for month in STORY:
            await month(they)

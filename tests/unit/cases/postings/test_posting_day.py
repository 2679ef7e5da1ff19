"""The day on which a paper can have been posted."""

from datetime import date

import pytest

from services.cases.postings.domain import check_posting_day
from services.cases.postings.errors import PostingOutOfRange

LIMITS = {"issued_on": date(2026, 10, 9), "today": date(2026, 10, 13)}


@pytest.mark.parametrize("day", [9, 13])
def test_a_paper_is_posted_between_its_date_and_today(day):
    check_posting_day(date(2026, 10, day), **LIMITS)


@pytest.mark.parametrize("day", [8, 14])
def test_any_other_day_is_refused(day):
    with pytest.raises(PostingOutOfRange):
        check_posting_day(date(2026, 10, day), **LIMITS)

"""Pagination and filtering of the agenda, the list of upcoming deadlines."""

from datetime import UTC, datetime, timedelta

from shared.kernel.agenda import Due, Span
from shared.kernel.rulebook import Basis

NOW = datetime(2026, 12, 31, 16, tzinfo=UTC)
YEAR_END = timedelta(days=90)


def due(days: int, *, is_mine: bool = True) -> Due:
    return Due(
        path="",
        title_zh=None,
        basis=Basis("", "", 1),
        ends_at=NOW + timedelta(days=days),
        binds=(),
        is_mine=is_mine,
        then=None,
    )


def test_what_ends_together_stays_together_and_the_next_page_goes_on_from_there() -> None:
    found = [due(3), due(2), due(1), due(2), due(91)]
    first, until = Span(NOW + YEAR_END, 2).first_of(found)
    assert (first, until) == ([due(1), due(2), due(2)], NOW + timedelta(days=2))
    assert Span(NOW + YEAR_END, 2, after=until).first_of(found) == ([due(3)], NOW + YEAR_END)


def test_an_agenda_can_leave_out_what_binds_others() -> None:
    found = [due(1, is_mine=False), due(2)]
    assert Span(NOW + YEAR_END, 1, mine=True).first_of(found) == ([due(2)], NOW + YEAR_END)

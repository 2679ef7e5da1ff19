"""Pagination and filtering of the agenda, the list of upcoming deadlines."""

from datetime import UTC, datetime, timedelta

from shared.kernel.agenda import AgendaQuery, UpcomingDeadline
from shared.kernel.rulebook import Basis

NOW = datetime(2026, 12, 31, 16, tzinfo=UTC)
YEAR_END = timedelta(days=90)


def due(days: int, *, is_mine: bool = True) -> UpcomingDeadline:
    return UpcomingDeadline(
        path="",
        title_zh=None,
        basis=Basis("", "", 1),
        ends_at=NOW + timedelta(days=days),
        binds=(),
        is_mine=is_mine,
        then=None,
    )


def test_pagination_keeps_items_with_the_same_deadline_on_one_page() -> None:
    found = [due(3), due(2), due(1), due(2), due(91)]
    first, until = AgendaQuery(NOW + YEAR_END, 2).first_page(found)
    assert (first, until) == ([due(1), due(2), due(2)], NOW + timedelta(days=2))
    assert AgendaQuery(NOW + YEAR_END, 2, after=until).first_page(found) == (
        [due(3)],
        NOW + YEAR_END,
    )


def test_agenda_can_be_filtered_to_the_callers_own_deadlines() -> None:
    found = [due(1, is_mine=False), due(2)]
    assert AgendaQuery(NOW + YEAR_END, 1, mine=True).first_page(found) == ([due(2)], NOW + YEAR_END)

"""Formats the results of the comparison for the console."""

from collections.abc import Iterable, Iterator, Sequence
from textwrap import fill

from tests.bench.growth.comparison import Comparison, Row
from tests.bench.report import aligned, figure

SLOWEST = 10
COLUMNS = ("", "role", "statements", "API calls", "Python ms", "PostgreSQL ms", "KB")
ARROW = " → "


def table(rows: Iterable[Row]) -> str:
    """One line per row, with the figures for the usual data and for ten times as much."""
    return aligned([COLUMNS, *map(_line, rows)], right=range(2, len(COLUMNS)))


def summary(comparison: Comparison) -> Iterator[str]:
    """Yield the tables of the pages that need attention. Each has a page once, with its most expensive role."""
    rows = comparison.rows
    others = [row for row in rows if not row.grows and not row.is_unpaged]
    sections = {
        "grow faster than their response": _worst([row for row in rows if row.grows]),
        "are not paged": _worst([row for row in rows if row.is_unpaged and not row.grows]),
        "are the slowest of the others": _worst(others)[:SLOWEST],
    }
    yield f"{len({row.page for row in rows})} pages and API requests, {len(rows)} with their roles"
    for title, found in sections.items():
        yield f"{len(found)} {title}" + (f"\n{table(found)}" if found else "")
    for reason in sorted(set(comparison.unopened.values())):
        pages = [page for page, why in comparison.unopened.items() if why == reason]
        listed = fill(" ".join(pages), 120, break_long_words=False, break_on_hyphens=False)
        yield f"{len(pages)} not measured: {reason}\n{listed}"
    if comparison.failed:
        yield "\n".join(["failed", *comparison.failed])


def _worst(rows: Sequence[Row]) -> list[Row]:
    worst: dict[str, Row] = {}
    for row in sorted(rows, key=lambda row: -row.large.cpu_ms):
        worst.setdefault(row.page, row)
    return list(worst.values())


def _line(row: Row) -> tuple[str, ...]:
    usual, large = (
        (
            cost.statements,
            cost.calls,
            round(cost.python_ms),
            round(cost.postgres_ms),
            cost.size / 1000,
        )
        for cost in (row.usual, row.large)
    )
    pairs = (ARROW.join(map(figure, pair)) for pair in zip(usual, large, strict=True))
    return (row.page, row.role, *pairs)

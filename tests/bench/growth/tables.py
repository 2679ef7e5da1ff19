"""Formats the results of the comparison for the console."""

from collections.abc import Iterable, Iterator, Sequence
from textwrap import fill

from tests.bench.growth.comparison import ITEM_FACTOR, STALL_MS, Comparison, Row
from tests.bench.report import aligned, figure

SLOWEST = 10
COLUMNS = (
    "",
    "role",
    "statements",
    "API calls",
    "Python ms",
    "PostgreSQL ms",
    "KB",
    "stall ms",
    "per item",
)
ARROW = " → "


def table(rows: Iterable[Row]) -> str:
    """One line per row, with the figures for the usual data and for ten times as much."""
    return aligned([COLUMNS, *map(_line, rows)], right=range(2, len(COLUMNS)))


def summary(comparison: Comparison) -> Iterator[str]:
    """Yield the tables of the pages that need attention. Each has a page once, with its most expensive role."""
    rows = comparison.rows
    downloads = [row for row in rows if row.is_download]
    pages = [row for row in rows if not row.is_download and not row.grows]
    sections = {
        "grow faster than their response": _worst([row for row in rows if row.grows]),
        f"make others wait for more than {STALL_MS} ms": _worst(
            [row for row in rows if row.stalls]
        ),
        "are not paged": _worst([row for row in pages if row.is_unpaged]),
        "are the slowest other pages": _worst([row for row in pages if not row.is_unpaged])[
            :SLOWEST
        ],
        f"are the slowest of {len(_worst(downloads))} downloads": _worst(downloads)[: 2 * SLOWEST],
    }
    yield f"{len({row.page for row in rows})} pages and API requests, {len(rows)} with their roles"
    for title, found in sections.items():
        yield f"{len(found)} {title}" + (f"\n{table(found)}" if found else "")
    for reason in sorted(set(comparison.unopened.values())):
        unopened = [page for page, why in comparison.unopened.items() if why == reason]
        listed = fill(", ".join(unopened), 120, break_long_words=False, break_on_hyphens=False)
        yield f"{len(unopened)} not measured: {reason}\n{listed}"
    yield from _failures(comparison)


def write_summary(comparison: Comparison) -> Iterator[str]:
    """Yield the table of all writes, and name those that miss a target."""
    yield table(comparison.writes)
    missed = [
        f"{row.page} {row.role}".strip()
        for row in comparison.writes
        if row.item_growth > ITEM_FACTOR or row.stalls
    ]
    yield f"{len(missed)} cost more than {ITEM_FACTOR} times as much, or stall: {', '.join(missed)}"
    yield from _failures(comparison)


def _failures(comparison: Comparison) -> Iterator[str]:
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
            cost.python_ms,
            cost.postgres_ms,
            cost.size / 1000,
        )
        for cost in (row.usual, row.large)
    )
    pairs = (ARROW.join(map(figure, pair)) for pair in zip(usual, large, strict=True))
    return (row.page, row.role, *pairs, figure(row.large.stall_ms), f"{row.item_growth:.2f}x")

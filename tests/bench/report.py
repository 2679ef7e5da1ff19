"""Formats the results as a table and as JSON."""

from collections.abc import Collection, Mapping, Sequence
from statistics import median
from typing import Any

from tests.bench.goal import Count, Figure, Measured, Ratio, Report

COLUMNS = ("", "ours", "compared with", "ratio", "regression limit", "")


def heading(machine: Mapping[str, Any]) -> str:
    """The machine and the software versions, in two lines."""
    versions = ", ".join(f"{name} {version}" for name, version in machine["versions"].items())
    load = " ".join(str(load) for load in machine["load"])
    return f"{machine['model']}, {machine['cores']} cores, load before the start {load}\n{versions}"


def summary(measured: Measured) -> str:
    """The results of one benchmark as text."""
    parts = (
        measured.report and measured.report.text,
        measured.ratios and table(measured.ratios),
        plain_figures(measured.figures),
    )
    return "\n".join(part for part in parts if part)


def table(ratios: Sequence[Ratio]) -> str:
    """One line per ratio, with both medians."""
    return aligned([COLUMNS, *(_line(ratio) for ratio in ratios)], right=(1, 3, 4))


def plain_figures(figures: Sequence[Figure]) -> str:
    """One line per figure, with its median."""
    lines = [(f.what, f"{figure(median(f.values))} {f.unit}") for f in figures]
    return aligned(lines, right=(1,))


def discrepancies(counts: Sequence[Count]) -> list[str]:
    """One line per count that differs from the expected one."""
    return [
        f"{count.what}: {count.found:,} instead of {count.expected:,}"
        for count in counts
        if not count.agrees
    ]


def document(
    machine: Mapping[str, Any],
    ratios: Sequence[Ratio],
    counts: Sequence[Count],
    figures: Sequence[Figure],
    reports: Mapping[str, Report],
) -> dict[str, Any]:
    """All results as JSON values."""
    return {
        "machine": dict(machine),
        "ratios": [
            {
                "what": ratio.what,
                "unit": ratio.unit,
                "ours": list(ratio.ours),
                "peer": ratio.peer,
                "peers": list(ratio.peers),
                "ratio": ratio.value,
                "owed": {"at_least": ratio.at_least, "at_most": ratio.at_most},
                "held": ratio.is_within_limit,
            }
            for ratio in ratios
        ],
        "counts": [
            {"what": count.what, "expected": count.expected, "found": count.found}
            for count in counts
        ],
        "figures": [
            {"what": plain.what, "unit": plain.unit, "values": list(plain.values)}
            for plain in figures
        ],
        "reports": {goal: dict(report.values) for goal, report in reports.items()},
    }


def figure(value: float) -> str:
    """Format a number with three significant digits, or without decimals if it is 100 or more."""
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def aligned(lines: Sequence[Sequence[str]], right: Collection[int]) -> str:
    """Align the cells of ``lines`` in columns. The columns ``right`` are aligned to the right."""
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    return "\n".join(
        "  ".join(
            cell.rjust(width) if i in right else cell.ljust(width)
            for i, (cell, width) in enumerate(zip(line, widths, strict=True))
        ).rstrip()
        for line in lines
    )


def _line(ratio: Ratio) -> tuple[str, ...]:
    limit = ""
    if ratio.at_least is not None:
        limit = f"floor {ratio.at_least:g}x"
    if ratio.at_most is not None:
        limit = f"ceiling {ratio.at_most:g}x"
    return (
        ratio.what,
        f"{figure(median(ratio.ours))} {ratio.unit}",
        f"{figure(median(ratio.peers))} {ratio.unit} ({ratio.peer})",
        f"{figure(ratio.value)}x",
        limit,
        limit and ("held" if ratio.is_within_limit else "CROSSED"),
    )

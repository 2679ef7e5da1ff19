"""How the tests run: with how many workers, which may be skipped, and what the run reports."""

import gc
import os
from collections import Counter
from collections.abc import Generator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.support.data import NO_REAL_CONVENTION

WORKER_BYTES = 2 * 1024**3
"""A worker has its own PostgreSQL and RabbitMQ, and at times a browser or all containers."""

MAY_BE_SKIPPED = (
    NO_REAL_CONVENTION,
    "this OpenSSL does not support TLS 1.0",
    "this clone has no released commit",
)
"""The reasons for which CI may skip a test. Elsewhere, a test is also skipped if a program is missing."""

LONG_RUN = 60
"""Seconds of a run after which it says what took them."""


def workers_for(cores: int, memory: int) -> int:
    """One worker for each core, as far as memory allows."""
    return max(1, min(cores, memory // WORKER_BYTES))


@pytest.hookimpl(optionalhook=True, tryfirst=True)
def pytest_xdist_auto_num_workers() -> int:
    """The workers for ``-n auto``, within the limits of a container."""
    cores = len(os.sched_getaffinity(0))
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    with suppress(OSError, ValueError):  # there is no such file, or it says "max"
        memory = min(memory, int(Path("/sys/fs/cgroup/memory.max").read_text()))
    with suppress(OSError, ValueError):
        quota, period = map(int, Path("/sys/fs/cgroup/cpu.max").read_text().split())
        cores = min(cores, -(-quota // period))
    return workers_for(cores, memory)


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Keep the garbage collector away from modules and collected tests, which live to the end."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Let a test fail in CI if it is skipped for a reason that is not on the list."""
    report = yield
    if "CI" in os.environ and report.skipped and isinstance(report.longrepr, tuple):  # noqa: TID251
        reason = report.longrepr[2].removeprefix("Skipped: ")
        if reason not in MAY_BE_SKIPPED:
            report.outcome, report.longrepr = "failed", f"must not be skipped in CI: {reason}"
    return report


def pytest_report_teststatus(report: pytest.TestReport) -> tuple[str, str, str] | None:
    """Name a failed test at once. Its traceback follows at the end of the run."""
    if report.failed and report.when == "call":
        return "failed", f"\nFAILED {report.nodeid}\n", "FAILED"
    return None


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print the ten slowest files."""
    seconds: Counter[str] = Counter()
    for reports in terminalreporter.stats.values():
        for report in reports:
            if isinstance(report, pytest.TestReport):
                seconds[report.nodeid.partition("::")[0]] += report.duration
    if seconds.total() > LONG_RUN:
        terminalreporter.section("slowest files")
        for file, taken in seconds.most_common(10):
            terminalreporter.write_line(f"{taken:6.0f} s  {file}")

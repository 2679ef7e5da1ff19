"""How the tests run: their tiers and order, the number of workers, what may be skipped, and the final report."""

import gc
import os
from collections import Counter, defaultdict
from collections.abc import Generator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.support.broker import NOT_INSTALLED, is_installed
from tests.support.data import NO_REAL_CONVENTION

WORKER_BYTES = 2 * 1024**3
"""A worker has its own PostgreSQL and RabbitMQ, and at times a browser or all containers."""

MAY_BE_SKIPPED = (
    NO_REAL_CONVENTION,
    "this OpenSSL does not support TLS 1.0",
    "this clone has no released commit",
)
"""The reasons for which CI may skip a test. Elsewhere, a test is also skipped if a program is missing."""

SCENARIOS = Path(__file__).parents[1] / "e2e"
MAIN_JOB = SCENARIOS / "test_demo.py"

LONG_RUN = 10
"""A run of more seconds than this ends with its slowest files."""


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


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark the scenarios as slow. Start with the files that have the longest timeouts, so that no worker ends alone."""
    timeouts: dict[Path, float] = defaultdict(float)
    for item in items:
        if item.path.is_relative_to(SCENARIOS) and item.path != MAIN_JOB:
            item.add_marker("slow")
        timeout = item.get_closest_marker("timeout")
        if timeout and not item.get_closest_marker("soak"):
            timeouts[item.path] = max(timeouts[item.path], timeout.args[0])
    items.sort(key=lambda item: -timeouts[item.path])


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skip the tests that need RabbitMQ if it is not installed."""
    needs_it = item.get_closest_marker("rabbit") or "rabbit" in getattr(item, "fixturenames", ())
    if needs_it and not is_installed():
        pytest.skip(NOT_INSTALLED)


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
    """Print one line for each reason to skip tests, and the ten slowest files."""
    skipped = terminalreporter.stats.get("skipped", [])
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    for reason, count in reasons.items():
        terminalreporter.write_line(f"{count} skipped: {reason}")
    seconds: Counter[str] = Counter()
    for reports in terminalreporter.stats.values():
        for report in reports:
            if isinstance(report, pytest.TestReport):
                seconds[report.nodeid.partition("::")[0]] += report.duration
    if seconds.total() > LONG_RUN:
        terminalreporter.section("slowest files")
        for file, taken in seconds.most_common(10):
            terminalreporter.write_line(f"{taken:6.0f} s  {file}")

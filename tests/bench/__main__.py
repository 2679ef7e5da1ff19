"""Runs the benchmark: ``python -m tests.bench [GOAL …] [--json FILE]``."""

import argparse
import asyncio
import json
import sys
import time
from collections.abc import Callable, Coroutine, Mapping
from pathlib import Path
from typing import Any

import uvloop

from shared import logs
from shared.garbage_collection import freeze_gc
from tests.bench import (
    big_list,
    circular,
    crowd,
    everyday,
    incoming,
    large_bodies,
    latency,
    morning,
    recount,
    relay,
    votes,
    votes_http,
    webhooks,
)
from tests.bench.goal import BRIEFLY, Count, Figure, Measured, Ratio, Report
from tests.bench.growth import run as growth
from tests.bench.machine import describe_machine
from tests.bench.report import discrepancies, document, heading, summary
from tests.bench.servers import Servers, running_servers

GOALS: Mapping[str, Callable[[Servers], Coroutine[Any, Any, Measured]]] = {
    "everyday": everyday.measure,
    "crowd": crowd.measure,
    "relay": relay.measure,
    "incoming": incoming.measure,
    "latency": latency.measure,
    "circular": circular.measure,
    "growth": growth.measure,
    "morning": morning.measure,
    "webhooks": webhooks.measure,
    "votes": votes.measure,
    "votes_http": votes_http.measure,
    "recount": recount.measure,
    "big_list": big_list.measure,
    "large_bodies": large_bodies.measure,
}
"""All benchmarks ("goals") by name. To add one, write a module with a function ``measure`` and list it here."""

ON_REQUEST = ("growth", "large_bodies")
"""The goals that visit every route. Each takes about as long as all others together, so they run only if named."""

FOLDER = Path(".cache/bench")


def main() -> int:
    """Run the given benchmarks, or the usual ones. Return the exit status: 1 if data was lost or duplicated."""
    parser = argparse.ArgumentParser(
        prog="python -m tests.bench",
        description="Compares the suite's speed with other implementations. Missed targets are"
        " printed but do not change the exit status, because machines differ. The exit status is"
        " 1 if acknowledged data are lost or duplicated.",
    )
    parser.add_argument(
        "goals",
        nargs="*",
        default=[name for name in GOALS if name not in ON_REQUEST],
        metavar="GOAL",
        help=f"one of {', '.join(GOALS)} (default: all but {' and '.join(ON_REQUEST)})",
    )
    parser.add_argument("--json", type=Path, default=Path("bench.json"), metavar="FILE")
    parser.add_argument(BRIEFLY, action="store_true", help="only see that each goal works")
    options = parser.parse_args()
    unknown = set(options.goals) - GOALS.keys()
    if unknown:
        parser.error(f"unknown goal: {', '.join(sorted(unknown))}")
    logs.configure(json=False, level="ERROR")
    freeze_gc()  # as a server does at startup
    machine = describe_machine()
    print(heading(machine))
    ratios: list[Ratio] = []
    counts: list[Count] = []
    figures: list[Figure] = []
    reports: dict[str, Report] = {}
    with (
        running_servers(FOLDER) as servers,
        asyncio.Runner(loop_factory=uvloop.new_event_loop) as loop,
    ):
        for name in options.goals:
            begun = time.perf_counter()
            measured = loop.run(GOALS[name](servers))
            print(
                f"\n{name} ({time.perf_counter() - begun:.0f} s)\n{summary(measured)}", flush=True
            )
            ratios += measured.ratios
            counts += measured.counts
            figures += measured.figures
            if measured.report:
                reports[name] = measured.report
            written = document(machine, ratios, counts, figures, reports)
            options.json.write_text(json.dumps(written, indent=2) + "\n")
    wrong = discrepancies(counts)
    if wrong:
        print("\n".join(wrong))
    elif counts:
        print(f"checked {sum(count.found for count in counts):,} items: none lost or duplicated")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())

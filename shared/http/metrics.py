"""Prometheus metrics of a service.

With ``--workers``, all worker processes write their counters to files in one directory, and each reports the totals.
Otherwise Prometheus would scrape a different worker each time, and mistake a lower value for a restart. A worker's
counts remain after it exits.
"""

import os
import time
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from prometheus_client import (
    CollectorRegistry,
    Counter,
    Histogram,
    Metric,
    ProcessCollector,
    generate_latest,
)
from prometheus_client.metrics_core import GaugeMetricFamily
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector
from sqlalchemy import Executable, Select, TextClause, column, select

from shared.db.database import Database
from shared.db.heartbeats import HEARTBEAT_AGE
from shared.logs import get_logger

log = get_logger(__name__)

MULTIPROCESS_DIR_VARIABLE = "PROMETHEUS_MULTIPROC_DIR"
"""The environment variable with the directory for the workers' metric files. prometheus_client reads it on import."""


Gauges = Mapping[str, tuple[str, Select[Any] | TextClause]]
"""A service's additional gauges: each name maps to its help text and the SQL query for its value."""

FAILING_ATTEMPTS = 3
"""After this many failed attempts, an incoming event is shown to the operator."""

DEADLINES_MISSED = "Deadlines of the association that have passed without the required action"

_GAUGE_HELP = {
    "outgoing_waiting": "Events in the outbox that are not published yet",
    "outgoing_oldest_seconds": "Age of the oldest unpublished event in the outbox",
    "outgoing_unroutable": "Unpublished events for which the broker had no queue at the last attempt",
    "incoming_waiting": "Events in the event inbox that are not handled yet",
    "incoming_oldest_seconds": "Age of the oldest unhandled event in the event inbox",
    "incoming_failing": "Events that have failed several times, and are still being retried",
    "incoming_dead": "Events that failed too often. Each blocks the later events of its aggregate",
    "incoming_refused": "Events that were refused by a rule",
    "poison_messages": "Messages that were put aside, because they are not valid events or ended their processes",
    "clock_ahead_seconds": "How far the clock of the database is ahead of the clock of the service",
    "worker_heartbeat_seconds": "Time since the background parts of the service were all seen working",
    "timers_late_seconds": "How long the item that a timer should have processed first has been due",
    "database_up": "1 if the database answers. Otherwise the other gauges are missing",
    "database_full": "1 if a change failed in the last minute because the disk of the database is full",
}


class Metrics:
    """The Prometheus metrics of one service. Each service has its own registry, because several can share a process."""

    def __init__(
        self,
        service: str,
        database: Database,
        own: Gauges | None = None,
        timer_delays: Callable[[], Awaitable[Mapping[str, float]]] | None = None,
    ) -> None:
        self._service = service
        self._timer_delays = timer_delays
        self._database = database
        self._service_gauges = own or {}
        self._service_gauges_query = _in_one_query(self._service_gauges)
        self._help_texts = _GAUGE_HELP | {
            name: help_text for name, (help_text, _) in self._service_gauges.items()
        }

        self._counters = CollectorRegistry()
        self._requests = Histogram(
            "http_request_seconds",
            "Duration of requests by route and status",
            ["service", "method", "route", "status"],
            registry=self._counters,
            buckets=(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 15),
        )
        self._duplicates = Counter(
            "incoming_duplicates_absorbed",
            "Duplicate events that were ignored",
            ["service"],
            registry=self._counters,
        )
        self._part_failures = Counter(
            "part_failures",
            "How often a background part has failed. It tries again",
            ["service", "part"],
            registry=self._counters,
        )

        self.duplicates(0)  # initialize to zero, so that Prometheus sees the first increment

    def request(self, method: str, route: str, status: int, seconds: float) -> None:
        """Record the duration and status of one HTTP request."""
        self._requests.labels(self._service, method, route, str(status)).observe(seconds)

    def duplicates(self, count: int) -> None:
        """Add ``count`` to the counter of ignored duplicate events."""
        self._duplicates.labels(self._service).inc(count)

    def part_failures(self, part: str, count: int) -> None:
        """Add ``count`` to the failure counter of the background task ``part``."""
        self._part_failures.labels(self._service, part).inc(count)

    async def gauges(self) -> dict[str, float]:
        """Query the database and return the current gauge values by name."""
        async with self._database.read() as db:
            row = await db.one(f"""
                SELECT
                  (SELECT count(*) FROM outgoing_events WHERE published_at IS NULL) AS outgoing_waiting,
                  (SELECT coalesce(extract(epoch FROM clock_timestamp() - min(recorded_at)), 0)
                     FROM outgoing_events WHERE published_at IS NULL) AS outgoing_oldest_seconds,
                  (SELECT count(*) FROM outgoing_events
                    WHERE published_at IS NULL AND last_error = 'unroutable') AS outgoing_unroutable,
                  (SELECT count(*) FROM incoming_events WHERE status = 'pending') AS incoming_waiting,
                  (SELECT coalesce(extract(epoch FROM clock_timestamp() - min(received_at)), 0)
                     FROM incoming_events WHERE status = 'pending') AS incoming_oldest_seconds,
                  (SELECT count(*) FROM incoming_events
                    WHERE status = 'pending' AND attempts >= {FAILING_ATTEMPTS}) AS incoming_failing,
                  ({HEARTBEAT_AGE}) AS worker_heartbeat_seconds,
                  (SELECT count(*) FROM incoming_events WHERE status = 'dead') AS incoming_dead,
                  (SELECT count(*) FROM incoming_events WHERE status = 'refused') AS incoming_refused,
                  (SELECT count(*) FROM poison_messages WHERE tries IS NULL) AS poison_messages,
                  extract(epoch FROM clock_timestamp()) AS clock_ahead_seconds
                """)  # noqa: S608 - constants

            values = dict(row._mapping)
            # The query returns the database's time. The gauge is its difference from this machine's.
            values["clock_ahead_seconds"] = float(values["clock_ahead_seconds"]) - time.time()
            if self._service_gauges:
                values |= (await db.one(self._service_gauges_query))._asdict()

        delays = await self._timer_delays() if self._timer_delays else {}
        values["timers_late_seconds"] = max(delays.values(), default=0)
        values["database_full"] = self._database.is_full
        return {name: float(value) for name, value in values.items()}

    async def exposition(self) -> bytes:
        """Return all metrics of the service in the Prometheus text format."""
        try:
            values = await self.gauges() | {"database_up": True}
        except Exception as error:
            log.warning("gauges_not_read", fault=type(error).__name__)
            values = {"database_up": False, "database_full": self._database.is_full}

        gauges = []
        for name, help_text in self._help_texts.items():
            gauge = GaugeMetricFamily(name, help_text, labels=["service"])
            if name in values:
                gauge.add_metric([self._service], values[name])
            gauges.append(gauge)

        # With several server processes, each writes its counters to files.
        if files := _files_of_workers():
            return _as_prometheus_text([*MultiProcessCollector.merge(files), *gauges])  # type: ignore[no-untyped-call]
        return _as_prometheus_text([*self._counters.collect(), *gauges])


def _in_one_query(gauges: Gauges) -> Executable:
    """Combine the gauges' queries into one row, which saves a round trip for each."""
    values = []
    for name, (_, query) in gauges.items():
        selected = query.columns(column(name)) if isinstance(query, TextClause) else query
        values.append(selected.scalar_subquery().label(name))
    return select(*values)


def enable_multiprocess_metrics(folder: str) -> None:
    """Enable Prometheus multiprocess mode for the workers that this process starts. ``folder`` must be empty."""
    os.environ[MULTIPROCESS_DIR_VARIABLE] = folder  # noqa: TID251 - the only way to configure prometheus_client


def process_exposition() -> bytes:
    """Return process metrics (memory, CPU time, open files) in the Prometheus text format.

    They cover this process or, if there are several workers, each worker, labeled by ``pid``.
    """
    workers = {Path(file).stem.rpartition("_")[2] for file in _files_of_workers()}
    return _as_prometheus_text(
        _process_metrics_of(workers) if workers else ProcessCollector(registry=None).collect()
    )


def _files_of_workers() -> list[str]:
    """Return the paths of all workers' metric files, including those of exited workers. Empty in single-process
    mode.
    """
    folder = os.environ.get(MULTIPROCESS_DIR_VARIABLE)  # noqa: TID251 - see enable_multiprocess_metrics()
    return [str(file) for file in Path(folder).glob("*.db")] if folder else []


def _process_metrics_of(pids: Iterable[str]) -> Iterator[Metric]:
    for pid in pids:
        for metric in ProcessCollector(pid=lambda pid=pid: pid, registry=None).collect():  # type: ignore[misc]
            metric.samples = [sample._replace(labels={"pid": pid}) for sample in metric.samples]
            yield metric


def _as_prometheus_text(metrics: Iterable[Metric]) -> bytes:
    """Render ``metrics`` in the Prometheus text format."""

    class FixedCollector(Collector):
        def collect(self) -> Iterable[Metric]:
            return metrics

    registry = CollectorRegistry()
    registry.register(FixedCollector())
    return generate_latest(registry)

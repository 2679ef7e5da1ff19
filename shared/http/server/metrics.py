"""Prometheus metrics of a service.

The workers of ``--workers`` count in files of one folder, and each answers with the sums. Otherwise Prometheus would see the
counters of one worker, then those of another, and take what goes down for a restart. What a worker counted stays when it ends.
"""

import os
import time
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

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
from sqlalchemy import Executable

from shared.db.database import Database
from shared.logs import get_logger

log = get_logger(__name__)

FOLDER = "PROMETHEUS_MULTIPROC_DIR"
"""Where the workers count. prometheus_client reads this variable when it is imported."""


Gauges = Mapping[str, tuple[str, Executable]]
"""Further gauges of a service by name: the meaning, and a query for the value."""

DEADLINES_MISSED = "Deadlines of the association that have passed without the required action"

_MEANING = {
    "outgoing_waiting": "Events in the outbox that are not published yet",
    "outgoing_oldest_seconds": "Age of the oldest unpublished event in the outbox",
    "outgoing_unroutable": "Unpublished events for which the broker had no queue at the last attempt",
    "incoming_waiting": "Events in the event inbox that are not handled yet",
    "incoming_oldest_seconds": "Age of the oldest unhandled event in the event inbox",
    "incoming_dead": "Events that failed too often. Each blocks the later events of its aggregate",
    "incoming_refused": "Events that were refused by a rule",
    "poison_messages": "Messages that were put aside, because they are not valid events or ended their processes",
    "clock_ahead_seconds": "How far the clock of the database is ahead of the clock of the service",
    "database_up": "1 if the database answers. Otherwise the other gauges are missing",
    "database_full": "1 if a change failed in the last minute because the disk of the database is full",
}


class Metrics:
    """The metrics of one service, in their own registry. Several services can run in one process."""

    def __init__(self, service: str, database: Database, own: Gauges | None = None) -> None:
        self._service = service
        self._database = database
        self._own = own or {}
        self._meanings = _MEANING | {name: meaning for name, (meaning, _) in self._own.items()}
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
        self.duplicates(0)  # a counter begins at zero, so that Prometheus sees its first step

    def request(self, method: str, route: str, status: int, seconds: float) -> None:
        """Count one request."""
        self._requests.labels(self._service, method, route, str(status)).observe(seconds)

    def duplicates(self, count: int) -> None:
        """Count duplicate events."""
        self._duplicates.labels(self._service).inc(count)

    def part_failures(self, part: str, count: int) -> None:
        """Count failures of a background part."""
        self._part_failures.labels(self._service, part).inc(count)

    async def gauges(self) -> dict[str, float]:
        """The gauges by name, read from the database."""
        async with self._database.read() as db:
            row = await db.one("""
                SELECT
                  (SELECT count(*) FROM outgoing_events WHERE published_at IS NULL) AS outgoing_waiting,
                  (SELECT coalesce(extract(epoch FROM clock_timestamp() - min(recorded_at)), 0)
                     FROM outgoing_events WHERE published_at IS NULL) AS outgoing_oldest_seconds,
                  (SELECT count(*) FROM outgoing_events
                    WHERE published_at IS NULL AND last_error = 'unroutable') AS outgoing_unroutable,
                  (SELECT count(*) FROM incoming_events WHERE status = 'pending') AS incoming_waiting,
                  (SELECT coalesce(extract(epoch FROM clock_timestamp() - min(received_at)), 0)
                     FROM incoming_events WHERE status = 'pending') AS incoming_oldest_seconds,
                  (SELECT count(*) FROM incoming_events WHERE status = 'dead') AS incoming_dead,
                  (SELECT count(*) FROM incoming_events WHERE status = 'refused') AS incoming_refused,
                  (SELECT count(*) FROM poison_messages WHERE tries IS NULL) AS poison_messages,
                  extract(epoch FROM clock_timestamp()) AS clock_ahead_seconds
                """)
            values = dict(row._mapping)
            values["clock_ahead_seconds"] = float(values["clock_ahead_seconds"]) - time.time()
            for name, (_, statement) in self._own.items():
                values[name] = await db.value(statement)
        return {name: float(value) for name, value in values.items()}

    async def exposition(self) -> bytes:
        """All metrics in the text format of Prometheus."""
        try:
            values = await self.gauges()
        except Exception as error:
            log.warning("gauges_not_read", fault=type(error).__name__)
            values = {}
        values["database_up"] = bool(values)
        values["database_full"] = self._database.is_full
        gauges = []
        for name, meaning in self._meanings.items():
            gauges.append(GaugeMetricFamily(name, meaning, labels=["service"]))
            if name in values:
                gauges[-1].add_metric([self._service], values[name])
        if files := _files_of_workers():
            return _text([*MultiProcessCollector.merge(files), *gauges])  # type: ignore[no-untyped-call]
        return _text([*self._counters.collect(), *gauges])


def count_together(folder: str) -> None:
    """Let the worker processes that this process starts count in the empty ``folder``."""
    os.environ[FOLDER] = folder  # noqa: TID251 - the only way to tell prometheus_client


def process_exposition() -> bytes:
    """The memory, CPU time and open files of this process, or of each worker by its ``pid``, in the text format of Prometheus."""
    workers = {Path(file).stem.rpartition("_")[2] for file in _files_of_workers()}
    return _text(_of_workers(workers) if workers else ProcessCollector(registry=None).collect())


def _files_of_workers() -> list[str]:
    """The files in which workers count, also those that have ended. None if this process is the only one."""
    folder = os.environ.get(FOLDER)  # noqa: TID251 - see count_together()
    return [str(file) for file in Path(folder).glob("*.db")] if folder else []


def _of_workers(pids: Iterable[str]) -> Iterator[Metric]:
    for pid in pids:
        for metric in ProcessCollector(pid=lambda pid=pid: pid, registry=None).collect():  # type: ignore[misc]
            metric.samples = [sample._replace(labels={"pid": pid}) for sample in metric.samples]
            yield metric


def _text(metrics: Iterable[Metric]) -> bytes:
    """``metrics`` in the text format of Prometheus."""

    class Given(Collector):
        def collect(self) -> Iterable[Metric]:
            return metrics

    registry = CollectorRegistry()
    registry.register(Given())
    return generate_latest(registry)

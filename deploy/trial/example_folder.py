"""Marks a data directory as holding example data, and pauses the example's clock while it is not running."""

import json
import os
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any

from sqlalchemy import text
from sqlalchemy.ext.asyncio import AsyncConnection

from deploy.trial.clock import SET_ADVANCE
from shared.db.database import Database
from shared.service.declaration import Service

HEARTBEAT_SECONDS = 15
"""Interval at which a running example records a heartbeat timestamp."""

MARGIN_SECONDS = 60
"""How long an example is assumed to have kept running after its last heartbeat.

The margin ensures that the resumed clock is not earlier than any action taken after that heartbeat.
"""

_ADVANCE = text("SELECT coalesce((SELECT advance FROM test_clock), interval '0')")
_USAGE_TABLES = {
    "membership": ("acts", "register_changes", "applications"),
    "cases": ("matters", "documents", "recusals", "oversight_reports"),
    "amendments": ("acts", "proposals", "foundings"),
    "notifications": ("acts", "circulars"),
}
"""The tables, by service, in which any row shows that the installation has been used."""


class ExampleFolder:
    """The marker file that identifies the directory ``data`` as holding example data.

    Use this class only while the current process runs the directory's PostgreSQL. The marker is stored among
    PostgreSQL's files, so that it is deleted with them and cannot mislabel data that is restored later.
    """

    def __init__(self, data: Path) -> None:
        self._file = data / "postgres" / "pgdata" / "gongyue-example.json"
        self._state: dict[str, Any] = json.loads(self._file.read_text()) if self.is_marked else {}

    @property
    def is_marked(self) -> bool:
        """Whether the directory is marked as holding example data."""
        return self._file.exists()

    @property
    def ids(self) -> dict[str, str]:
        """The ids of the records that the example's pages need, by name. Empty until the example is fully loaded."""
        return dict(self._state.get("ids", {}))

    def mark(self, ids: dict[str, str]) -> None:
        """Mark the directory as holding example data.

        Pass empty ``ids`` before loading the example, and the ids of its records afterwards.
        """
        self._write(ids=ids)

    def unmark(self) -> None:
        """Remove the marker, so that the data is treated as real data."""
        self._file.unlink(missing_ok=True)
        self._state = {}

    def record_heartbeat(self) -> None:
        """Record that the example is still running, at most once every ``HEARTBEAT_SECONDS``.

        Call this frequently, because the stop time cannot be written when the process is killed or the power fails.
        """
        if self.ids and abs(_now() - self._state["open_at"]) >= HEARTBEAT_SECONDS:
            self._write(ids=self.ids)

    async def resume_clock(self, services: Sequence[Service]) -> None:
        """Set the test clock back to the time at which the example was stopped. Call this before the services start."""
        # An offset is stored only if an earlier call was interrupted.
        offset_seconds = self._state.get("advance")
        if offset_seconds is None:
            async with _connect(services[0]) as db:
                offset_seconds = (await db.execute(_ADVANCE)).scalar_one().total_seconds()

        # `open_at` is the last time at which the example was known to be running.
        downtime = max(0, _now() - self._state["open_at"] - MARGIN_SECONDS)
        offset_seconds -= downtime

        # Save the new offset before updating the four databases, so that the downtime is not subtracted twice if the
        # update is interrupted.
        self._write(ids=self.ids, advance=offset_seconds)
        for service in services:
            async with _connect(service) as db:
                await db.execute(SET_ADVANCE, {"advance": timedelta(seconds=offset_seconds)})
        self._write(ids=self.ids)

    def _write(self, **state: Any) -> None:
        self._state = {**state, "open_at": _now()}
        draft = self._file.with_suffix(".new")
        with draft.open("w") as file:
            json.dump(self._state, file)
            file.flush()
            os.fsync(file.fileno())
        draft.replace(self._file)


async def is_unused(services: Sequence[Service]) -> bool:
    """Check whether the installation contains no user-entered data."""
    for service in services:
        async with _connect(service) as db:
            for table in _USAGE_TABLES[service.name]:
                if await db.scalar(text(f"SELECT EXISTS (SELECT FROM {table})")):  # noqa: S608 - constant table names
                    return False
    return True


@asynccontextmanager
async def _connect(service: Service) -> AsyncIterator[AsyncConnection]:
    url = service.settings.database_url.get_secret_value()
    database = Database(url, zone=service.suite.organ_zone, pool_size=1)
    try:
        async with database.engine.begin() as db:
            yield db
    finally:
        await database.close()


def _now() -> float:
    return time.time()

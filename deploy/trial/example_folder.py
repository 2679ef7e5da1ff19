"""What tells the data folder of an example from that of a real association, and stops its clock while it is closed."""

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

from deploy.clock import SET_ADVANCE
from shared.db.database import Database
from shared.service import Service

NOTE_SECONDS = 15
"""How often a running example notes the time."""

MARGIN_SECONDS = 60
"""So long an example counts as open after its last note. Its clock must not go back behind what was done since."""

_ADVANCE = text("SELECT coalesce((SELECT advance FROM test_clock), interval '0')")
_TRACES = {
    "membership": ("acts", "register_changes", "applications"),
    "cases": ("matters", "documents", "recusals", "oversight_reports"),
    "amendments": ("acts", "proposals", "foundings"),
    "notifications": ("acts", "circulars"),
}
"""The tables that show that somebody has used a suite."""


class ExampleFolder:
    """The mark of an example in the folder ``data``. Use it while this process runs the folder's PostgreSQL.

    The mark lies among the files of PostgreSQL, so that it cannot outlast them and mark data that are restored later.
    """

    def __init__(self, data: Path) -> None:
        self._file = data / "postgres" / "pgdata" / "gongyue-example.json"
        self._kept: dict[str, Any] = json.loads(self._file.read_text()) if self.is_marked else {}

    @property
    def is_marked(self) -> bool:
        """True if the data are those of an example."""
        return self._file.exists()

    @property
    def ids(self) -> dict[str, str]:
        """The ids that the pages of the example need. Empty until the example is complete."""
        return dict(self._kept.get("ids", {}))

    def mark(self, ids: dict[str, str]) -> None:
        """Mark the data as those of an example: without ``ids`` before it is filled, with them afterwards."""
        self._write(ids=ids)

    def unmark(self) -> None:
        """Let the data count as real from now on."""
        self._file.unlink(missing_ok=True)
        self._kept = {}

    def note_the_time(self) -> None:
        """Call it often while the example runs: nothing can be written when it is killed or the power fails."""
        if self.ids and abs(_now() - self._kept["open_at"]) >= NOTE_SECONDS:
            self._write(ids=self.ids)

    async def resume_clock(self, services: Sequence[Service]) -> None:
        """Set the procedure clock to the time at which the example was closed. Call it before the services start."""
        seconds = self._kept.get("advance")
        if seconds is None:
            async with _connected(services[0]) as db:
                seconds = (await db.execute(_ADVANCE)).scalar_one().total_seconds()
        seconds -= max(0, _now() - self._kept["open_at"] - MARGIN_SECONDS)
        # There are four databases. If this is interrupted, the next start must not subtract the same time again.
        self._write(ids=self.ids, advance=seconds)
        for service in services:
            async with _connected(service) as db:
                await db.execute(SET_ADVANCE, {"advance": timedelta(seconds=seconds)})
        self._write(ids=self.ids)

    def _write(self, **kept: Any) -> None:
        self._kept = {**kept, "open_at": _now()}
        new = self._file.with_suffix(".new")
        with new.open("w") as file:
            json.dump(self._kept, file)
            file.flush()
            os.fsync(file.fileno())
        new.replace(self._file)


async def is_unused(services: Sequence[Service]) -> bool:
    """True if nobody has entered anything in the suite."""
    for service in services:
        async with _connected(service) as db:
            for table in _TRACES[service.name]:
                if await db.scalar(text(f"SELECT EXISTS (SELECT FROM {table})")):  # noqa: S608 - our names
                    return False
    return True


@asynccontextmanager
async def _connected(service: Service) -> AsyncIterator[AsyncConnection]:
    url = service.settings.database_url.get_secret_value()
    database = Database(url, zone=service.suite.organ_zone, pool_size=1)
    try:
        async with database.engine.begin() as db:
            yield db
    finally:
        await database.close()


def _now() -> float:
    return time.time()

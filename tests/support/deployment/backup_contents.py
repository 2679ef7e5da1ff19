"""Reads the rows in a backup file, and compares them with a database."""

import json
import re
from collections import Counter
from collections.abc import Iterator
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

from shared.service.declaration import Service
from tests.support.postgres import raw_connection

COPY_HEADER_BYTES = 19
CHANGED_COLUMNS = {"outgoing_events": {11}, "log_state": {1, 2, 3, 4}}
"""Indexes of the columns that a restore changes, by table: ``published_at`` and the state of the public log."""


Rows = Counter[tuple[bytes | None, ...]]


def rows_of(copied: bytes, table: str, width: int | None = None) -> Rows:
    """Parse PostgreSQL's binary COPY format into rows of at most ``width`` columns, omitting the ``CHANGED_COLUMNS``
    columns.
    """
    file = BytesIO(copied[COPY_HEADER_BYTES:])

    def fields(count: int) -> Iterator[bytes | None]:
        for place in range(count):
            size = int.from_bytes(file.read(4), signed=True)
            value = None if size == -1 else file.read(size)
            if place not in CHANGED_COLUMNS.get(table, ()) and (width is None or place < width):
                yield value

    rows = Rows()
    while (count := int.from_bytes(file.read(2), signed=True)) != -1:
        rows[tuple(fields(count))] += 1
    return rows


def width_of(copied: bytes) -> int:
    """Return the number of columns in binary COPY data, or -1 if there are no rows."""
    return int.from_bytes(copied[COPY_HEADER_BYTES:][:2], signed=True)


async def tables_with_lost_data(file: Path, service: Service) -> list[str]:
    """Return the tables of ``service`` that are missing a row or value of the backup ``file``."""
    lost = []
    with ZipFile(file) as archive:
        names = [name for name in archive.namelist() if name.startswith(f"{service.name}/")]
        assert names
        async with raw_connection(service.settings.database_url.get_secret_value()) as db:
            for table in (name.partition("/")[2] for name in names):
                saved, found = archive.read(f"{service.name}/{table}"), BytesIO()
                if await db.fetchval("SELECT to_regclass($1) IS NOT NULL", table):
                    await db.copy_from_table(table, output=found, format="binary")
                    now = rows_of(found.getvalue(), table, width_of(saved))
                    if rows_of(saved, table) <= now:
                        continue
                lost.append(table)
    return lost


class BackupContents:
    """The contents of a backup file."""

    def __init__(self, file: Path) -> None:
        self._archive = ZipFile(file)

    def contains(self, table: str, *values: str | bytes) -> bool:
        """Check whether all ``values`` occur in the rows of ``table``, as text, JSON or binary."""
        rows = self._archive.read(table)
        forms = [
            {v} if isinstance(v, bytes) else {v.encode(), json.dumps(v)[1:-1].encode()}
            for v in values
        ]
        return bool(values) and all(any(form in rows for form in known) for known in forms)

    def unit_with_webhooks(self) -> str:
        """Return the id of a member that has a webhook. In the example data, the id is part of the webhook URL."""
        found = re.search(
            rb"http://[^/]+/(mem_\w{32})", self._archive.read("notifications/webhook_endpoints")
        )
        assert found
        return found[1].decode()

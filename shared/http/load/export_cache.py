"""The cache for spreadsheets of long public lists, which are too expensive to build for each anonymous visitor."""

import asyncio
from collections.abc import Awaitable, Callable, Collection
from hashlib import sha256

from cachetools import LRUCache

from shared.http.errors.problems import Unavailable

MAX_COMMON_BYTES = 16 * 2**20
MAX_FILTERED_BYTES = 4 * 2**20
ENTRY_BYTES = 500
"""The memory that an entry needs besides its file."""

MAX_PENDING_FILES = 32

ExportBuilder = Callable[[], Awaitable[bytes]]


class ExportCache:
    """Builds each file once, and holds the most recently used ones.

    Filtered files have their own memory and their own queue. A visitor who tries many filters therefore occupies only
    one thread, and can neither evict nor delay the unfiltered files.
    """

    def __init__(
        self, common_bytes: int = MAX_COMMON_BYTES, filtered_bytes: int = MAX_FILTERED_BYTES
    ) -> None:
        self._common = _FileCache(common_bytes)
        self._filtered = _FileCache(filtered_bytes)

    async def get(self, key: str, parameters: Collection[str], build: ExportBuilder) -> bytes:
        """Return the file for ``key``, which must contain everything that the file depends on.

        ``parameters`` are the request's query parameters; each counts as a filter. ``build`` runs in the caller's
        task, so it can use the request's dependencies. If it fails or is canceled, the next waiting caller builds.

        Raises Unavailable if too many other files are waiting to be built.
        """
        files = self._filtered if parameters else self._common
        return await files.get(sha256(key.encode()).digest(), build)


class _FileCache:
    """Files of up to ``max_bytes`` in total, which are built one at a time."""

    def __init__(self, max_bytes: int) -> None:
        self._files: LRUCache[bytes, bytes] = LRUCache(
            max_bytes, getsizeof=lambda file: len(file) + ENTRY_BYTES
        )
        self._building = asyncio.Lock()
        self._awaited_keys: list[bytes] = []

    async def get(self, key: bytes, build: ExportBuilder) -> bytes:
        """Return the cached file, or wait for a turn to build it. Raises Unavailable if too many files are waiting."""
        if (file := self._files.get(key)) is not None:
            return file
        if len({key, *self._awaited_keys}) > MAX_PENDING_FILES:
            raise Unavailable

        self._awaited_keys.append(key)
        try:
            async with self._building:
                file = self._files.get(key)  # an earlier caller may have built it meanwhile
                if file is None:
                    file = await build()
                    if self._files.getsizeof(file) <= self._files.maxsize:
                        self._files[key] = file
                return file
        finally:
            self._awaited_keys.remove(key)

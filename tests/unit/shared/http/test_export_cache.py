"""The cache for public spreadsheets: sharing, failures, and visitors who try many filters."""

import asyncio

import pytest

from shared.http.errors.problems import Unavailable
from shared.http.load.export_cache import ENTRY_BYTES, MAX_PENDING_FILES, ExportCache


class Builder:
    """Counts its builds. Each waits until ``may_finish`` is set."""

    def __init__(self, *, waits=False):
        self.builds, self.may_finish = 0, asyncio.Event()
        if not waits:
            self.may_finish.set()

    async def __call__(self):
        self.builds += 1
        await self.may_finish.wait()
        return b"file"


async def started(calls):
    tasks = [asyncio.create_task(call) for call in calls]
    await asyncio.sleep(0)
    return tasks


async def test_any_number_of_simultaneous_callers_share_one_build():
    cache, build = ExportCache(), Builder(waits=True)
    callers = await started(cache.get("key", ["q"], build) for _ in range(2 * MAX_PENDING_FILES))
    build.may_finish.set()
    assert (set(await asyncio.gather(*callers)), build.builds) == ({b"file"}, 1)


async def test_others_get_the_file_if_the_first_caller_is_canceled():
    cache, build = ExportCache(), Builder(waits=True)
    first, *others = await started(cache.get("key", [], build) for _ in range(3))
    first.cancel()
    build.may_finish.set()
    assert (await asyncio.gather(*others), build.builds) == ([b"file"] * 2, 2)


async def test_failure_is_not_cached():
    async def fail():
        raise ConnectionError

    cache = ExportCache()
    with pytest.raises(ConnectionError):
        await cache.get("key", [], fail)
    assert await cache.get("key", [], Builder()) == b"file"


async def test_filtered_files_evict_only_each_other():
    cache, build = ExportCache(2 * ENTRY_BYTES, 2 * ENTRY_BYTES), Builder()
    for key, parameters in [("all", []), ("a", ["q"]), ("b", ["sort"])]:
        await cache.get(key, parameters, build)
    await cache.get("all", [], build)
    assert build.builds == 3
    await cache.get("a", ["q"], build)
    assert build.builds == 4


async def test_file_larger_than_the_cache_is_served():
    assert await ExportCache(1, 1).get("key", [], Builder()) == b"file"


async def test_filtered_files_are_built_one_at_a_time_and_do_not_delay_the_unfiltered_one():
    cache, build = ExportCache(), Builder(waits=True)
    callers = await started(cache.get(str(n), ["q"], build) for n in range(MAX_PENDING_FILES))
    with pytest.raises(Unavailable):
        await cache.get("one too many", ["q"], build)
    assert (await cache.get("all", [], Builder()), build.builds) == (b"file", 1)
    build.may_finish.set()
    await asyncio.gather(*callers)
    assert await cache.get("one too many", ["q"], build) == b"file"

"""A cached value outlasts an outage of the API, and is never replaced by an older one."""

from services.portal.api import UNREACHABLE, Refused
from services.portal.cached_value import CachedValue


async def read_new() -> str:
    return "new"


async def fail() -> str:
    raise Refused(503, UNREACHABLE)


async def test_a_fresh_value_is_read_again_only_on_demand() -> None:
    cached = CachedValue("", seconds=3_600)
    cached.store("old")

    await cached.refresh(read_new)
    assert cached.value == "old"

    await cached.refresh(read_new, at_once=True)
    assert cached.value == "new"


async def test_after_a_failure_the_old_value_stays_until_the_retry() -> None:
    cached = CachedValue("old", seconds=0, retry_seconds=3_600)

    await cached.refresh(fail)
    await cached.refresh(read_new)

    assert cached.value == "old"


async def test_a_slow_read_does_not_replace_a_value_that_was_stored_meanwhile() -> None:
    cached = CachedValue("", seconds=3_600)

    async def read_slowly() -> str:
        await cached.refresh(read_new, at_once=True)
        return "old"

    await cached.refresh(read_slowly)

    assert cached.value == "new"

"""Identifiers sort by creation time."""

from datetime import UTC, datetime, timedelta

from shared.kernel.ids import least_id, new_id

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MILLISECOND = timedelta(milliseconds=1)


def test_least_id_is_the_lower_bound_of_ids_created_from_an_instant_on() -> None:
    created = new_id("mem")
    created_at = EPOCH + int(created.removeprefix("mem_")[:12], 16) * MILLISECOND
    assert least_id("mem", created_at) <= created < least_id("mem", created_at + MILLISECOND)
    assert len(least_id("mem", created_at)) == len(created)

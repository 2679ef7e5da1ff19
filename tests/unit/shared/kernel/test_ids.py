"""Identifiers sort by creation time."""

from datetime import UTC, datetime, timedelta

from shared.kernel.ids import min_id_at, new_id

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MILLISECOND = timedelta(milliseconds=1)


def test_least_id_is_the_lower_bound_of_ids_created_from_an_instant_on() -> None:
    created = new_id("mem")
    created_at = EPOCH + int(created.removeprefix("mem_")[:12], 16) * MILLISECOND
    assert min_id_at("mem", created_at) <= created < min_id_at("mem", created_at + MILLISECOND)
    assert len(min_id_at("mem", created_at)) == len(created)

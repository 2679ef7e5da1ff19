"""Identifiers sort by creation time, and secret ones cannot be derived from others."""

import re
from datetime import UTC, datetime, timedelta
from itertools import pairwise

from shared.kernel.ids import id_pattern, min_id_at, new_id
from shared.secret_ids import new_secret_id

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MILLISECOND = timedelta(milliseconds=1)


def test_least_id_is_the_lower_bound_of_ids_created_from_an_instant_on() -> None:
    created = new_id("mem")
    created_at = EPOCH + int(created.removeprefix("mem_")[:12], 16) * MILLISECOND
    assert min_id_at("mem", created_at) <= created < min_id_at("mem", created_at + MILLISECOND)
    assert len(min_id_at("mem", created_at)) == len(created)


def test_secret_ids_sort_by_time_with_other_ids() -> None:
    before, secret, after = new_id("crt"), new_secret_id("crt"), new_id("crt")
    assert re.match(id_pattern("crt"), secret)
    assert before[:16] <= secret[:16] <= after[:16]


def test_neighbouring_secret_ids_differ_in_74_random_bits() -> None:
    """Each bit changes about every second time, which a counter's high bits do not."""
    ids = [int(new_secret_id("crt")[16:], 16) for _ in range(1001)]
    changes = [sum((a ^ b) >> bit & 1 for a, b in pairwise(ids)) for bit in range(80)]
    assert sum(350 < count < 650 for count in changes) == 74

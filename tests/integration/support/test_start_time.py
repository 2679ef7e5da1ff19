"""Test databases start at a fixed time, and property tests take their chance and deadline from the shared profile."""

import re
from datetime import timedelta

import pytest

from tests.architecture.source_code import sources
from tests.support.start_time import DEFAULT_START, START, parse_start

LONGEST_RUN = timedelta(hours=3)


async def test_procedure_clock_runs_from_the_start_time(new_database):
    async with (await new_database()).begin() as tx:
        assert START <= tx.now < START + LONGEST_RUN


def test_start_time_has_a_default_and_keeps_its_offset():
    assert parse_start("") == DEFAULT_START
    assert parse_start("2027-01-01T03:00+08:00") == parse_start("2026-12-31T19:00Z")


@pytest.mark.parametrize("text", ["tomorrow", "2027-01-01T03:00", "2026-10-12T23:59+08:00"])
def test_unusable_start_time_is_explained(text):
    with pytest.raises(ValueError, match=f"TEST_START must be .* not '{re.escape(text)}'"):
        parse_start(text)


def test_no_property_test_overrides_the_profile():
    """A test with its own seed would try nothing new in `make soak`."""
    own = re.compile(r"@seed\(|settings\([^()]*\b(derandomize|deadline|database)=")
    overriding = [
        file.name
        for file in sources("tests")
        if file.name.startswith("test_") and own.search(file.read_text("utf-8"))
    ]
    assert overriding == []

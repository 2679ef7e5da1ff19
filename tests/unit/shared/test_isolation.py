import sys

import pytest

from shared.isolation import LimitExceeded, Limits, ParserFailed, run_isolated
from tests.support import bad_parsers


def test_output_of_the_parser_does_not_damage_its_result():
    assert run_isolated(bad_parsers.chatty, b"abc", Limits()) == b"ABC"


@pytest.mark.parametrize("parse", [bad_parsers.raising, bad_parsers.crashing])
def test_an_exception_or_a_crash_is_reported_as_a_failure(parse):
    with pytest.raises(ParserFailed) as failure:
        run_isolated(parse, b"", Limits())

    assert not isinstance(failure.value, LimitExceeded)


@pytest.mark.slow
def test_a_parser_that_takes_too_long_is_ended():
    with pytest.raises(LimitExceeded, match="time"):
        run_isolated(bad_parsers.endless, b"", Limits(seconds=1))


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces the memory limit")
def test_a_parser_that_needs_too_much_memory_is_ended():
    with pytest.raises(LimitExceeded, match="memory"):
        run_isolated(bad_parsers.greedy, b"", Limits(megabytes=256))


def test_the_parser_does_not_see_the_secrets_of_the_service(monkeypatch):
    monkeypatch.setenv("GONGYUE_DATABASE_URL", "postgresql://user:secret@db/membership")

    assert "GONGYUE_DATABASE_URL" not in run_isolated(bad_parsers.environment, b"", Limits())

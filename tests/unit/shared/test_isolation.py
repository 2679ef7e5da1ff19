import asyncio
import sys
import threading

import pytest

from shared.isolation import (
    Busy,
    LimitExceeded,
    ParserFailed,
    ParserLimits,
    ParserQueue,
    run_isolated,
)
from tests.support import bad_parsers


def test_output_of_the_parser_does_not_damage_its_result():
    assert run_isolated(bad_parsers.chatty, b"abc", ParserLimits()) == b"ABC"


@pytest.mark.parametrize("parse", [bad_parsers.raising, bad_parsers.crashing])
def test_an_exception_or_a_crash_is_reported_as_a_failure(parse):
    with pytest.raises(ParserFailed) as failure:
        run_isolated(parse, b"", ParserLimits())

    assert not isinstance(failure.value, LimitExceeded)


@pytest.mark.slow
def test_a_parser_that_takes_too_long_is_ended():
    # With a limit of one second, the result would be Busy whenever other tests leave it less than half a core.
    with pytest.raises(LimitExceeded, match="time"):
        run_isolated(bad_parsers.endless, b"29", ParserLimits(seconds=30))


@pytest.mark.slow
def test_a_parser_that_gets_no_processor_time_does_not_blame_the_file():
    with pytest.raises(Busy):
        run_isolated(bad_parsers.starved, b"", ParserLimits(seconds=1))


async def test_a_full_queue_refuses_requests_at_once_and_serves_the_others():
    queue, release = ParserQueue(running=1, waiting=1, patience_seconds=60), threading.Event()
    admitted = [asyncio.create_task(queue.run(release.wait)) for _ in range(2)]
    background = asyncio.create_task(queue.run_in_background(release.wait))
    await asyncio.sleep(0)
    try:
        with pytest.raises(Busy):
            await queue.run(release.wait)
    finally:
        release.set()
    assert await asyncio.gather(*admitted, background) == [True] * 3
    assert await queue.run(release.wait)


async def test_a_request_that_waits_too_long_is_never_started():
    queue, release, started = ParserQueue(1, 1, patience_seconds=0.01), threading.Event(), []
    running = asyncio.create_task(queue.run_in_background(release.wait))
    await asyncio.sleep(0)
    try:
        for _ in range(3):
            with pytest.raises(Busy):
                await queue.run(lambda: started.append(1))
    finally:
        release.set()
    assert (await running, started) == (True, [])


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces the memory limit")
def test_a_parser_that_needs_too_much_memory_is_ended():
    with pytest.raises(LimitExceeded, match="memory"):
        run_isolated(bad_parsers.greedy, b"", ParserLimits(megabytes=256))


def test_the_parser_does_not_see_the_secrets_of_the_service(monkeypatch):
    monkeypatch.setenv("GONGYUE_DATABASE_URL", "postgresql://user:secret@db/membership")

    assert "GONGYUE_DATABASE_URL" not in run_isolated(bad_parsers.environment, b"", ParserLimits())

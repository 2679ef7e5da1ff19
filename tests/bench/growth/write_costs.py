"""Compares the cost of each write with both amounts of data. This changes the data."""

import re
from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial

from tests.bench.growth.comparison import Comparison, Row
from tests.bench.growth.meter import Cost
from tests.bench.growth.writers import WriteRefused, Writers, wake_timers
from tests.bench.growth.writes import WRITES, Write
from tests.support.notifications.webhook_receiver import echo_challenge, running_receiver

WARM_UPS = 7
"""PostgreSQL plans a prepared statement anew for its first five uses."""

TURNS = WARM_UPS + 11
TIMERS = "the timers that writes wake"

Turn = Callable[[int], Awaitable[list[Cost]]]
"""Makes a write once with each amount of data, given the number of the turn."""


async def compare_writes(comparison: Comparison, pattern: str = "") -> AsyncIterator[Row]:
    """Add and yield a row for each write whose name matches, through the API and through its form."""
    meters = comparison.usual, comparison.large

    async def write_turn(write: Write, turn: int, *, by_form: bool) -> list[Cost]:
        number = turn + TURNS if by_form else turn
        return [await members.make(write, number, by_form=by_form) for members in writers]

    async def timers_turn(_turn: int) -> list[Cost]:
        return [await wake_timers(meter) for meter in meters]

    turns: dict[tuple[str, str], Turn] = {(TIMERS, ""): timers_turn}
    for write in WRITES:
        turns[write.name, "API"] = partial(write_turn, write, by_form=False)
        if write.form:
            turns[write.name, "form"] = partial(write_turn, write, by_form=True)

    async with running_receiver(echo_challenge) as receiver:
        writers = [await Writers.find(meter, receiver.url("system")) for meter in meters]
        for (name, way), turn in turns.items():
            if not re.search(pattern, name):
                continue
            try:
                costs = [await turn(number) for number in range(TURNS)]
            except WriteRefused as refusal:
                comparison.failed.append(f"{name}, {way}: {refusal}")
                continue

            usual, large = map(Cost.median, zip(*costs[WARM_UPS:], strict=True))
            comparison.writes.append(Row(name, way, usual, large))
            yield comparison.writes[-1]

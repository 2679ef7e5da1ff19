"""Runs the timers of a service when a test wants it."""

from shared.db.database import Database
from shared.service import Service
from shared.timers import seconds_until_due


async def run_timer(
    service: Service, database: Database, name: str, *, in_a_race: bool = False
) -> int:
    """Run one timer until nothing is due. Returns how many items it processed.

    It also checks that the timer said that something is due. Otherwise a running service would sleep on. ``in_a_race``: the
    clock can be advanced between the two.
    """
    (timer,) = (t for t in service.all_timers() if t.name == name)
    total = 0
    while True:
        is_due = (
            in_a_race
            or timer.next_due is None
            or await seconds_until_due(timer.next_due, database) <= 0
        )
        done = await timer.run(database)
        assert is_due or not done, f"{name} had something to do, but its next_due did not say so"
        if not done:
            return total
        total += done

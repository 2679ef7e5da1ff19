"""Run a service's timers on demand in tests."""

from shared.db.database import Database
from shared.service.declaration import Service
from shared.timers import seconds_until_due


async def run_timer(
    service: Service, database: Database, name: str, *, in_a_race: bool = False
) -> int:
    """Run the named timer until nothing is due, and return the number of items it processed.

    Also assert that the timer's ``next_due`` reported the work as due, because otherwise a running service would not
    wake up for it. ``in_a_race`` skips this check, for tests that advance the clock concurrently.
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

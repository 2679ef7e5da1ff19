"""The test clock stops when a timer is due, and runs there what can have work."""

from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from deploy.clock import ClockedService, TestClock
from services.cases.service import cases
from shared.timers import Timer, in_one_transaction
from tests.support.suite import SUITE

DAY = timedelta(days=1)


@dataclass
class Deadline:
    """One item of work, which makes ``follower`` due when it is done."""

    due: datetime | None = None
    follower: "Deadline | None" = None
    runs: list[datetime] = field(default_factory=list)
    done: datetime | None = None

    async def act(self, tx):
        self.runs.append(tx.now)
        if self.due is None or self.due > tx.now:
            return 0
        self.due, self.done = None, tx.now
        if self.follower:
            self.follower.due = tx.now
        return 1

    async def next_due(self, _tx):
        return self.due


async def test_timers_run_on_their_days_and_idle_ones_are_skipped(new_database):
    database = await new_database()
    idle, second, last, polled = Deadline(), Deadline(), Deadline(), Deadline()
    overdue, first = Deadline(), Deadline(follower=second)
    ordered = (idle, last, overdue, first, second)
    timers = [
        *(
            Timer(str(n), in_one_transaction(one.act), one.next_due)
            for n, one in enumerate(ordered)
        ),
        Timer("polled", in_one_transaction(polled.act)),
    ]
    service = replace(cases(suite=SUITE), timers=timers, pending_event=None)
    clock = TestClock([ClockedService(service, database)])
    start = await clock.now()
    overdue.due, first.due = start - DAY, start + 2 * DAY
    polled.due, last.due = start + 3 * DAY, start + 5 * DAY

    await clock.advance_to(start + 10 * DAY)

    def day(moment):
        return round((moment - start) / DAY)

    assert [day(one.done) for one in (overdue, first, second, polled, last)] == [2, 2, 2, 5, 5]
    assert [day(moment) for moment in idle.runs] == [10]

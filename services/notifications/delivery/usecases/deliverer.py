"""The worker that delivers webhooks.

A run leases one endpoint and sends a few of its due deliveries in sequence, so that a slow endpoint does not delay the
others.

The number of concurrent runs is limited separately for a fast lane and a slow lane. A run moves to the slow lane when a
request gets no response within a quarter of a second. It starts in the slow lane if the endpoint's last request took
more than two seconds.

An endpoint's owner can change it during a run, so the worker reloads it, at most once every quarter of a second.
"""

import asyncio
import random
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from datetime import timedelta

from services.notifications.delivery.outbound.channels import DeliveryChannel, EndpointConnection
from services.notifications.delivery.store.deliveries import (
    NO_HOLD,
    AttemptResult,
    DeliveryRun,
    LeasedDelivery,
    RunReport,
    lease_runs,
    refresh_runs,
    seconds_until_due,
)
from services.notifications.delivery.store.messages import expand_messages
from services.notifications.delivery.store.recovery import recover_endpoints
from services.notifications.delivery.usecases.deliveries import evaluate_attempt, record_reports
from services.notifications.encryption import Keyring
from services.notifications.notices.domain.attempt import (
    AttemptOutcome,
    AttemptResponse,
    NetworkMonitor,
    failing_since,
)
from shared.db.database import Database
from shared.db.planner import begin_with_indexes
from shared.db.wakeups import IDLE_DELAY_SECONDS, Topic
from shared.kernel.actor import Issuer
from shared.logs import get_logger
from shared.workers import part_failed

log = get_logger(__name__)

FAST_SLOTS = 200
SLOW_SLOTS = 2000
SLOW_LANE_AFTER_SECONDS = 0.25
SLOW_SECONDS = 2.0
RUN_SECONDS = 5.0
MAX_ENDPOINT_AGE_SECONDS = 0.25
"""Maximum age of an endpoint's data (URL, secrets, status) when a request starts."""

GRACE_SECONDS = 8.0

RUN_ENDING_OUTCOMES = frozenset(
    {AttemptOutcome.INTERRUPTED, AttemptOutcome.GONE, AttemptOutcome.FAULT}
)


@dataclass(slots=True, kw_only=True)
class _Lane:
    """The pool of concurrency slots for fast or for slow endpoints. Each delivery run holds one slot."""

    is_slow: bool
    free_slots: int


class Deliverer:
    """A worker that sends due webhooks and records the results until it is cancelled.

    Several instances can run concurrently. With ``with_mail``, it also creates deliveries for contact addresses, and
    queues e-mails to the representatives whose accounts at ``issuer`` are e-mail addresses.
    """

    def __init__(
        self,
        database: Database,
        channel: DeliveryChannel,
        keyring: Keyring,
        *,
        with_mail: bool = False,
        issuer: Issuer | None = None,
        fast_slots: int = FAST_SLOTS,
        slow_slots: int = SLOW_SLOTS,
        grace_seconds: float = GRACE_SECONDS,
        network_monitor: NetworkMonitor | None = None,
    ) -> None:
        self._database = database
        self._channel = channel
        self._keyring = keyring
        self._with_mail = with_mail
        self._issuer = issuer
        self._grace_seconds = grace_seconds

        self._fast_lane = _Lane(is_slow=False, free_slots=fast_slots)
        self._slow_lane = _Lane(is_slow=True, free_slots=slow_slots)
        self._runs: set[asyncio.Task[None]] = set()
        self._reports: list[RunReport] = []
        self._has_reports = asyncio.Event()
        self._refresher = _EndpointRefresher(database, keyring)
        self._is_stopping = False
        self._network_monitor = network_monitor or NetworkMonitor()

    async def run(self) -> None:
        """Send deliveries until cancelled, then wait up to ``grace_seconds`` for open requests and release all
        leases.
        """
        helpers = [
            asyncio.create_task(self._save_reports_forever()),
            asyncio.create_task(self._refresher.run()),
        ]

        try:
            await self._dispatch()
        finally:
            self._is_stopping = True
            if self._runs:
                await asyncio.wait(self._runs, timeout=self._grace_seconds)
            for run in self._runs:
                run.cancel()
            await asyncio.gather(*self._runs, return_exceptions=True)

            for task in helpers:
                task.cancel()
            await asyncio.gather(*helpers, return_exceptions=True)
            await self._save_pending_reports()

    async def _dispatch(self) -> None:
        """Loop forever: create deliveries for new messages, and start sending to due endpoints while slots are free."""
        actions = [
            self._create_deliveries,
            self._start_fast_runs,
            self._start_slow_runs,
            self._queue_resends,
        ]
        steps = [_DispatchStep(action) for action in actions]

        alarm = self._database.wakeups.alarm(Topic.DELIVERIES)
        while True:
            processed = 0
            for step in steps:
                processed += await step.run()
            if not processed:
                await alarm.sleep(self._seconds_until_due, IDLE_DELAY_SECONDS)

    async def _seconds_until_due(self) -> float | None:
        async with self._database.read() as db:
            return await seconds_until_due(db, mail=False)

    async def _create_deliveries(self) -> int:
        async with begin_with_indexes(self._database) as tx:
            return await expand_messages(tx, with_mail=self._with_mail, issuer=self._issuer)

    async def _queue_resends(self) -> int:
        async with self._database.begin() as tx:
            return await recover_endpoints(tx)

    async def _start_fast_runs(self) -> int:
        return await self._start_runs(self._fast_lane)

    async def _start_slow_runs(self) -> int:
        return await self._start_runs(self._slow_lane)

    async def _start_runs(self, lane: _Lane) -> int:
        """Lease due endpoints for the lane's free slots, start a sending task for each, and return their number."""
        if lane.free_slots <= 0:
            return 0

        read_at = asyncio.get_running_loop().time()
        async with begin_with_indexes(self._database) as tx:
            runs = await lease_runs(tx, self._keyring, limit=lane.free_slots, slow=lane.is_slow)

        for run in runs:
            lane.free_slots -= 1
            task = asyncio.create_task(self._send_all(run, lane=lane, read_at=read_at))
            self._runs.add(task)
            task.add_done_callback(self._runs.discard)
        return len(runs)

    async def _send_all(self, run: DeliveryRun, *, lane: _Lane, read_at: float) -> None:
        """Send the deliveries that were leased for one endpoint in sequence, and report the result of each attempt.

        The run ends early if the endpoint has changed, the worker is stopping, the time is up, the receiver asks for a
        pause, or an outcome is in ``RUN_ENDING_OUTCOMES``. The final report releases the lease.

        ``read_at`` is the event loop time at which ``run`` was loaded.
        """
        slot = _LaneSlot(lane, slow_lane=self._slow_lane, on_release=self._wake)
        loop = asyncio.get_running_loop()
        run_started = loop.time()
        connection = self._channel.open(run.url)
        is_slow = False
        hold = NO_HOLD
        outage_start = run.failing_since

        try:
            for delivery in run.deliveries:
                if loop.time() - read_at > MAX_ENDPOINT_AGE_SECONDS:
                    read_at = loop.time()
                    refreshed = await self._refresher.refresh(run)
                    if refreshed is None:
                        break
                    run = refreshed
                if self._is_stopping:
                    break

                lane_change = loop.call_later(SLOW_LANE_AFTER_SECONDS, slot.move_to_slow_lane)
                attempt = await self._attempt(run, delivery, connection, run_started)
                lane_change.cancel()

                if self._network_monitor.blames_receiver(attempt.status_code, attempt.started_at):
                    outage_start = failing_since(outage_start, attempt.outcome, attempt.started_at)
                    self._report(RunReport(run, [attempt], failing_since=outage_start))
                else:
                    # No receiver has responded lately, so our own network may be down. Do not start an outage.
                    self._report(RunReport(run, [attempt], failing_since=None))

                is_slow = attempt.duration_ms > SLOW_SECONDS * 1000
                hold = attempt.hold
                is_out_of_time = loop.time() - run_started > RUN_SECONDS
                if is_out_of_time or hold or attempt.outcome in RUN_ENDING_OUTCOMES:
                    break
        finally:
            connection.close()
            self._report(
                RunReport(run, is_over=True, is_slow=is_slow, hold=hold, failing_since=outage_start)
            )
            slot.release()

    def _wake(self) -> None:
        """Wake the dispatch loop so that it checks for due deliveries immediately."""
        self._database.wakeups.wake({Topic.DELIVERIES})

    async def _attempt(
        self,
        run: DeliveryRun,
        delivery: LeasedDelivery,
        connection: EndpointConnection,
        run_started: float,
        /,
    ) -> AttemptResult:
        """Make one delivery attempt and return its result. Errors are returned as results, not raised.

        ``run_started`` is the event loop time at which the run started.
        """
        loop = asyncio.get_running_loop()
        attempt_started = loop.time()
        seconds_into_run = attempt_started - run_started

        def result_of(response: AttemptResponse) -> AttemptResult:
            duration_seconds = loop.time() - attempt_started
            return self._build_result(run, delivery, response, seconds_into_run, duration_seconds)

        try:
            started_at = run.taken_at + timedelta(seconds=seconds_into_run)
            response = await connection.send(
                delivery.message, run.member_id, run.secrets, started_at
            )
            return result_of(response)
        except asyncio.CancelledError:
            return result_of(AttemptResponse(AttemptOutcome.INTERRUPTED))
        except Exception:  # counts as a failed attempt, so the delivery is retried
            log.exception("delivery_attempt_failed", delivery=delivery.id)
            return result_of(AttemptResponse(AttemptOutcome.FAULT))

    def _build_result(
        self,
        run: DeliveryRun,
        delivery: LeasedDelivery,
        response: AttemptResponse,
        seconds_into_run: float,
        duration_seconds: float,
    ) -> AttemptResult:
        """Turn the response to an attempt into the result to record, with random jitter in the retry delay."""
        return evaluate_attempt(
            delivery,
            response,
            self._keyring,
            started_at=run.taken_at + timedelta(seconds=seconds_into_run),
            duration=timedelta(seconds=duration_seconds),
            lot=random.uniform(-1, 1),
        )

    def _report(self, report: RunReport) -> None:
        self._reports.append(report)
        self._has_reports.set()

    async def _save_reports_forever(self) -> None:
        """Save pending delivery reports to the database in batches, until cancelled."""
        while True:
            await self._has_reports.wait()
            self._has_reports.clear()
            pause_seconds = await self._save_pending_reports()
            await asyncio.sleep(pause_seconds)

    async def _save_pending_reports(self) -> float:
        """Save the pending delivery reports and return the seconds to wait before the next call (0 unless saving
        failed).
        """
        reports = self._reports
        self._reports = []

        try:
            async with begin_with_indexes(self._database) as tx:
                await record_reports(tx, reports)
        except BaseException as error:  # requeue the reports, or the webhooks would be sent again
            self._reports = reports + self._reports
            self._has_reports.set()
            if not isinstance(error, Exception):
                raise
            return part_failed(error)
        return 0


class _DispatchStep:
    """A step of the dispatch loop that pauses after an error, so that it neither blocks other steps nor floods the
    log.
    """

    def __init__(self, action: Callable[[], Awaitable[int]]) -> None:
        self._action = action
        self._paused_until = 0.0

    async def run(self) -> int:
        """Run the step unless it is paused, and return the number of items processed."""
        loop = asyncio.get_running_loop()
        if loop.time() < self._paused_until:
            return 0

        try:
            return await self._action()
        except Exception as error:  # the work stays due and is retried after the pause
            self._paused_until = loop.time() + part_failed(error)
            return 0


class _EndpointRefresher:
    """Reloads the endpoints of active delivery runs, batching concurrent requests into one query."""

    def __init__(self, database: Database, keyring: Keyring) -> None:
        self._database = database
        self._keyring = keyring
        self._requests: list[tuple[DeliveryRun, asyncio.Future[DeliveryRun | None]]] = []
        self._has_requests = asyncio.Event()

    async def refresh(self, run: DeliveryRun) -> DeliveryRun | None:
        """Return the run with its endpoint's current data, or None if the run must stop."""
        refreshed: asyncio.Future[DeliveryRun | None] = asyncio.get_running_loop().create_future()
        self._requests.append((run, refreshed))
        self._has_requests.set()
        return await refreshed

    async def run(self) -> None:
        """Serve ``refresh()`` calls until cancelled."""
        while True:
            await self._has_requests.wait()
            self._has_requests.clear()
            requests = self._requests
            self._requests = []

            refreshed_runs = await self._read([run for run, _ in requests])
            for (_, future), run in zip(requests, refreshed_runs, strict=True):
                if not future.done():
                    future.set_result(run)

    async def _read(self, runs: Sequence[DeliveryRun]) -> Sequence[DeliveryRun | None]:
        try:
            async with begin_with_indexes(self._database) as tx:
                return await refresh_runs(tx, self._keyring, runs)
        except Exception as error:  # stop these runs; their remaining deliveries stay due
            part_failed(error)
            return [None] * len(runs)


class _LaneSlot:
    """The concurrency slot that a delivery run holds in the fast or the slow lane.

    ``on_release`` is called whenever a slot is freed.
    """

    def __init__(self, lane: _Lane, *, slow_lane: _Lane, on_release: Callable[[], None]) -> None:
        self._lane = lane
        self._slow_lane = slow_lane
        self._on_release = on_release

    def move_to_slow_lane(self) -> None:
        """Exchange the slot in the fast lane for one in the slow lane, if one is free."""
        if not self._lane.is_slow and self._slow_lane.free_slots > 0:
            self.release()
            self._lane = self._slow_lane
            self._lane.free_slots -= 1

    def release(self) -> None:
        self._lane.free_slots += 1
        self._on_release()

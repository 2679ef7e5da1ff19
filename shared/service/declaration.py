"""The ``Service`` declaration, and the tables, routes, handlers and timers that every service gets with it."""

from collections.abc import (
    Awaitable,
    Callable,
    Mapping,
    Sequence,
)
from dataclasses import dataclass, field
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import Any

from fastapi import APIRouter
from sqlalchemy import MetaData, text

from shared.contracts.amendments import RulebookInForce
from shared.contracts.catalog import CATALOG
from shared.contracts.membership import RegisterDigested
from shared.contracts.pending import PendingActAdvanced
from shared.contracts.replay import ReplayRequested
from shared.db import event_tables, failing_tasks, heartbeats
from shared.db.retention import delete_old_rows
from shared.db.transaction import Reader, Transaction
from shared.discovery import import_layers
from shared.http.metrics import Gauges
from shared.http.route import ServiceRoute
from shared.http.routes.acts import acts_router
from shared.http.routes.operations import operations_router
from shared.http.routes.pending import approvals_router
from shared.http.routes.poison import poison_router
from shared.http.service_info import Api
from shared.kernel.actor import Role
from shared.kernel.errors import Refusal, errors_in
from shared.kernel.personal import ListedDeletion
from shared.messaging.event_lists import (
    MISSING_SECONDS,
    list_handlers,
    next_listed_request,
    request_listed_events,
    send_lists,
)
from shared.messaging.handler import EventHandlers, each
from shared.messaging.ingestor import store_messages
from shared.messaging.replay import (
    REPLAY_DELAY,
    next_convention_request,
    next_gap_request,
    next_register_request,
    replay_handlers,
    request_missing_convention,
    request_missing_events,
    request_missing_register,
)
from shared.settings import ServiceSettings, SuiteSettings
from shared.stores import acts, calendars, document_numbers
from shared.stores.approvals import pending
from shared.stores.approvals.pending import call_authority, lapse_pending, next_lapse_at
from shared.stores.officers import disclaimers, officers
from shared.stores.removals import RemovalKind
from shared.stores.roster import roster
from shared.stores.roster.check import ROSTER_GAUGES, check_roster
from shared.stores.roster.mandates import Represented
from shared.stores.rulebook import rulebooks
from shared.timers import Timer, in_one_transaction
from shared.workers import Worker

REPLAY_CHECK_SECONDS = 5.0


@dataclass(frozen=True, slots=True, kw_only=True)
class Service:
    """The declaration of a service: its settings, routes, event handlers, timers and workers.

    Its tables and error classes are discovered in the package ``services.<name>``.

    - ``api``: a cached function that imports the routes. They take 40 % of the time to load a service, and workers,
      migrations and backups do not need them.
    - ``represented``: looks up the members that a caller represents.
    - ``replay_request``: the event class used to request a replay of missed events. None if the service consumes no
      events.
    - ``pending_event``: the event class for requests that need a second officer's approval. None if the service has
      none.
    - ``records_acts``: whether successful changes are written to the audit log, except for the operations in
      ``unrecorded_acts``.
    - ``numbers_documents``: whether officers can give its documents the office's own numbers.
    - ``uncounted``: operations that appear in logs and metrics only when they fail with a server error.
    - ``list_states``: for each long public list, by operation, a query whose result changes whenever the list does.
      Anonymous callers share the list's spreadsheets until then.
    - ``workers``: additional background workers.
    - ``skip_waiting``: called when the test clock advances, to shorten delays that are measured in system time.
    - ``gauges``: service-specific metrics.
    - ``checks``: additional checks for ``gongyue check``, by name. A check returns its result as text, or raises on
      failure.
    - ``repeat_deletions``: deletes personal data again after a backup is restored, given the entries of the deletion
      list.
    - ``removal_kinds``: the kinds of blocked content and ended access that a restore must not bring back.
    - ``note_data_loss``: is told that recent changes may be lost, before the service starts again. It returns lines for
      the operator.
    """

    name: str
    title: str
    summary: str
    settings: ServiceSettings
    suite: SuiteSettings
    api: Callable[[], Api]
    handlers: EventHandlers
    timers: Sequence[Timer]
    represented: Represented
    migrations: Path
    keeps_roster: bool = False
    records_acts: bool = False
    numbers_documents: bool = False
    replay_request: type[ReplayRequested] | None = None
    pending_event: type[PendingActAdvanced] | None = None
    replay_delay: timedelta = REPLAY_DELAY
    unrecorded_acts: frozenset[str] = field(default_factory=frozenset)
    uncounted: frozenset[str] = field(default_factory=frozenset)
    list_states: Mapping[str, Callable[[Reader], Awaitable[str]]] = field(default_factory=dict)
    acts_readers: Sequence[Role] = ()
    workers: Sequence[Worker] = ()
    skip_waiting: Callable[[Transaction, timedelta], Awaitable[None]] | None = None
    gauges: Gauges = field(default_factory=dict)
    checks: Mapping[str, Callable[[], Awaitable[str]]] = field(default_factory=dict)
    repeat_deletions: Callable[[Transaction, Sequence[ListedDeletion]], Awaitable[int]] | None = (
        None
    )
    removal_kinds: Sequence[RemovalKind] = ()
    note_data_loss: Callable[[Transaction], Awaitable[Sequence[str]]] | None = None

    @property
    def paths(self) -> list[str]:
        """The first path segments under ``/v1`` that this service handles, used for routing in the gateway."""
        routes = (route for router in self.all_routers() for route in router.routes)
        paths = (route.path for route in routes if isinstance(route, ServiceRoute))
        return sorted({path.split("/")[2] for path in paths if path.startswith("/v1/")})

    @property
    def tables(self) -> list[MetaData]:
        """The ``MetaData`` of all the service's tables: the shared ones it needs, and those in its ``tables``
        modules.
        """
        modules = [
            event_tables,
            heartbeats,
            failing_tasks,
            rulebooks,
            officers,
            disclaimers,
            calendars,
        ]
        if self.records_acts:
            modules.append(acts)  # the audit log
        if self.numbers_documents:
            modules.append(document_numbers)
        if self.keeps_roster:
            modules.append(roster)  # the local copy of the member register
        if self.pending_event:
            modules.append(pending)  # requests for two-person approval
        modules += import_layers(f"services.{self.name}", "tables")

        values = (value for module in modules for value in vars(module).values())
        return list(dict.fromkeys(value for value in values if isinstance(value, MetaData)))

    @property
    def history(self) -> dict[str, Sequence[str]]:
        """The service's append-only tables by name, each mapped to the columns that may still be updated."""
        tables = (table for metadata in self.tables for table in metadata.sorted_tables)
        return {
            table.name: table.info["only_changes"]
            for table in tables
            if "only_changes" in table.info
        }

    def all_gauges(self) -> Gauges:
        """Return the service's gauges, plus the shared ones for its history, lost events, failing tasks and roster."""
        table_names = "', '".join(self.history)
        count_unprotected = text(
            f"SELECT count(*) FROM unnest(ARRAY['{table_names}']) AS name WHERE has_table_privilege(to_regclass(name), 'DELETE')"  # noqa: S608 - constants
        )

        unprotected_help = "Tables with recorded history that the service could change"
        missing_help = "How long an event that the broker has lost has been requested in vain"
        return {
            **self.gauges,
            "history_unprotected": (unprotected_help, count_unprotected),
            "incoming_missing_seconds": (missing_help, MISSING_SECONDS),
            **failing_tasks.FAILURE_GAUGES,
            **(ROSTER_GAUGES if self.keeps_roster else {}),
        }

    def all_routers(self) -> list[APIRouter]:
        """Return the service's routers, plus the shared ones for operators, the audit log and two-person approval."""
        common = [operations_router(self.name), poison_router(self.name, store_messages)]
        if self.records_acts:
            common.append(acts_router(self.name, *self.acts_readers))
        if self.pending_event is not None:
            common.append(approvals_router(self.name))
        return [*self.api().routers, *common]

    def all_errors(self) -> list[type[Refusal]]:
        """Return all error classes defined in ``shared`` and in the service's package."""
        import_layers(f"services.{self.name}", "errors")
        return errors_in("shared", f"services.{self.name}")

    def all_handlers(self) -> EventHandlers:
        """Return the service's event handlers, plus the shared ones for the register checksum and lost events."""
        roster_handlers: EventHandlers = (
            {RegisterDigested: [each(check_roster)]} if self.keeps_roster else {}
        )
        return {
            **self.handlers,
            **roster_handlers,
            **replay_handlers(self.name),
            **list_handlers(self.name),
        }

    def procedure_timers(self) -> list[Timer]:
        """Return the timers that the test clock drives: the service's own, and those for pending approval requests."""
        if self.pending_event is None:
            return [*self.timers]

        lapse = in_one_transaction(partial(lapse_pending, event=self.pending_event))
        call = partial(call_authority, event=self.pending_event, represented=self.represented)
        return [
            *self.timers,
            Timer("lapse_pending_acts", lapse, next_lapse_at),
            Timer("call_authority", in_one_transaction(call), every_seconds=60),
        ]

    def all_timers(self) -> list[Timer]:
        """Return the service's timers, plus the shared ones that delete old rows and request missing events."""
        timers = [
            *self.procedure_timers(),
            Timer("delete_old_rows", in_one_transaction(delete_old_rows), every_seconds=60),
        ]
        if self.replay_request is not None:
            timers += self._replay_timers()
        return timers

    def _replay_timers(self) -> list[Timer]:
        """Return the timers that ask other services to send missing events again."""

        def timer(
            send_requests: Callable[..., Awaitable[int]], next_due: Callable[..., Any]
        ) -> Timer:
            send = partial(
                send_requests,
                service=self.name,
                request=self.replay_request,
                replay_delay=self.replay_delay,
            )
            return Timer(
                name=send_requests.__name__,
                run=in_one_transaction(send),
                next_due=partial(next_due, replay_delay=self.replay_delay),
                every_seconds=REPLAY_CHECK_SECONDS,
            )

        timers = [
            timer(request_missing_events, next_gap_request),
            timer(request_listed_events, next_listed_request),
        ]
        if self.keeps_roster:
            timers.append(timer(request_missing_register, next_register_request))
        if self.name in CATALOG[RulebookInForce.type].listeners:
            timers.append(timer(request_missing_convention, next_convention_request))
        return timers

    def list_timer(self) -> Timer:
        """Return the timer that sends consumers the lists of their events. Only a bus with queues needs it."""
        send = partial(
            send_lists,
            publisher=self.name,
            consumers=self.suite.services,
            interval=self.replay_delay,
        )
        return Timer(
            "send_lists",
            in_one_transaction(send),
            every_seconds=self.replay_delay.total_seconds() / 4,
        )

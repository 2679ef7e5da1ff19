"""The steps of ``gongyue recover``."""

from collections.abc import Callable, Sequence

from deploy.backups.archive import AFTER_RESTORE
from deploy.consistency.data_loss import note_data_loss
from deploy.consistency.survey import Databases, Survey, enabled, open_databases, take_survey
from deploy.recovery.losses import INCOMPLETE, describe_losses
from deploy.recovery.repair import repair_consumer
from shared.db.database import Database
from shared.http.server.health import is_migrated
from shared.messaging.handler import EventDispatcher
from shared.messaging.ingestor import Ingestor
from shared.messaging.rabbit import drain_queue, read_queues
from shared.service.app import db_application_name
from shared.service.declaration import Service

LOG_OWNER = "notifications"
BALLOT_OWNER = "amendments"

NEXT_STEPS = (
    "If a database has lost commits, also start a new series of the public log with --log-series, and run"
    " gongyue repeat-deletions. Then start the services, and run gongyue check. Members may get notices twice."
)


class NotRecovered(Exception):
    """Nothing was repaired. The message says why."""


async def recover(
    services: Sequence[Service],
    *,
    broker_url: str | None,
    log_series: int | None,
    show: Callable[[str], None],
    confirm: Callable[[], bool],
) -> None:
    """Show how the databases differ, and repair them if the operator confirms. Raises ``NotRecovered``."""
    services = enabled(services)
    async with open_databases(services) as databases:
        await _require_stopped(services, databases)
        if broker_url:
            await _drain_queues(broker_url, databases, show)

        survey = await take_survey(databases)
        findings = survey.describe()
        show("\n".join(findings) or "The databases agree.")
        if findings:
            losses = await describe_losses(databases, survey) or ["none"]
            show("\n  ".join(["Known losses:", *losses]))
            show(INCOMPLETE)

        new_series = await _plan_series(databases, log_series, show)
        if not (findings or new_series):
            show("There is nothing to repair.")
            return
        if not confirm():
            raise NotRecovered("the repair was not confirmed. In a script, use --yes")

        # Check again, because the operator may have taken a while to confirm.
        await _require_stopped(services, databases)
        if await take_survey(databases) != survey:
            raise NotRecovered("the databases have changed meanwhile. Run the command again")

        # First, because a second run after a crash would find no loss any more.
        if new_series or _has_lost_events(survey, BALLOT_OWNER):
            for line in await note_data_loss(services):
                show(line)

        for name in databases:
            await repair_consumer(name, databases, survey)
        if new_series:
            (owner,) = (service for service in services if service.name == LOG_OWNER)
            await _start_series(owner, databases[LOG_OWNER], new_series)
        show(f"The repair is complete. {NEXT_STEPS}")


def _has_lost_events(survey: Survey, publisher: str) -> bool:
    return any(
        difference.lost for difference in survey.differences if difference.publisher == publisher
    )


async def _require_stopped(services: Sequence[Service], databases: Databases) -> None:
    """Raise ``NotRecovered`` if a service is running, or its database is not migrated."""
    for service in services:
        async with databases[service.name].read() as db:
            is_running = await db.value(
                "SELECT count(*) FROM pg_stat_activity WHERE application_name = :name AND datname = current_database()",
                name=db_application_name(service.name),
            )
            if is_running:
                raise NotRecovered(f"{service.name} is running. Stop all APIs and workers first")
            if not await is_migrated(db, service.migrations):
                raise NotRecovered(
                    f"{service.name} has the schema of another release. Run gongyue migrate first"
                )


async def _drain_queues(broker_url: str, databases: Databases, show: Callable[[str], None]) -> None:
    """Move the waiting messages into the inboxes, as the services would. They may include lost events."""
    for service, database in databases.items():
        ingestor = Ingestor(database, EventDispatcher(database, {}))
        for name, queue in (await read_queues(broker_url, [service])).items():
            if queue and queue.consumers:
                raise NotRecovered(f"a worker of {service} is connected to RabbitMQ. Stop it first")
            if queue and queue.messages:
                await drain_queue(broker_url, name, ingestor)
                show(f"Messages moved from RabbitMQ into the inbox of {service}: {queue.messages}")


async def _plan_series(
    databases: Databases, requested_series: int | None, show: Callable[[str], None]
) -> int | None:
    """Show the public log's current series number. Return ``requested_series`` if it is higher, without starting it.

    A new series renames the log after data loss, so that it never signs two histories under one name.
    """
    if LOG_OWNER not in databases:
        if requested_series:
            raise NotRecovered(f"--log-series needs the {LOG_OWNER} service")
        return None

    async with databases[LOG_OWNER].read() as db:
        current_series = await db.value("SELECT series FROM log_state") or 1
    show(f"The public log is in series {current_series}.")

    if requested_series is None or requested_series <= current_series:
        return None
    show(f"Series {requested_series} will be started.")
    return requested_series


async def _start_series(owner: Service, database: Database, series: int) -> None:
    """End the present series as a restore does, and go on with the given number."""
    tables = {name: table for metadata in owner.tables for name, table in metadata.tables.items()}
    state = tables["log_state"]

    async with database.begin() as tx:
        await tx.run(state.info[AFTER_RESTORE])
        await tx.save(state, {"only": True, "series": series})

"""The migrations create the tables that the code declares, and can be reverted."""

import asyncio
from datetime import UTC, datetime

import pytest
from sqlalchemy import select, text

from shared.contracts.base import Envelope, Event, envelope
from shared.contracts.membership import ApplicationAdvanced, ApplicationWaits
from shared.db.event_tables import incoming_events
from shared.db.migration_runner import downgrade, upgrade
from shared.kernel.ids import new_id
from shared.service.declaration import Service
from tests.support.messaging.event_pipeline import consume_events
from tests.support.migrations import migration_steps
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.postgres import TestPostgres


async def test_the_migrations_create_exactly_the_declared_tables(service: Service) -> None:
    url = service.settings.database_url.get_secret_value()
    missing, _ = await migration_steps(url, service.tables)
    assert missing.strip() == "pass", f"the migrations lack:\n{missing}"


@pytest.mark.slow
async def test_the_migrations_can_be_reverted_and_run_again(
    service: Service, postgres: TestPostgres
) -> None:
    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "base")
    _, surplus = await migration_steps(url, service.tables)
    assert surplus.count("op.drop_table") == sum(len(m.tables) for m in service.tables)
    await asyncio.to_thread(upgrade, url, service.migrations)
    missing, _ = await migration_steps(url, service.tables)
    assert missing.strip() == "pass"


async def test_a_migrated_service_is_ready(office: NotificationsOffice) -> None:
    answer = await office.app.public.get("/readyz")
    assert answer["services"]["notifications"] == {
        "database": "ok",
        "migrations": "ok",
        "parts": "ok",
    }


@pytest.mark.parametrize("revision", ["0001", "09999", "c41f0a9be2d7"])
async def test_a_service_is_not_ready_on_the_schema_of_another_release(
    office: NotificationsOffice, revision: str
) -> None:
    async with office.database.begin() as tx:
        await tx.run(text("UPDATE alembic_version SET version_num = :revision"), revision=revision)
    await office.app.public.get("/readyz", expect=503)


def newer_event(kind: type[Event]) -> Envelope:
    """Return an envelope for an event type that the first release does not support."""
    return envelope(
        example_event(kind), id=new_id("evt"), sequence=1, time=datetime(2026, 3, 10, tzinfo=UTC)
    )


async def store_a_sent_email(office: NotificationsOffice) -> None:
    await office.execute(
        "INSERT INTO letters (id, address, texts, link, settled_at) VALUES ('evt_1', '', '[]', '', clock_timestamp())"
    )


@pytest.mark.slow
async def test_migration_flags_events_that_the_first_release_did_not_handle(
    office: NotificationsOffice,
) -> None:
    """The first release may have received events from the second release and marked them done without handling them."""
    service, database = office.service, office.database
    handled = newer_event(ApplicationWaits)
    missed = [newer_event(ApplicationWaits), newer_event(ApplicationAdvanced)]

    # Not flagged: it is older than the oldest stored e-mail, so its own may have been deleted.
    await consume_events(database, {}, [newer_event(ApplicationAdvanced)])
    await store_a_sent_email(office)

    await consume_events(database, service.handlers, [handled])
    await consume_events(database, {}, missed)

    url = service.settings.database_url.get_secret_value()
    await asyncio.to_thread(downgrade, url, service.migrations, "0016")
    await asyncio.to_thread(upgrade, url, service.migrations)

    async with database.begin() as tx:
        rows = await tx.rows(
            select(incoming_events.c.event_id).where(incoming_events.c.is_understood.is_(False))
        )
    assert {row.event_id for row in rows} == {event.id for event in missed}

"""One service alone: its clock, its timers and its database are in the hands of the test."""

import asyncio
from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from typing import Any

from pydantic import SecretStr
from sqlalchemy import text

from deploy.demo.caller import Caller
from shared.contracts.base import RegisterChange
from shared.contracts.membership import Ending
from shared.db.database import Database
from shared.db.event_tables import test_clock
from shared.db.migrations import upgrade
from shared.db.roster_changes import enter_changes
from shared.db.transaction import Transaction
from shared.kernel.actor import Role, Scope, Subject
from shared.service import Service
from shared.settings import ServiceSettings, SuiteSettings
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.register import MadeUpRegister
from tests.support.suite import ISSUER, SUITE, RunningApp
from tests.support.timers import run_timer


async def migrated(
    postgres: TestPostgres,
    declare: Callable[[Any, SuiteSettings], Service],
    settings: type[ServiceSettings],
    suite: SuiteSettings = SUITE,
) -> Service:
    """The service with a new database, whose tables were created by its migrations."""
    service = declare(settings(), suite)
    url = await asyncio.to_thread(
        postgres.clone, service.name, lambda url: upgrade(url, service.migrations)
    )
    return declare(settings(database_url=SecretStr(url), pool_size=20), suite)


class ServiceOffice:
    """A running service."""

    def __init__(self, app: RunningApp, service: Service) -> None:
        self.app = app
        self.service = service
        self.public = app.public

    @property
    def database(self) -> Database:
        """The database of the service."""
        return self.app.database

    async def scalar(self, statement: str, **values: Any) -> Any:
        """The first value that a query returns."""
        async with self.database.begin() as tx:
            return await tx.value(text(statement), **values)

    async def execute(self, statement: str, **values: Any) -> None:
        """Run a statement."""
        async with self.database.begin() as tx:
            await tx.run(text(statement), **values)

    async def waits_for_lock(self, waiting: int = 1) -> None:
        """Wait until at least ``waiting`` transactions wait for a lock."""
        await eventually(
            lambda: self.scalar(
                "SELECT count(*) >= :waiting FROM pg_stat_activity"
                " WHERE datname = current_database() AND wait_event_type = 'Lock'",
                waiting=waiting,
            )
        )

    async def run_timer(self, name: str, *, in_a_race: bool = False) -> int:
        """Run a timer until nothing is due. Returns how many items it processed."""
        return await run_timer(self.service, self.database, name, in_a_race=in_a_race)


class RosterOffice(ServiceOffice):
    """A service that receives the changes of a made-up register. Each member has the representative ``rep of <id>``."""

    def __init__(self, app: RunningApp, service: Service, now: datetime) -> None:
        super().__init__(app, service)
        self.register = MadeUpRegister(now)
        self.secretary = app.as_("secretary", Role.SECRETARY)
        self.mandates: dict[str, str] = {}
        self._told = 0

    async def tell(self, *, again: bool = False) -> None:
        """Enter the changes since the last call in the roster, or all of them ``again``."""
        changes = self.register.changes[0 if again else self._told :]
        self._told = self.register.version
        async with self.database.begin() as tx:
            await self.hear(tx, changes)

    async def hear(self, tx: Transaction, changes: Sequence[RegisterChange]) -> None:
        """What the service does with changes that arrive."""
        await enter_changes(tx, changes)

    async def member(self, *sectors: str, scope: Scope, former: str | None = None) -> str:
        """Add a member, or make a ``former`` one a member again. Returns its id."""
        unit = self.register.accede(former, *sectors)
        subject = Subject(ISSUER, f"rep of {unit}")
        self.mandates[unit] = self.register.appoint(unit, subject, scope)
        await self.tell()
        return unit

    async def end(self, unit: str, ending: Ending = Ending.WITHDRAWN) -> None:
        """End the membership of a unit."""
        self.register.end(unit, ending)
        await self.tell()

    def as_member(self, unit: str) -> Caller:
        """The representative of a unit."""
        return self.app.as_(f"rep of {unit}", member=unit)

    async def advance(self, span: timedelta) -> None:
        """Set procedure time ahead of real time by ``span``. This replaces an earlier ``span``."""
        async with self.database.begin() as tx:
            await tx.save(test_clock, {"only": True, "advance": span})

"""Tells a service which roles an external identity provider gives to the officers who call it."""

import time
from collections.abc import Awaitable, Callable

from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject, subject_of

RECORD_EVERY_SECONDS = 3600

SaveSignIn = Callable[[Transaction, Actor], Awaitable[None]]


class SignInRecorder:
    """Saves an officer's roles on the first request, when they change, and otherwise once an hour in each process."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._saved: dict[Subject, tuple[frozenset[Role], float]] = {}

    async def record(self, officer: Actor, save: SaveSignIn) -> None:
        subject = subject_of(officer)
        now = time.monotonic()
        roles, saved_at = self._saved.get(subject, (None, now))
        if roles == officer.roles and now - saved_at < RECORD_EVERY_SECONDS:
            return

        async with self._database.begin() as tx:
            await save(tx, officer)
        self._saved[subject] = (officer.roles, now)

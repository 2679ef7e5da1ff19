"""Makes changes that a restore loses, and repeats the removal list, within one service."""

from collections.abc import AsyncIterator, Iterable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass

from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.stores.removals import Removal, RemovalKind, Repeated


@dataclass
class RemovalList:
    """The removal list of a service, whose ``database`` stands for the backup."""

    database: Database
    kinds: Sequence[RemovalKind]
    lines: tuple[Removal, ...] = ()

    async def add_lines(self, tx: Transaction) -> None:
        """Add the database's removals, as a backup does."""
        for kind in self.kinds:
            rows = await tx.rows(kind.query)
            self.lines += tuple(Removal(kind=kind.name, **row._asdict()) for row in rows)

    @asynccontextmanager
    async def lost_changes(self) -> AsyncIterator[Transaction]:
        """Yield a transaction whose removals are listed, and whose changes are then undone."""
        async with self.database.begin() as tx:
            yield tx
            await self.add_lines(tx)
            await tx.rollback()

    async def repeat_in(self, tx: Transaction, lines: Iterable[Removal] | None = None) -> Repeated:
        listed = list(self.lines if lines is None else lines)
        results = [
            await kind.repeat(tx, [line for line in listed if line.kind == kind.name])
            for kind in self.kinds
        ]
        return Repeated(
            [removal for result in results for removal in result.removals],
            [advice for result in results for advice in result.advice],
        )

    async def repeat(self, lines: Iterable[Removal] | None = None) -> Repeated:
        """Repeat these lines, or else the whole list."""
        async with self.database.begin() as tx:
            return await self.repeat_in(tx, lines)

    async def back_up(self) -> None:
        async with self.database.begin() as tx:
            await self.add_lines(tx)

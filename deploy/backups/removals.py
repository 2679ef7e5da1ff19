"""Exports the removals (blocked content, ended or reduced access), and repeats them after a restore."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy.exc import DBAPIError

from deploy.consistency.survey import open_databases
from shared.db.errors import sqlstate_of
from shared.db.transaction import AnyRow, Reader
from shared.kernel.ids import min_id_at
from shared.kernel.text import Text
from shared.service.declaration import Service
from shared.stores.removals import Removal, RemovalKind, Repeated

UNDEFINED_TABLE = "42P01"
UNDEFINED_COLUMN = "42703"


@dataclass(frozen=True, slots=True)
class StoredRemoval:
    """A removal in a database, with the words by which the operator knows the record."""

    removal: Removal
    label: str


async def export_removals(services: Sequence[Service]) -> list[str]:
    """Return a line of the removal list for each removal in the databases."""
    return [
        stored.removal.model_dump_json(exclude_defaults=True)
        for stored in await _read_stored(services)
    ]


async def repeat(services: Sequence[Service], listed: Sequence[Removal]) -> Repeated:
    """Carry out the listed removals that the databases lack, in one transaction for each kind."""
    removals: list[Removal] = []
    advice: list[Text] = []
    async with open_databases(services) as databases:
        for service in services:
            for kind in service.removal_kinds:
                if of_kind := [removal for removal in listed if removal.kind == kind.name]:
                    async with databases[service.name].begin() as tx:
                        repeated = await kind.repeat(tx, of_kind)
                    removals += repeated.removals
                    advice += repeated.advice

    known = {kind.name for kind in _kinds(services)}
    if unknown := ", ".join(sorted({removal.kind for removal in listed} - known)):
        advice.append(
            Text(
                f"以下各类须由更高的版本重新执行：{unknown}",
                f"Only a later release can repeat these kinds: {unknown}",
            )
        )
    return Repeated(removals, list(dict.fromkeys(advice)))


async def describe(services: Sequence[Service], removals: Sequence[Removal]) -> list[str]:
    """Return lines that name the records of ``removals`` for the operator, under a heading for each kind."""
    if not removals:
        return []

    labels = {stored.removal.id: stored.label for stored in await _read_stored(services)}
    return _by_kind(services, removals, lambda record_id: labels.get(record_id, record_id))


async def describe_since(services: Sequence[Service], since: datetime) -> list[str]:
    """Return lines that name the records that have been removed since ``since``, and return with a backup of then."""
    later = [stored for stored in await _read_stored(services) if _returns(stored.removal, since)]
    labels = {stored.removal.id: stored.label for stored in later}
    return _by_kind(services, [stored.removal for stored in later], labels.__getitem__)


def _returns(removal: Removal, since: datetime) -> bool:
    # A recusal is a new record. What returns is the access to the unit or the matters that it hides.
    hidden_ids = [removal.member_id] if removal.member_id else removal.matter_ids
    was_created = any(
        record_id < min_id_at(record_id.partition("_")[0], since)
        for record_id in hidden_ids or [removal.id]
    )
    had_existed = was_created and (removal.published_at or removal.granted_at or since) <= since
    is_named_in_settings = removal.entry_digest is not None  # the next start appoints that officer
    return (had_existed or is_named_in_settings) and removal.at >= since and not removal.is_lifted


def _by_kind(
    services: Sequence[Service], removals: Sequence[Removal], label_of: Callable[[str], str]
) -> list[str]:
    lines = []
    for kind in _kinds(services):
        if ids := {removal.id for removal in removals if removal.kind == kind.name}:
            lines.append(f"{kind.title.zh} {kind.title.en}: {len(ids)}")
            lines += sorted(f"  {label_of(record_id)}" for record_id in ids)
    return lines


def _kinds(services: Sequence[Service]) -> list[RemovalKind]:
    return [kind for service in services for kind in service.removal_kinds]


async def _read_stored(services: Sequence[Service]) -> list[StoredRemoval]:
    stored = []
    async with open_databases(services) as databases:
        for service in services:
            for kind in service.removal_kinds:
                async with databases[service.name].read() as db:
                    rows = await _rows_of(db, kind)
                stored += [
                    StoredRemoval(Removal(kind=kind.name, **row._asdict()), row.label)
                    for row in rows
                ]
    return stored


async def _rows_of(db: Reader, kind: RemovalKind) -> Sequence[AnyRow]:
    """Return the removals of a kind. The backup before an upgrade may be of a database that predates that kind."""
    try:
        return await db.rows(kind.query)
    except DBAPIError as error:
        if sqlstate_of(error) in (UNDEFINED_TABLE, UNDEFINED_COLUMN):
            return []
        raise

"""The four databases of the small server as a set: their revisions, and copies that replace them all at once.

A migration or a restore fills a copy, whose names end with ``NEW``. If it fails, the databases in use are untouched.
"""

from collections.abc import Mapping
from itertools import product
from pathlib import Path

from deploy.small.settings import SERVICES, database_of
from deploy.small.system import ADMINISTRATOR, run
from shared.db.revisions import newest_revision, revision_number

NAMES = [database_of(service) for service in SERVICES]
NEW = "_new"
REPLACED = "_old"
"""Suffix of the databases that a backup has replaced."""

UNMIGRATED = "_before"
"""Suffix of the databases that their migrated copies have replaced."""


def revisions_ahead_of(release: Path) -> list[int]:
    """Return by how many revisions each database is ahead of ``release``, leaving out the missing and empty ones."""
    existing = _existing()
    differences = []
    for service in SERVICES:
        name = database_of(service)
        if name in existing and _sql("SELECT to_regclass('alembic_version')", name):
            stored = revision_number(_sql("SELECT version_num FROM alembic_version", name))
            migrations = release / "services" / service / "migrations"
            differences.append(stored - newest_revision(migrations))
    return differences


def have_schema_of(release: Path) -> bool:
    return not any(revisions_ahead_of(release))


def size() -> int:
    """Return the bytes that the databases take on disk."""
    return sum(int(_sql(f"SELECT pg_database_size('{name}')")) for name in NAMES)


def copy() -> None:
    """Copy the databases to ``NEW`` ones. Nothing may be connected to them."""
    for name in NAMES:
        _sql(f"CREATE DATABASE {name}{NEW} TEMPLATE {name} OWNER {name} STRATEGY file_copy")


def settings_for_new(settings: Mapping[str, str]) -> dict[str, str]:
    """Return ``settings`` with the URLs of the ``NEW`` databases."""
    return {
        name: f"{value}{NEW}" if name.endswith("_DATABASE_URL") else value
        for name, value in settings.items()
    }


def swap(*, incoming: str, outgoing: str) -> None:
    """Give each database the suffix ``outgoing``, and its name to the ``incoming`` one, in one transaction."""
    existing = _existing()
    renames = [(name, f"{name}{outgoing}") for name in NAMES if name in existing]
    renames += [(f"{name}{incoming}", name) for name in NAMES]
    _sql(";".join(f"ALTER DATABASE {old} RENAME TO {new}" for old, new in renames))


def swap_back(suffix: str) -> None:
    """Undo the ``swap`` whose outgoing databases have ``suffix``, if it has happened."""
    if f"{NAMES[0]}{suffix}" in _existing():
        swap(incoming=suffix, outgoing=NEW)


def drop(*suffixes: str) -> None:
    existing = _existing()
    for name, suffix in product(NAMES, suffixes):
        if f"{name}{suffix}" in existing:
            _sql(f"DROP DATABASE {name}{suffix} WITH (FORCE)")


def _existing() -> list[str]:
    return _sql("SELECT datname FROM pg_database").split()


def _sql(statements: str, database: str = "postgres") -> str:
    return run(
        "psql", "-AtX", "--command", statements, database, account=ADMINISTRATOR, settings={}
    )

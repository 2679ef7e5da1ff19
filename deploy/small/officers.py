"""Looks up the current officers (staff members) and their roles.

Officers are also added and removed in the portal, so the ``GONGYUE_OFFICERS`` setting alone is not enough.
"""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from deploy.small.settings import SUITE_ENV_FILE, database_of
from deploy.small.system import ADMINISTRATOR, Stop, run
from shared.kernel.actor import Role, Subject
from shared.kernel.officer import Officer, RolesByAddress

OFFICERS_CACHE = SUITE_ENV_FILE.with_name("officers.json")
OFFICERS_QUERY = "SELECT CAST(coalesce(json_agg(officers ORDER BY id), '[]') AS text) FROM officers"
_PSQL_TIMEOUTS = {"PGCONNECT_TIMEOUT": "5", "PGOPTIONS": "-c statement_timeout=5s"}

Rows = Sequence[Mapping[str, Any]]


def load_officers() -> Rows:
    """Return the rows of the ``officers`` table, and cache them in a file.

    If PostgreSQL is unavailable, the cached rows are returned, or an empty list if there are none.
    """
    try:
        text = run(
            "psql",
            "-AtX",
            "--dbname",
            database_of("membership"),
            "--command",
            OFFICERS_QUERY,
            account=ADMINISTRATOR,
            settings=_PSQL_TIMEOUTS,
        )
        rows: Rows = json.loads(text)
    except Stop, OSError, KeyError, ValueError:  # KeyError: no postgres system user yet
        return _cached_officers()

    with suppress(OSError):  # a full disk must not prevent the warning about it
        draft = OFFICERS_CACHE.with_suffix(".draft")
        draft.write_text(text, encoding="utf-8")
        draft.replace(OFFICERS_CACHE)
    return rows


def roles_by_address(configured: RolesByAddress, rows: Rows) -> RolesByAddress:
    """Return each officer's roles by e-mail address, from the stored ``rows`` and the setting ``configured``.

    A stored row wins until the officer's entry in the setting differs from the one last applied (``set_as``).
    """
    officers = [
        Officer(
            subject=Subject.parse(row["subject"]),
            roles=frozenset(map(Role, row["roles"] or ())),
            id=row["id"],
            name=row["name"],
            account=row["account"],
            set_as=row["set_as"],
        )
        for row in rows
    ]

    known_addresses = {account for officer in officers for account in officer.accounts}
    updated = (officer.with_settings(configured) for officer in officers)
    new_officers = {
        address: roles for address, roles in configured.items() if address not in known_addresses
    }
    return {officer.account: officer.roles for officer in updated if officer.roles} | new_officers


def _cached_officers() -> Rows:
    try:
        rows: Rows = json.loads(OFFICERS_CACHE.read_bytes())
    except OSError, ValueError:
        return []
    return rows

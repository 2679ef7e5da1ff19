"""Who the officers are today. They come and go on a page, so the setting alone does not say it."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from deploy.small.settings import SUITE, database_of
from deploy.small.system import ADMINISTRATOR, Stop, run
from shared.kernel.actor import Role, Subject
from shared.kernel.officer import Named, Officer

LAST_KNOWN = SUITE.with_name("officers.json")
_PATIENCE = {"PGCONNECT_TIMEOUT": "5", "PGOPTIONS": "-c statement_timeout=5s"}

Rows = Sequence[Mapping[str, Any]]


def known() -> Rows:
    """The rows of the officers. If PostgreSQL does not answer, those that it gave last, or none."""
    try:
        text = run(
            *("psql", "-AtX", "--dbname", database_of("membership")),
            *("--command", "SELECT coalesce(json_agg(officers ORDER BY id), '[]') FROM officers"),
            account=ADMINISTRATOR,
            settings=_PATIENCE,
        )
        rows: Rows = json.loads(text)
    except (Stop, OSError, KeyError, ValueError):  # KeyError: PostgreSQL has no account yet
        return _last_known()
    with suppress(OSError):  # the disk can be full, which is what there is to tell
        draft = LAST_KNOWN.with_suffix(".draft")
        draft.write_text(text, encoding="utf-8")
        draft.replace(LAST_KNOWN)
    return rows


def roles_by_address(named: Named, rows: Rows) -> Named:
    """Who has which roles, when the suite has read the setting ``named``."""
    officers = [
        Officer(
            subject=Subject.parse(row["subject"]),
            roles=frozenset(map(Role, row["roles"] or ())),
            **{name: row[name] for name in ("id", "name", "account", "set_as")},
        )
        for row in rows
    ]
    taken = {account for one in officers for account in one.accounts}
    present = (one.following(named) for one in officers)
    new = {address: roles for address, roles in named.items() if address not in taken}
    return {one.account: one.roles for one in present if one.roles} | new


def _last_known() -> Rows:
    try:
        rows: Rows = json.loads(LAST_KNOWN.read_bytes())
    except (OSError, ValueError):
        return []
    return rows

"""Helpers for finding the personal data that a service stores about a person.

This module also reports to the membership service which former members still have open matters.
"""

import json
from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from shared.contracts.base import Unit
from shared.contracts.former_units import FormerUnitsListed
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Subject
from shared.kernel.personal import KeptBecause, PersonalDataFinding, PlaceKind

OPEN_AFTER_LAST_STEP = timedelta(days=30)
"""How long a matter still counts as open after its last step, so that the response can be delivered."""

_AUDIT_LOG_FINDINGS = """
    SELECT 'act' AS kind, nullif(substring(resource FROM '^/v1/(.*)'), '') AS path, 'record' AS kept_because,
           json_build_object('account', CAST(:sub AS text), 'operation', operation, 'at', at) AS found
    FROM acts WHERE subject = :subject
"""


def with_audit_log(query: str) -> str:
    """Extend a personal data search query with a UNION that also finds the person's audit log entries."""
    return f"{_AUDIT_LOG_FINDINGS} UNION ALL {query}"


def person_params(subject: Subject | None, address: str | None) -> dict[str, str | None]:
    """Return the bind parameters for a personal data search by user identity and e-mail address."""
    return {
        "subject": str(subject) if subject else None,
        "issuer": subject.issuer if subject else None,
        "sub": subject.sub if subject else None,
        "address": None if address is None else address.lower(),
    }


def findings_from_rows(rows: Sequence[Any]) -> list[PersonalDataFinding]:
    """Convert the result rows of a personal data search to ``PersonalDataFinding`` objects.

    The rows must have the same columns as ``_AUDIT_LOG_FINDINGS``.
    """
    return [
        PersonalDataFinding(
            PlaceKind(row.kind),
            row.path,
            values={name: text for name, text in row.found.items() if text is not None},
            kept_because=KeptBecause(row.kept_because),
        )
        for row in rows
    ]


async def former_among(db: Reader, member_ids: Sequence[str]) -> list[Unit]:
    """Return the units among ``member_ids`` whose membership has ended, ordered by id."""
    rows = await db.rows(
        """
        SELECT member_id FROM roster_periods WHERE member_id = ANY (:ids)
        GROUP BY member_id HAVING every(left_version IS NOT NULL) ORDER BY member_id
        """,
        ids=member_ids,
    )
    return [Unit(member_id=row.member_id) for row in rows]


async def publish_if_new(tx: Transaction, listed: FormerUnitsListed) -> int:
    """Publish the list of former members with open matters, unless it equals the last published list.

    Return 1 if the event was published, otherwise 0.
    """
    last_body = await tx.value(
        "SELECT body FROM outgoing_events WHERE aggregate_id = :id ORDER BY sequence DESC LIMIT 1",
        id=listed.list_id,
    )
    last_units = json.loads(last_body)["data"]["units"] if last_body else []
    if listed.model_dump()["units"] == last_units:
        return 0

    await tx.publish(listed)
    return 1

"""Stores the papers that must be sent by post. They are in two tables, so that release 0.5.0 can open every case."""

from collections.abc import Mapping

from sqlalchemy import Text, and_, case, cast, select, union_all

from services.cases.docket.domain.lifecycle import STORED_AS, Action
from services.cases.docket.domain.papers import PaperKind
from services.cases.docket.tables import docket_entries, further_postings, postings
from shared.db.transaction import Transaction

_KINDS_IN_POSTINGS: Mapping[Action, PaperKind] = {
    Action.SERVICE: PaperKind.SERVICE,
    Action.FINDINGS: PaperKind.FINDINGS,
    Action.DECISION: PaperKind.DECISION,
    STORED_AS[Action.REOPENING]: PaperKind.REOPENING,
    Action.RECONSIDERATION: PaperKind.RECONSIDERATION,
    Action.REMINDER: PaperKind.LETTER_IN_ERROR,
}
"""The kind of a row in ``postings``, by the stored action of its entry. Release 0.5.0 fails on any other row."""

_entry = docket_entries.alias("posted_entry")
_KIND = case(
    {action.value: kind.value for action, kind in _KINDS_IN_POSTINGS.items()},
    value=cast(_entry.c.action, Text),
)
PAPERS = union_all(
    select(postings, _KIND.label("kind")).join(
        _entry,
        and_(_entry.c.matter_id == postings.c.matter_id, _entry.c.number == postings.c.number),
    ),
    select(further_postings),
).subquery("papers")
"""The rows of both tables, each with its ``kind``."""


async def save_posting(
    tx: Transaction, case_id: str, number: int, kind: PaperKind, addressee: str
) -> None:
    """Store that the docket entry ``number`` must be posted."""
    row = {"matter_id": case_id, "number": number, "addressee": addressee}
    if kind in _KINDS_IN_POSTINGS.values():
        await tx.save(postings, row)
    else:
        await tx.save(further_postings, row | {"kind": kind.value})

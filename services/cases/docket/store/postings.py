"""Stores the papers that must be sent by post, and the days on which the respondent opened its papers."""

from datetime import datetime

from services.cases.docket.domain.papers import PaperKind
from services.cases.docket.tables import openings, postings
from shared.db.transaction import Transaction


async def save_posting(
    tx: Transaction,
    case_id: str,
    number: int,
    kind: PaperKind,
    addressee: str,
    unopened_at: datetime | None,
) -> None:
    """Store that the docket entry ``number`` must be posted. ``unopened_at`` is set if it was issued online."""
    row = {"matter_id": case_id, "number": number, "addressee": addressee, "kind": kind.value}
    await tx.save(postings, row | {"unopened_at": unopened_at})


async def add_unopened(tx: Transaction, case_id: str, number: int) -> None:
    """Store that the respondent has yet to open the docket entry ``number``."""
    await tx.add(openings, {"matter_id": case_id, "number": number})


async def mark_opened(tx: Transaction, case_id: str, up_to: int) -> None:
    """Store today as the day of opening for the unopened papers up to the docket entry ``up_to``."""
    await tx.run(
        """
        UPDATE openings SET opened_on = :day
        WHERE matter_id = :id AND number <= :up_to AND opened_on IS NULL
        """,
        id=case_id,
        up_to=up_to,
        day=tx.today,
    )

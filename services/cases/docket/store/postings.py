"""Stores the papers that must be sent by post."""

from services.cases.docket.domain.papers import PaperKind
from services.cases.docket.tables import postings
from shared.db.transaction import Transaction


async def save_posting(
    tx: Transaction, case_id: str, number: int, kind: PaperKind, addressee: str
) -> None:
    """Store that the docket entry ``number`` must be posted."""
    row = {"matter_id": case_id, "number": number, "addressee": addressee, "kind": kind.value}
    await tx.save(postings, row)

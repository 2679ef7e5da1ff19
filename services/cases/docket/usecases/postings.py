"""Notes which papers of a violation case must be sent by post."""

from services.cases.docket.domain.acts import ErrorMark
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.tables import postings
from shared.db.mandates import has_representative
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Scope

PAPERS = frozenset(
    {Action.SERVICE, Action.FINDINGS, Action.DECISION, Action.REOPENING, Action.RECONSIDERATION}
)
"""The actions that serve a paper on the respondent."""


async def needs_posting(db: Reader, member_id: str) -> bool:
    """Check whether the roster has nobody who can open cases for a member."""
    return not await has_representative(db, member_id, Scope.CASES, "violation.after_exit_term")


async def track_posting(tx: Transaction, matter: Matter) -> None:
    """Record that the latest docket entry must be posted, if it is a paper that the respondent cannot open."""
    entry = matter.entries[-1]
    if entry.action not in PAPERS and not isinstance(entry.payload, ErrorMark):
        return

    for member_id in matter.holders_of(Capacity.RESPONDENT):
        if await needs_posting(tx, member_id):
            row = {"matter_id": matter.id, "number": entry.number, "addressee": member_id}
            await tx.save(postings, row)

"""Notes which papers of a violation case must be sent by post, and which members cannot open a matter."""

from collections.abc import Iterable

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.papers import paper_kind
from services.cases.docket.store.postings import save_posting
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Scope
from shared.stores.roster.mandates import represented_among


async def without_access(db: Reader, member_ids: Iterable[str]) -> list[str]:
    """Return those of the members for which the roster has nobody who can open cases."""
    asked = sorted(member_ids)
    represented = await represented_among(db, asked, Scope.CASES, "violation.after_exit_term")
    return [member_id for member_id in asked if member_id not in represented]


async def needs_posting(db: Reader, member_id: str) -> bool:
    """Check whether the roster has nobody who can open cases for a member."""
    return bool(await without_access(db, [member_id]))


async def track_posting(tx: Transaction, case: Matter) -> None:
    """Record that the latest docket entry, which is a paper, must be posted if the respondent cannot open it."""
    for member_id in await without_access(tx, case.holders_of(Capacity.RESPONDENT)):
        await require_posting(tx, case, member_id)


async def require_posting(tx: Transaction, case: Matter, member_id: str) -> None:
    """Record that the latest docket entry must be posted to a member."""
    entry = case.entries[-1]
    await save_posting(tx, case.id, entry.number, paper_kind(entry), member_id)

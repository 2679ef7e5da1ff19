"""Notes which papers of a violation case must be sent by post, and which members cannot open a matter."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from services.cases.docket.domain.delivery import (
    deadlines_awaiting,
    has_been_on_hold,
    unopened_too_long,
)
from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.matter import Deadline, Matter
from services.cases.docket.domain.papers import paper_kind
from services.cases.docket.store.matters import save_deadline
from services.cases.docket.store.postings import add_unopened, has_overdue_opening, save_posting
from services.cases.docket.usecases.expulsions import sync_cancellation
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Scope
from shared.kernel.rulebook import Rulebook
from shared.stores.roster.mandates import represented_among


async def without_access(db: Reader, member_ids: Iterable[str]) -> list[str]:
    """Return those of the members for which the roster has nobody who can open cases."""
    asked = sorted(member_ids)
    represented = await represented_among(db, asked, Scope.CASES, "violation.after_exit_term")
    return [member_id for member_id in asked if member_id not in represented]


async def needs_posting(db: Reader, member_id: str) -> bool:
    """Check whether the roster has nobody who can open cases for a member."""
    return bool(await without_access(db, [member_id]))


async def track_paper(tx: Transaction, case: Matter) -> Matter:
    """Track the latest docket entry, which is a paper. It must be posted if the respondent cannot open it.

    Nothing waits for a paper that starts no deadline, such as a final ruling. So that one is also posted if the
    respondent has not opened the case since an earlier paper had to be.
    """
    is_awaited = bool(deadlines_awaiting(case, [case.version]))
    if is_awaited:
        await add_unopened(tx, case.id, case.version)

    (respondent,) = case.holders_of(Capacity.RESPONDENT)
    if await needs_posting(tx, respondent):
        return await require_posting(tx, case, respondent, case.version)

    if (
        not is_awaited
        and has_been_on_hold(case)
        and await has_overdue_opening(tx, case.id, respondent)
    ):
        return await require_posting(tx, case, respondent, case.version, unopened_at=tx.now)
    return case


async def post_unopened_papers(tx: Transaction, case: Matter, rulebook: Rulebook) -> Matter:
    """Make a postal task of each paper that has been unopened for too long, and put its cancellation on hold."""
    before = case
    for number in unopened_too_long(case, tx.now):
        (respondent,) = case.holders_of(Capacity.RESPONDENT)
        case = await require_posting(tx, case, respondent, number, unopened_at=tx.now)

    await sync_cancellation(tx, before, case, rulebook)
    return case


async def require_posting(
    tx: Transaction,
    case: Matter,
    member_id: str,
    number: int,
    *,
    unopened_at: datetime | None = None,
) -> Matter:
    """Record that the docket entry ``number`` must be posted to a member, and put its deadline on hold."""
    kind = paper_kind(case.entries[number - 1])
    await save_posting(tx, case.id, number, kind, member_id, unopened_at)

    for deadline in deadlines_awaiting(case, [number]):
        case = await replace_deadline(tx, case, replace(deadline, hold_at=None))
    return case


async def replace_deadline(tx: Transaction, case: Matter, deadline: Deadline) -> Matter:
    await save_deadline(tx, case.id, deadline)
    return replace(case, deadlines={**case.deadlines, deadline.rule: deadline})

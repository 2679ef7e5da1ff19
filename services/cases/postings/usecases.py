"""Use cases for papers that the respondent opens online, or that are sent by post."""

from collections.abc import Sequence
from datetime import date

from services.cases.docket.domain.expulsion import expulsion_day
from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.errors import WrongCapacity
from services.cases.docket.store.matters import lock_matter
from services.cases.docket.usecases.docket import deliver_papers, open_papers, rulebooks_of
from services.cases.postings import store
from services.cases.postings.domain import check_posting_day
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor
from shared.kernel.errors import NotFound
from shared.kernel.time_limits import civil_day


async def view_case(tx: Transaction, case_id: str, actor: Actor, version: int) -> None:
    """Record that a person has seen the respondent's papers up to ``version``.

    Raises ``NotFound`` or ``WrongCapacity``.
    """
    case = await lock_matter(tx, case_id, actor)
    if actor.member_id not in case.holders_of(Capacity.RESPONDENT):
        raise WrongCapacity

    await open_papers(tx, case, up_to=version)


async def post_paper(
    tx: Transaction, case_id: str, actor: Actor, number: int, posted_on: date, *, by_hand: bool
) -> None:
    """Record the day on which a paper was posted, and restart its deadline from today.

    Raises ``NotFound`` or ``PostingOutOfRange``.
    """
    case = await lock_matter(tx, case_id, actor)
    if not await store.has_posting(tx, case_id, actor, number):
        raise NotFound

    issued_on = civil_day(case.entries[number - 1].entered_at, tx.zone)
    check_posting_day(posted_on, issued_on=issued_on, today=tx.today)
    await store.mark_posted(tx, case, number, posted_on, by_hand=by_hand)
    await deliver_papers(tx, case, [number], "hand" if by_hand else "post", actor)


async def expulsion_days(
    db: Reader, case_ids: Sequence[str], actor: Actor
) -> dict[str, date | None]:
    """Return the day on which each case ends the membership, by case id."""
    cases = await store.load_cases(db, case_ids, actor)
    rulebooks = await rulebooks_of(db, cases)
    return {
        case.id: expulsion_day(case, rulebooks[case.rulebook_version], db.zone) for case in cases
    }

"""Writing, submitting and discarding the drafts of proposals. Only the submission is announced."""

import asyncio
import secrets

from services.amendments.convention import store as convention
from services.amendments.convention.domain.changes import Draft
from services.amendments.drafts import store
from services.amendments.drafts.domain import ProposalDraft, fitted
from services.amendments.proposals.domain.entry import Meeting
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.usecases.entries import enter_change
from services.amendments.proposals.usecases.proposals import check_first_day, submit_proposal
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, subject_of
from shared.kernel.ids import ID_DIGITS
from shared.kernel.versions import Expected


async def draft_proposal(tx: Transaction, actor: Actor, base_version: int, draft: Draft) -> str:
    """Keep a new draft for the caller's unit or for the organ, and return its id. Raises BaseOutdated and ChangesNotApplicable."""
    id, content = _secret_id(), await _fitted(tx, base_version, draft)
    await store.save_draft(
        tx, ProposalDraft(id, subject_of(actor), actor.member_id, base_version, content, tx.now)
    )
    return id


async def change_draft(
    tx: Transaction,
    draft_id: str,
    actor: Actor,
    base_version: int,
    draft: Draft,
    *,
    expected: Expected,
) -> None:
    """Replace the content of a draft. Raises DraftSubmitted, BaseOutdated and ChangesNotApplicable."""
    stored = await _lock_own(tx, draft_id, actor)
    expected.check(stored.version)
    stored.base_version, stored.draft = base_version, await _fitted(tx, base_version, draft)
    await _save_changed(tx, stored)


async def submit_draft(
    tx: Transaction, draft_id: str, actor: Actor, expected: Expected
) -> Proposal:
    """Make a proposal of a draft. Raises DraftSubmitted, BaseOutdated, ChangesNotApplicable and AnnexNumberTaken."""
    stored = await _lock_own(tx, draft_id, actor)
    expected.check(stored.version)
    await convention.lock_convention(tx)
    stored.draft = await _fitted(tx, stored.base_version, stored.draft)
    proposal = await submit_proposal(tx, actor, stored.base_version, stored.draft)
    stored.proposal_id = proposal.id
    await _save_changed(tx, stored)
    return proposal


async def enter_draft(
    tx: Transaction, draft_id: str, actor: Actor, meeting: Meeting | None
) -> Proposal:
    """Enter a draft of the organ without a ballot. Raises DraftSubmitted and the refusals of ``enter_change``."""
    stored = await _lock_own(tx, draft_id, actor)
    await convention.lock_convention(tx)
    stored.draft = await _fitted(tx, stored.base_version, stored.draft)
    proposal = await enter_change(tx, actor, stored.base_version, stored.draft, meeting)
    stored.proposal_id = proposal.id
    await _save_changed(tx, stored)
    return proposal


async def discard_draft(tx: Transaction, draft_id: str, actor: Actor) -> None:
    """Delete a draft. Raises DraftSubmitted."""
    await _lock_own(tx, draft_id, actor)
    await store.delete_draft(tx, draft_id)


async def replace_address(tx: Transaction, draft_id: str, actor: Actor) -> str:
    """Give a draft a new id, and return it. Raises DraftSubmitted."""
    stored = await _lock_own(tx, draft_id, actor)
    await store.delete_draft(tx, draft_id)
    stored.id = _secret_id()
    await _save_changed(tx, stored)
    return stored.id


def _secret_id() -> str:
    """Other ids show their time, and can be guessed from a neighbour."""
    return f"pdr_{secrets.token_hex(ID_DIGITS // 2)}"


async def _lock_own(tx: Transaction, draft_id: str, actor: Actor) -> ProposalDraft:
    stored = await store.lock_draft(tx, draft_id)
    stored.check_open_to(actor)
    return stored


async def _fitted(tx: Transaction, base_version: int, draft: Draft) -> Draft:
    base = await convention.get_base(tx)
    await check_first_day(tx, draft)
    annexes = await store.proposed_annexes(tx)
    return await asyncio.to_thread(fitted, draft, base_version, base, annexes)


async def _save_changed(tx: Transaction, stored: ProposalDraft) -> None:
    stored.version, stored.updated_at = stored.version + 1, tx.now
    await store.save_draft(tx, stored)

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
from shared.db.transaction import Work
from shared.kernel.actor import Actor, subject_of
from shared.kernel.ids import ID_DIGITS
from shared.kernel.versions import Expected


async def draft_proposal(work: Work, actor: Actor, base_version: int, draft: Draft) -> str:
    """Keep a new draft for the caller's unit or for the organ, and return its id. Raises BaseOutdated and ChangesNotApplicable."""
    id, content = _secret_id(), await _fitted(work, base_version, draft)
    await store.save_draft(
        work, ProposalDraft(id, subject_of(actor), actor.member_id, base_version, content, work.now)
    )
    return id


async def change_draft(
    work: Work, draft_id: str, actor: Actor, base_version: int, draft: Draft, *, expected: Expected
) -> None:
    """Replace the content of a draft. Raises DraftSubmitted, BaseOutdated and ChangesNotApplicable."""
    kept = await _lock_own(work, draft_id, actor)
    expected.check(kept.version)
    kept.base_version, kept.draft = base_version, await _fitted(work, base_version, draft)
    await _save_changed(work, kept)


async def submit_draft(work: Work, draft_id: str, actor: Actor, expected: Expected) -> Proposal:
    """Make a proposal of a draft. Raises DraftSubmitted, BaseOutdated, ChangesNotApplicable and AnnexNumberTaken."""
    kept = await _lock_own(work, draft_id, actor)
    expected.check(kept.version)
    await convention.lock_convention(work)
    kept.draft = await _fitted(work, kept.base_version, kept.draft)
    proposal = await submit_proposal(work, actor, kept.base_version, kept.draft)
    kept.proposal_id = proposal.id
    await _save_changed(work, kept)
    return proposal


async def enter_draft(work: Work, draft_id: str, actor: Actor, meeting: Meeting | None) -> Proposal:
    """Enter a draft of the organ without a ballot. Raises DraftSubmitted and the refusals of ``enter_change``."""
    kept = await _lock_own(work, draft_id, actor)
    await convention.lock_convention(work)
    kept.draft = await _fitted(work, kept.base_version, kept.draft)
    proposal = await enter_change(work, actor, kept.base_version, kept.draft, meeting)
    kept.proposal_id = proposal.id
    await _save_changed(work, kept)
    return proposal


async def discard_draft(work: Work, draft_id: str, actor: Actor) -> None:
    """Delete a draft. Raises DraftSubmitted."""
    await _lock_own(work, draft_id, actor)
    await store.delete_draft(work, draft_id)


async def replace_address(work: Work, draft_id: str, actor: Actor) -> str:
    """Give a draft a new id, and return it. Raises DraftSubmitted."""
    kept = await _lock_own(work, draft_id, actor)
    await store.delete_draft(work, draft_id)
    kept.id = _secret_id()
    await _save_changed(work, kept)
    return kept.id


def _secret_id() -> str:
    """Other ids show their time, and can be guessed from a neighbour."""
    return f"pdr_{secrets.token_hex(ID_DIGITS // 2)}"


async def _lock_own(work: Work, draft_id: str, actor: Actor) -> ProposalDraft:
    kept = await store.lock_draft(work, draft_id)
    kept.check_open_to(actor)
    return kept


async def _fitted(work: Work, base_version: int, draft: Draft) -> Draft:
    base = await convention.get_base(work)
    await check_first_day(work, draft)
    annexes = await store.proposed_annexes(work)
    return await asyncio.to_thread(fitted, draft, base_version, base, annexes)


async def _save_changed(work: Work, kept: ProposalDraft) -> None:
    kept.version, kept.updated_at = kept.version + 1, work.now
    await store.save_draft(work, kept)

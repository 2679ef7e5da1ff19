"""Use cases for writing, submitting and discarding proposal drafts. Only submission publishes an event."""

import asyncio
import secrets

from services.amendments.convention import store as convention
from services.amendments.convention.domain.changes import ProposalContent
from services.amendments.drafts import store
from services.amendments.drafts.domain import ProposalDraft, normalize_draft
from services.amendments.proposals.domain.entry import Meeting
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.usecases.entries import record_change
from services.amendments.proposals.usecases.proposals import check_effective_date, submit_proposal
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, subject_of
from shared.kernel.ids import ID_DIGITS
from shared.kernel.versions import ExpectedVersions


async def draft_proposal(
    tx: Transaction, actor: Actor, base_version: int, draft: ProposalContent
) -> str:
    """Store a new proposal draft for the caller's member or for the association's office, and return its id.

    Raises ``BaseOutdated`` or ``ChangesNotApplicable``.
    """
    draft_id = _secret_id()
    content = await _validate_and_normalize(tx, base_version, draft)
    await store.save_draft(
        tx,
        ProposalDraft(
            id=draft_id,
            written_by=subject_of(actor),
            member_id=actor.member_id,
            base_version=base_version,
            draft=content,
            updated_at=tx.now,
        ),
    )
    return draft_id


async def change_draft(
    tx: Transaction,
    draft_id: str,
    actor: Actor,
    base_version: int,
    draft: ProposalContent,
    *,
    expected: ExpectedVersions,
) -> None:
    """Replace the content of a proposal draft.

    Raises ``DraftSubmitted``, ``BaseOutdated`` or ``ChangesNotApplicable``.
    """
    stored = await _lock_editable_draft(tx, draft_id, actor)
    expected.check(stored.version)

    stored.draft = await _validate_and_normalize(tx, base_version, draft)
    stored.base_version = base_version
    await _save_changed(tx, stored)


async def submit_draft(
    tx: Transaction, draft_id: str, actor: Actor, expected: ExpectedVersions
) -> Proposal:
    """Submit a draft and return the resulting proposal.

    Raises ``DraftSubmitted``, ``BaseOutdated``, ``ChangesNotApplicable`` or ``AnnexNumberTaken``.
    """
    stored = await _lock_editable_draft(tx, draft_id, actor)
    expected.check(stored.version)

    await convention.lock_convention(tx)
    stored.draft = await _validate_and_normalize(tx, stored.base_version, stored.draft)
    proposal = await submit_proposal(tx, actor, stored.base_version, stored.draft)

    stored.proposal_id = proposal.id
    await _save_changed(tx, stored)
    return proposal


async def record_without_ballot(
    tx: Transaction, draft_id: str, actor: Actor, meeting: Meeting | None
) -> Proposal:
    """Record a secretary's draft as a change without a ballot, and return the resulting proposal.

    ``meeting`` is the meeting that adopted the draft, or None for a misprint correction. Raises ``DraftSubmitted`` and
    the errors of ``record_change``.
    """
    stored = await _lock_editable_draft(tx, draft_id, actor)

    await convention.lock_convention(tx)
    stored.draft = await _validate_and_normalize(tx, stored.base_version, stored.draft)
    proposal = await record_change(tx, actor, stored.base_version, stored.draft, meeting)

    stored.proposal_id = proposal.id
    await _save_changed(tx, stored)
    return proposal


async def discard_draft(tx: Transaction, draft_id: str, actor: Actor) -> None:
    """Delete a proposal draft. Raises ``DraftSubmitted`` if it has already been submitted."""
    await _lock_editable_draft(tx, draft_id, actor)
    await store.delete_draft(tx, draft_id)


async def regenerate_draft_id(tx: Transaction, draft_id: str, actor: Actor) -> str:
    """Give a draft a new secret id, which invalidates its old URL, and return the id. Raises ``DraftSubmitted``."""
    stored = await _lock_editable_draft(tx, draft_id, actor)
    await store.delete_draft(tx, draft_id)
    stored.id = _secret_id()
    await _save_changed(tx, stored)
    return stored.id


def _secret_id() -> str:
    """Generate a fully random draft id. Ordinary ids contain a timestamp and can be guessed from a neighboring id."""
    return f"pdr_{secrets.token_hex(ID_DIGITS // 2)}"


async def _lock_editable_draft(tx: Transaction, draft_id: str, actor: Actor) -> ProposalDraft:
    stored = await store.lock_draft(tx, draft_id)
    stored.check_editable_by(actor)
    return stored


async def _validate_and_normalize(
    tx: Transaction, base_version: int, draft: ProposalContent
) -> ProposalContent:
    base = await convention.get_base(tx)
    await check_effective_date(tx, draft)
    annexes = await store.proposed_annexes(tx)
    return await asyncio.to_thread(normalize_draft, draft, base_version, base, annexes)


async def _save_changed(tx: Transaction, stored: ProposalDraft) -> None:
    stored.version += 1
    stored.updated_at = tx.now
    await store.save_draft(tx, stored)

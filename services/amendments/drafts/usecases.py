"""Use cases for writing, submitting and discarding proposal drafts. Only submission publishes an event."""

import asyncio
import secrets
from datetime import datetime

from services.amendments.convention import store as convention
from services.amendments.convention.domain.changes import BaseVersion, ProposalContent
from services.amendments.drafts import store
from services.amendments.drafts.domain import (
    ProposalDraft,
    RebasedDraft,
    normalize_draft,
    rebase_after_import,
    rebase_draft,
    resaved_with_corrections,
)
from services.amendments.proposals.domain.entry import Meeting
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.rebasing import with_corrections
from services.amendments.proposals.errors import BaseOutdated
from services.amendments.proposals.usecases.entries import record_change
from services.amendments.proposals.usecases.proposals import check_effective_date, submit_proposal
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, subject_of
from shared.kernel.ids import ID_DIGITS
from shared.kernel.versions import ExpectedVersions
from shared.stores.rulebook.rulebooks import newest_rulebook


async def draft_proposal(
    tx: Transaction, actor: Actor, base_version: int, draft: ProposalContent
) -> str:
    """Store a new proposal draft for the caller's member or for the association's office, and return its id.

    Raises the errors of ``_prepare_for_saving``.
    """
    draft_id = _secret_id()
    latest = await convention.get_base(tx)
    content = await _prepare_for_saving(tx, draft, base_version, latest)
    await store.save_draft(
        tx,
        ProposalDraft(
            id=draft_id,
            written_by=subject_of(actor),
            member_id=actor.member_id,
            base_version=latest.number,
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

    Raises ``DraftSubmitted``, and the errors of ``_prepare_for_saving``.
    """
    stored = await _lock_editable_draft(tx, draft_id, actor)
    expected.check(stored.version)

    latest = await convention.get_base(tx)
    if corrections := await convention.translations_after(tx, stored.updated_at):
        origin = await convention.get_version(tx, stored.base_version)
        draft = resaved_with_corrections(draft, stored.draft, origin.text, corrections)

    stored.draft = await _prepare_for_saving(tx, draft, base_version, latest)
    stored.base_version = latest.number
    await _save_changed(tx, stored)


async def rebase(
    db: Reader,
    draft: ProposalContent,
    base_version: int,
    latest: BaseVersion,
    written_at: datetime | None = None,
) -> RebasedDraft:
    """Bring a draft that was written against ``base_version`` onto ``latest``, without storing it.

    With ``written_at``, later imports and corrections of translations count too. Raises ``BaseOutdated`` if there is
    no such version.
    """
    if base_version == latest.number and written_at is None:
        return RebasedDraft(draft)
    if base_version > latest.number:
        raise BaseOutdated(latest_version=latest.number)

    version = await convention.get_version(db, base_version)
    if written_at and version.was_imported_after(written_at):
        return rebase_after_import(draft, latest)
    if written_at:
        corrections = await convention.translations_after(db, written_at)
        draft = await asyncio.to_thread(with_corrections, draft, version.text, corrections)
    if base_version == latest.number:
        return RebasedDraft(draft)

    rulebook = await convention.get_rulebook(db, version.rulebook_version)
    origin = BaseVersion(version.number, version.text, rulebook)
    return await asyncio.to_thread(rebase_draft, draft, origin, latest)


async def submit_draft(
    tx: Transaction, draft_id: str, actor: Actor, expected: ExpectedVersions
) -> Proposal:
    """Submit a draft and return the resulting proposal.

    Raises ``DraftSubmitted``, and the errors of ``normalize_draft`` and ``submit_proposal``.
    """
    stored = await _lock_editable_draft(tx, draft_id, actor)
    expected.check(stored.version)

    stored.draft = await _prepare_for_submission(tx, stored)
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

    stored.draft = await _prepare_for_submission(tx, stored)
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
    stored.version += 1  # ``updated_at`` stays, because the content is as outdated as before
    await store.save_draft(tx, stored)
    return stored.id


def _secret_id() -> str:
    """Generate a fully random draft id. Ordinary ids contain a timestamp and can be guessed from a neighboring id."""
    return f"pdr_{secrets.token_hex(ID_DIGITS // 2)}"


async def _lock_editable_draft(tx: Transaction, draft_id: str, actor: Actor) -> ProposalDraft:
    stored = await store.lock_draft(tx, draft_id)
    stored.check_editable_by(actor)
    return stored


async def _prepare_for_saving(
    tx: Transaction, draft: ProposalContent, base_version: int, latest: BaseVersion
) -> ProposalContent:
    """Bring ``draft`` onto the latest version, and validate it.

    Raises ``BaseOutdated`` for a conflict, and the errors of ``check_effective_date`` and ``normalize_draft``.
    """
    await check_effective_date(tx, draft, for_ballot=False)  # a meeting may adopt the draft
    rebased = await rebase(tx, draft, base_version, latest)
    if rebased.conflicts:
        raise BaseOutdated(latest_version=latest.number)
    return await _normalize(tx, rebased.content, latest.number, latest)


async def _prepare_for_submission(tx: Transaction, stored: ProposalDraft) -> ProposalContent:
    """Lock the convention, and validate the draft against it. Raises the errors of ``normalize_draft``."""
    await convention.lock_convention(tx)
    version = await convention.get_latest_version(tx)
    latest = BaseVersion(version.number, version.text, await newest_rulebook(tx))
    content = await _normalize(tx, stored.draft, stored.base_version, latest)

    corrections = await convention.translations_after(tx, stored.updated_at)
    if stored.predates_correction(version, corrections):
        raise BaseOutdated(latest_version=latest.number)
    return content


async def _normalize(
    tx: Transaction, draft: ProposalContent, base_version: int, latest: BaseVersion
) -> ProposalContent:
    annexes = await store.proposed_annexes(tx)
    return await asyncio.to_thread(normalize_draft, draft, base_version, latest, annexes)


async def _save_changed(tx: Transaction, stored: ProposalDraft) -> None:
    stored.version += 1
    stored.updated_at = tx.now
    await store.save_draft(tx, stored)

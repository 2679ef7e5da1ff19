"""Queries that find conflicts between unfinished proposals, and between them and a draft."""

import asyncio
from collections.abc import Sequence

from sqlalchemy import ARRAY, Integer, any_, bindparam, func, or_, select

from services.amendments.convention.domain.changes import BaseVersion, ProposalContent
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.convention.domain.version import Version
from services.amendments.convention.tables import versions
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from services.amendments.proposals.domain.precedence import rivals_among, rivals_of_unsubmitted
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.rebasing import Amendment
from services.amendments.proposals.store.proposals import IS_UNFINISHED
from services.amendments.proposals.tables import proposals
from shared.db.rows import from_row
from shared.db.sql_time import NOW
from shared.db.transaction import Reader
from shared.stores.rulebook.rulebooks import newest_rulebook


async def rivals_of(db: Reader, proposal: Proposal) -> list[Proposal]:
    """Return the unfinished proposals that conflict with ``proposal``. A finished proposal has no conflicts."""
    return (await rivals_by_id(db, [proposal.id])).get(proposal.id, [])


_UNFINISHED = select(proposals, NOW.label("now")).where(IS_UNFINISHED).order_by(proposals.c.id)
_REQUESTED_AND_LATEST_VERSIONS = select(versions).where(
    or_(
        versions.c.number == any_(bindparam("numbers", type_=ARRAY(Integer))),
        versions.c.number == select(func.max(versions.alias().c.number)).scalar_subquery(),
    )
)


async def rivals_by_id(db: Reader, ids: Sequence[str]) -> dict[str, list[Proposal]]:
    """Map each proposal id in ``ids`` to its conflicting unfinished proposals, using a constant number of queries.

    Proposals without conflicts may be missing from the result.
    """
    running = await _running_proposals(db) if ids else []
    requested = [proposal for proposal in running if proposal.id in ids]
    if not requested or len(running) == 1:
        return {}

    texts, latest = await _texts_and_latest(db, [proposal.base_version for proposal in running])
    amendments = {
        proposal.id: Amendment(proposal.draft, texts[proposal.base_version]) for proposal in running
    }
    return {
        proposal.id: rivals_among(proposal, running, amendments, latest) for proposal in requested
    }


async def rivals_of_draft(db: Reader, draft: ProposalContent, base_version: int) -> list[Proposal]:
    """Return the unfinished proposals that would conflict with ``draft`` if it were submitted."""
    running = await _running_proposals(db)
    if not running:
        return []

    numbers = [base_version, *(proposal.base_version for proposal in running)]
    texts, latest = await _texts_and_latest(db, numbers)
    amendments = {
        proposal.id: Amendment(proposal.draft, texts[proposal.base_version]) for proposal in running
    }

    unsubmitted = Amendment(draft, texts[base_version])
    return await asyncio.to_thread(rivals_of_unsubmitted, unsubmitted, running, amendments, latest)


async def _running_proposals(db: Reader) -> list[Proposal]:
    """Return the unfinished proposals, except those that have lapsed but that the timer has not ended yet."""
    running = []
    for row in await db.rows(_UNFINISHED):
        proposal = from_row(Proposal, row)
        if proposal.status_at(row.now) != ProposalStatus.LAPSED:
            running.append(proposal)
    return running


async def _texts_and_latest(
    db: Reader, numbers: Sequence[int]
) -> tuple[dict[int, ConventionText], BaseVersion]:
    """Return the texts of the given versions by number, and the latest version with the latest rulebook."""
    rows = await db.rows(_REQUESTED_AND_LATEST_VERSIONS, numbers=numbers)
    texts = {row.number: from_row(Version, row).text for row in rows}
    latest_number = max(texts)
    return texts, BaseVersion(latest_number, texts[latest_number], await newest_rulebook(db))

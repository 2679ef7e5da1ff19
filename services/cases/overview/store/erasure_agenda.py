"""Agenda items for document erasure requests that await a second case officer's approval."""

from dataclasses import replace
from functools import cache
from typing import Any

from sqlalchemy import Select, and_, select
from sqlalchemy.dialects.postgresql import distinct_on

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.procedures import procedure_of
from services.cases.docket.store.visibility import CallerTraits, caller_params, visible_to
from services.cases.docket.tables import docket_entries, documents, exhibits, matters
from shared.db.sql_time import NOW
from shared.db.transaction import Reader
from shared.kernel.actor import Actor, Role
from shared.kernel.agenda import UpcomingDeadline
from shared.stores.rulebook.rulebooks import rulebook_in_force

_OF_EXHIBIT = and_(
    docket_entries.c.matter_id == exhibits.c.matter_id, docket_entries.c.number == exhibits.c.number
)


@cache
def _erasure_requests(traits: CallerTraits) -> Select[Any]:
    """Build the query for the documents with a pending erasure request that the caller can see.

    Each document is selected once, with the first visible docket entry to which it is attached.
    """
    return (
        select(
            *exhibits.c["matter_id", "title"],
            *documents.c["erasure_asked_by", "erasure_waits_until"],
        )
        .join_from(documents, exhibits, exhibits.c.document_id == documents.c.id)
        .join(docket_entries, _OF_EXHIBIT)
        .join(matters, matters.c.id == exhibits.c.matter_id)
        .where(
            documents.c.erasure_waits_until > NOW,
            visible_to(traits, docket_entries, of_any_kind=True),
        )
        .ext(distinct_on(documents.c.id))
        .order_by(documents.c.id, docket_entries.c.entered_at)
    )


async def erasures_to_approve(db: Reader, actor: Actor) -> list[UpcomingDeadline]:
    """Return agenda items for pending document erasure requests.

    Each request is a task for every case officer who can see the document, except the one who made it.
    """
    if not actor.has(Role.CASE_OFFICER):
        return []
    rows = await db.rows(_erasure_requests(CallerTraits.of(actor)), **caller_params(actor))
    if not rows:
        return []

    # A request lapses unless a second case officer (``ORGAN``) approves it in time.
    basis = replace((await rulebook_in_force(db)).basis("organ.four_eyes"), rule="erasure")
    return [
        UpcomingDeadline(
            path=f"{procedure_of(row.matter_id).path}/{row.matter_id}",
            title_zh=row.title,
            basis=basis,
            ends_at=row.erasure_waits_until,
            binds=(Capacity.ORGAN,),
            is_mine=row.erasure_asked_by != actor.subject,
            then="lapsing",
        )
        for row in rows
    ]

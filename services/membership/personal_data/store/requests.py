"""Stores deletion requests."""

from typing import Any

from sqlalchemy import Boolean, bindparam, or_, select

from services.membership.personal_data.domain.requests import DeletionRequest, RequestStatus
from services.membership.personal_data.tables import deletion_requests
from services.membership.register.store.rows import row_or_404
from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role, Subject

VISIBLE_REQUESTS = paginated(
    select(deletion_requests).where(
        or_(
            bindparam("is_registrar", type_=Boolean),
            deletion_requests.c.subject == bindparam("subject"),
        )
    ),
    deletion_requests.c.id,
    descending=True,
)
"""Paginated query for the deletion requests visible to a caller, newest first.

Use ``visibility_params`` to build its parameters.
"""

_OPEN = VISIBLE_REQUESTS.where(deletion_requests.c.status == RequestStatus.SUBMITTED)


def visibility_params(actor: Actor) -> dict[str, Any]:
    """Return the bind parameters that restrict ``VISIBLE_REQUESTS`` to the deletion requests that ``actor`` may see."""
    return {"is_registrar": actor.has(Role.REGISTRAR), "subject": actor.subject}


_BY_ID = VISIBLE_REQUESTS.where(deletion_requests.c.id == bindparam("id"))
_LOCKED = _BY_ID.with_for_update()


async def get_request(db: Reader, id: str, actor: Actor) -> DeletionRequest:
    """Return a deletion request that ``actor`` may see, or raise ``NotFound``.

    If ``db`` is a transaction, the row is locked.
    """
    row = await db.row(
        _LOCKED if isinstance(db, Transaction) else _BY_ID, id=id, **visibility_params(actor)
    )
    return from_row(DeletionRequest, row_or_404(row))


async def lock_requests_of(tx: Transaction, person: Subject) -> None:
    """Take a lock that blocks concurrent deletion requests by the same person until this transaction ends."""
    await tx.run(
        "SELECT pg_advisory_xact_lock(hashtextextended(:key, 0))",
        key=f"deletion requests of {person}",
    )


async def open_requests(db: Reader, actor: Actor) -> list[DeletionRequest]:
    """Return the open deletion requests that ``actor`` may see."""
    return [
        from_row(DeletionRequest, row) for row in await db.rows(_OPEN, **visibility_params(actor))
    ]


_RUNNING = _OPEN.where(deletion_requests.c.due_on >= bindparam("today")).with_for_update()


async def lock_running_requests(tx: Transaction) -> list[DeletionRequest]:
    """Lock and return the open deletion requests whose response deadline has not passed."""
    rows = await tx.rows(_RUNNING, today=tx.today, is_registrar=True, subject=None)
    return [from_row(DeletionRequest, row) for row in rows]


async def save_request(tx: Transaction, request: DeletionRequest) -> None:
    """Insert or update a deletion request."""
    await tx.save(deletion_requests, to_row(deletion_requests, request))

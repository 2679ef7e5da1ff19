"""Operator routes to list, retry and discard poison messages (quarantined broker messages).

The routes never return a message's content.
"""

from collections.abc import Awaitable, Callable, Sequence
from datetime import datetime
from functools import cache
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Path
from sqlalchemy import Row, bindparam, delete, select
from sqlalchemy.exc import DBAPIError

from shared.db.event_tables import poison_messages
from shared.db.pagination import paginated
from shared.db.transaction import Transaction
from shared.http.access.rules import role
from shared.http.dependencies import CurrentActor, CurrentReader, CurrentTransaction
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import View
from shared.http.route import ServiceRoute
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.logs import get_logger

log = get_logger(__name__)

MessageIngester = Callable[[Transaction, Sequence[bytes]], Awaitable[object]]
"""A function that stores broker messages in the event inbox, or quarantines them as poison messages."""

MessageId = Annotated[str, Path(pattern="^[0-9a-f]{64}$", examples=["0" * 64])]


class PoisonMessageOut(View):
    """A broker message that was quarantined because it could not be processed. The content is omitted; `id` is its
    SHA-256 hash.
    """

    id: str
    object: Literal["poison_message"] = "poison_message"
    status: Literal["put_aside", "retried", "discarded"]
    reason: str
    received_at: datetime


_QUARANTINED = select(poison_messages).where(poison_messages.c.tries.is_(None))
_LISTED = paginated(
    _QUARANTINED, poison_messages.c.received_at, poison_messages.c.sha256, descending=True
)
_BY_ID = poison_messages.c.sha256 == bindparam("id")
_SELECT_ONE = _QUARANTINED.where(_BY_ID)
_DELETE_ONE = (
    delete(poison_messages)
    .where(_BY_ID, poison_messages.c.tries.is_(None))
    .returning(poison_messages)
)


@cache
def poison_router(service: str, take_in: MessageIngester) -> APIRouter:
    """Build the operator routes for a service's poison messages (quarantined broker messages)."""
    router = APIRouter(
        prefix=f"/operations/{service}/poison-messages",
        route_class=ServiceRoute,
        tags=["operations"],
        dependencies=[Depends(role(Role.OPERATOR))],
    )

    @router.get("", summary="List poison messages")
    async def list_poison_messages(
        db: CurrentReader, pager: CurrentPager
    ) -> Page[PoisonMessageOut]:
        """Lists the broker messages that were quarantined because they are not valid events or crashed the process that
        read them, newest first.
        """
        return await pager.page(db, _LISTED, _quarantined_view)

    @router.post("/{message_id}/retry", summary="Retry a poison message")
    async def retry_poison_message(
        message_id: MessageId, tx: CurrentTransaction, actor: CurrentActor
    ) -> PoisonMessageOut:
        """Tries again to store the quarantined message as an incoming event. If that fails, its status remains
        `put_aside`.
        """
        row = await _pop_message(tx, message_id)
        try:
            async with tx.savepoint():
                await take_in(tx, [row.body])
        except DBAPIError:  # PostgreSQL rejects the message's values
            await tx.add(poison_messages, row._asdict())

        is_quarantined_again = await tx.row(_SELECT_ONE, id=message_id) is not None
        log.warning("poison_message_retried", id=message_id, by=str(actor.subject))
        return _message_view(row, "put_aside" if is_quarantined_again else "retried")

    @router.post("/{message_id}/discarding", summary="Discard a poison message")
    async def discard_poison_message(
        message_id: MessageId, tx: CurrentTransaction, actor: CurrentActor
    ) -> PoisonMessageOut:
        """Deletes the quarantined message."""
        row = await _pop_message(tx, message_id)
        log.warning("poison_message_discarded", id=message_id, by=str(actor.subject))
        return _message_view(row, "discarded")

    return router


async def _pop_message(tx: Transaction, message_id: str) -> Row[Any]:
    row: Row[Any] | None = await tx.row(_DELETE_ONE, id=message_id)
    if row is None:
        raise NotFound
    return row


def _quarantined_view(row: Row[Any]) -> PoisonMessageOut:
    return _message_view(row, "put_aside")


def _message_view(row: Row[Any], status: str) -> PoisonMessageOut:
    return PoisonMessageOut.from_row(row, id=row.sha256, object="poison_message", status=status)

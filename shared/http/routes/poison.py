"""Routes for operators: list, retry and discard messages that were put aside. They never return the content of a message."""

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
from shared.http.access import role
from shared.http.dependencies import CurrentActor, CurrentReader, CurrentTransaction
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.views import View
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.logs import get_logger

log = get_logger(__name__)

TakeIn = Callable[[Transaction, Sequence[bytes]], Awaitable[object]]
"""Stores messages in the event inbox, or puts them aside."""

MessageId = Annotated[str, Path(pattern="^[0-9a-f]{64}$", examples=["0" * 64])]


class PoisonMessageOut(View):
    """A message that was put aside, without its content. ``id``: its SHA-256."""

    id: str
    object: Literal["poison_message"] = "poison_message"
    status: Literal["put_aside", "retried", "discarded"]
    reason: str
    received_at: datetime


_PUT_ASIDE = select(poison_messages).where(poison_messages.c.tries.is_(None))
_LISTED = paginated(
    _PUT_ASIDE, poison_messages.c.received_at, poison_messages.c.sha256, descending=True
)
_BY_ID = poison_messages.c.sha256 == bindparam("id")
_ONE = _PUT_ASIDE.where(_BY_ID)
_TAKE_OUT = (
    delete(poison_messages)
    .where(_BY_ID, poison_messages.c.tries.is_(None))
    .returning(poison_messages)
)


@cache
def poison_router(service: str, take_in: TakeIn) -> APIRouter:
    """The routes for messages that ``service`` has put aside."""
    router = APIRouter(
        prefix=f"/operations/{service}/poison-messages",
        route_class=ServiceRoute,
        tags=["operations"],
        dependencies=[Depends(role(Role.OPERATOR))],
    )

    @router.get("", summary="Messages that were put aside")
    async def list_poison_messages(
        db: CurrentReader, pager: CurrentPager
    ) -> Page[PoisonMessageOut]:
        """Messages that are not valid events, or that ended the processes that read them. Latest first."""
        return await pager.page(db, _LISTED, _put_aside)

    @router.post("/{message_id}/retry", summary="Retry a message that was put aside")
    async def retry_poison_message(
        message_id: MessageId, tx: CurrentTransaction, actor: CurrentActor
    ) -> PoisonMessageOut:
        """The message is stored as an event. If that is not possible, it stays `put_aside`."""
        row = await _taken_out(tx, message_id)
        try:
            async with tx.savepoint():
                await take_in(tx, [row.body])
        except DBAPIError:  # PostgreSQL refuses its values
            await tx.add(poison_messages, row._asdict())
        is_back = await tx.row(_ONE, id=message_id) is not None
        log.warning("poison_message_retried", id=message_id, by=str(actor.subject))
        return _shown(row, "put_aside" if is_back else "retried")

    @router.post("/{message_id}/discarding", summary="Discard a message that was put aside")
    async def discard_poison_message(
        message_id: MessageId, tx: CurrentTransaction, actor: CurrentActor
    ) -> PoisonMessageOut:
        """The message is deleted."""
        row = await _taken_out(tx, message_id)
        log.warning("poison_message_discarded", id=message_id, by=str(actor.subject))
        return _shown(row, "discarded")

    return router


async def _taken_out(tx: Transaction, message_id: str) -> Row[Any]:
    row: Row[Any] | None = await tx.row(_TAKE_OUT, id=message_id)
    if row is None:
        raise NotFound
    return row


def _put_aside(row: Row[Any]) -> PoisonMessageOut:
    return _shown(row, "put_aside")


def _shown(row: Row[Any], status: str) -> PoisonMessageOut:
    return PoisonMessageOut.from_row(row, id=row.sha256, object="poison_message", status=status)

"""The dependencies that most routes use: the database session, the caller, the public URL."""

from collections.abc import AsyncIterator
from typing import Annotated, Any

from fastapi import Depends, Path, Request

from shared.db.transaction import Reader, Transaction
from shared.db.wakeups import Topic
from shared.kernel.actor import Actor
from shared.kernel.ids import ID_DIGITS, id_pattern

READING = frozenset({"GET", "HEAD"})


async def open_session(request: Request) -> AsyncIterator[Reader]:
    """A connection for GET, and a transaction for all other methods. It is rolled back if the handler raises."""
    state = request.app.state
    if request.method in READING:
        async with state.database.read() as db:
            yield db
        return
    if hasattr(request.state, "tx"):  # an approved request runs in the transaction of the approval
        yield request.state.tx
        return
    async with state.writers.slot(), state.database.begin() as tx:
        tx.wakes.add(Topic.TIMERS)  # the request may have set a deadline
        request.state.tx = tx
        yield tx


CurrentReader = Annotated[Reader, Depends(open_session, scope="function")]
"""The session of the request. With this scope, FastAPI commits before it sends the response."""


async def current_transaction(session: CurrentReader) -> Transaction:
    """The session as a transaction. A route for GET has none."""
    if not isinstance(session, Transaction):
        raise TypeError("a route for GET only reads")
    return session


async def current_actor(request: Request) -> Actor:
    """The caller, with the member for which the access rule of the route has found a mandate."""
    actor: Actor = request.state.actor
    return actor


async def public_url(request: Request) -> str:
    """The address at which callers reach the suite."""
    url: str = request.app.state.public_url
    return url


CurrentTransaction = Annotated[Transaction, Depends(current_transaction)]
CurrentActor = Annotated[Actor, Depends(current_actor)]
PublicUrl = Annotated[str, Depends(public_url)]


def id_path(prefix: str) -> Any:
    """Declares a path parameter that is an identifier with ``prefix``."""
    return Path(pattern=id_pattern(prefix), examples=[f"{prefix}_{'0' * ID_DIGITS}"])

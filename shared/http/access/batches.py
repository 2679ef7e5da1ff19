"""The access rule and dependencies of routes whose requests share a transaction (``group_commit.py``)."""

from collections.abc import Sequence
from typing import Annotated

from fastapi import Depends, Request

from shared.http.access.rules import Access, MandateLookup
from shared.http.app_state import service_state
from shared.http.load.group_commit import GroupCommit
from shared.http.state import state_of
from shared.kernel.actor import FormerMemberAccess, Grant, Subject


async def mandates_in_batch(request: Request) -> MandateLookup:
    """Return the mandate lookup for routes that use group commit.

    If the caller names a member, it is accepted unchecked, and the batch must verify the mandate. Otherwise the
    caller's mandates are looked up outside a transaction.
    """

    async def represented(
        subject: Subject, scope: Grant, former: FormerMemberAccess, named_member: str | None
    ) -> Sequence[str]:
        if named_member is not None:
            return [named_member]

        state = service_state(request.app)
        async with state.database.read() as db:
            member_ids: Sequence[str] = await state.service.represented(
                db, subject, scope, former, named_member
            )
        return member_ids

    return represented


class BatchAccess(Access):
    """The access rule for a route that uses group commit and so has no database session of its own.

    The batch writer that the handler submits to must verify the caller's mandate. Use this rule only for PUT, because
    the idempotency key of a POST needs a session.
    """

    async def __call__(  # type: ignore[override]  # FastAPI reads the signature
        self, request: Request, represented: Annotated[MandateLookup, Depends(mandates_in_batch)]
    ) -> None:
        """Authorize the caller, and store the member that they claim to act for."""
        state_of(request).actor = await self.check(request, state_of(request).actor, represented)


async def group_commit(request: Request) -> GroupCommit:
    """Return this process's ``GroupCommit`` instance."""
    return service_state(request.app).group_commit


GroupCommits = Annotated[GroupCommit, Depends(group_commit)]

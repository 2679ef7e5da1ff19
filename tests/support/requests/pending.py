"""Factories of valid requests for the operations on approval requests, which a second officer must approve."""

import json
from collections.abc import Iterator
from datetime import timedelta

from shared.kernel.actor import Role, Subject
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, ApprovalRequest
from shared.kernel.text import Text
from shared.stores.approvals.pending import PendingRequest, save_approval_request
from tests.support.requests.agenda import Factory
from tests.support.requests.world import Request, Who, World
from tests.support.suite import ISSUER

QUESTION = ApprovalQuestion(
    title=Text("办理", "Do it"), changes=(), roles=frozenset({Role.REGISTRAR})
)


def pending_requests(service: str) -> Iterator[tuple[str, Factory]]:
    """Yield the operation id and request factory of each operation on the approval requests of ``service``."""
    acts, by = f"/v1/{service}-pending-acts", Who.REGISTRAR

    async def create_pending(world: World, author: str = "somebody") -> str:
        """Insert a pending approval request and return its API path.

        The deferred operation is one that every service has and that does not affect other tests.
        """
        async with world.database(service).begin() as tx:
            act = ApprovalRequest(
                id=new_id("pnd"),
                question=QUESTION,
                about=["members"],
                entered_by=Subject(ISSUER, author),
                entered_as=[Role.SECRETARY],
                created_at=tx.now,
                lapses_at=tx.now + timedelta(days=1),
            )
            request = PendingRequest(
                digest=act.id,
                operation=f"open_{service}_calendar",
                path=f"/v1/{service}-agenda/calendar",
                query="",
                headers={"content-type": "application/json"},
                body=json.dumps({"secret": act.id.ljust(43, "0")}).encode(),
            )
            await save_approval_request(tx, act, request)
        return f"{acts}/{act.id}"

    async def listed(_: World) -> Request:
        return Request("GET", acts, by)

    async def read(world: World) -> Request:
        return Request("GET", await create_pending(world), by)

    async def agree(world: World) -> Request:
        return Request("POST", f"{await create_pending(world)}/agreement", by)

    async def decline(world: World) -> Request:
        return Request(
            "POST", f"{await create_pending(world)}/declining", by, {"reasons": "材料不全。"}
        )

    async def retract(world: World) -> Request:
        return Request("POST", f"{await create_pending(world, by.value)}/retraction", by)

    yield f"list_{service}_pending_acts", listed
    yield f"read_{service}_pending_act", read
    yield f"agree_in_{service}", agree
    yield f"decline_in_{service}", decline
    yield f"retract_in_{service}", retract

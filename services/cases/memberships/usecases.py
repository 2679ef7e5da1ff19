"""Applies the end of a membership, or its reversal, to the unit's matters (Art. 23, 28)."""

from services.cases.docket.domain.acts import Effect
from services.cases.overview.usecases import enter_effect, hand_back, replace_by_successor
from shared.contracts.base import RegisterChange
from shared.contracts.cases import RegisterChangeRefused
from shared.contracts.membership import AccessionBasis, MemberAcceded, MemberEnded
from shared.db.transaction import Transaction
from shared.kernel.errors import Refusal
from shared.kernel.ids import new_id
from shared.logs import get_logger

log = get_logger(__name__)


async def follow_membership(tx: Transaction, change: RegisterChange) -> None:
    """Apply ``change`` if it is an ending or a reversal.

    If a matter refuses it, the roster must still get it, because later changes depend on it. So it becomes an event of its own,
    which operators can retry.
    """
    if (event := _effect_on_matters(change)) is None:
        return
    try:
        async with tx.savepoint():
            await apply_to_matters(tx, event)
    except Refusal as refusal:
        log.error("ending_refused", member_id=change.member_id, code=refusal.code)
        await tx.publish(event)


def _effect_on_matters(change: RegisterChange) -> RegisterChangeRefused | None:
    """An ending or its reversal, as the event that is published if it cannot be applied."""
    if isinstance(change, MemberEnded):
        case_id, successor = change.ground_case_id, change.successor_member_id
    elif isinstance(change, MemberAcceded) and change.basis is AccessionBasis.REINSTATED:
        case_id = successor = None
    else:
        return None
    return RegisterChangeRefused(
        refusal_id=new_id("rfs"),
        member_id=change.member_id,
        effective_on=change.effective_on,
        change="reversal" if isinstance(change, MemberAcceded) else "ending",
        ground_case_id=case_id,
        successor_member_id=successor,
    )


async def apply_to_matters(tx: Transaction, event: RegisterChangeRefused) -> None:
    """Record that a cancellation took effect (Art. 23). After a merger, put the successor in the unit's place (Art. 28).

    After a reversal, the unit answers in its cases again.
    """
    if event.change == "reversal":
        await hand_back(tx, event.member_id, event.effective_on)
    if event.ground_case_id is not None:
        effect = Effect("ended", effective_on=event.effective_on)
        await enter_effect(tx, event.ground_case_id, effect)
    if event.successor_member_id is not None:
        await replace_by_successor(tx, event.member_id, event.successor_member_id)

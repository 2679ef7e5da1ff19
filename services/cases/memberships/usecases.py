"""Use cases that apply a membership termination, or its reversal, to the unit's matters (Art. 23, 28)."""

from services.cases.docket.domain.acts import Effect
from services.cases.docket.domain.place import TerminationReversal
from services.cases.overview.usecases import (
    hand_back_matters,
    record_cancellation_effect,
    replace_by_successor,
    restore_respondent,
)
from shared.contracts.base import RegisterChange
from shared.contracts.cases import RegisterChangeRefused
from shared.contracts.membership import AccessionBasis, MemberAcceded, MemberEnded
from shared.db.transaction import Transaction
from shared.kernel.errors import Refusal
from shared.kernel.ids import new_id
from shared.kernel.time_limits import start_of
from shared.logs import get_logger

log = get_logger(__name__)


async def apply_membership_change(tx: Transaction, change: RegisterChange) -> None:
    """Apply a member register change to the unit's matters, if it is a termination or the reversal of one.

    If a matter rejects the change, the local copy of the register must still be updated, because later changes depend
    on it. The failure is therefore published as a separate event that operators can retry.
    """
    if not isinstance(change, MemberEnded | MemberAcceded):
        return
    event = _effect_on_matters(change)
    if event is None:
        return

    try:
        async with tx.savepoint():
            await apply_to_matters(tx, event, change.period_id)
    except Refusal as refusal:
        log.error("ending_refused", member_id=change.member_id, code=refusal.code)
        await tx.publish(event)


def _effect_on_matters(change: RegisterChange) -> RegisterChangeRefused | None:
    """Describe a termination or its reversal as the event to publish if it cannot be applied to the unit's matters.

    Return None for any other register change.
    """
    if isinstance(change, MemberEnded):
        case_id = change.ground_case_id
        successor = change.successor_member_id
    elif isinstance(change, MemberAcceded) and change.basis is AccessionBasis.REINSTATED:
        case_id = None
        successor = None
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


async def apply_to_matters(
    tx: Transaction, event: RegisterChangeRefused, period_id: str | None = None
) -> None:
    """Update a unit's matters after its membership was terminated or reinstated.

    - After a cancellation, record in the violation case that it took effect (Art. 23).
    - After a merger, replace the unit with its successor (Art. 28).
    - After a reversal, hand back every matter that the merger moved.

    ``event`` describes the change, also on the first attempt, when nothing has been refused. ``period_id`` is the
    membership period concerned. A retry does not know it.
    """
    if event.change == "reversal":
        reversal = TerminationReversal(
            unit=event.member_id,
            period_id=period_id,
            period_start=start_of(event.effective_on, tx.zone),
            at=tx.now,
        )
        await restore_respondent(tx, reversal)
        await hand_back_matters(tx, reversal)

    if event.ground_case_id is not None:
        effect = Effect("ended", effective_on=event.effective_on)
        await record_cancellation_effect(tx, event.ground_case_id, effect)

    if event.successor_member_id is not None:
        await replace_by_successor(tx, event.member_id, event.successor_member_id, period_id)

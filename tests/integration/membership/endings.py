"""The endings of the random walk, each in the transaction that it is given."""

from datetime import timedelta
from typing import Any

from services.membership.domain.ceasing import RegisteredAct
from services.membership.domain.period import Cancellation, Reversal
from services.membership.store.members import get_member
from services.membership.usecases import endings
from shared.db.work import Work
from shared.kernel.actor import Subject
from shared.kernel.versions import ANY_VERSION
from tests.support.suite import ISSUER

DECIDERS = frozenset({Subject(ISSUER, "decider")})


def day_in(work: Work, day: int | None) -> Any:
    return None if day is None else work.today + timedelta(days=day)


async def merge(work: Work, member_id: str, into: str, day: int | None) -> None:
    act = RegisteredAct("2026-118", day_in(work, day))
    await endings.merge_members(work, member_id, into, act, ANY_VERSION)


async def cancel(work: Work, member_id: str, case_id: str, day: int | None) -> None:
    effective_at = work.now + timedelta(days=day or 0)
    decision = Cancellation(
        case_id, "cas_019f7d4067067b92b0c97126850cca89/12", effective_at, DECIDERS
    )
    await endings.cancel_membership(work, member_id, decision)


async def reversed_by_two(work: Work, member_id: str) -> None:
    if ended := (await get_member(work, member_id)).periods[-1].ended:
        await endings.reverse_ending(work, ended.id, Reversal("2026-119", Subject(ISSUER, "first")))
        if not (await get_member(work, member_id)).is_member:  # else one was enough
            await endings.confirm_ending(work, ended.id, Subject(ISSUER, "second"), None)

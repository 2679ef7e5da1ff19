"""Works out what an appeal, and the ruling on it, mean for a cancelled membership (Art. 23).

The answers depend on the register as well as on the docket, because the unit may have rejoined.
"""

from dataclasses import replace
from datetime import date

from services.cases.docket.domain.acts import Statement
from services.cases.docket.domain.expulsion import (
    appeal_stays,
    awaits_delivery,
    cancellation_date,
    effect_in_force,
    is_stayed,
    membership_ended_on,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.store.cancellations import has_rejoined
from services.cases.docket.store.matters import get_matter, matters_of_unit
from services.cases.docket.usecases.docket import rulebook_of
from shared.contracts.membership import Ending
from shared.db.transaction import Transaction


async def with_stay(tx: Transaction, case: Matter, appeal: Statement) -> Statement:
    """Return the payload of a new appeal, with the answer whether it puts a cancellation on hold."""
    if case.standing.measure != "cancellation":
        return appeal

    is_in_time = appeal_stays(
        case,
        arrived_on=appeal.received_on or tx.today,
        today=tx.today,
        rulebook=await rulebook_of(tx, case),
        zone=tx.zone,
    )
    is_granted = is_in_time and not await _has_rejoined(tx, case)
    return replace(appeal, stay="granted" if is_granted else "too_late")


async def earliest_readmission(tx: Transaction, case: Matter) -> date | None:
    """Return the first day from which a ruling can readmit the unit, or None if a readmission would open no new period.

    It would not if the membership never ended, if the unit has rejoined, or if another cancellation takes the place of
    this one. The register then accepts any day.
    """
    ended_on = membership_ended_on(case, await rulebook_of(tx, case), tx.today, tx.zone)
    if ended_on is None or await _has_rejoined(tx, case) or await _is_expelled_twice(tx, case):
        return None
    return ended_on


async def _has_rejoined(tx: Transaction, case: Matter) -> bool:
    effect = effect_in_force(case)
    if effect is None or effect.effective_on is None:
        return False
    return await has_rejoined(tx, case.accused, effect.effective_on)


async def _is_expelled_twice(tx: Transaction, case: Matter) -> bool:
    """Check whether another case has a due cancellation that is moot only because the unit had been expelled before."""
    for other_id in await matters_of_unit(tx, case.accused):
        if other_id == case.id or not other_id.startswith(VIOLATION_CASE.prefix):
            continue

        other = await get_matter(tx, other_id, None)
        effect = effect_in_force(other)
        if other.standing.measure != "cancellation" or other.accused != case.accused:
            continue
        if effect is None or effect.ended_by != Ending.CANCELLED or is_stayed(other):
            continue

        rulebook = await rulebook_of(tx, other)
        if awaits_delivery(other, rulebook, tx.zone):
            continue

        due_on = cancellation_date(other, rulebook, tx.zone)
        if due_on is None or due_on <= tx.today:
            return True
    return False

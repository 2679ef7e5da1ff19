"""Use cases that apply a membership termination, or its reversal, to the unit's matters (Art. 23, 28)."""

from datetime import date

from services.cases.disputes.usecases import follow_party_change
from services.cases.docket.domain.acts import Effect, Extension
from services.cases.docket.domain.expulsion import (
    effect_in_force,
    ended_before_delivery,
    was_stayed,
)
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter, Participant
from services.cases.docket.domain.place import Handover, Place, TerminationReversal
from services.cases.docket.domain.place_history import places_in
from services.cases.docket.domain.procedures import DISPUTE, VIOLATION_CASE
from services.cases.docket.domain.succession import (
    NEW_RESPONDENT,
    deadline_to_restart,
    previous_respondents,
)
from services.cases.docket.domain.suspension import resumption_date
from services.cases.docket.store.cancellations import has_rejoined
from services.cases.docket.store.matters import (
    add_unit,
    lock_matter,
    matters_left_by,
    matters_of_unit,
)
from services.cases.docket.store.roster import cases_passed_to_successor
from services.cases.docket.usecases.docket import (
    EntryContent,
    add_system_entry,
    join,
    leave,
    record_action,
    rejoin,
    rulebook_of,
)
from services.cases.docket.usecases.places import save_places
from services.cases.docket.usecases.postings import post_unopened_papers
from services.cases.violations.usecases.publication import publish_late_measure
from shared.contracts.base import RegisterChange
from shared.contracts.cases import (
    RegisterChangeRefused,
)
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


async def record_cancellation_effect(tx: Transaction, case_id: str, effect: Effect) -> None:
    """Record the effect of a membership cancellation in the violation case's docket.

    Either the cancellation ended the membership, or the membership had already ended (``moot``).
    """
    if not case_id.startswith(VIOLATION_CASE.prefix):
        return
    matter = await lock_matter(tx, case_id)
    rulebook = await rulebook_of(tx, matter)
    matter = await post_unopened_papers(tx, matter, rulebook)  # the timer may be late

    if ended_on := effect.effective_on:
        if was_stayed(matter, ended_on, tx.zone):
            return
        if ended_before_delivery(matter, ended_on, rulebook, tx.zone):
            return
    if effect.outcome == "moot" and effect == effect_in_force(matter):  # announced once more
        return
    await _add_effect(tx, matter, effect)


async def record_counted_cancellation(tx: Transaction, case_id: str, ended_on: date) -> None:
    """Record that a cancellation has ended the membership after all.

    If the unit has rejoined since, this holds even after a stay, which the register then cannot carry out.
    """
    if not case_id.startswith(VIOLATION_CASE.prefix):
        return
    matter = await lock_matter(tx, case_id)

    effect = Effect("ended", effective_on=ended_on)
    if effect == effect_in_force(matter):
        return
    if was_stayed(matter, ended_on, tx.zone) and not await has_rejoined(
        tx, matter.accused, ended_on
    ):
        return
    await _add_effect(tx, matter, effect)


async def _add_effect(tx: Transaction, matter: Matter, effect: Effect) -> None:
    matter = await add_system_entry(tx, matter, Action.EFFECT, EntryContent(payload=effect))
    await publish_late_measure(tx, matter)


async def replace_by_successor(
    tx: Transaction, unit: str, successor: str, period_id: str | None = None
) -> None:
    """Replace a merged unit with its successor in all of its matters (Art. 28).

    ``period_id`` is the membership period that the merger ended. A report stays as it is if the successor is or was on
    its other side.
    """
    handover = Handover(successor, tx.now, period_id=period_id)

    for matter_id in await matters_of_unit(tx, unit):
        matter = await lock_matter(tx, matter_id)
        for capacity in matter.capacities_of([unit]):  # none if the unit has just withdrawn
            successor_capacities = {
                participant.capacity
                for participant in matter.participants
                if participant.holder == successor
            }
            if capacity is Capacity.RESPONDENT:
                await _transfer_to_successor(tx, matter, successor, period_id)
            elif successor_capacities <= {capacity}:  # the successor has had no other capacity
                # A place is one side of the matter, with the history of the units that have held it.
                places = [
                    place.handed_over(handover) if place.holder == unit else place
                    for place in places_in(matter, capacity)
                ]
                if not successor_capacities:
                    matter = await join(tx, matter, successor, capacity)
                await _move_places(tx, matter, capacity, places)
                await add_unit(tx, matter.file_id, successor)


async def hand_back_matters(tx: Transaction, reversal: TerminationReversal) -> None:
    """Return to a reinstated unit the places that its merger moved. Settlements and endings stand."""
    for matter_id, capacity in (await matters_left_by(tx, reversal.unit)).items():
        matter = await lock_matter(tx, matter_id)
        before = places_in(matter, capacity)
        after = [place.handed_back(reversal) for place in before]
        if after != before:
            await _move_places(tx, matter, capacity, after)


async def _move_places(
    tx: Transaction, matter: Matter, capacity: Capacity, places: list[Place]
) -> None:
    matter = await save_places(tx, matter, capacity, places)
    if matter.procedure is DISPUTE and not DISPUTE.is_final(matter.status):
        await follow_party_change(tx, matter)


async def restore_respondent(tx: Transaction, reversal: TerminationReversal) -> None:
    """Make a reinstated unit the respondent again in the violation cases that passed to its successor after a
    merger.
    """
    for case_id in await cases_passed_to_successor(tx, reversal):
        matter = await lock_matter(tx, case_id)
        for respondent in previous_respondents(matter):
            if respondent.holder == reversal.unit:
                await _replace_respondent(tx, matter, respondent)


async def _transfer_to_successor(
    tx: Transaction, matter: Matter, successor: str, period_id: str | None
) -> None:
    since = matter.created_at if successor == matter.accused else tx.now
    respondent = Participant(successor, Capacity.RESPONDENT, since)
    await _replace_respondent(tx, matter, respondent, merged_period_id=period_id)
    await add_unit(tx, matter.file_id, successor)


async def _replace_respondent(
    tx: Transaction, matter: Matter, respondent: Participant, *, merged_period_id: str | None = None
) -> None:
    """Replace the respondent of a violation case. The new one is notified and gets the current time limit in full.

    ``merged_period_id`` is the membership period that a merger ended, stored so that the merger can be reversed.
    """
    (former,) = matter.holders_of(Capacity.RESPONDENT)
    matter = await leave(tx, matter, former, merged_period_id=merged_period_id)
    matter = await rejoin(tx, matter, respondent)

    if rule := deadline_to_restart(matter):
        rulebook = await rulebook_of(tx, matter)
        last_day = rulebook.last_day(rule, resumption_date(matter, tx.today))
        renewed = Extension(rule, max(last_day, matter.deadlines[rule].due_on))
        # Unlike an officer, the service can also restart an expired deadline, or one in a published case.
        await record_action(
            tx, matter, Action.EXTENSION, actor=None, content=EntryContent(NEW_RESPONDENT, renewed)
        )

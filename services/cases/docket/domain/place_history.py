"""Derives the places in a matter from its participants and its docket.

A place is stored when a merger or reversal affects its matter. Later withdrawals, and the mergers that releases up to
0.4.0 applied, follow from the times at which the participants came and left.
"""

from datetime import datetime

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter, Participant
from services.cases.docket.domain.place import Handover, Place
from services.cases.docket.domain.procedures import DISPUTE


def places_in(matter: Matter, capacity: Capacity) -> list[Place]:
    """Return the places of the units that have or had ``capacity``, each with all its handovers.

    A place is one side of a matter. It passes to the successor when its holder merges.
    """
    units = {
        participant.holder: participant
        for participant in matter.participants
        if participant.is_unit and participant.capacity is capacity
    }
    places = []
    successors = set[str | None]()

    for unit in sorted(units.values(), key=lambda unit: (unit.since, unit.holder)):
        # A unit that joined only as a successor has no place of its own.
        if unit.place is None and unit.holder in successors:
            continue

        place = unit.place or Place(unit.holder)
        # If the last known holder has left too, infer the handovers that are not stored.
        while place.holder and (left_at := units[place.holder].until):
            place = place.handed_over(*_handovers_by(matter, units[place.holder], left_at))

        places.append(place)
        successors.update(handover.successor for handover in place.handovers)

    return places


def _handovers_by(matter: Matter, leaver: Participant, at: datetime) -> list[Handover]:
    """Infer who, if anyone, succeeded a unit that left the matter at the time ``at``, where this is not stored.

    That is so for withdrawals, and for the mergers that releases up to 0.4.0 applied. The successor is known only if
    the unit alone left at that time, and another one joined.
    """
    if withdrawn_at := _withdrawal_time(matter, leaver):
        return [Handover(None, withdrawn_at, is_withdrawal=True)]

    peers = [
        participant
        for participant in matter.participants
        if participant.capacity is leaver.capacity
    ]
    leavers = [peer for peer in peers if peer.since < at and peer.until == at]
    newcomers = [peer for peer in peers if peer.since == at]
    if leavers != [leaver] or not newcomers:
        return [Handover(None, at)]

    # Several newcomers are a chain of mergers in one transaction. The unit that stayed comes last.
    newcomers.sort(key=lambda newcomer: newcomer.until != at)
    return [Handover(newcomer.holder, at) for newcomer in newcomers]


def _withdrawal_time(matter: Matter, leaver: Participant) -> datetime | None:
    """Return when a party withdrew from a dispute, or None if it left by a merger."""
    if matter.procedure is not DISPUTE:
        return None

    for entry in matter.entries:
        is_own_withdrawal = entry.action is Action.WITHDRAWAL and entry.member_id == leaver.holder
        if is_own_withdrawal and entry.entered_at == leaver.until:
            # A request that waited for the lock can have an earlier time than the offer before it.
            return max(earlier.entered_at for earlier in matter.entries[: entry.number])
    return None

"""Updates a matter's participants when places pass to a successor or return (Art. 28)."""

from collections.abc import Sequence
from dataclasses import replace

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.place import Place
from services.cases.docket.store.matters import save_participant
from shared.db.transaction import Transaction


async def save_places(
    tx: Transaction, matter: Matter, capacity: Capacity, places: Sequence[Place]
) -> Matter:
    """Save the current holders of ``places`` as the only active units in the role ``capacity``, and return the matter.

    A place is one side of a matter, which is handed over to the successor when its holder merges. Other units in that
    role are marked as having left, and can still read the earlier docket entries.
    """
    holders = {place.holder for place in places}
    by_first_holder = {place.first_holder: place for place in places}
    successors = {handover.successor for place in places for handover in place.handovers}
    participants = []

    for before in matter.participants:
        after = before
        if before.is_unit and before.capacity is capacity:
            place = by_first_holder.get(before.holder)
            # Store an unchanged place too if its holder inherited another, to show that it also has its own.
            if place and (place.handovers or before.holder in successors):
                after = replace(after, place=place)

            if before.holder in holders:
                after = replace(after, until=None, history=before.history_after_return(tx.now))
            elif before.until is None:
                after = replace(after, until=tx.now)

        if after != before:
            await save_participant(tx, matter.id, after)
        participants.append(after)

    return replace(matter, participants=participants)

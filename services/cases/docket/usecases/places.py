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
    """Make the holders of ``places`` the only units with ``capacity``. Other units keep the earlier entries.

    A place is one side of a matter, which passes to the successor when its holder merges.

    A place is stored if it was handed over, or if its first holder could be mistaken for a mere successor.
    """
    holders = {place.holder for place in places}
    by_first_holder = {place.first_holder: place for place in places}
    successors = {handover.successor for place in places for handover in place.handovers}
    participants = []

    for before in matter.participants:
        after = before
        if before.is_unit and before.capacity is capacity:
            place = by_first_holder.get(before.holder)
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

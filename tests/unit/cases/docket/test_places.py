"""A member's place in a matter follows mergers and their reversals (Art. 28)."""

from dataclasses import replace
from datetime import timedelta

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.matter import Participant
from services.cases.docket.domain.place import Handover, Place, TerminationReversal
from services.cases.docket.domain.place_history import places_in
from services.cases.docket.domain.procedures import DISPUTE
from tests.unit.cases.examples import NOW, a_matter

DAY = timedelta(days=1)
TWICE_MERGED = Place("mem_a").handed_over(
    Handover("mem_b", NOW + DAY, period_id="per_a"),
    Handover("mem_c", NOW + 2 * DAY, period_id="per_b"),
)


def reverse(place, unit, period_id):
    return place.handed_back(
        TerminationReversal(unit, period_id, period_start=NOW, at=NOW + 4 * DAY)
    )


def test_a_reversal_undoes_its_own_merger_and_those_after_it():
    assert reverse(TWICE_MERGED, "mem_a", "per_a").holder == "mem_a"
    assert reverse(TWICE_MERGED, "mem_b", "per_b").holder == "mem_b"
    assert reverse(TWICE_MERGED, "mem_a", "per_other").holder == "mem_c"


def test_a_reversal_does_not_change_who_held_the_place_before():
    assert reverse(TWICE_MERGED, "mem_a", "per_a").holder_at(NOW + 3 * DAY) == "mem_c"


def test_a_reversal_does_not_undo_the_members_own_withdrawal():
    vacant = Place("mem_a").handed_over(Handover(None, NOW + DAY, is_withdrawal=True))
    assert reverse(vacant, "mem_a", "per_a").holder is None


def test_a_merger_without_a_stored_place_is_derived_from_the_participants():
    participants = [
        Participant("mem_a", Capacity.PARTY, NOW, until=NOW + DAY),
        Participant("mem_b", Capacity.PARTY, NOW),
        Participant("mem_c", Capacity.PARTY, NOW + DAY),
    ]
    dispute = replace(a_matter(DISPUTE, {}), participants=participants)

    holders = {place.first_holder: place.holder for place in places_in(dispute, Capacity.PARTY)}
    assert holders == {"mem_a": "mem_c", "mem_b": "mem_b"}

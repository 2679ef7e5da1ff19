"""Units vote, leave and return in random order. In the result, each unit counts once, with its last vote (Art. 27)."""

from collections import Counter
from random import Random

import pytest

from deploy.demo.caller import path_of
from shared.kernel.actor import Scope, Subject
from tests.support.amendments.office import AmendmentsOffice
from tests.support.suite import ISSUER
from tests.unit.amendments.ballots import verify_record

pytestmark = pytest.mark.slow

UNITS = 9
EXPECTED = {"member": 200, "left": 404, "back": 403}
"""The status of a vote. A unit that has left cannot vote in this ballot, even after it has joined again."""
TWO_THIRDS = 6


@pytest.mark.parametrize("steps", [100, pytest.param(5_000, marks=pytest.mark.soak)])
async def test_each_unit_on_the_roll_counts_once_with_its_last_vote(
    office: AmendmentsOffice, steps: int
) -> None:
    rng = Random(steps)
    units = await office.members(UNITS)
    ballot = await office.open()
    states = dict.fromkeys(units, "member")
    last_choices: dict[str, str] = {}
    receipts = []

    for _ in range(steps):
        unit, action = rng.choice(units), rng.choice(["vote"] * 6 + ["leave", "return"])
        if action == "vote":
            choice = rng.choice(["for", "against", "abstain"])
            answer = await office.vote(ballot, unit, choice)
            assert answer.status_code == EXPECTED[states[unit]], answer.text
            if answer.is_success:
                last_choices[unit] = choice
                receipts.append(answer.json())
        elif action == "leave" and states[unit] != "left":
            await office.end_membership(unit)
            states[unit] = "left"
        elif action == "return" and states[unit] == "left":
            office.register.accede(unit)
            office.register.appoint(unit, Subject(ISSUER, f"rep of {unit}"), Scope.VOTE)
            await office.sync_roster()
            states[unit] = "back"

    decided = await office.count(ballot)

    votes, tally = Counter(last_choices.values()), decided["tally"]
    assert tally["units"] == UNITS
    assert tally["consenting"] == votes["for"]
    assert tally["against"] == votes["against"]
    assert tally["abstaining"] == votes["abstain"]
    assert decided["status"] == ("adopted" if votes["for"] >= TWO_THIRDS else "rejected")
    record = await office.public.get(f"{path_of(ballot)}/record")
    assert verify_record(record, receipts=receipts, seal=decided["seal"]).errors == []

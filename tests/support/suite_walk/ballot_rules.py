"""Invariants of ballots: who can vote, and the result."""

import json
from collections import Counter

from deploy import verify
from tests.support.suite_walk.world import World


async def roll_of(world: World, proposal_id: str) -> dict[str, str]:
    """Return the period with which each member is on the roll."""
    query = "SELECT member_id, period_id FROM electors WHERE proposal_id = $1"
    return dict(await world.rows("amendments", query, proposal_id))


async def entitled_voters(world: World, proposal_id: str) -> set[str]:
    """Return the companies whose period on an open ballot's roll still runs, or was annulled and replaced."""
    if not any(p.id == proposal_id and p.status == "open" for p in world.proposals):
        return set()

    voters = set()
    for member_id, period_id in (await roll_of(world, proposal_id)).items():
        real = [p for p in world.periods_of(member_id) if p.id >= period_id and not p.is_annulled]
        if real and real[0].ending_id is None and real[0].has_mandate:
            voters.add(world.name_of(member_id))
    return voters


async def check_voters(world: World) -> None:
    for proposal in world.proposals:
        if not world.has_changed(("voters", proposal.id), (proposal.status, world.periods)):
            continue
        for company in sorted(await entitled_voters(world, proposal.id)):
            if world.has_changed((proposal.id, company), world.periods_of(world.ids[company])):
                shown = await world.find(company, f"/v1/proposals/{proposal.id}")
                if "vote" not in shown.get("allowed_actions", ()):
                    world.report("an entitled company cannot vote", company, proposal.id)


async def check_results(world: World) -> None:
    """The result agrees with the recount of the public record, and with the votes that the walk has cast."""
    for proposal in world.proposals:
        if not proposal.seal or not world.has_changed(("result", proposal.id), proposal.seal):
            continue
        shown = await world.send("secretary1", "GET", f"/v1/proposals/{proposal.id}")
        record = await world.send("secretary1", "GET", f"/v1/proposals/{proposal.id}/record")
        is_valid, lines = verify.run(json.dumps(record).encode(), seal=shown["seal"])
        if not is_valid:
            world.report("the recount fails", proposal.id, *lines)

        roll = await roll_of(world, proposal.id)
        votes = world.model.votes[proposal.id]
        if third_parties := votes.keys() - roll.keys():
            world.report("a company voted without being on the roll", proposal.id, *third_parties)

        choices = Counter(votes.values())
        is_adopted = bool(roll) and 3 * choices["for"] >= 2 * len(roll)
        expected = {
            "units": len(roll),
            "consenting": choices["for"],
            "against": choices["against"],
            "abstaining": choices["abstain"],
            "reached": is_adopted,
        }
        if expected.items() - shown["tally"].items() or is_adopted == (
            proposal.status == "rejected"
        ):
            world.report("the result differs from the votes", proposal.id, expected, shown["tally"])


CHECKS = (check_voters, check_results)

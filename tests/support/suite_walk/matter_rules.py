"""Invariants of matters: who takes part, and who reads what."""

from collections.abc import Collection, Iterable

from tests.support.cases.visibility import KINDS, Reader
from tests.support.suite_walk.matter_steps import reporters_in
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.world import World, company_name


def with_successors(members: Iterable[str], mergers: Collection[tuple[str, str]]) -> set[str]:
    found = set(members)
    while new := {successor for merged, successor in mergers if merged in found} - found:
        found |= new
    return found


async def check_participants(world: World) -> None:
    """A matter belongs to the companies that it began with, or to their successors under mergers in force."""
    mergers = {(p.member_id, p.successor_id) for p in world.periods if p.successor_id}
    for matter_id, first in world.model.first_participants.items():
        rows = [row for row in world.participants[matter_id] if row.holder.startswith("mem_")]
        if matter_id in world.model.reported:
            rows = [row for row in rows if row.capacity == "reporter"]
        present = {row.holder for row in rows if row.until is None}
        if third_parties := {row.holder for row in rows} - with_successors(
            first, world.past_mergers
        ):
            world.report("a third party takes part in a matter", matter_id, *third_parties)
        if third_parties := present - with_successors(first, mergers):
            world.report(
                "a company keeps a matter after a reversed merger", matter_id, *third_parties
            )

        docket = world.dockets[matter_id]
        leavers = {e.member_id for e in docket if e.action == "withdrawal" and e.in_dispute}
        for member_id in first:
            heirs = with_successors([member_id], mergers)
            if not heirs & (present | leavers) and world.cases.matters[matter_id].status != "ended":
                world.report("a company has lost its matter", matter_id, member_id)


async def check_successors(world: World) -> None:
    """A company that has merged has handed each of its unfinished cases to its successor."""
    for case_id, case in world.cases.matters.items():
        if case.status not in ("investigation", "hearing", "decided", "reconsideration"):
            continue

        respondent = world.respondent_in(case_id)
        latest = world.periods_of(respondent)[-1]
        if latest.successor_id and case.created_at < latest.ending_recorded_at:
            world.report("a successor does not get a case", case_id, respondent)


async def check_settlements(world: World) -> None:
    """A settlement binds everyone to whom the offer was made, so none of them has withdrawn in between."""
    for entry in world.cases.entries:
        if entry.action in ("settlement", "partial-settlement"):
            between = world.dockets[entry.matter_id][entry.details["offer"] : entry.number]
            if any(other.action == "withdrawal" for other in between):
                world.report("a settlement lacks an addressee of its offer", entry.matter_id)


async def check_readers(world: World) -> None:
    """Each company reads exactly its entries. A docket is read again when its participants or the reader change."""
    for company in world.companies:
        member_id = world.ids[company]
        if world.has_changed(("lists", company), None):
            await _check_lists(world, company)

        periods = world.periods_of(member_id)
        for matter in world.cases.matters.values():
            own = [row for row in world.participants[matter.id] if row.holder == member_id]
            if not own and world.model.reported.get(matter.id) != member_id:
                continue
            if world.has_changed((matter.id, company), (own, periods)):
                await _check_docket(world, company, matter)


def _expected_entries(world: World, company: str) -> set[tuple[str, int]]:
    reader = Reader(world.caller(company), "", unit=world.ids[company])
    return world.cases.expected_entries(reader) if world.has_access(company) else set()


async def _check_lists(world: World, company: str) -> None:
    kinds = ("dsp", "rpt", "cas", "asm")
    listed = set()
    for kind in kinds:
        listed |= {matter["id"] for matter in await world.find_all(company, f"/v1/{KINDS[kind]}")}

    expected = {id for id, _ in _expected_entries(world, company) if id[:3] in kinds}
    if expected - listed:
        world.report("a participant cannot list its matter", company, *expected - listed)
    if listed - expected:
        world.report("a company lists a matter that it cannot read", company, *listed - expected)


async def _check_docket(world: World, company: str, matter: Row) -> None:
    entries = await world.find_all(company, f"/v1/{KINDS[matter.id[:3]]}/{matter.id}/docket")
    shown = {entry["number"] for entry in entries}
    expected = {number for id, number in _expected_entries(world, company) if id == matter.id}
    if expected - shown:
        world.report("a participant cannot read its entries", company, matter.id, expected - shown)
    if shown - expected:
        world.report("a company reads hidden entries", company, matter.id, shown - expected)
    if shown and world.model.reported.get(matter.id) == world.ids[company]:
        world.report("a reported company reads the report", company, matter.id)
    if not shown or matter.id[:3] != "cas":
        return

    if not any(e.action == "service" for e in world.dockets[matter.id][: min(shown)]):
        world.report("a respondent reads its case before service", company, matter.id)

    # A reporter that has taken over the respondent appears in the case in that capacity.
    respondents = {row.holder for row in world.participants[matter.id]}
    secrets = ["SECRET"]
    for reporter in reporters_in(world, matter):
        if world.ids[reporter] not in respondents:
            secrets += [world.ids[reporter], company_name(reporter)]
    if any(secret in str(entries) for secret in secrets):
        world.report("an entry shows a respondent who reported it", company, matter.id)


CHECKS = (check_participants, check_successors, check_settlements, check_readers)

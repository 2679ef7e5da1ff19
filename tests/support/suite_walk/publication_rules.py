"""The promise that every published result and bulletin movement is true today, or has a note or an erratum."""

import re
from collections.abc import Iterator
from typing import Any

from shared.kernel.actor import Role
from tests.support.pages.documents import printed_papers
from tests.support.suite_walk.paper_rules import read_page
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.world import NAME_PATTERN, OBSERVER, World

READER = "registrar1"


async def check_results(world: World) -> None:
    """Check the latest edition of each result. An earlier one says that it has been replaced."""
    latest = {edition.number: edition for edition in world.cases.results}
    for number, edition in latest.items():
        state = (edition.edition, world.cases.matters[edition.case_id].head, world.register_version)
        if world.has_changed(("result", number), state):
            await _check_result(world, edition)


async def _check_result(world: World, edition: Row) -> None:
    result = await world.find(OBSERVER, f"/v1/case-results/{edition.number}")
    said = {development["kind"] for development in result["developments"]}
    needed = list(_notes_needed(world, edition))

    for doubt, kinds in needed:
        world.reached[f"a result {doubt}"] += 1
        if not said & kinds:
            world.report(f"a result {doubt}, and does not say so", edition.case_id, *said)
    if said and not (needed or edition.measure is None):
        world.report("a true result has a note", edition.case_id, *said)

    if said and world.has_changed(("notes of result", edition.number), said):
        page = await read_page(world, f"/zh/case-results/{edition.number}", Role.CASE_OFFICER)
        (paper,) = printed_papers(page)
        if not (paper.remark and paper.notes):
            world.report("the notice of a result lacks its note", edition.case_id, *said)


def _notes_needed(world: World, edition: Row) -> Iterator[tuple[str, set[str]]]:
    """Yield each reason why an edition is not the whole truth, with the kinds of development that would say so."""
    is_overruled = any(
        entry.action == "reconsideration"
        and entry.details["outcome"] != "confirmed"
        and entry.entered_at > edition.published_at
        for entry in world.dockets[edition.case_id]
    )
    if is_overruled and edition.member_id:
        yield "has been overruled", {"set_aside", "changed"}

    if world.cases.matters[edition.case_id].status == "reconsideration":
        yield "is under review", {"under_appeal", "reopened"}

    has_expelled = any(period.case_id == edition.case_id for period in world.periods)
    if edition.measure == "cancellation" and not (has_expelled or is_overruled):
        yield "has ended no membership", {"takes_effect", "on_hold", "moot"}


async def check_bulletins(world: World) -> None:
    (count,) = await world.rows("membership", "SELECT count(*) FROM bulletins")
    state = (count, world.register_version, len(world.model.rejected_names))
    if not world.has_changed("bulletins", state):
        return

    editions = world.model.bulletins
    for number in range(len(editions) + 1, count.count + 1):
        editions.append(await world.find(READER, f"/v1/bulletins/{number}"))

    for edition in editions:
        errata = [
            other["correction"]["zh"]
            for other in editions
            if other["erratum_of"] == edition["number"]
        ]
        for movement in edition["movements"]:
            _check_movement(world, edition["number"], movement, errata)


def _check_movement(world: World, number: int, movement: dict[str, Any], errata: list[str]) -> None:
    company = world.name_of(movement["member_id"])
    about_company = [text for text in errata if company in dict(re.findall(NAME_PATTERN, text))]

    if not _has_happened(world, movement):
        world.reached[f"a bulletin lists a false movement: {movement['kind']}"] += 1
        if not about_company:
            world.report(f"a false movement has no erratum: {movement['kind']}", number, company)

    listed_names = {movement["legal_name_zh"], movement["former_name_zh"]}
    for name in listed_names & world.model.rejected_names:
        world.reached["a bulletin lists a rejected name"] += 1
        if not any(name in text for text in errata) and _has_happened(world, movement):
            world.report("a rejected name has no erratum", number, name)


def _has_happened(world: World, movement: dict[str, Any]) -> bool:
    periods = [row for row in world.periods_of(movement["member_id"]) if not row.is_annulled]
    if movement["kind"] == "joined":
        return any(str(period.opened_on) == movement["on"] for period in periods)
    if movement["kind"] == "ceased":
        return any(str(period.ended_on) == movement["on"] for period in periods)
    return bool(periods)


CHECKS = (check_results, check_bulletins)

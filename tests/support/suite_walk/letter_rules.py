"""The invariant of letters that were entered in error: no company reads them, and decisions say so."""

from tests.support.suite_walk.inspection_steps import assessments_in, has_answer
from tests.support.suite_walk.paper_rules import read_paper
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.world import OBSERVER, World


async def check_marked_letters(world: World) -> None:
    for case_id, number in world.cases.letters_in_error:
        if (case_id, number) not in world.model.letters:
            world.report("a member's own entry is marked", case_id, number)
            continue

        if case_id[:3] == "asm":
            await _check_assessment(world, world.cases.matters[case_id], number)
            continue

        file_id = world.cases.matters[case_id].file_id
        rulings = [
            entry
            for entry in world.dockets[file_id]
            if entry.action in ("decision", "reconsideration")
        ]
        readers = [
            row.holder for row in world.participants[file_id] if row.capacity == "respondent"
        ]
        if world.has_changed(("marked", case_id, number), (file_id, len(rulings), readers)):
            letter = world.dockets[case_id][number - 1]
            paths = [
                f"/v1/violation-cases/{case_id}/docket",
                f"/v1/violation-cases/{file_id}/merged-statements",
            ]
            for member_id in readers:
                await _check_routes(world, letter, paths, world.name_of(member_id))
            for ruling in rulings:
                await _check_copies(world, letter, ruling, readers)


async def _check_assessment(world: World, assessment: Row, number: int) -> None:
    """The company cannot read the letter, and counts as silent unless it has given another answer."""
    if not world.has_changed(("marked", assessment.id, number), assessment.head):
        return

    docket = world.dockets[assessment.id]
    member_id = assessment.units[0]
    paths = [f"/v1/assessments/{assessment.id}/docket", "/v1/assessments"]
    await _check_routes(world, docket[number - 1], paths, world.name_of(member_id))

    # A company that merged and joined again has two, because its first one passed to the successor.
    own = [a for a in assessments_in(world, assessment.source_id) if a.units[0] == member_id]
    is_silent = not any(has_answer(world, one) for one in own)
    listed = await world.find_all(OBSERVER, f"/v1/inspections/{assessment.source_id}/unanswered")
    is_listed = member_id in {member["member_id"] for member in listed}
    if is_silent != is_listed and not any(p.is_annulled for p in world.periods_of(member_id)):
        world.report("a marked letter counts as an answer, or an answer does not", assessment.id)


async def _check_routes(world: World, letter: Row, paths: list[str], company: str) -> None:
    for path in paths:
        shown = str(await world.find_all(company, path))
        if letter.text in shown or "SECRET" in shown:
            world.report("a company reads a marked letter or the reason", company, path)

    scan = world.model.letters[letter.matter_id, letter.number]
    if (await world.caller(company).request("GET", f"/v1/documents/{scan}")).is_success:
        world.report("a company downloads a marked letter", company, letter.matter_id)


async def _check_copies(world: World, letter: Row, ruling: Row, readers: list[str]) -> None:
    if ruling.matter_id == letter.matter_id and ruling.number < letter.number:
        return

    path = f"/zh/violation-cases/{ruling.matter_id}/letters/{ruling.number}"
    for reader in (None, *readers):
        printed = await read_paper(world, path, reader)
        if printed and (letter.text in printed or "误登记" not in printed):
            world.report("a decision ignores a mark", path, reader)


CHECKS = (check_marked_letters,)

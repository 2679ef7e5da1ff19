"""The invariant of letters that were entered in error: no company reads them, and decisions say so."""

from tests.support.suite_walk.paper_rules import read_paper
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.world import World


async def check_marked_letters(world: World) -> None:
    for case_id, number in world.cases.letters_in_error:
        if (case_id, number) not in world.model.letters:
            world.report("a member's own entry is marked", case_id, number)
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
            for member_id in readers:
                await _check_routes(world, letter, file_id, world.name_of(member_id))
            for ruling in rulings:
                await _check_copies(world, letter, ruling, readers)


async def _check_routes(world: World, letter: Row, file_id: str, company: str) -> None:
    for path in (f"{letter.matter_id}/docket", f"{file_id}/merged-statements"):
        shown = str(await world.find_all(company, f"/v1/violation-cases/{path}"))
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

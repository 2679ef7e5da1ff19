"""The invariant of decisions, settlements and sanction notices: once issued, they keep their parties and names."""

import re
from collections.abc import Iterator

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.kernel.actor import Role
from tests.support.pages.documents import printed_text
from tests.support.suite import token
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import NAME_PATTERN, World, company_name


async def read_new_papers(world: World, _step: Step) -> None:
    """Note the names on the papers that the last step has issued."""
    for path, party, reader in _papers(world):
        if path in world.model.names_on_papers:
            continue
        names = await _names_on(world, path, reader)
        world.model.names_on_papers[path] = names
        world.has_changed(path, None)
        if world.name_of(party) not in dict(names):
            world.report(f"a new paper lacks its party: {path.split('/')[2]}", path, party)


async def check_papers(world: World) -> None:
    """Pages are costly, so they are read again only when everything is checked."""
    rejected = world.model.rejected_names
    for path, _, reader in _papers(world):
        if not world.has_changed(path, None):
            continue
        issued = world.model.names_on_papers[path]
        names = await _names_on(world, path, reader)

        about = (path, "had", *map(" ".join, issued), "and has", *map(" ".join, names))
        if [company for company, _ in names] != [company for company, _ in issued]:
            world.report("a paper has other parties", *about)
        elif any(company_name(*name) in rejected for name in names):
            world.report("a paper has a rejected name", *about)
        elif any(name not in names and company_name(*name) not in rejected for name in issued):
            world.report("a paper has another name", *about)


def _papers(world: World) -> Iterator[tuple[str, str, str | None]]:
    """Yield each paper's address, one of its parties, and the member that reads it, or None for an officer."""
    for entry in world.cases.entries:
        if entry.action in ("decision", "reconsideration"):
            (accused,) = world.model.first_participants[entry.matter_id]
            yield f"/zh/violation-cases/{entry.matter_id}/letters/{entry.number}", accused, None
        elif entry.action in ("settlement", "partial-settlement") and not world.stack.held:
            signer = world.dockets[entry.matter_id][entry.number - 2].member_id
            if world.has_access(world.name_of(signer)):
                offer = entry.details["offer"]
                yield f"/zh/disputes/{entry.matter_id}/settlements/{offer}", signer, signer

    for result in world.cases.results:
        if result.member_id:
            yield (
                f"/zh/case-results/{result.number}?edition={result.edition}",
                result.member_id,
                None,
            )


async def _names_on(world: World, path: str, reader: str | None) -> list[tuple[str, str]]:
    """Return the company and the number of each name on a paper, in the order of their first appearance."""
    return list(dict.fromkeys(re.findall(NAME_PATTERN, await read_paper(world, path, reader))))


async def read_paper(world: World, path: str, reader: str | None) -> str:
    """Return the text of a member's copy, or of an officer's. It is empty if the reader has no access."""
    if reader:
        cookie = f"{ACCESS_TOKEN_COOKIE}={token(f'dev:{reader}')}; {ACTING_FOR_COOKIE}={reader}"
    else:
        cookie = f"{ACCESS_TOKEN_COOKIE}={token('reader of papers', Role.CASE_OFFICER)}"
    response = await world.stack.http.get(path, headers={"Cookie": cookie})
    world.stack.http.cookies.clear()
    world.note_server_error(response)
    return printed_text(response.text)


FOLLOWERS = (read_new_papers,)
CHECKS = (check_papers,)

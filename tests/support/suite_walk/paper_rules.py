"""The promise that every paragraph of an issued paper is still there, apart from marked corrections."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.kernel.actor import Role
from tests.support.pages.documents import PrintedPaper, printed_papers, printed_text
from tests.support.suite import token
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import NAME_PATTERN, World, company_name

LETTERS = ("service", "findings", "decision", "reconsideration")
COVER_LETTER = "现随函寄送"
NAME_CORRECTED = "未获协会认可"
LETTER_REMOVED = "误登记"
ABOUT_STATEMENTS = re.compile("来函|陈述|申辩|复核请求|申请复核")
"""Matches the paragraphs that a letter in error can remove."""


@dataclass(frozen=True)
class PaperAddress:
    """``reader`` is a member's id or a role. ``party`` is a member that the paper must name."""

    path: str
    reader: str | Role = Role.CASE_OFFICER
    party: str | None = None


async def read_new_papers(world: World, _step: Step) -> None:
    """Keep the papers that the last step has issued."""
    for address in await _addresses(world):
        if address.path in world.model.papers:
            continue
        paper = await _read(world, address)
        world.model.papers[address.path] = paper
        world.has_changed(address.path, None)
        world.reached[f"paper: {_kind(address)}"] += 1

        if address.party and world.name_of(address.party) not in dict(_names_on(paper)):
            world.report(f"a new paper lacks its party: {_kind(address)}", address)


async def check_papers(world: World) -> None:
    """Pages are costly, so they are read again only when everything is checked."""
    if world.has_changed("texts", None):
        world.stack.forget_cached_texts()

    for address in await _addresses(world):
        if world.has_changed(address.path, None):
            paper = await _read(world, address)
            _check_paragraphs(world, address, world.model.papers[address.path], paper)
            _check_notes(world, address, paper)


def _check_paragraphs(
    world: World, address: PaperAddress, issued: PrintedPaper, paper: PrintedPaper
) -> None:
    marks = "".join(paper.corrections)
    rejected = world.model.rejected_names

    def is_kept(paragraph: str, body: list[str]) -> bool:
        if NAME_CORRECTED in marks and any(name in "".join(issued.body) for name in rejected):
            return _without_names(paragraph) in map(_without_names, body)
        return paragraph in body

    lost = [paragraph for paragraph in issued.body if not is_kept(paragraph, paper.body)]
    added = [paragraph for paragraph in paper.body if not is_kept(paragraph, issued.body)]
    if LETTER_REMOVED in marks:
        lost = [paragraph for paragraph in lost if not ABOUT_STATEMENTS.search(paragraph)]
        added = [paragraph for paragraph in added if not ABOUT_STATEMENTS.search(paragraph)]

    if lost or added:
        rule = f"a paper has changed without a mark: {_kind(address)}"
        world.report(rule, address.path, "lost", *lost, "gained", *added)

    # A bulletin keeps a rejected name, and gets an erratum.
    has_rejected_name = any(company_name(*name) in rejected for name in _names_on(paper))
    if has_rejected_name and _kind(address) != "bulletins":
        world.report("a paper has a rejected name", address.path)


def _check_notes(world: World, address: PaperAddress, paper: PrintedPaper) -> None:
    for note in paper.notes:
        if not note.startswith("【"):
            world.report("a note has no date", address.path, note)

    if "休息日" in "".join(paper.notes):
        world.reached[f"a holiday moves the deadline of {_kind(address)}"] += 1
    if paper.corrections:
        world.reached["a paper has a correction"] += 1


async def _addresses(world: World) -> list[PaperAddress]:
    bulletins = await world.rows("membership", "SELECT number FROM bulletins ORDER BY number")
    return [
        *_papers_of_matters(world),
        *(PaperAddress(f"/zh/bulletins/{bulletin.number}") for bulletin in bulletins),
        *(PaperAddress(f"/zh/circulars/{id}", Role.SECRETARY) for id in world.model.addressees),
        *(
            PaperAddress(f"/zh/proposals/{id}/papers/announcement")
            for id in world.model.promulgated
        ),
    ]


def _papers_of_matters(world: World) -> Iterator[PaperAddress]:
    for entry in world.cases.entries:
        if entry.action in LETTERS:
            (accused,) = world.model.first_participants[entry.matter_id]
            path = f"/zh/violation-cases/{entry.matter_id}/letters/{entry.number}"
            yield PaperAddress(path, party=accused)
        elif entry.action in ("settlement", "partial-settlement") and not world.stack.held:
            signer = world.dockets[entry.matter_id][entry.number - 2].member_id
            if world.has_access(world.name_of(signer)):
                path = f"/zh/disputes/{entry.matter_id}/settlements/{entry.details['offer']}"
                yield PaperAddress(path, reader=signer, party=signer)

    for result in world.cases.results:
        path = f"/zh/case-results/{result.number}?edition={result.edition}"
        yield PaperAddress(path, party=result.member_id)


def _kind(address: PaperAddress) -> str:
    return address.path.split("/")[2]


def _names_on(paper: PrintedPaper) -> list[tuple[str, str]]:
    """Return the company and the number of each name in a paper's body."""
    return re.findall(NAME_PATTERN, "".join(paper.body))


def _without_names(paragraph: str) -> str:
    """Replace each name with the letter of its company."""
    return re.sub(NAME_PATTERN, r"\1", paragraph)


async def _read(world: World, address: PaperAddress) -> PrintedPaper:
    """Return a page's paper. A reply slip counts as part of its circular, but a cover letter has its own date."""
    papers = printed_papers(await read_page(world, address.path, address.reader))
    first, *slips = (paper for paper in papers if COVER_LETTER not in "".join(paper.body))
    first.body.extend(line for slip in slips for line in slip.body)
    return first


async def read_paper(world: World, path: str, reader: str | None) -> str:
    """Return the text of a member's copy, or of an officer's. It is empty if the reader has no access."""
    return printed_text(await read_page(world, path, reader or Role.CASE_OFFICER))


async def read_page(world: World, path: str, reader: str | Role) -> str:
    if isinstance(reader, Role):
        cookie = f"{ACCESS_TOKEN_COOKIE}={token('reader of papers', reader)}"
    else:
        cookie = f"{ACCESS_TOKEN_COOKIE}={token(f'dev:{reader}')}; {ACTING_FOR_COOKIE}={reader}"

    response = await world.stack.http.get(path, headers={"Cookie": cookie})
    world.stack.http.cookies.clear()
    world.note_server_error(response)
    return response.text


FOLLOWERS = (read_new_papers,)
CHECKS = (check_papers,)

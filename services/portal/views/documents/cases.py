"""The letters of a violation case, and the Word file of a published result."""

import asyncio
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.cases.error_marks import with_marked_letters, with_marked_statements
from services.portal.client.cases.postings import Posting
from services.portal.client.cases.results import Result
from services.portal.client.cases.violation_cases import Case, CaseEntry, MergedStatement
from services.portal.client.endpoints import all_pages
from services.portal.documents.case_letters import TITLES, CaseLetter
from services.portal.documents.model import Document
from services.portal.documents.sanction_notice import SanctionNotice
from services.portal.views.documents.addresses import LetterAddress, read_address
from services.portal.views.documents.responses import (
    is_staff,
    members_at,
    not_found,
    office_at,
    send_documents,
    send_word,
)
from services.portal.web.citations import AppliedCitation
from services.portal.web.i18n import _, localized, pgettext
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.params import OptionalInt
from shared.kernel.ids import short_id

router = APIRouter()


@router.get("/violation-cases/{id}/letters/{number}")
@router.get("/violation-cases/{id}/letters/{number}.docx")
async def case_letter(page: CurrentPage, id: str, number: int) -> Response:
    """Show the letter for docket entry ``number``, with the names and findings as they were when it was issued."""
    api = page.api.violation_cases
    case, docket = await asyncio.gather(api.get(id), all_pages(partial(api.docket, id)))
    # Flag the letters that were later found to be recorded in error.
    docket = with_marked_letters(docket)

    postings = {paper.number: paper for paper in (await page.api.postings.of_case(id)).papers}
    posting = postings.get(number)
    entry = next((entry for entry in docket if entry.number == number), None)
    if entry is None or not (posting or entry.action in TITLES):
        raise not_found()

    address = await read_address(page, posting)
    letter = await _read_letter(page, case, docket, entry, postings)
    letter = replace(letter, address=address.lines)

    enclosed = _letters_in_force(letter.docket) if letter.kind == "succession" else []
    copies = [await _read_letter(page, case, docket, earlier, postings) for earlier in enclosed]
    return await _send_letter(page, id, letter, copies, address)


def _letters_in_force(docket: Sequence[CaseEntry]) -> list[CaseEntry]:
    """Return the allegations that were served last, and the latest letter of each later stage, oldest first."""
    latest: dict[str, CaseEntry] = {}
    for entry in docket:
        if entry.action == "service":
            latest.clear()
        if entry.action in TITLES or entry.details.reopens:
            latest[entry.action] = entry
    return sorted(latest.values(), key=lambda entry: entry.number)


async def _read_letter(
    page: Page,
    case: Case,
    docket: Sequence[CaseEntry],
    entry: CaseEntry,
    postings: Mapping[int, Posting],
) -> CaseLetter:
    """Read the data for the letter of a docket entry, without an address."""
    history = [earlier for earlier in docket if earlier.number <= entry.number]
    issued_at = entry.entered_at
    respondents = [
        participant.member_id
        for participant in case.participants
        if participant.member_id
        and participant.capacity == "respondent"
        and participant.first_joined_at <= issued_at
    ]
    standing, office, members = await asyncio.gather(
        page.api.violation_cases.standing(case.id, entry.number),
        office_at(page, issued_at),
        members_at(page, respondents, issued_at),
    )
    if not (respondents and members.keys() >= set(respondents)):
        raise not_found()

    served = next(earlier for earlier in reversed(history) if earlier.action == "service")
    charges = await page.site.texts.charges(served.details.allegations, standing)
    version = max(charge.allegation.convention_version for charge in charges)
    # The first respondent is the accused member. Any later one took its place through a merger.
    successors = [
        participant.member_id
        for participant in case.participants
        if participant.member_id in respondents[1:] and participant.took_part_at(issued_at)
    ]

    return CaseLetter(
        office,
        await page.optional(page.site.texts.convention(version)),
        short_id(case.id).removeprefix("#"),
        respondent=members[respondents[0]],
        successor=next((members[member_id] for member_id in successors if member_id), None),
        names={member.id: localized(member.name) for member in members.values()},
        docket=history,
        later=docket[len(history) :],
        charges=charges,
        standing=standing,
        basis=await _basis_of_sanctions(page, version) if standing.measure else None,
        postings=postings,
        address=(),
        merged_statements=await _quoted_statements(page, case.id, entry),
    )


async def _send_letter(
    page: Page, id: str, letter: CaseLetter, copies: Sequence[CaseLetter], address: LetterAddress
) -> Response:
    """Send the page or Word file of a letter and the ``copies`` that it encloses. Warn if deadlines may have moved."""
    attached = [replace(copy.document(), label=pgettext("label", "Attachment")) for copy in copies]
    has_moved = any(entry.action in ("extension", "extension-request") for entry in letter.later)
    warning = _(
        "Deadlines may have moved since this letter. The case’s page shows the current ones."
    )

    # Only those who handle the case see its opening. An external decision-maker does, but has no role.
    handles_case = any(entry.action == "opening" for entry in letter.docket)
    return await send_documents(
        page,
        [letter.document(), *attached],
        Back(f"violation-cases/{id}", _("Case %(reference)s", reference=short_id(id))),
        offers_word=handles_case,
        warnings=[warning] if has_moved else [],
        template="documents/case_letter.html",
        posting=letter.postings.get(letter.entry.number),
        address=address,
        return_address=letter.office.association.office_address,
    )


async def _quoted_statements(page: Page, id: str, entry: CaseEntry) -> list[MergedStatement]:
    """Read the statements of merged cases if the entry quotes any. Decisions up to release 0.4.0 quote none."""
    if not entry.details.merged_cases:
        return []
    statements = await all_pages(partial(page.api.violation_cases.merged_statements, id))
    return with_marked_statements(statements)


async def _basis_of_sanctions(page: Page, version: int) -> AppliedCitation | None:
    """Find the article that provides for sanctions. The rulebook names it as the basis of the hearing period."""
    texts = page.site.texts
    rulebook = await page.optional(texts.rulebook())
    if not rulebook:
        return None

    for rule in rulebook.entries:
        if rule.key == "violation.hearing_term":
            article = await texts.applied(f"art_{rule.article}", version)
            if localized(article.citation.text):
                return article
    return None


@router.get("/case-results/{number}.docx")
async def result_as_word(page: CurrentPage, number: int, edition: OptionalInt = None) -> Response:
    editions = await read_editions(page, number)
    notice = await sanction_notice(page, editions, choose_edition(editions, edition))
    return await send_word(page, [notice], is_allowed=is_staff(page))


async def read_editions(page: Page, number: int) -> list[Result]:
    """Return the editions of a result, newest first."""
    editions = await all_pages(partial(page.api.results.editions, number))
    if not editions:
        raise not_found()
    return editions


def choose_edition(editions: Sequence[Result], edition: int | None) -> Result:
    """Return the edition with this number, or by default the current one."""
    for result in editions:
        if edition in (None, result.edition):
            return result
    raise not_found()


async def sanction_notice(page: Page, editions: Sequence[Result], result: Result) -> Document:
    """Build the official notice for one edition of a result, with the names as they were at its publication."""
    texts = page.site.texts
    published_at = result.published_at
    version = max((applied.convention_version for applied in result.applied), default=None)
    office, convention, members = await asyncio.gather(
        office_at(page, published_at),
        page.optional(texts.convention(version)),
        page.optional(members_at(page, filter(None, [result.member_id]), published_at)),
    )

    examined = {finding.provision for finding in result.findings}
    cleared = examined - {applied.provision for applied in result.applied}
    return SanctionNotice(
        office,
        convention,
        result,
        previous=next((other for other in editions if other.edition < result.edition), None),
        is_current=result is editions[0],
        company="".join(localized(member.name) for member in (members or {}).values()),
        applied=[
            await texts.applied(applied.provision, applied.convention_version)
            for applied in result.applied
        ],
        cleared=[await texts.cite(provision, version) for provision in sorted(cleared)],
    ).document()

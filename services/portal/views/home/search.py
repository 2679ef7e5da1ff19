"""One search over pages, Help, members, circulars, messages, requests, applications, bulletins, documents with a number,
the convention and its interpretations.
"""

import asyncio
from collections.abc import Awaitable, Callable, Collection, Sequence

from fastapi import APIRouter, Response

from services.portal.client.amendments.interpretations import Interpretation
from services.portal.client.lookups import Convention
from services.portal.client.membership.bulletins import BulletinSummary
from services.portal.client.models import Items
from services.portal.views.cases.results import standing_labels
from services.portal.views.office.officers import ROLE_NAMES
from services.portal.web.citations import Citation, citations_of
from services.portal.web.i18n import _
from services.portal.web.manual import passages
from services.portal.web.menu import MENU, STAFF
from services.portal.web.page import CurrentPage
from shared.kernel.text import normal_form

router = APIRouter()

MAX_HITS = 8
MAX_BULLETINS = 200
"""This many of the newest bulletins are searched."""


@router.get("/search")
async def search[T](page: CurrentPage, q: str = "") -> Response:
    """Show the first hits of each list that the visitor may read."""
    q = q.strip()[:200]
    api = page.api

    async def hits(roles: set[str], read: Callable[[], Awaitable[Items[T]]]) -> list[T]:
        return await page.optional.items(read()) if q and page.has_role(*roles) else []

    everybody = {"public", "signed-in"}
    members_and_secretaries = {"member", "secretary"}
    (
        (members, former_members, applications),
        (circulars, petitions, messages),
        text,
    ) = await asyncio.gather(
        asyncio.gather(
            hits(everybody, lambda: api.dashboard.members(MAX_HITS, q=q)),
            hits(everybody, lambda: api.dashboard.members(MAX_HITS, q=q, status="ceased")),
            hits({"registrar"}, lambda: api.dashboard.applications(MAX_HITS, q=q)),
        ),
        asyncio.gather(
            hits(members_and_secretaries, lambda: api.dashboard.circulars(MAX_HITS, q=q)),
            hits(members_and_secretaries, lambda: api.petitions.listing(q=q, limit=MAX_HITS)),
            hits({"member", *STAFF}, lambda: api.inbox.listing(q=q, limit=MAX_HITS)),
        ),
        page.optional(page.site.texts.convention()),
    )

    async def hits_by_number(roles: set[str], read: Callable[[], Awaitable[Items[T]]]) -> list[T]:
        may_be_document_number = any(map(str.isdigit, q))
        return await hits(roles, read) if may_be_document_number else []

    bulletins, cases, results, proposals = await asyncio.gather(
        hits_by_number(everybody, lambda: api.bulletins.listing(limit=MAX_BULLETINS)),
        hits_by_number(
            {"member", "case_officer"}, lambda: api.violation_cases.with_document(q, MAX_HITS)
        ),
        hits_by_number(
            {"member", "case_officer", "authority"},
            lambda: api.results.listing(q=q, limit=MAX_HITS),
        ),
        hits_by_number(everybody, lambda: api.proposals.with_document(q, MAX_HITS)),
    )

    words = _folded(q).split()
    interpretations = await page.site.texts.interpretations() if words else ()
    links = {link.path: link for section in page.menu for link in section.links}
    return await page.render(
        "home/search.html",
        q=q,
        pages=[link for link in links.values() if words and _matches(words, str(link.label))],
        # Pages that the visitor cannot open, each with the staff roles that can.
        others_pages=_pages_of_others(words, links) if words and page.visitor.roles else [],
        help_sections=help_with(words, page.language)[:MAX_HITS] if words else [],
        members=(members + former_members)[:MAX_HITS],
        applications=applications,
        circulars=circulars,
        petitions=petitions,
        messages=messages,
        bulletins=bulletins_with(words, bulletins)[:MAX_HITS],
        cases=cases,
        published=results,
        standings=standing_labels(page, results),
        proposals=proposals,
        provisions=provisions_with(words, text)[:MAX_HITS] if text and words else [],
        interpretations=interpretations_with(words, interpretations)[:MAX_HITS],
    )


def _pages_of_others(words: list[str], own_paths: Collection[str]) -> list[tuple[str, str]]:
    """Find the pages that the visitor cannot open, each with the staff who can."""
    links = (link for section in MENU for link in section.links if link.path not in own_paths)
    pages = ((str(link.label), sorted(link.roles & ROLE_NAMES.keys())) for link in links)
    return [
        (label, _(", ").join(str(ROLE_NAMES[role]) for role in roles))
        for label, roles in pages
        if roles and _matches(words, label)
    ]


def help_with(words: list[str], language: str) -> list[tuple[str, str, str]]:
    """Find the sections of Help that have all the words. Those with the words in their title come first."""
    title_hits = []
    text_hits = []
    for path, title, text in passages(language):
        if not _matches(words, f"{title} {text}"):
            continue
        if _matches(words, title):
            title_hits.append((path, title, text))
        else:
            text_hits.append((path, title, text))
    return title_hits + text_hits


def provisions_with(words: list[str], convention: Convention) -> list[Citation]:
    """Find the provisions whose label or text has all the words. A number also finds its article."""
    number = words[0].removeprefix("第").removesuffix("条") if len(words) == 1 else ""

    citations = []
    for citation in citations_of(convention).values():
        texts = (citation.label.zh, citation.label.en, citation.text.zh, citation.text.en)
        if citation.id == f"art_{number}" or _matches(words, " ".join(filter(None, texts))):
            citations.append(citation)
    return citations


def bulletins_with(words: list[str], issued: Sequence[BulletinSummary]) -> list[BulletinSummary]:
    """Find the bulletins whose title, or the number of whose e-mail, has all the words."""
    found = []
    for bulletin in issued:
        title = _("Membership changes No. %(number)s", number=bulletin.number)
        if _matches(words, f"{title} {bulletin.reference}"):
            found.append(bulletin)
    return found


def interpretations_with(
    words: list[str], issued: Sequence[Interpretation]
) -> list[Interpretation]:
    """Find the interpretations whose text or reasons have all the words."""
    found = []
    for interpretation in issued:
        text = interpretation.text
        reasons = interpretation.reasons
        if _matches(words, " ".join(filter(None, (text.zh, text.en, reasons.zh, reasons.en)))):
            found.append(interpretation)
    return found


def _matches(words: list[str], text: str) -> bool:
    folded = _folded(text)
    return all(word in folded for word in words)


def _folded(text: str) -> str:
    return normal_form("NFKC", text).casefold()

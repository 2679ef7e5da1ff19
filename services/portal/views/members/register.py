"""The public register of members, on screen and on paper."""

import asyncio
from functools import partial

from fastapi import APIRouter, Response

from services.portal.client.endpoints import all_pages
from services.portal.client.membership.members import MemberListFilters, Members, Position
from services.portal.views.members.growth import growth_chart
from services.portal.web.member_filters import MemberSearch
from services.portal.web.page import Page, PublicPage
from services.portal.web.params import OptionalDate
from shared.http.lists.paging import MAX_PAGE_SIZE

router = APIRouter(prefix="/members")

MAX_FORMER_MATCHES = 20


@router.get("")
async def member_list(
    page: PublicPage, filters: MemberSearch, cursor: str | None = None
) -> Response:
    """Show the register. The growth chart is left out for staff, searches and the list of former members."""
    summary, members, former, positions, sectors = await asyncio.gather(
        page.api.members.summary(filters.as_of),
        page.api.members.listing(filters, cursor),
        _former_matches(page, filters, cursor),
        _positions(page),
        page.site.texts.sectors(),
    )

    chart = None
    if not (page.visitor.roles or filters.q or filters.status == "ceased"):
        chart = await growth_chart(page, summary.as_of, summary.members_count)

    return await page.render(
        "members/list.html",
        summary=summary,
        members=members,
        former=former,
        positions=positions,
        chart=chart,
        sectors=sectors,
        chosen=filters,
    )


@router.get("/paper")
async def printed_register(page: PublicPage, as_of: OptionalDate = None) -> Response:
    listing = partial(page.api.members.listing, MemberListFilters(as_of=as_of), limit=MAX_PAGE_SIZE)
    summary, members, sectors = await asyncio.gather(
        page.api.members.summary(as_of), all_pages(listing), page.site.texts.sectors()
    )
    return await page.render(
        "members/paper.html", summary=summary, members=members, sectors=sectors, as_of=as_of
    )


async def _former_matches(
    page: Page, filters: MemberListFilters, cursor: str | None
) -> Members | None:
    """Search the former members too, so that an organization that has left does not seem never to have joined."""
    if not filters.q or filters.status == "ceased" or cursor:
        return None
    former = MemberListFilters(
        status="ceased", q=filters.q, sector=filters.sector, as_of=filters.as_of
    )
    return await page.optional(page.api.members.listing(former, limit=MAX_FORMER_MATCHES))


async def _positions(page: Page) -> list[Position]:
    if not page.has_role("registrar", "secretary"):
        return []
    return await page.optional.items(page.api.members.positions())

"""The yearly statistics of violation cases."""

from fastapi import APIRouter, Response

from services.portal.views.matters import cite_all
from services.portal.web.page import PublicPage

router = APIRouter()


@router.get("/statistics")
async def statistics_page(page: PublicPage) -> Response:
    """Show the full statistics if the visitor can read them, and otherwise the public ones."""
    full = None
    if page.has_role("case_officer", "authority") or page.may("circulars"):
        full = await page.optional(page.api.oversight.full_statistics())
    statistics = full or await page.api.oversight.public_statistics()

    return await page.render(
        "oversight/statistics.html",
        statistics=statistics,
        is_full=full is not None,
        citations=await cite_all(page, (row.provision for row in statistics.provisions)),
    )

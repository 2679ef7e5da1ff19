"""The page on which a sign-out ends if the provider's session could not be ended."""

from fastapi import APIRouter, Response

from services.portal.return_addresses import SIGNED_OUT_PAGE
from services.portal.web.page import PublicPage

router = APIRouter()


@router.get(f"/{SIGNED_OUT_PAGE}")
async def signed_out(page: PublicPage) -> Response:
    if page.visitor.token:
        return page.redirect("")
    return await page.render("signed_out.html")

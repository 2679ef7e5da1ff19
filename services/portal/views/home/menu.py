"""The full menu. On a phone, this is the tab "More"."""

from fastapi import APIRouter, Response

from services.portal.web.page import PublicPage

router = APIRouter()


@router.get("/menu")
async def menu(page: PublicPage) -> Response:
    return await page.render("menu.html")

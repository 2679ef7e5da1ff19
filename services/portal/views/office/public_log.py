"""The page that explains the public log, and shows its keys and its latest checkpoint."""

from fastapi import APIRouter, Response

from services.portal.web.page import PublicPage

router = APIRouter()


@router.get("/log")
async def log_page(page: PublicPage) -> Response:
    log = await page.optional(page.api.public_log.get())
    return await page.render("public_log/log.html", log=log)

"""The page on which a sign-in ends if the visitor wanted a file."""

from fastapi import APIRouter, Response

from services.portal.return_addresses import DOWNLOAD_PAGE, is_download, safe_return_path
from services.portal.web.page import REMEMBERED_DEVICE, PublicPage

router = APIRouter()


@router.get(f"/{DOWNLOAD_PAGE}", dependencies=REMEMBERED_DEVICE)
async def offer_download(page: PublicPage, to: str = "") -> Response:
    download = safe_return_path(to)
    if not is_download(download):
        return page.redirect("")
    return await page.render("download.html", download=download)

"""The chapters of Help. They are public, so that people who cannot sign in can read them."""

from http import HTTPStatus

from fastapi import APIRouter, HTTPException, Response

from services.portal.web import manual
from services.portal.web.page import PublicPage

router = APIRouter()


@router.get("/help")
async def first_chapter(page: PublicPage) -> Response:
    return await _render(page, "/help")


@router.get("/help/{name}")
async def chapter(page: PublicPage, name: str) -> Response:
    return await _render(page, f"/help/{name}")


async def _render(page: PublicPage, path: str) -> Response:
    chapters = manual.chapters(page.language)
    if path not in chapters:
        raise HTTPException(HTTPStatus.NOT_FOUND)
    return await page.render(
        "help/chapter.html", chapters=chapters, current=path, for_members=manual.FOR_MEMBERS
    )

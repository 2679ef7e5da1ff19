"""``/v1/inbox/unsubscriptions/{token}``: what a person sees who opens the link in an e-mail. Mail programs send POST to it."""

from pathlib import Path
from typing import Annotated, Any

from fastapi import APIRouter, Depends
from fastapi import Path as InPath
from fastapi.responses import HTMLResponse
from jinja2 import Environment, FileSystemLoader

from services.notifications.api.desk import CurrentDesk
from services.notifications.usecases.unsubscription import Ended, end, ended_by
from shared.http.access import PUBLIC_ACCESS
from shared.http.route import WorkRoute

TEMPLATES = Path(__file__).parents[1] / "templates"
HEADERS = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "default-src 'none'; style-src 'self'; form-action 'self'; base-uri 'none'",
}

router = APIRouter(
    prefix="/v1/inbox/unsubscriptions",
    tags=["Inbox"],
    dependencies=[Depends(PUBLIC_ACCESS)],
    route_class=WorkRoute,
)
_templates = Environment(loader=FileSystemLoader(TEMPLATES), autoescape=True, trim_blocks=True)

UNKNOWN: dict[int | str, dict[str, Any]] = {
    404: {
        "description": "A page which says that the link does not work.",
        "content": {"text/html": {"schema": {"type": "string"}}},
    }
}

Token = Annotated[str, InPath(max_length=200)]


@router.get(
    "/{token}",
    summary="The page to unsubscribe",
    response_class=HTMLResponse,
    responses=UNKNOWN,
)
async def read_unsubscription(token: Token, desk: CurrentDesk) -> HTMLResponse:
    """It says which e-mail ends, and has a button. Only the button has an effect, because programs open links, too."""
    return _page_about(token, ended_by(desk.keyring, token), is_done=False)


@router.post(
    "/{token}/confirmation",
    summary="Unsubscribe on the page",
    response_class=HTMLResponse,
    responses=UNKNOWN,
)
async def confirm_unsubscription(token: Token, desk: CurrentDesk) -> HTMLResponse:
    """The button of the page. The response is a page, also if the e-mail has ended before."""
    ended = ended_by(desk.keyring, token)
    if ended is not None:
        await end(desk.work, ended)
    return _page_about(token, ended, is_done=True)


def _page_about(token: str, ended: Ended | None, *, is_done: bool) -> HTMLResponse:
    template = _templates.get_template("unsubscription.html")
    page = template.render(token=token, ended=ended and ended.what, is_done=is_done)
    return HTMLResponse(page, 200 if ended else 404, HEADERS)

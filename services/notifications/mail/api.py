"""``/v1/mailbox``, the state of the association's mailbox, and the unsubscribe link in e-mails (RFC 8058)."""

from datetime import datetime
from pathlib import Path
from typing import Annotated, Any

from fastapi import APIRouter, Depends
from fastapi import Path as InPath
from fastapi.responses import HTMLResponse
from jinja2 import Environment, FileSystemLoader
from pydantic import Field

from services.notifications.context import CurrentContext
from services.notifications.mail.store.mailbox import count_waiting, find_fault, note_fault
from services.notifications.mail.usecases.unsubscription import Ended, end, ended_by
from shared.http.access import PUBLIC_ACCESS, role
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Choice
from shared.http.views import View, sent, shown
from shared.kernel.actor import Role
from shared.kernel.mailbox import MailboxFault

TEMPLATES = Path(__file__).parents[1] / "templates"
HEADERS = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "default-src 'none'; style-src 'self'; form-action 'self'; base-uri 'none'",
}

router = APIRouter(
    prefix="/v1/inbox/unsubscriptions",
    tags=["Inbox"],
    dependencies=[Depends(PUBLIC_ACCESS)],
    route_class=ServiceRoute,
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
async def read_unsubscription(token: Token, ctx: CurrentContext) -> HTMLResponse:
    """It says which e-mail ends, and has a button. Only the button has an effect, because programs open links, too."""
    return _page_about(token, ended_by(ctx.keyring, token), is_done=False)


@router.post(
    "/{token}/confirmation",
    summary="Unsubscribe on the page",
    response_class=HTMLResponse,
    responses=UNKNOWN,
)
async def confirm_unsubscription(token: Token, ctx: CurrentContext) -> HTMLResponse:
    """The button of the page. The response is a page, also if the e-mail has ended before."""
    ended = ended_by(ctx.keyring, token)
    if ended is not None:
        await end(ctx.tx, ended)
    return _page_about(token, ended, is_done=True)


def _page_about(token: str, ended: Ended | None, *, is_done: bool) -> HTMLResponse:
    template = _templates.get_template("unsubscription.html")
    page = template.render(token=token, ended=ended and ended.what, is_done=is_done)
    return HTMLResponse(page, 200 if ended else 404, HEADERS)


mailbox_router = APIRouter(
    prefix="/v1/mailbox", tags=["Watch the mailbox"], route_class=ServiceRoute
)


class MailboxOut(View):
    """Only officers get more than `is_refusing`, and only while it is true."""

    model_config = shown(
        {
            "is_refusing": True,
            "fault": "limit",
            "since": "2026-10-08T02:15:00Z",
            "emails_waiting": 12,
            "refuses_content": False,
        }
    )

    is_refusing: bool
    fault: MailboxFault | None = None
    since: datetime | None = None
    emails_waiting: Annotated[int | None, Field(description="They leave by themselves.")] = None
    refuses_content: Annotated[
        bool | None,
        Field(
            description="With the fault `sender`: the server accepts the recipients, and then refuses every e-mail."
        ),
    ] = None


class ReportMailbox(Body):
    """What the mailbox did with an e-mail. Without `fault`, it took it."""

    model_config = sent({"fault": "limit"})

    fault: Choice[MailboxFault] | None = None


@mailbox_router.get("", dependencies=[Depends(PUBLIC_ACCESS)], summary="Whether e-mail can be sent")
async def read_mailbox(ctx: CurrentContext) -> MailboxOut:
    """A refused recipient does not count. It ends by itself when the mailbox works again."""
    known = await find_fault(ctx.db)
    if known is None or not ctx.actor.roles:
        return MailboxOut(is_refusing=known is not None)
    waiting = await count_waiting(ctx.db)
    return MailboxOut(
        is_refusing=True,
        fault=known.fault,
        since=known.since,
        emails_waiting=waiting,
        refuses_content=known.refuses_content,
    )


@mailbox_router.post(
    "/reports",
    status_code=204,
    dependencies=[Depends(role(Role.OPERATOR))],
    summary="Report on the mailbox",
)
async def report_mailbox(body: ReportMailbox, ctx: CurrentContext) -> None:
    """Sign-in by e-mail calls this, because it sends its codes itself, and can be another process.

    A fault raises the alarm, but stops no e-mail.
    """
    await note_fault(ctx.tx, body.fault)

"""``/v1/mailbox``: whether the association's own mailbox takes e-mail."""

from datetime import datetime
from typing import Annotated

from fastapi import APIRouter, Depends
from pydantic import Field

from services.notifications.api.desk import CurrentDesk
from services.notifications.store.mailbox import count_waiting, find_fault, note_fault
from shared.http.access import PUBLIC_ACCESS, role
from shared.http.route import WorkRoute
from shared.http.strict import Body, Choice
from shared.http.views import View, sent, shown
from shared.kernel.actor import Role
from shared.kernel.mailbox import MailboxFault

router = APIRouter(prefix="/v1/mailbox", tags=["Watch the mailbox"], route_class=WorkRoute)


class MailboxOut(View):
    """Only officers get more than `is_refusing`, and only while it is true."""

    model_config = shown(
        {
            "is_refusing": True,
            "fault": "limit",
            "since": "2026-10-08T02:15:00Z",
            "emails_waiting": 12,
        }
    )

    is_refusing: bool
    fault: MailboxFault | None = None
    since: datetime | None = None
    emails_waiting: Annotated[int | None, Field(description="They leave by themselves.")] = None


class ReportMailbox(Body):
    """What the mailbox did with an e-mail. Without `fault`, it took it."""

    model_config = sent({"fault": "limit"})

    fault: Choice[MailboxFault] | None = None


@router.get("", dependencies=[Depends(PUBLIC_ACCESS)], summary="Whether e-mail can be sent")
async def read_mailbox(desk: CurrentDesk) -> MailboxOut:
    """A refused recipient does not count. It ends by itself when the mailbox works again."""
    known = await find_fault(desk.reading)
    if known is None or not desk.actor.roles:
        return MailboxOut(is_refusing=known is not None)
    waiting = await count_waiting(desk.reading)
    return MailboxOut(
        is_refusing=True, fault=known.fault, since=known.since, emails_waiting=waiting
    )


@router.post(
    "/reports",
    status_code=204,
    dependencies=[Depends(role(Role.OPERATOR))],
    summary="Report on the mailbox",
)
async def report_mailbox(body: ReportMailbox, desk: CurrentDesk) -> None:
    """Sign-in by e-mail calls this, because it sends its codes itself, and can be another process."""
    await note_fault(desk.work, body.fault)

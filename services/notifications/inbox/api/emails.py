"""Routes with which a secretary has an e-mail sent: a test of a draft, or a notice that a member has lost."""

from fastapi import APIRouter, Depends

from services.notifications.circulars.api import WRITERS, WRITING, CircularId
from services.notifications.circulars.errors import RosterNotReady
from services.notifications.circulars.store import addressees
from services.notifications.circulars.usecases.circulars import mailed_draft
from services.notifications.context import CurrentContext
from services.notifications.inbox.api.dependencies import MemberId, NoticeId
from services.notifications.mail.errors import NoEmailRecipient, NoMailServer, NoOwnEmailAddress
from services.notifications.mail.usecases.requested_emails import email_draft, resend_notice
from services.notifications.notices.wording import OPEN_TYPES
from shared.http.declarations import declares
from shared.http.route import ServiceRoute
from shared.kernel.lifecycle import NotAllowedNow

router = APIRouter(prefix="/v1", dependencies=[Depends(WRITERS)], route_class=ServiceRoute)


@router.post(
    "/circulars/{circular_id}/test-email",
    status_code=204,
    summary="E-mail a draft circular to yourself",
    tags=[WRITING],
)
@declares(NoMailServer, NoOwnEmailAddress, NotAllowedNow)
async def send_test_email(circular_id: CircularId, ctx: CurrentContext) -> None:
    """Queues the e-mail that members would get for a draft or scheduled circular, marked as a test. It goes only to
    your own address, even outside office hours.
    """
    draft = await mailed_draft(ctx.tx, circular_id)
    if not ctx.settings.sends_mail:
        raise NoMailServer
    await email_draft(ctx.tx, circular_id, draft, ctx.actor, ctx.issuer)


@router.post(
    "/notices/{notice_id}/addressees/{member_id}/email",
    status_code=204,
    summary="E-mail a notice to one of its addressees again",
    tags=["See who has received and acknowledged notices"],
)
@declares(NoEmailRecipient, NoMailServer, RosterNotReady)
async def resend_email(notice_id: NoticeId, member_id: MemberId, ctx: CurrentContext) -> None:
    """Queues the notice for the member's present contact address, and for those of its representatives who get such
    notices. The e-mails have a new `Message-ID`, and leave even outside office hours.
    """
    await addressees.get_issued_notice(ctx.tx, notice_id, OPEN_TYPES)
    if not ctx.settings.sends_mail:
        raise NoMailServer
    await resend_notice(ctx.tx, notice_id, member_id, ctx.issuer)

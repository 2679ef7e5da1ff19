"""``/v1/inbox`` and ``/v1/notices``: reading, acknowledging and replying to notices, and proof of delivery."""

from collections.abc import Sequence
from itertools import islice
from typing import Annotated, Any

from fastapi import APIRouter, Depends, Path, Query, Request, Response
from sqlalchemy import Row

from services.notifications.association.domain import MOST_BYTES
from services.notifications.circulars.api import DocumentId
from services.notifications.circulars.domain.blocking import check_not_blocked
from services.notifications.circulars.errors import (
    ContentBlocked,
    NoReplyAsked,
    ReplyFixed,
    ReplyIncorrect,
    ReplyToCorrected,
    RosterNotReady,
    TooManyReplyFiles,
)
from services.notifications.circulars.schemas.replies import (
    RepliesOut,
    ReplyFileOut,
    SendReply,
    UnitReplyOut,
    questions_out,
)
from services.notifications.circulars.store import addressees, reach
from services.notifications.circulars.store.addressees import Acknowledgements
from services.notifications.circulars.store.reach import ReceivedNotice
from services.notifications.circulars.tables import REPLY_FILES
from services.notifications.circulars.usecases import replies
from services.notifications.context import CurrentContext
from services.notifications.inbox import store, usecases
from services.notifications.inbox.schemas import (
    AddresseeOut,
    AddresseesOut,
    HeadingOut,
    InboxCountsOut,
    IssuedNoticeOut,
    Mute,
    MutedOut,
    NoticeOut,
)
from services.notifications.inbox.store import HEADINGS
from services.notifications.mail.schemas import OfficerEmailOut, WriteTo
from services.notifications.mail.store import officer_emails
from services.notifications.mail.usecases import unsubscription
from services.notifications.mail.usecases.officer_emails import WITH_INBOX, write_to
from services.notifications.notices.domain.log_entry import original_of
from services.notifications.notices.domain.notice import CIRCULAR_ISSUED, NoticeCategory
from services.notifications.notices.errors import NoAcknowledgementAsked
from services.notifications.notices.schemas import deadline_out
from services.notifications.notices.store import muting, notices
from services.notifications.notices.store.notices import reading_from
from services.notifications.notices.store.searching import sought
from services.notifications.notices.wording import OPEN_TYPES
from shared.db.rows import from_row
from shared.db.transaction import Reader
from shared.http.access import PUBLIC_ACCESS, Access, role
from shared.http.bodies import LARGE_JSON, BodyRule, CurrentUpload
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.files import FILE_BODY, FILE_RESPONSE, download
from shared.http.lists_as_sheets import ReleasedColumns
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.strict import Line
from shared.kernel.actor import Role, Scope
from shared.kernel.errors import NotFound

CACHED_HEADINGS = 2_000

_kept: dict[str, HeadingOut] = {}


async def with_headings(db: Reader, rows: Sequence[Row[Any]], public_url: str) -> list[HeadingOut]:
    """The notices in rows of ``inbox_ids``."""
    known = {row.id: _kept[row.id] for row in rows if row.id in _kept}
    missing = [row.id for row in rows if row.id not in known]
    if missing:
        read = await db.rows(HEADINGS, ids=missing)
        found = {row.id: HeadingOut.issued(row, public_url) for row in read}
        if len(_kept) + len(found) > CACHED_HEADINGS:
            _kept.clear()
        _kept.update(islice(found.items(), CACHED_HEADINGS))
        known |= found
    return [known[row.id].as_read(row, reading_from(row)) for row in rows]


READERS = Access(
    roles=WITH_INBOX,
    scope=Scope.CIRCULARS,
    partly=(Scope.VOTE, Scope.CASES),
    former=True,
    earlier=True,
)
BY_ROLE = Access(roles=WITH_INBOX)
ADDRESSEES = Access(scope=Scope.CIRCULARS, former=True)
MEMBERS = Access(scope=Scope.CIRCULARS, seen_by=ADDRESSEES)

router = APIRouter(prefix="/v1/inbox", tags=["Read the inbox"], route_class=ServiceRoute)

NoticeId = Annotated[str, id_path("ntc")]


@router.get("", dependencies=[Depends(READERS)], summary="Your notices, latest first")
async def list_inbox(
    ctx: CurrentContext,
    pager: CurrentPager,
    unread: Annotated[bool, Query(description="Only unread notices.")] = False,
    unacknowledged: Annotated[
        bool, Query(description="Only notices that still need an acknowledgement.")
    ] = False,
    category: NoticeCategory | None = None,
    q: Annotated[
        Line | None, Query(description="Words in the title, or the number in any spelling.")
    ] = None,
) -> Page[HeadingOut]:
    """An officer gets the notices to its roles, a unit those from the time when it was a member. A unit that has left can read them for a limited time.

    A person gets what the mandate covers: `vote` proposals and ballots, `cases` the unit's disputes, reports, cases and inspections, `circulars` all that is
    announced to members, including proposals and ballots, petitions and endpoints, and only `all` the unit's record. A system gets all notices, because its webhooks lead to them.

    Muted categories are left out, unless you ask for one by `category`.
    """
    wanted = {
        "unread": unread,
        "unacknowledged": unacknowledged,
        "category": category,
        "wanted": category is None and not ctx.actor.roles,
        "q": q,
    }
    filters = reach.whose(ctx.actor) | {name for name, value in wanted.items() if value}
    page = await pager.page(
        ctx.db,
        store.inbox_ids(filters),
        lambda row: row,
        **reach.reader(ctx.actor),
        category=category,
        **sought(q),
    )
    items = await with_headings(ctx.db, page.items, ctx.url)
    return Page(items=items, next_cursor=page.next_cursor)


@router.get("/counts", dependencies=[Depends(READERS)], summary="What waits for you")
async def count_inbox(ctx: CurrentContext) -> InboxCountsOut:
    """The numbers of unread notices, and of those that still need an acknowledgement."""
    row = await store.count_inbox(ctx.db, ctx.actor)
    return InboxCountsOut.from_row(row, object="inbox_counts")


@router.post("/read", dependencies=[Depends(READERS)], summary="Mark all notices as read")
async def mark_all_read(ctx: CurrentContext) -> InboxCountsOut:
    """This applies to the whole unit, or to you alone if you are an officer. What must be acknowledged still must."""
    await ctx.tx.run(
        store.all_read(reach.whose(ctx.actor)),
        **{**reach.reader(ctx.actor), "subject": ctx.own_subject},
    )
    return await count_inbox(ctx)


@router.get("/muted", dependencies=[Depends(ADDRESSEES)], summary="What your unit has muted")
async def read_muted(ctx: CurrentContext) -> MutedOut:
    """The categories that it does not want in its inbox or by e-mail."""
    return MutedOut.of(await muting.muted_by(ctx.db, ctx.own_member))


@router.put("/muted", dependencies=[Depends(MEMBERS)], summary="Mute optional categories")
async def mute_categories(body: Mute, ctx: CurrentContext) -> MutedOut:
    """This replaces what was muted before. All other categories are mandatory (Art. 19).

    It applies to all representatives, and also replaces what they have ended by the links in their e-mails.
    A muted notice stays in the archive. Webhook endpoints have their own filters.
    """
    await muting.replace_muted(ctx.tx, ctx.own_member, body.by_channel())
    return await read_muted(ctx)


@router.get("/email", dependencies=[Depends(BY_ROLE)], summary="Where you get e-mail as an officer")
async def read_officer_email(ctx: CurrentContext) -> OfficerEmailOut:
    """Null if you get none."""
    return OfficerEmailOut.of(await officer_emails.address_of(ctx.db, ctx.actor))


@router.put("/email", dependencies=[Depends(BY_ROLE)], summary="Get e-mail as an officer")
async def set_officer_email(body: WriteTo, ctx: CurrentContext) -> OfficerEmailOut:
    """On the morning of a working day, you are told that your roles have unread notices. The e-mail names nothing.

    Officers who sign in here by e-mail get it at that address without this call, and it follows their roles. With another provider,
    it is for the roles that you have at this moment. A new address replaces the former one.
    """
    await write_to(ctx.tx, ctx.actor, body.email)
    return await read_officer_email(ctx)


@router.delete(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    status_code=204,
    summary="Get no e-mail as an officer",
)
async def end_officer_email(ctx: CurrentContext) -> None:
    """Notices still arrive in the inbox."""
    await officer_emails.end_address(ctx.tx, ctx.own_subject)


@router.post(
    "/unsubscriptions/{token}",
    dependencies=[Depends(PUBLIC_ACCESS), Depends(BodyRule(1024, media_types=()))],
    status_code=204,
    summary="Unsubscribe by the link in an e-mail",
)
@declares(NotFound)
async def unsubscribe(
    token: Annotated[str, Path(pattern="^[A-Za-z0-9_=-]{40,200}$")], ctx: CurrentContext
) -> None:
    """Mail programs send this request (RFC 8058). It mutes one category by e-mail, or ends the e-mail to an officer.

    Notices still arrive in the inbox.
    """
    await unsubscription.unsubscribe(ctx.tx, ctx.keyring, token)


@router.get("/{notice_id}", dependencies=[Depends(READERS)], summary="One notice")
async def read_notice(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """This does not mark the notice as read, because the caller may be a system."""
    return NoticeOut.of(await reach.get_notice(ctx.db, notice_id, ctx.actor), ctx.url)


@router.get(
    "/{notice_id}/original",
    dependencies=[Depends(READERS)],
    summary="What a notice said, for the public log",
    response_class=Response,
    responses={200: {"content": {"application/json": {"schema": {"type": "object"}}}}},
)
@declares(ContentBlocked)
async def read_original(notice_id: NoticeId, ctx: CurrentContext) -> Response:
    """The SHA-256 of this file is in the log. Its name there is the SHA-256 of `notice/` and the id of the notice."""
    check_not_blocked((await reach.get_notice(ctx.db, notice_id, ctx.actor)).blocked or ())
    notice = await notices.read_notice(ctx.db, notice_id)
    return Response(original_of(notice), media_type="application/json")


@router.post("/{notice_id}/read", dependencies=[Depends(READERS)], summary="Mark a notice as read")
async def mark_notice_read(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """This applies to the whole unit, or to you alone if you are an officer. Only the first request has an effect."""
    return await _marked(ctx, notice_id, acknowledged=False)


@router.post(
    "/{notice_id}/acknowledgement", dependencies=[Depends(MEMBERS)], summary="Acknowledge a notice"
)
@declares(NoAcknowledgementAsked)
async def acknowledge_notice(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """This applies to the whole unit and also marks the notice as read. Only the first request has an effect.

    A late acknowledgement is possible, but not after the unit has left.
    """
    return await _marked(ctx, notice_id, acknowledged=True)


SECRETARY = role(Role.SECRETARY)
UNIT_OR_SECRETARY = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.CIRCULARS, former=True)
A_FILE = BodyRule(MOST_BYTES, media_types=(), spooled=True)

replies_router = APIRouter(prefix="/v1", tags=["Reply slips"], route_class=ServiceRoute)

MemberId = Annotated[str, id_path("mem")]
FileName = Annotated[Line, Query(description="The name of the file, with its extension.")]


@replies_router.put(
    "/inbox/{notice_id}/reply",
    dependencies=[Depends(MEMBERS), Depends(LARGE_JSON)],
    summary="Fill in a reply slip",
)
@declares(NoAcknowledgementAsked, NoReplyAsked, ReplyFixed, ReplyIncorrect, ReplyToCorrected)
async def reply_to_notice(notice_id: NoticeId, body: SendReply, ctx: CurrentContext) -> NoticeOut:
    """For the whole unit. This also acknowledges the notice. Of its `questions`, only the first must be answered.

    The reply can be replaced until the last day, and a first one can be late. Only the unit and the secretary read it.
    """
    await replies.reply(ctx.tx, notice_id, await body.validated(), ctx.actor)
    return NoticeOut.of(await reach.get_notice(ctx.tx, notice_id, ctx.actor), ctx.url)


@replies_router.post(
    "/inbox/{notice_id}/reply/files",
    dependencies=[Depends(MEMBERS), Depends(A_FILE)],
    status_code=201,
    openapi_extra=FILE_BODY,
    summary="Upload a file for a reply",
)
@declares(NoReplyAsked, ReplyFixed, ReplyToCorrected, TooManyReplyFiles)
async def add_reply_file(
    notice_id: NoticeId, upload: CurrentUpload, ctx: CurrentContext, title: FileName
) -> ReplyFileOut:
    """The file is the request body, at most 20 MiB. Send its id as an answer. A reply deletes the files that it does not name."""
    row = await replies.add_file(ctx.tx, notice_id, title, upload, ctx.actor)
    return ReplyFileOut.from_row(row)


@replies_router.get(
    "/inbox/reply-files/{id}",
    dependencies=[Depends(UNIT_OR_SECRETARY)],
    summary="Download a file of a reply",
    response_class=Response,
    responses=FILE_RESPONSE,
)
async def download_reply_file(id: DocumentId, ctx: CurrentContext, request: Request) -> Response:
    """For the unit whose reply it is, and the secretary."""
    owner = {} if ctx.is_secretary else {"member_id": ctx.own_member}
    row = await REPLY_FILES.get(ctx.db, id, **owner)
    return download(request.app.state.database, REPLY_FILES.chunks, id, row.size, row.title)


@replies_router.get(
    "/notices/{notice_id}/replies",
    dependencies=[Depends(SECRETARY)],
    summary="The replies to a circular",
)
@declares(RosterNotReady)
async def list_replies(notice_id: NoticeId, ctx: CurrentContext, pager: CurrentPager) -> RepliesOut:
    """All addressees, also those that have not replied or have left. `GET /v1/notices?about_id=` finds the notice of a circular."""
    notice = await addressees.get_issued_notice(ctx.db, notice_id, [CIRCULAR_ISSUED])
    page = await pager.page(
        ctx.db, addressees.with_replies(notice.audience), UnitReplyOut.from_row, id=notice_id
    )
    return RepliesOut.from_row(
        notice,
        acknowledge_by=deadline_out(notice.acknowledge_by),
        questions=questions_out(notice),
        items=page.items,
        next_cursor=page.next_cursor,
    )


@replies_router.put(
    "/notices/{notice_id}/replies/{member_id}",
    dependencies=[Depends(SECRETARY), Depends(LARGE_JSON)],
    status_code=204,
    summary="Enter the reply of a unit",
)
@declares(NoAcknowledgementAsked, NoReplyAsked, ReplyFixed, ReplyIncorrect, ReplyToCorrected)
async def enter_reply(
    notice_id: NoticeId, member_id: MemberId, body: SendReply, ctx: CurrentContext
) -> None:
    """For a unit that replied by telephone or letter, also after the last day. It replaces an earlier reply, and the unit sees it."""
    await replies.reply(ctx.tx, notice_id, await body.validated(), ctx.actor, member_id)


@replies_router.post(
    "/notices/{notice_id}/replies/{member_id}/files",
    dependencies=[Depends(SECRETARY), Depends(A_FILE)],
    status_code=201,
    openapi_extra=FILE_BODY,
    summary="Upload a file for the reply of a unit",
)
@declares(NoReplyAsked, ReplyFixed, ReplyToCorrected, TooManyReplyFiles)
async def enter_reply_file(
    notice_id: NoticeId,
    member_id: MemberId,
    upload: CurrentUpload,
    ctx: CurrentContext,
    title: FileName,
) -> ReplyFileOut:
    """For a stamped slip that came on paper. The file is the request body, at most 20 MiB. Enter its id as an answer."""
    row = await replies.add_file(ctx.tx, notice_id, title, upload, ctx.actor, member_id)
    return ReplyFileOut.from_row(row)


notices_router = APIRouter(
    prefix="/v1/notices",
    tags=["See who has received and acknowledged notices"],
    dependencies=[Depends(role(Role.SECRETARY))],
    route_class=ServiceRoute,
)


@notices_router.get("", summary="Issued notices, latest first")
async def list_notices(
    ctx: CurrentContext,
    pager: CurrentPager,
    about_id: Annotated[
        Line | None, Query(description="The id of the circular, proposal, … concerned.")
    ] = None,
    kind: Annotated[Line | None, Query(description="The event type.")] = None,
    q: Annotated[
        Line | None, Query(description="Words in the title, or the number in any spelling.")
    ] = None,
) -> Page[IssuedNoticeOut]:
    """Notices that would reveal the parties of a case or who has voted are left out."""
    wanted = {"about_id": about_id, "kind": kind, "q": q}
    filters: dict[str, Any] = {name: value for name, value in wanted.items() if value}
    return await pager.page(
        ctx.db,
        addressees.issued_notices(frozenset(filters)),
        lambda row: IssuedNoticeOut.of(row, ctx.url),
        kinds=OPEN_TYPES,
        **filters,
        **sought(q),
    )


@notices_router.get(
    "/{notice_id}/addressees",
    summary="Proof of service of a notice",
    dependencies=[Depends(ReleasedColumns(*AddresseeOut.model_fields))],
)
@declares(RosterNotReady)
async def list_addressees(
    notice_id: NoticeId,
    ctx: CurrentContext,
    pager: CurrentPager,
    status: Annotated[
        Acknowledgements, Query(description="Only addressees with this status.")
    ] = Acknowledgements.ALL,
) -> AddresseesOut:
    """The addressees, when the notice arrived at each, and when each read and acknowledged it.

    Members that have not acknowledged a circular get
    a reminder three days before the last day, and one on the day after it.
    """
    notice = await addressees.get_issued_notice(ctx.db, notice_id, OPEN_TYPES)
    page = await pager.page(
        ctx.db,
        addressees.addressees(notice.audience, status),
        AddresseeOut.from_row,
        id=notice_id,
    )
    return AddresseesOut.page(notice, page, ctx.url)


async def _marked(ctx: CurrentContext, notice_id: str, *, acknowledged: bool) -> NoticeOut:
    row = await reach.get_notice(ctx.tx, notice_id, ctx.actor)
    notice = from_row(ReceivedNotice, row)
    marked = await usecases.mark_notice(ctx.tx, notice, ctx.actor, acknowledged=acknowledged)
    return NoticeOut.of(row, ctx.url, marked)

"""Routes under ``/v1/inbox`` and ``/v1/notices`` to read, acknowledge and reply to notices and prove delivery."""

from collections.abc import Sequence
from itertools import islice
from typing import Annotated, Any

from fastapi import APIRouter, Depends, Path, Query, Request, Response
from sqlalchemy import Row

from services.notifications.association.domain import MAX_UPLOAD_BYTES
from services.notifications.circulars.api import DocumentId
from services.notifications.circulars.domain.blocking import check_not_blocked
from services.notifications.circulars.domain.file_names import ReplyFileNames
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
from services.notifications.circulars.schemas.totals import ReplyTotalsOut
from services.notifications.circulars.store import addressees, visibility
from services.notifications.circulars.store.addressees import Acknowledgements, AddresseeSearch
from services.notifications.circulars.store.replies import count_replies
from services.notifications.circulars.store.visibility import ReceivedNotice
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
    MemberReceiptOut,
    Mute,
    MutedOut,
    NoticeOut,
    ReceiptsOut,
)
from services.notifications.inbox.store import HEADINGS
from services.notifications.mail.schemas import OfficerEmailOut, WriteTo
from services.notifications.mail.store import officer_emails
from services.notifications.mail.usecases import unsubscription
from services.notifications.mail.usecases.officer_emails import ROLES_WITH_INBOX, subscribe_officer
from services.notifications.notices.domain.log_entry import original_of
from services.notifications.notices.domain.notice import CIRCULAR_ISSUED, NoticeCategory
from services.notifications.notices.errors import NoAcknowledgementAsked
from services.notifications.notices.schemas import deadline_out
from services.notifications.notices.store import muting, notices
from services.notifications.notices.store.notices import reading_from
from services.notifications.notices.store.searching import search_parameters
from services.notifications.notices.wording import OPEN_TYPES
from shared.contracts import base
from shared.db.rows import from_row
from shared.db.transaction import Reader
from shared.http.access import PUBLIC_ACCESS, Access, role
from shared.http.app_state import service_state
from shared.http.archives import ZIP_RESPONSE, ArchiveEntry, download_archive
from shared.http.bodies import LARGE_JSON, BodyRule, CurrentUpload
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.files import FILE_BODY, FILE_RESPONSE, download
from shared.http.lists_as_sheets import ReleasedColumns
from shared.http.paging import MAX_PAGE_SIZE, CurrentPager, Page, Pager
from shared.http.route import ServiceRoute
from shared.http.strict import SingleLine
from shared.kernel.actor import Role, Scope
from shared.kernel.errors import NotFound
from shared.kernel.versions import Outdated

MAX_CACHED_HEADINGS = 2_000

_heading_cache: dict[str, HeadingOut] = {}


async def load_headings(db: Reader, rows: Sequence[Row[Any]], public_url: str) -> list[HeadingOut]:
    """Convert rows of the ``inbox_ids`` query to inbox list items (notices without their bodies).

    The part of each item that is the same for all readers is cached in memory, and loaded only if it is missing.
    """
    headings = {row.id: _heading_cache[row.id] for row in rows if row.id in _heading_cache}

    missing_ids = [row.id for row in rows if row.id not in headings]
    if missing_ids:
        heading_rows = await db.rows(HEADINGS, ids=missing_ids)
        loaded = {row.id: HeadingOut.issued(row, public_url) for row in heading_rows}
        if len(_heading_cache) + len(loaded) > MAX_CACHED_HEADINGS:
            _heading_cache.clear()
        _heading_cache.update(islice(loaded.items(), MAX_CACHED_HEADINGS))
        headings |= loaded

    return [headings[row.id].for_reader(row, reading_from(row)) for row in rows]


READERS = Access(
    roles=ROLES_WITH_INBOX,
    scope=Scope.CIRCULARS,
    partly=(Scope.VOTE, Scope.CASES),
    former=True,
    earlier=True,
)
BY_ROLE = Access(roles=ROLES_WITH_INBOX)
ADDRESSEES = Access(scope=Scope.CIRCULARS, former=True)
MEMBERS = Access(scope=Scope.CIRCULARS, seen_by=ADDRESSEES)

router = APIRouter(prefix="/v1/inbox", tags=["Read the inbox"], route_class=ServiceRoute)

NoticeId = Annotated[str, id_path("ntc")]


@router.get("", dependencies=[Depends(READERS)], summary="List the notices in your inbox")
async def list_inbox(
    ctx: CurrentContext,
    pager: CurrentPager,
    unread: Annotated[bool, Query(description="Only unread notices.")] = False,
    unacknowledged: Annotated[
        bool, Query(description="Only notices that still need an acknowledgement.")
    ] = False,
    category: NoticeCategory | None = None,
    q: Annotated[
        SingleLine | None,
        Query(
            description="Search for words in the title, or for the notice's number in any common format."
        ),
    ] = None,
    about_id: Annotated[
        SingleLine | None,
        Query(description="Only notices about the object with this id, such as a circular."),
    ] = None,
) -> Page[HeadingOut]:
    """Lists your notices, newest first. An officer sees the notices addressed to their roles. A unit sees the notices
    issued while it was a member, and can still read them for a limited time after leaving.

    A representative sees the notices that the scopes of their mandate cover:

    - `vote`: proposals and ballots.
    - `cases`: the unit's disputes, reports, violation cases and inspections.
    - `circulars`: everything announced to members, including proposals and ballots, and notices about petitions and
      endpoints.
    - `all`: all of the above, and notices about the unit's own record.

    A member's system sees all notices, because its webhooks link to them.

    Muted categories are omitted unless you request one with `category`.
    """
    query = {
        "unread": unread,
        "unacknowledged": unacknowledged,
        "category": category,
        # Leave out the categories that the member has muted.
        "wanted": category is None and not ctx.actor.roles,
        "q": q,
        "about_id": about_id,
    }
    requested_filters = {name for name, value in query.items() if value}
    filters = visibility.inbox_access_filters(ctx.actor) | requested_filters

    page = await pager.page(
        ctx.db,
        store.inbox_ids(filters),
        lambda row: row,
        **visibility.inbox_parameters(ctx.actor),
        category=category,
        about_id=about_id,
        **search_parameters(q),
    )

    items = await load_headings(ctx.db, page.items, ctx.url)
    return Page(items=items, next_cursor=page.next_cursor)


@router.get(
    "/counts", dependencies=[Depends(READERS)], summary="Count unread and unacknowledged notices"
)
async def count_inbox(ctx: CurrentContext) -> InboxCountsOut:
    """Returns how many notices in your inbox are unread, and how many still require an acknowledgement."""
    row = await store.count_inbox(ctx.db, ctx.actor)
    return InboxCountsOut.from_row(row, object="inbox_counts")


@router.post("/read", dependencies=[Depends(READERS)], summary="Mark all notices as read")
async def mark_all_read(ctx: CurrentContext) -> InboxCountsOut:
    """Marks all notices in your inbox as read: for the whole unit, or only for you if you are an officer. This does not
    acknowledge any notices.
    """
    parameters = visibility.inbox_parameters(ctx.actor) | {"subject": ctx.own_subject}
    await ctx.tx.run(
        store.mark_all_read_statement(visibility.inbox_access_filters(ctx.actor)), **parameters
    )
    return await count_inbox(ctx)


@router.get(
    "/muted", dependencies=[Depends(ADDRESSEES)], summary="Get your unit's muted notice categories"
)
async def read_muted(ctx: CurrentContext) -> MutedOut:
    """Returns the notice categories that your unit has muted, for its inbox and for e-mail."""
    return MutedOut.of(await muting.muted_by(ctx.db, ctx.own_member))


@router.put(
    "/muted", dependencies=[Depends(MEMBERS)], summary="Set your unit's muted notice categories"
)
async def mute_categories(body: Mute, ctx: CurrentContext) -> MutedOut:
    """Replaces your unit's muted categories. Only optional categories can be muted. All others are mandatory (Art. 19).

    The setting applies to all of the unit's representatives, and also resets what they have unsubscribed from through
    links in e-mails. Muted notices remain in the archive. Webhook endpoints have their own filters.
    """
    await muting.replace_muted(ctx.tx, ctx.own_member, body.by_channel())
    return await read_muted(ctx)


@router.get(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    summary="Get the address for your notification e-mails as an officer",
)
async def read_officer_email(ctx: CurrentContext) -> OfficerEmailOut:
    """Returns the address at which you, as an officer, are notified of unread notices by e-mail. The address is null if
    you receive no such e-mail.
    """
    return OfficerEmailOut.of(await officer_emails.address_of(ctx.db, ctx.actor))


@router.put(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    summary="Set the address for your notification e-mails as an officer",
)
async def set_officer_email(body: WriteTo, ctx: CurrentContext) -> OfficerEmailOut:
    """Subscribes you, as an officer, to an e-mail on working-day mornings when your roles have unread notices. The
    e-mail contains no details. A new address replaces the previous one.

    Officers who use the built-in e-mail sign-in receive it at their sign-in address without this call, and it follows
    changes to their roles. With an external identity provider, it covers the roles that you have when you make this
    call.
    """
    await subscribe_officer(ctx.tx, ctx.actor, body.email)
    return await read_officer_email(ctx)


@router.delete(
    "/email",
    dependencies=[Depends(BY_ROLE)],
    status_code=204,
    summary="Turn off your officer notification e-mails",
)
async def end_officer_email(ctx: CurrentContext) -> None:
    """Unsubscribes you, as an officer, from the e-mail about unread notices. Notices still arrive in your inbox."""
    await officer_emails.unsubscribe_officer(ctx.tx, ctx.own_subject)


@router.post(
    "/unsubscriptions/{token}",
    dependencies=[Depends(PUBLIC_ACCESS), Depends(BodyRule(1024, media_types=(), raw=True))],
    status_code=204,
    summary="Unsubscribe with the link in an e-mail",
)
@declares(NotFound)
async def unsubscribe(
    token: Annotated[str, Path(pattern="^[A-Za-z0-9_=-]{40,200}$")], ctx: CurrentContext
) -> None:
    """Handles a one-click unsubscribe request from an e-mail client (RFC 8058). Depending on the token, it mutes e-mail
    for one notice category or turns off an officer's notification e-mails.

    Notices still arrive in the inbox.
    """
    await unsubscription.unsubscribe(ctx.tx, ctx.keyring, token)


@router.get("/{notice_id}", dependencies=[Depends(READERS)], summary="Get a notice from your inbox")
async def read_notice(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """Returns a notice with its body. This does not mark the notice as read, because the caller may be an automated
    system.
    """
    return NoticeOut.of(await visibility.get_notice(ctx.db, notice_id, ctx.actor), ctx.url)


@router.get(
    "/{notice_id}/original",
    dependencies=[Depends(READERS)],
    summary="Download a notice's original, to check it against the public log",
    response_class=Response,
    responses={200: {"content": {"application/json": {"schema": {"type": "object"}}}}},
)
@declares(ContentBlocked)
async def read_original(notice_id: NoticeId, ctx: CurrentContext) -> Response:
    """Returns the notice as the exact JSON document whose SHA-256 hash is recorded in the public log. The name of the
    log entry is the SHA-256 hash of `notice/` followed by the notice's id.
    """
    received = await visibility.get_notice(ctx.db, notice_id, ctx.actor)
    check_not_blocked(received.blocked or ())

    notice = await notices.read_notice(ctx.db, notice_id)
    return Response(original_of(notice), media_type="application/json")


@router.post("/{notice_id}/read", dependencies=[Depends(READERS)], summary="Mark a notice as read")
async def mark_notice_read(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """Marks a notice as read: for the whole unit, or only for you if you are an officer. Repeating the request has no
    effect.
    """
    return await _mark_and_respond(ctx, notice_id, acknowledged=False)


@router.post(
    "/{notice_id}/acknowledgement", dependencies=[Depends(MEMBERS)], summary="Acknowledge a notice"
)
@declares(NoAcknowledgementAsked)
async def acknowledge_notice(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """Acknowledges a notice for the whole unit and marks it as read. Repeating the request has no effect.

    A notice can be acknowledged after its deadline, but not after the unit has left.
    """
    return await _mark_and_respond(ctx, notice_id, acknowledged=True)


SECRETARY = role(Role.SECRETARY)
UNIT_OR_SECRETARY = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.CIRCULARS, former=True)
FILE_UPLOAD = BodyRule(MAX_UPLOAD_BYTES, media_types=(), spooled=True)

replies_router = APIRouter(prefix="/v1", tags=["Reply slips"], route_class=ServiceRoute)

MemberId = Annotated[str, id_path("mem")]
FileName = Annotated[SingleLine, Query(description="The name of the file, with its extension.")]


async def _addressee_search(
    q: Annotated[
        SingleLine | None,
        Query(description="Search for words in an addressee's present or former names."),
    ] = None,
    unit: Annotated[
        list[base.MemberId] | None,
        Query(
            max_length=MAX_PAGE_SIZE,
            description="Only these addressees. Repeat the parameter for each id, as in `unit=…&unit=…`.",
        ),
    ] = None,
) -> AddresseeSearch:
    return AddresseeSearch(q, unit)


CurrentSearch = Annotated[AddresseeSearch, Depends(_addressee_search)]


@replies_router.put(
    "/inbox/{notice_id}/reply",
    dependencies=[Depends(MEMBERS), Depends(LARGE_JSON)],
    summary="Submit your answers to a notice's reply slip",
)
@declares(
    NoAcknowledgementAsked, NoReplyAsked, Outdated, ReplyFixed, ReplyIncorrect, ReplyToCorrected
)
async def reply_to_notice(notice_id: NoticeId, body: SendReply, ctx: CurrentContext) -> NoticeOut:
    """Saves your unit's answers to the notice's `questions` and acknowledges the notice. Only the first question is
    mandatory.

    The reply can be replaced until the deadline, and a first reply is accepted even after it. Only the unit and the
    secretary can read the reply.
    """
    await replies.submit_reply(ctx.tx, notice_id, await body.validated(), ctx.actor, seen=body.seen)
    return NoticeOut.of(await visibility.get_notice(ctx.tx, notice_id, ctx.actor), ctx.url)


@replies_router.post(
    "/inbox/{notice_id}/reply/files",
    dependencies=[Depends(MEMBERS), Depends(FILE_UPLOAD)],
    status_code=201,
    openapi_extra=FILE_BODY,
    summary="Upload a file for your reply to a notice",
)
@declares(NoReplyAsked, ReplyFixed, ReplyToCorrected, TooManyReplyFiles)
async def add_reply_file(
    notice_id: NoticeId, upload: CurrentUpload, ctx: CurrentContext, title: FileName
) -> ReplyFileOut:
    """Uploads a file for a reply slip. The request body is the file, at most 20 MiB. Submit the returned id as the
    answer to a file question. Submitting a reply deletes the uploaded files that it does not reference.
    """
    row = await replies.add_file(ctx.tx, notice_id, title, upload, ctx.actor)
    return ReplyFileOut.from_row(row)


@replies_router.get(
    "/inbox/reply-files/{id}",
    dependencies=[Depends(UNIT_OR_SECRETARY)],
    summary="Download a file attached to a reply",
    response_class=Response,
    responses=FILE_RESPONSE,
)
async def download_reply_file(id: DocumentId, ctx: CurrentContext, request: Request) -> Response:
    """Returns a file uploaded for a reply slip. Available to the secretary and to the unit that the reply belongs
    to.
    """
    owner = {} if ctx.is_secretary else {"member_id": ctx.own_member}
    row = await REPLY_FILES.get(ctx.db, id, **owner)
    return download(
        service_state(request.app).database, REPLY_FILES.chunks, id, row.size, row.title
    )


@replies_router.get(
    "/notices/{notice_id}/replies",
    dependencies=[Depends(SECRETARY)],
    summary="List the replies to a circular",
)
@declares(RosterNotReady)
async def list_replies(
    notice_id: NoticeId,
    ctx: CurrentContext,
    pager: CurrentPager,
    search: CurrentSearch,
    replied: Annotated[
        bool | None,
        Query(description="Only addressees that have replied (true), or that have not (false)."),
    ] = None,
) -> RepliesOut:
    """Lists all addressees of a circular's notice with their replies, including addressees that have not replied or
    have left. To find a circular's notice, use `GET /v1/notices?about_id=`.
    """
    notice = await addressees.get_issued_notice(ctx.db, notice_id, [CIRCULAR_ISSUED])

    page = await pager.page(
        ctx.db,
        addressees.addressees_with_replies(notice.audience, search.filters, replied=replied),
        UnitReplyOut.from_row,
        id=notice_id,
        **search.parameters,
    )

    return RepliesOut.from_row(
        notice,
        acknowledge_by=deadline_out(notice.acknowledge_by),
        questions=questions_out(notice),
        items=page.items,
        next_cursor=page.next_cursor,
    )


@replies_router.get(
    "/notices/{notice_id}/reply-totals",
    dependencies=[Depends(SECRETARY)],
    summary="Get the totals of the replies to a circular",
)
@declares(RosterNotReady)
async def read_reply_totals(notice_id: NoticeId, ctx: CurrentContext) -> ReplyTotalsOut:
    """Returns the number of replies, of people listed and of attached files, how often each option was chosen, and the
    sum for each question that asks for a number.

    To count the attendees of a meeting, use `by_first_answer`: a member that declines may leave names in its reply.
    """
    notice = await addressees.get_issued_notice(
        ctx.db, notice_id, [CIRCULAR_ISSUED], with_counts=True
    )
    return ReplyTotalsOut.of(notice, await count_replies(ctx.db, notice_id, notice.questions or ()))


@replies_router.get(
    "/notices/{notice_id}/reply-files",
    dependencies=[Depends(SECRETARY)],
    summary="Download all files attached to the replies to a circular",
    response_class=Response,
    responses=ZIP_RESPONSE,
)
@declares(RosterNotReady)
async def download_reply_files(
    notice_id: NoticeId, ctx: CurrentContext, request: Request
) -> Response:
    """Returns a ZIP archive of the files attached to the latest reply of each addressee. Each file name starts with the
    member's name, as in `北京甲公司_回执.pdf`. The archive is empty if there are no files.

    The response is streamed and has no `Content-Length`. If a file is deleted while it is being sent, the connection is
    closed before the archive is complete. Request it again in that case.
    """
    notice = await addressees.get_issued_notice(ctx.db, notice_id, [CIRCULAR_ISSUED])

    file_names = ReplyFileNames()
    entries = [
        ArchiveEntry(
            file.id,
            file_names.add(file.legal_name_zh, file.title),
            file.size,
            file.uploaded_at.astimezone(ctx.db.zone),
        )
        for file in await ctx.db.rows(
            addressees.attached_reply_files(notice.audience), id=notice_id
        )
    ]

    archive_name = (
        f"{notice.number or notice.issued_at.astimezone(ctx.db.zone).date()}_回执附件.zip"
    )
    return download_archive(
        service_state(request.app).database, REPLY_FILES.chunks, entries, archive_name
    )


@replies_router.put(
    "/notices/{notice_id}/replies/{member_id}",
    dependencies=[Depends(SECRETARY), Depends(LARGE_JSON)],
    status_code=204,
    summary="Record a reply on behalf of a unit",
)
@declares(
    NoAcknowledgementAsked, NoReplyAsked, Outdated, ReplyFixed, ReplyIncorrect, ReplyToCorrected
)
async def enter_reply(
    notice_id: NoticeId, member_id: MemberId, body: SendReply, ctx: CurrentContext
) -> None:
    """Records a reply that a unit gave by telephone or letter, even after the deadline. It replaces any earlier reply
    and is visible to the unit.
    """
    await replies.submit_reply(
        ctx.tx,
        notice_id,
        given=await body.validated(),
        actor=ctx.actor,
        unit=member_id,
        seen=body.seen,
    )


@replies_router.post(
    "/notices/{notice_id}/replies/{member_id}/files",
    dependencies=[Depends(SECRETARY), Depends(FILE_UPLOAD)],
    status_code=201,
    openapi_extra=FILE_BODY,
    summary="Upload a reply file on behalf of a unit",
)
@declares(NoReplyAsked, ReplyFixed, ReplyToCorrected, TooManyReplyFiles)
async def enter_reply_file(
    notice_id: NoticeId,
    member_id: MemberId,
    upload: CurrentUpload,
    ctx: CurrentContext,
    title: FileName,
) -> ReplyFileOut:
    """Uploads a file for a unit's reply, such as a scan of a stamped paper reply slip. The request body is the file, at
    most 20 MiB. Submit the returned id as the answer to a file question.
    """
    row = await replies.add_file(
        ctx.tx, notice_id, title=title, upload=upload, actor=ctx.actor, unit=member_id
    )
    return ReplyFileOut.from_row(row)


notices_router = APIRouter(
    prefix="/v1/notices",
    tags=["See who has received and acknowledged notices"],
    dependencies=[Depends(role(Role.SECRETARY))],
    route_class=ServiceRoute,
)


@notices_router.get("", summary="List issued notices")
async def list_notices(
    ctx: CurrentContext,
    pager: CurrentPager,
    about_id: Annotated[
        SingleLine | None,
        Query(
            description="The id of the object that the notice is about, such as a circular or proposal."
        ),
    ] = None,
    kind: Annotated[SingleLine | None, Query(description="The event type.")] = None,
    q: Annotated[
        SingleLine | None,
        Query(
            description="Search for words in the title, or for the notice's number in any common format."
        ),
    ] = None,
) -> Page[IssuedNoticeOut]:
    """Lists issued notices, newest first. Notices that would reveal the parties to a case, or who has voted, are
    omitted.
    """
    query = {"about_id": about_id, "kind": kind, "q": q}
    filters: dict[str, Any] = {name: value for name, value in query.items() if value}
    return await pager.page(
        ctx.db,
        addressees.issued_notices(frozenset(filters)),
        lambda row: IssuedNoticeOut.of(row, ctx.url),
        kinds=OPEN_TYPES,
        **filters,
        **search_parameters(q),
    )


AddresseeStatus = Annotated[
    Acknowledgements, Query(description="Only addressees with this status.")
]


@notices_router.get(
    "/{notice_id}/addressees",
    summary="List who has and has not acknowledged or answered a circular",
    dependencies=[Depends(ReleasedColumns(*AddresseeOut.model_fields))],
)
@declares(RosterNotReady)
async def list_addressees(
    notice_id: NoticeId,
    ctx: CurrentContext,
    pager: CurrentPager,
    search: CurrentSearch,
    status: AddresseeStatus = Acknowledgements.ALL,
) -> AddresseesOut:
    """Lists the addressees of a notice, with the times at which each received, read and acknowledged it.

    Each page has the counts of all addressees, whatever the filters. To read many pages, or to look up a few members,
    use `GET /v1/notices/{notice_id}/receipts`, which does not count.

    Members that have not acknowledged a circular are reminded three days before the deadline and on the day after it.
    """
    notice = await addressees.get_issued_notice(ctx.db, notice_id, OPEN_TYPES, with_counts=True)
    page = await _addressees_page(ctx.db, notice, pager, search, status)
    return AddresseesOut.page(notice, page, ctx.url)


@notices_router.get(
    "/{notice_id}/receipts", summary="List a notice's addressees without counting them"
)
@declares(RosterNotReady)
async def list_receipts(
    notice_id: NoticeId,
    ctx: CurrentContext,
    pager: CurrentPager,
    search: CurrentSearch,
    status: AddresseeStatus = Acknowledgements.ALL,
) -> ReceiptsOut:
    """Returns the same as `GET /v1/notices/{notice_id}/addressees`, but without the counts `addressed`, `acknowledged`
    and `outstanding`. This is faster if there are many members.
    """
    notice = await addressees.get_issued_notice(ctx.db, notice_id, OPEN_TYPES)
    page = await _addressees_page(ctx.db, notice, pager, search, status)
    return ReceiptsOut.page(notice, page, ctx.url)


@notices_router.get("/receipts", summary="List the circulars that one member has received")
async def list_member_receipts(
    ctx: CurrentContext,
    pager: CurrentPager,
    unit: Annotated[base.MemberId, Query(description="The id of the member.")],
) -> Page[MemberReceiptOut]:
    """Lists the circulars that were sent to a member, newest first, with the times at which it received, read and
    answered each. The list is empty for an unknown id.
    """
    return await pager.page(
        ctx.db, addressees.receipts_of_member(), MemberReceiptOut.of, member_id=unit
    )


async def _addressees_page(
    db: Reader, notice: Row[Any], pager: Pager, search: AddresseeSearch, status: Acknowledgements
) -> Page[AddresseeOut]:
    return await pager.page(
        db,
        addressees.addressees(notice.audience, status, search.filters),
        AddresseeOut.from_row,
        id=notice.id,
        **search.parameters,
    )


async def _mark_and_respond(
    ctx: CurrentContext, notice_id: str, *, acknowledged: bool
) -> NoticeOut:
    row = await visibility.get_notice(ctx.tx, notice_id, ctx.actor)
    notice = from_row(ReceivedNotice, row)
    reading = await usecases.mark_notice(ctx.tx, notice, ctx.actor, acknowledged=acknowledged)
    return NoticeOut.of(row, ctx.url, reading)

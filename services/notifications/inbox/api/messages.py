"""Routes under ``/v1/inbox`` to list, read and acknowledge notices."""

from collections.abc import Sequence
from typing import Annotated, Any

from cachetools import LRUCache
from fastapi import APIRouter, Depends, Query, Response
from sqlalchemy import Row

from services.notifications.circulars.domain.blocking import check_not_blocked
from services.notifications.circulars.errors import (
    ContentBlocked,
)
from services.notifications.circulars.store import visibility
from services.notifications.circulars.store.visibility import ReceivedNotice
from services.notifications.context import CurrentContext
from services.notifications.inbox import store, usecases
from services.notifications.inbox.api.dependencies import MEMBERS, READERS, NoticeId
from services.notifications.inbox.schemas import (
    HeadingOut,
    InboxCountsOut,
    NoticeOut,
)
from services.notifications.inbox.store import HEADINGS
from services.notifications.notices.domain.log_entry import original_of
from services.notifications.notices.domain.notice import NoticeCategory
from services.notifications.notices.errors import NoAcknowledgementAsked
from services.notifications.notices.store import notices
from services.notifications.notices.store.notices import reading_from
from services.notifications.notices.store.searching import search_parameters
from shared.db.rows import from_row
from shared.db.transaction import Reader
from shared.http.declarations import declares
from shared.http.lists.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.strict import SingleLine

MAX_CACHED_HEADINGS = 2_000

_heading_cache = LRUCache[str, HeadingOut](MAX_CACHED_HEADINGS)


async def load_headings(db: Reader, rows: Sequence[Row[Any]], public_url: str) -> list[HeadingOut]:
    """Convert rows of the ``inbox_ids`` query to inbox list items (notices without their bodies).

    The part of each item that is the same for all readers is cached in memory, and loaded only if it is missing.
    """
    headings = {row.id: _heading_cache[row.id] for row in rows if row.id in _heading_cache}

    missing_ids = [row.id for row in rows if row.id not in headings]
    if missing_ids:
        heading_rows = await db.rows(HEADINGS, ids=missing_ids)
        loaded = {row.id: HeadingOut.issued(row, public_url) for row in heading_rows}
        _heading_cache.update(loaded)
        headings |= loaded

    return [headings[row.id].for_reader(row, reading_from(row)) for row in rows]


router = APIRouter(prefix="/v1/inbox", tags=["Read the inbox"], route_class=ServiceRoute)
notice_router = APIRouter(prefix="/v1/inbox", tags=["Read the inbox"], route_class=ServiceRoute)


@router.get("", dependencies=[Depends(READERS)], summary="List the notices in your inbox")
@declares(remembered=True)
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
            description="Search for words in the title and in a circular's text, or for the notice's number in any common format."
        ),
    ] = None,
    about_id: Annotated[
        SingleLine | None,
        Query(description="Only notices about the object with this id, such as a circular."),
    ] = None,
    outstanding: Annotated[
        bool, Query(description="Only notices that still need an acknowledgement or a reply.")
    ] = False,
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
        "outstanding": outstanding,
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
@declares(remembered=True)
async def count_inbox(ctx: CurrentContext) -> InboxCountsOut:
    """Returns how many notices in your inbox are unread, and how many still require an acknowledgement or a reply."""
    row = await store.count_inbox(ctx.db, ctx.actor)
    return InboxCountsOut.from_row(row, object="inbox_counts")


@router.post("/read", dependencies=[Depends(READERS)], summary="Mark all notices as read")
@declares(remembered=True)
async def mark_all_read(ctx: CurrentContext) -> InboxCountsOut:
    """Marks all notices in your inbox as read: for the whole unit, or only for you if you are an officer. This does not
    acknowledge any notices.
    """
    parameters = visibility.inbox_parameters(ctx.actor) | {"subject": ctx.own_subject}
    await ctx.tx.run(
        store.mark_all_read_statement(visibility.inbox_access_filters(ctx.actor)), **parameters
    )
    return await count_inbox(ctx)


@notice_router.get(
    "/{notice_id}", dependencies=[Depends(READERS)], summary="Get a notice from your inbox"
)
@declares(remembered=True)
async def read_notice(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """Returns a notice with its body. This does not mark the notice as read, because the caller may be an automated
    system.
    """
    return NoticeOut.of(await visibility.get_notice(ctx.db, notice_id, ctx.actor), ctx.url)


@notice_router.get(
    "/{notice_id}/original",
    dependencies=[Depends(READERS)],
    summary="Download a notice's original, to check it against the public log",
    response_class=Response,
    responses={200: {"content": {"application/json": {"schema": {"type": "object"}}}}},
)
@declares(ContentBlocked, remembered=True)
async def read_original(notice_id: NoticeId, ctx: CurrentContext) -> Response:
    """Returns the notice as the exact JSON document whose SHA-256 hash is recorded in the public log. The name of the
    log entry is the SHA-256 hash of `notice/` followed by the notice's id.
    """
    received = await visibility.get_notice(ctx.db, notice_id, ctx.actor)
    check_not_blocked(received.blocked or ())

    notice = await notices.read_notice(ctx.db, notice_id)
    return Response(original_of(notice), media_type="application/json")


@notice_router.post(
    "/{notice_id}/read", dependencies=[Depends(READERS)], summary="Mark a notice as read"
)
@declares(remembered=True)
async def mark_notice_read(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """Marks a notice as read: for the whole unit, or only for you if you are an officer. Repeating the request has no
    effect.
    """
    return await _mark_and_respond(ctx, notice_id, acknowledged=False)


@notice_router.post(
    "/{notice_id}/acknowledgement", dependencies=[Depends(MEMBERS)], summary="Acknowledge a notice"
)
@declares(NoAcknowledgementAsked, remembered=True)
async def acknowledge_notice(notice_id: NoticeId, ctx: CurrentContext) -> NoticeOut:
    """Acknowledges a notice for the whole unit and marks it as read. Repeating the request has no effect.

    A notice can be acknowledged after its deadline, but not after the unit has left. An acknowledgement is no reply: if
    `is_reply_owed` is true, call `PUT /v1/inbox/{notice_id}/reply` instead.
    """
    return await _mark_and_respond(ctx, notice_id, acknowledged=True)


async def _mark_and_respond(
    ctx: CurrentContext, notice_id: str, *, acknowledged: bool
) -> NoticeOut:
    row = await visibility.get_notice(ctx.tx, notice_id, ctx.actor)
    notice = from_row(ReceivedNotice, row)
    reading = await usecases.mark_notice(ctx.tx, notice, ctx.actor, acknowledged=acknowledged)
    return NoticeOut.of(row, ctx.url, reading)

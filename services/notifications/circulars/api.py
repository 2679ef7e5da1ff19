"""``/v1/circulars``: writing, issuing and reading circulars, their files, and blocking what was sent by mistake."""

from dataclasses import replace
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request, Response
from pydantic import Field
from sqlalchemy import Row

from services.notifications.association.domain import MOST_BYTES
from services.notifications.circulars.domain.blocking import check_not_blocked
from services.notifications.circulars.domain.circular import Circular, CircularCategory
from services.notifications.circulars.domain.lifecycle import CircularAction, CircularStatus
from services.notifications.circulars.errors import (
    AcknowledgeByTooEarly,
    AlreadyCorrected,
    AudienceKindFixed,
    ContentBlocked,
    CorrectionOpen,
    IssueTimeNotAhead,
    NamedUnitsNotMembers,
    RemindedToday,
    RosterNotReady,
    TooManyDocuments,
)
from services.notifications.circulars.schemas.circulars import (
    MOST_NAMED,
    CircularOut,
    CorrectCircular,
    DraftCircular,
    ListedCircularOut,
    PreviewOut,
    ScheduleCircular,
)
from services.notifications.circulars.store import reach
from services.notifications.circulars.store.circulars import documents_of, was_reminded_today
from services.notifications.circulars.tables import CIRCULAR_FILES
from services.notifications.circulars.usecases import blocking, circulars
from services.notifications.context import NotificationsContext
from services.notifications.notices.store.searching import sought
from shared.contracts.base import MemberId
from shared.db.rows import from_row
from shared.http.access import Access, role
from shared.http.approvals import PENDING_APPROVAL
from shared.http.bodies import LARGE_BODY_BYTES, BodyRule, CurrentUpload
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.etags import RequiredIfMatch
from shared.http.files import FILE_BODY, FILE_RESPONSE, download
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Line, Prose
from shared.http.views import View, sent, shown
from shared.kernel.actor import Role, Scope
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.rulebook import SectorUnknown


class CircularsContext(NotificationsContext):
    """Shows circulars."""

    async def circular(self, circular: Circular, *, created: bool = False) -> CircularOut:
        """A circular with the fields that the caller may see."""
        can_remind = CircularAction.REMINDER in circular.open_to(self.actor.roles)
        reminded = can_remind and await was_reminded_today(self.db, circular.id)
        shown = CircularOut.of(circular, self.actor, self.url, reminded_today=reminded)
        self.versioned(shown, circular.version)
        return self.created(shown) if created else shown

    def listed_circular(self, row: Row[Any]) -> ListedCircularOut:
        """A circular in a list."""
        return ListedCircularOut.of(
            from_row(Circular, row),
            self.actor,
            self.url,
            reminded_today=self.is_secretary and row.reminded_today,
            addressed=row.addressed if self.is_secretary else None,
            acknowledged=row.acknowledged if self.is_secretary else None,
        )


CurrentCircularsContext = Annotated[CircularsContext, Depends(CircularsContext.of_request)]

WRITING, SENDING, FOLLOWING, ARCHIVE = (
    "Write circulars",
    "Send and correct circulars",
    "See who has acknowledged",
    "Read the archive of circulars",
)
MEMBERS = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.CIRCULARS)
READERS = replace(MEMBERS, after_exit=True)
READERS_AND_APPROVERS = replace(READERS, roles=READERS.roles | {Role.REGISTRAR, Role.AUTHORITY})
WRITERS = role(Role.SECRETARY)

router = APIRouter(
    prefix="/v1/circulars",
    dependencies=[Depends(BodyRule(LARGE_BODY_BYTES, items=MOST_NAMED))],
    route_class=ServiceRoute,
)

CircularId = Annotated[str, id_path("cir")]


@router.post(
    "",
    dependencies=[Depends(role(Role.SECRETARY, seen_by=MEMBERS))],
    status_code=201,
    summary="Draft a circular",
    tags=[WRITING],
)
@declares(SectorUnknown, etag=True, location=True)
async def draft_circular(body: DraftCircular, ctx: CurrentCircularsContext) -> CircularOut:
    """Only the secretary sees a draft. Members see a circular when it is issued (Art. 19)."""
    draft = await circulars.draft_circular(ctx.tx, body.content(), body.slip)
    return await ctx.circular(draft, created=True)


@router.get(
    "", dependencies=[Depends(READERS)], summary="Circulars, the latest first", tags=[ARCHIVE]
)
async def list_circulars(
    ctx: CurrentCircularsContext,
    pager: CurrentPager,
    status: Annotated[
        CircularStatus | None, Query(description="Only circulars with this status.")
    ] = None,
    category: CircularCategory | None = None,
    to_named: Annotated[bool, Query(description="Only circulars to named members.")] = False,
    q: Annotated[
        Line | None, Query(description="Words in the title, or the number in any spelling.")
    ] = None,
    unit: Annotated[
        MemberId | None,
        Query(
            description="Only what went to this unit, or to all members or its sector before it joined. A unit can name only itself."
        ),
    ] = None,
) -> Page[ListedCircularOut]:
    """The secretary sees all circulars. A unit sees issued circulars, including those from before its accession.

    Circulars to named members are visible only to those members. A unit that has left sees those that it got, as long as it can read its inbox.
    """
    if unit and ctx.actor.member_id not in (None, unit):
        raise NotFound
    wanted = {"status": status, "category": category, "to_named": to_named, "q": q, "unit": unit}
    filters = reach.seen_by(ctx.actor) | {k: value for k, value in wanted.items() if value}
    return await pager.page(
        ctx.db,
        reach.circulars_shown(frozenset(filters)),
        ctx.listed_circular,
        **filters,
        **sought(q),
    )


@router.get(
    "/{circular_id}",
    dependencies=[Depends(READERS_AND_APPROVERS)],
    summary="One circular",
    tags=[ARCHIVE],
)
async def read_circular(circular_id: CircularId, ctx: CurrentCircularsContext) -> CircularOut:
    """The content of an issued circular never changes, unless it is `blocked`. `corrected_by` is the id of the circular that corrects it.

    Registrars and the authority can read it only while a request to block it waits for approval.
    """
    return await ctx.circular(await blocking.read_circular(ctx.db, circular_id, ctx.actor))


@router.put(
    "/{circular_id}/draft",
    dependencies=[Depends(WRITERS)],
    summary="Replace the content of a draft",
    tags=[WRITING],
)
@declares(AudienceKindFixed, NotAllowedNow, SectorUnknown, etag=True)
async def edit_circular(
    circular_id: CircularId,
    body: DraftCircular,
    expected: RequiredIfMatch,
    ctx: CurrentCircularsContext,
) -> CircularOut:
    """Only a draft can be edited. A correction must have the same kind of audience as the corrected circular."""
    return await ctx.circular(
        await circulars.edit_circular(ctx.tx, circular_id, body.content(), expected, body.slip)
    )


@router.get(
    "/{circular_id}/preview",
    dependencies=[Depends(WRITERS)],
    summary="Preview a circular",
    tags=[WRITING],
)
@declares(NotAllowedNow)
async def preview_circular(circular_id: CircularId, ctx: CurrentCircularsContext) -> PreviewOut:
    """The notice as it would read if the circular were issued now, without its number, and how many members would get it."""
    return PreviewOut.of(await circulars.preview_circular(ctx.db, circular_id))


@router.post(
    "/{circular_id}/discarding",
    dependencies=[Depends(WRITERS)],
    summary="Discard a draft",
    tags=[WRITING],
)
@declares(NotAllowedNow, etag=True)
async def discard_circular(
    circular_id: CircularId, expected: RequiredIfMatch, ctx: CurrentCircularsContext
) -> CircularOut:
    """A discarded draft is kept. If it was a correction, another correction can be drafted."""
    return await ctx.circular(await circulars.discard_circular(ctx.tx, circular_id, expected))


@router.post(
    "/{circular_id}/scheduling",
    dependencies=[Depends(WRITERS)],
    summary="Schedule the issue of a circular",
    tags=[SENDING],
)
@declares(AcknowledgeByTooEarly, IssueTimeNotAhead, NotAllowedNow, etag=True)
async def schedule_circular(
    circular_id: CircularId,
    body: ScheduleCircular,
    expected: RequiredIfMatch,
    ctx: CurrentCircularsContext,
) -> CircularOut:
    """The circular goes to those who are members at that time. A scheduled circular can be rescheduled.

    Named units that have left by then get nothing, and the secretary gets a notice with their names. If none is left, the
    circular becomes a draft again. `scheduling_refused` then has the error code.
    """
    scheduled = await circulars.schedule_circular(
        ctx.tx, circular_id, body.issue_at, ctx.actor, expected
    )
    return await ctx.circular(scheduled)


@router.post(
    "/{circular_id}/unscheduling",
    dependencies=[Depends(WRITERS)],
    summary="Cancel the scheduled issue",
    tags=[SENDING],
)
@declares(NotAllowedNow, etag=True)
async def unschedule_circular(
    circular_id: CircularId, expected: RequiredIfMatch, ctx: CurrentCircularsContext
) -> CircularOut:
    """The circular becomes a draft again."""
    return await ctx.circular(await circulars.unschedule_circular(ctx.tx, circular_id, expected))


@router.post(
    "/{circular_id}/issue",
    dependencies=[Depends(WRITERS)],
    summary="Issue a circular now",
    tags=[SENDING],
)
@declares(AcknowledgeByTooEarly, NamedUnitsNotMembers, NotAllowedNow, RosterNotReady, etag=True)
async def issue_circular(
    circular_id: CircularId, expected: RequiredIfMatch, ctx: CurrentCircularsContext
) -> CircularOut:
    """The circular gets the next number and goes to those who are members now according to the register.

    It can then no longer be edited or recalled, only corrected (Art. 19).
    """
    return await ctx.circular(
        await circulars.issue_circular(ctx.tx, circular_id, ctx.actor, expected)
    )


@router.post(
    "/{circular_id}/correction",
    dependencies=[Depends(WRITERS)],
    status_code=201,
    summary="Draft a correction",
    tags=[SENDING],
)
@declares(AlreadyCorrected, CorrectionOpen, NotAllowedNow, etag=True, location=True)
async def correct_circular(
    circular_id: CircularId,
    expected: RequiredIfMatch,
    ctx: CurrentCircularsContext,
    body: CorrectCircular | None = None,
) -> CircularOut:
    """Creates a new draft with the same content, to be edited and issued. Its title will include the corrected number, or the day of the circular if it has none.

    There can be only one correction of a circular. To correct it again, correct the correction.

    At its issue, all who got the circular hear of it, also if they have changed their sector or left. Nobody must acknowledge
    the corrected circular any more.
    """
    correction = await circulars.correct_circular(
        ctx.tx, circular_id, expected, body.mistake if body else None
    )
    return await ctx.circular(correction, created=True)


@router.post(
    "/{circular_id}/reminder",
    dependencies=[Depends(WRITERS)],
    summary="Remind those who have not acknowledged",
    tags=[SENDING],
)
@declares(NotAllowedNow, RemindedToday, etag=True)
async def remind_of_circular(
    circular_id: CircularId, expected: RequiredIfMatch, ctx: CurrentCircularsContext
) -> CircularOut:
    """Possible once a day. Members also get a reminder three days before the last day, and one on the day after it."""
    return await ctx.circular(await circulars.remind_of_circular(ctx.tx, circular_id, expected))


documents_router = APIRouter(
    prefix="/v1/circulars/{circular_id}/documents",
    tags=["Write circulars"],
    route_class=ServiceRoute,
)

DocumentId = Annotated[str, id_path("doc")]


class CircularDocumentOut(View):
    """A file of a circular."""

    model_config = shown(
        {
            "id": "doc_01a11a86bd51787f8a130c383dc0b2e5",
            "object": "circular_document",
            "title": "自查表.pdf",
            "size": 48213,
            "sha256": "a" * 64,
        }
    )

    id: str
    object: Literal["circular_document"] = "circular_document"
    title: str
    size: int
    sha256: str


class CircularDocumentsOut(View):
    """All files of a circular, oldest first."""

    items: list[CircularDocumentOut]


@documents_router.post(
    "",
    dependencies=[Depends(WRITERS), Depends(BodyRule(MOST_BYTES, media_types=(), spooled=True))],
    status_code=201,
    openapi_extra=FILE_BODY,
    summary="Add a document to a circular",
)
@declares(NotAllowedNow, TooManyDocuments)
async def add_circular_document(
    circular_id: CircularId,
    upload: CurrentUpload,
    ctx: CurrentCircularsContext,
    title: Annotated[Line, Query(description="What the document is, with its file extension.")],
) -> CircularDocumentOut:
    """Possible for a draft. The file is the request body, at most 20 MiB. The notice names the documents, and links to them."""
    row = await circulars.add_document(ctx.tx, circular_id, title, upload)
    return CircularDocumentOut.from_row(row, object="circular_document")


@documents_router.get(
    "", dependencies=[Depends(READERS_AND_APPROVERS)], summary="A circular's documents"
)
async def list_circular_documents(
    circular_id: CircularId, ctx: CurrentCircularsContext
) -> CircularDocumentsOut:
    """For everyone who can read the circular."""
    await blocking.read_circular(ctx.db, circular_id, ctx.actor)
    return CircularDocumentsOut(
        items=[
            CircularDocumentOut.from_row(row, object="circular_document")
            for row in await documents_of(ctx.db, circular_id)
        ]
    )


@documents_router.get(
    "/{id}",
    dependencies=[Depends(READERS_AND_APPROVERS)],
    summary="Download a document of a circular",
    response_class=Response,
    responses=FILE_RESPONSE,
)
@declares(ContentBlocked)
async def download_circular_document(
    circular_id: CircularId, id: DocumentId, ctx: CurrentCircularsContext, request: Request
) -> Response:
    """For everyone who can read the circular."""
    circular = await blocking.read_circular(ctx.db, circular_id, ctx.actor)
    check_not_blocked(circular.blocked, id)
    row = await CIRCULAR_FILES.get(ctx.db, id, circular_id=circular_id)
    return download(request.app.state.database, CIRCULAR_FILES.chunks, id, row.size, row.title)


@documents_router.delete(
    "/{id}",
    dependencies=[Depends(WRITERS)],
    status_code=204,
    summary="Delete a document of a draft",
)
@declares(NotAllowedNow)
async def delete_circular_document(
    circular_id: CircularId, id: DocumentId, ctx: CurrentCircularsContext
) -> None:
    """A file of an issued circular can only be blocked."""
    await circulars.delete_document(ctx.tx, circular_id, id)


blocking_router = APIRouter(
    prefix="/v1/circulars/{circular_id}",
    tags=[SENDING],
    dependencies=[Depends(WRITERS)],
    route_class=ServiceRoute,
)


class BlockContent(Body):
    """Why it is blocked."""

    model_config = sent({"reasons": "误附了含有个人信息的名单。"})

    reasons: Annotated[
        Prose, Field(description="All addressees read this. Do not quote the content.")
    ]


@blocking_router.post(
    "/blocking", summary="Block the text of a circular", responses=PENDING_APPROVAL
)
@declares(ContentBlocked, RosterNotReady, etag=True, approval=True)
async def block_circular(
    circular_id: CircularId, body: BlockContent, ctx: CurrentCircularsContext
) -> CircularOut:
    """When a secretary or registrar agrees, the text is erased for good, also in corrections that have the same one.

    Title, hash and reasons stay, and so do the files. The addressees are told, and need not acknowledge it. What was delivered
    cannot be called back.
    """
    return await ctx.circular(await blocking.block_text(ctx.tx, circular_id, body.reasons))


@blocking_router.post(
    "/documents/{id}/blocking", summary="Block a document of a circular", responses=PENDING_APPROVAL
)
@declares(ContentBlocked, RosterNotReady, etag=True, approval=True)
async def block_circular_document(
    circular_id: CircularId, id: DocumentId, body: BlockContent, ctx: CurrentCircularsContext
) -> CircularOut:
    """When a secretary or registrar agrees, the file is erased for good, also in corrections that have a copy.

    Its title and hash move to `blocked` of the circular. The addressees are told. What was downloaded cannot be called back.
    """
    return await ctx.circular(await blocking.block_document(ctx.tx, circular_id, id, body.reasons))

"""Shared parts of the matter routes: access rules, ``CasesContext``, the read routes and ``/v1/documents``.

A route admits every caller who could take part in that kind of matter. The use case then checks the specific matter:
404 if the caller cannot see it, 403 if the caller's capacity does not allow the action.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request
from pydantic import AwareDatetime
from starlette.responses import Response

from services.cases.docket.domain.acts import INPUT_TYPES, ActionInput
from services.cases.docket.domain.document import MAX_DOCUMENT_BYTES
from services.cases.docket.domain.expulsion import last_fixed_date, proposed_effective_date
from services.cases.docket.domain.lifecycle import Action, Capacity, Procedure
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import (
    ASSESSMENT,
    INSPECTION,
    VIOLATION_CASE,
    procedure_of,
)
from services.cases.docket.errors import CaseWaits, DocumentErased, NamesSecretUnit, WrongCapacity
from services.cases.docket.schemas.bodies import EraseDocument, Statement
from services.cases.docket.schemas.callers import find_callers
from services.cases.docket.schemas.details import details_schemas
from services.cases.docket.schemas.documents import DocumentOut
from services.cases.docket.schemas.views import RESULT_READER_SCOPE, EntryOut, MatterOut
from services.cases.docket.store.documents import get_document
from services.cases.docket.store.views import (
    kind_params,
    read_matter,
    visible_docket,
    visible_matters,
)
from services.cases.docket.store.visibility import BY_ROLE, CallerTraits, caller_params
from services.cases.docket.tables import document_chunks
from services.cases.docket.usecases import docket, documents
from services.cases.docket.usecases.docket import EMPTY
from services.cases.docket.usecases.postings import without_access
from services.cases.settings import CasesSettings
from shared.contracts.base import MemberId
from shared.db.transaction import Reader
from shared.http.access.rules import MEMBER_HEADER, NO_MEMBER, Access
from shared.http.app_state import service_state
from shared.http.bodies.reading import BodyRule, CurrentUpload
from shared.http.context import RequestContext
from shared.http.declarations import declares
from shared.http.dependencies import CurrentReader, id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.etags import read_position, set_version
from shared.http.responses.files import FILE_BODY, FILE_RESPONSE, download
from shared.http.route import ServiceRoute
from shared.http.routes.document_numbers import DocumentNumberQuery
from shared.http.state import state_of
from shared.kernel.actor import Actor, FormerMemberAccess, Role, Scope, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import civil_day
from shared.kernel.versions import ANY_VERSION, ExpectedVersions
from shared.stores.officers.officers import find_officer_copy
from shared.stores.rulebook.rulebooks import find_rulebook


class AccessWithOutsiders(Access):
    """Access rule that also admits an external person whom two officers appointed for one case.

    The appointment does not apply while that person is acting for a member.
    """

    async def __call__(self, request: Request, db: CurrentReader) -> None:
        """Reject an unauthorized caller, or store the caller's member or appointed case on the request's actor."""
        actor = state_of(request).actor
        represented = partial(service_state(request.app).service.represented, db)

        try:
            actor = await self.check(request, actor, represented)
            is_admitted = True
        except NotFound:
            # A caller who names no member may still be an external person appointed for one case.
            if request.headers.get(MEMBER_HEADER, NO_MEMBER) != NO_MEMBER:
                raise
            is_admitted = False

        # Case officers and the supervising authority (``BY_ROLE``) are never limited to one case.
        if actor.member_id is None and not actor.has(*BY_ROLE):
            officer = await find_officer_copy(db, subject_of(actor))
            actor = replace(actor, only_case=officer.only_case if officer else None)
        if not is_admitted and actor.only_case is None:
            raise NotFound

        state_of(request).actor = actor

    def described(self, method: str) -> str:
        """Return the description of the permitted callers for the API reference."""
        return f"{super().described(method)}, or a person from outside for one case (`{MEMBER_HEADER}: {NO_MEMBER}`)"


UNITS_AND_MEDIATORS = Access(
    roles=frozenset({Role.MEDIATOR}), scope=Scope.CASES, systems=True, former=True
)
UNITS_AND_ORGAN = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.AUTHORITY}),
    scope=Scope.CASES,
    systems=True,
    former=True,
)
UNITS_ORGAN_AND_OUTSIDERS = AccessWithOutsiders(
    roles=UNITS_AND_ORGAN.roles, scope=Scope.CASES, systems=True, former=True
)
UNITS_ORGAN_AND_PERSONS = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.AUTHORITY}),
    scope=Scope.CASES,
    systems=True,
    former=True,
    persons=True,
)

WITH_AN_AGENDA = AccessWithOutsiders(
    roles=frozenset({Role.CASE_OFFICER, Role.MEDIATOR, Role.AUTHORITY}),
    scope=Scope.CASES,
    systems=True,
    former=True,
)

ANYONE_IN_A_MATTER = AccessWithOutsiders(
    roles=frozenset({Role.CASE_OFFICER, Role.MEDIATOR}),
    scope=Scope.CASES,
    systems=True,
    former=True,
    persons=True,
)

CALLERS = find_callers
"""Tells the API reference who may take each action in a matter."""

SCHEMAS = details_schemas
"""Returns the schemas that the API reference has in addition to those of the routes."""

DisputeId = Annotated[str, id_path("dsp")]
ReportId = Annotated[str, id_path("rpt")]
CaseId = Annotated[str, id_path("cas")]
InspectionId = Annotated[str, id_path("ins")]
AssessmentId = Annotated[str, id_path("asm")]
DocumentId = Annotated[str, id_path("doc")]


class CasesContext(RequestContext):
    """Request context that runs actions on matters and builds the responses.

    Raises ``NotFound`` for a matter that the caller cannot see.
    """

    settings: CasesSettings

    def __init__(self, request: Request, response: Response, db: Reader, actor: Actor) -> None:
        has_read = read_position(request, request.path_params.get("id", ""))
        super().__init__(request, response, db, replace(actor, has_read=has_read))
        self._represented = service_state(request.app).service.represented

    async def views_of(self, rows: Sequence[Any], procedure: Procedure) -> list[MatterOut]:
        """Build the responses for rows of matters. The caller's mandate is checked only if a row has a result."""
        member_id = self.actor.member_id
        has_scope = False
        if member_id and any(row.result_number for row in rows):
            represented = await self._represented(
                self.db, self.own_subject, RESULT_READER_SCOPE, FormerMemberAccess.LEFT, member_id
            )
            has_scope = bool(represented)

        return [
            MatterOut.of(row, procedure, self.actor, self.url, has_result_scope=has_scope)
            for row in rows
        ]

    async def enter(
        self,
        matter_id: str,
        action: Action,
        body: Statement | None = None,
        expected: ExpectedVersions = ANY_VERSION,
    ) -> MatterOut:
        """Take an action that adds a single docket entry, and return the updated matter."""
        input_type = INPUT_TYPES.get((procedure_of(matter_id), action), ActionInput)
        content = body.content(input_type) if body else EMPTY
        matter = await docket.enter(
            self.tx, matter_id, action=action, actor=self.actor, content=content, expected=expected
        )
        return await self.matter(matter)

    async def matter(self, matter: Matter, *, created: bool = False) -> MatterOut:
        """Build the response for a matter after an action, with status 201 if ``created`` is True."""
        view = await self.read(matter.id)
        return self.created(view) if created else view

    async def read(self, matter_id: str) -> MatterOut:
        """Load a matter and build its response for the caller."""
        procedure = procedure_of(matter_id)
        row = await read_matter(self.db, self.actor, procedure, matter_id)
        (view,) = await self.views_of([row], procedure)

        if {Action.DECISION, Action.RECONSIDERATION}.intersection(view.allowed_actions):
            rulebook = await find_rulebook(self.db, row.rulebook_version) or REFERENCE_RULEBOOK
            today = civil_day(row.now, self.db.zone)
            dates = {
                "proposed_effective_on": proposed_effective_date(rulebook, today),
                "last_fixed_effective_on": last_fixed_date(rulebook, today),
            }
            view = view.model_copy(update=dates)

        # A case has its postings, and an inspection its list of members that have not answered.
        if procedure not in (VIOLATION_CASE, INSPECTION):
            unreachable = await without_access(self.db, _notified_members(view))
            view = view.model_copy(update={"without_access": unreachable})

        set_version(self._response, view.version, row.file_updated_at)
        return view


def _notified_members(view: MatterOut) -> list[str]:
    """Return the members that get the notices of a matter, as far as the caller can see them."""
    return [
        participant.member_id
        for participant in view.participants
        if participant.member_id
        and participant.until is None
        and participant.capacity is not Capacity.REPORTED
    ]


CurrentContext = Annotated[CasesContext, Depends(CasesContext.of_request)]


SUMMARY_NOUNS = {
    "report": "violation report",
    "inspection": "compliance inspection",
    "assessment": "compliance self-assessment",
}
"""What operation summaries call the kinds of matter whose own name is ambiguous."""


def add_read_routes(router: APIRouter, procedure: Procedure) -> None:
    """Add the list, detail and docket routes for one kind of matter."""
    name = procedure.name
    plural = procedure.path.replace("-", "_")
    kind = SUMMARY_NOUNS.get(name, name.replace("_", " "))

    router.get("", name=f"list_{plural}", summary=f"List {kind}s")(_list_route(procedure))
    router.get("/{id}", name=f"read_{name}", summary=f"Get a {kind}")(_detail_route(procedure))
    router.get(
        "/{id}/docket", name=f"read_{name}_docket", summary=f"List the docket (history) of a {kind}"
    )(_docket_route(procedure))


KnownToUnit = Annotated[
    bool,
    Query(description="With `unit`: only matters that the unit can see and has not left."),
]
OnlyMine = Annotated[
    bool,
    Query(description="Only matters that are assigned to you or in which your unit takes part."),
]
ChangedSince = Annotated[
    AwareDatetime | None,
    Query(description="Only matters with a docket entry added after this time."),
]
MatterOrder = Annotated[
    Literal["latest", "last_day"],
    Query(description="`latest`: newest first. `last_day`: by next due date, earliest first."),
]


async def _number_filter(document_number: DocumentNumberQuery = None) -> str | None:
    return document_number


async def _no_number_filter() -> None:
    """Declare no ``document_number`` filter. Only violation cases have documents with numbers."""


def _list_route(procedure: Procedure) -> Callable[..., Any]:
    """Build the route function that lists and filters the matters of one kind."""
    states: Any = procedure.states
    number_filter = _number_filter if procedure is VIOLATION_CASE else _no_number_filter

    async def list_matters(
        ctx: CurrentContext,
        pager: CurrentPager,
        typed_number: Annotated[str | None, Depends(number_filter)],
        status: Annotated[
            states | None, Query(description="Only matters with this status.")
        ] = None,
        unit: Annotated[
            MemberId | None, Query(description="Only matters in which this unit takes part.")
        ] = None,
        known_to_unit: KnownToUnit = False,
        capacity: Annotated[
            Capacity | None, Query(description="Only matters in which you have this capacity.")
        ] = None,
        overdue: Annotated[
            bool,
            Query(description="Only matters with an overdue action that can still be taken."),
        ] = False,
        mine: OnlyMine = False,
        unassigned: Annotated[
            bool, Query(description="Only matters with no assigned officer or mediator.")
        ] = False,
        changed_since: ChangedSince = None,
        sort: MatterOrder = "latest",
    ) -> Page[MatterOut]:
        """Lists the matters of this kind that you can see. No total is returned, because it would reveal hidden
        matters.
        """
        filters = {
            "status": status,
            "unit": unit,
            # The unit can see the matter, and has not left it.
            "known_to_unit": unit and known_to_unit,
            "capacity": capacity,
            "overdue": overdue,
            "mine": mine,
            "unassigned": unassigned,
            "changed_since": changed_since,
            # Part of the document number (文号) of a docket entry that the caller can see.
            "typed_number": typed_number,
        }
        active_filters: dict[str, Any] = {name: value for name, value in filters.items() if value}

        page = await pager.page(
            ctx.db,
            visible_matters(
                CallerTraits.of(ctx.actor),
                frozenset(active_filters),
                by_last_day=sort == "last_day",
                of_assessments=procedure is ASSESSMENT,
            ),
            lambda row: row,
            **kind_params(procedure),
            **caller_params(ctx.actor, procedure.prefix),
            **active_filters,
        )
        return Page(items=await ctx.views_of(page.items, procedure), next_cursor=page.next_cursor)

    return list_matters


def _detail_route(procedure: Procedure) -> Callable[..., Any]:
    """Build the route function that returns one matter of this kind."""

    async def read_one(
        id: Annotated[str, id_path(procedure.prefix)], ctx: CurrentContext
    ) -> MatterOut:
        """Returns the matter with its participants, deadlines and the actions available to you.

        Returns 404 if the matter does not exist or you cannot see it.
        """
        return await ctx.read(id)

    return read_one


def _docket_route(procedure: Procedure) -> Callable[..., Any]:
    """Build the route function that lists the docket entries of a matter of this kind."""

    async def read_docket(
        id: Annotated[str, id_path(procedure.prefix)], ctx: CurrentContext, pager: CurrentPager
    ) -> Page[EntryOut]:
        """Lists the entries of the matter's docket (its history) that you can see, oldest first."""
        page = await pager.page(
            ctx.db,
            visible_docket(CallerTraits.of(ctx.actor)),
            lambda row: EntryOut.of(row, ctx.actor, ctx.url, ctx.db.zone),
            id=id,
            kind=procedure.prefix,
            **caller_params(ctx.actor, procedure.prefix),
        )
        # A visible matter has a visible entry, so an empty page is answered like an unknown matter.
        if not page.items:
            raise NotFound
        return page

    return read_docket


router = APIRouter(
    prefix="/v1/documents",
    tags=["Attach documents"],
    dependencies=[Depends(ANYONE_IN_A_MATTER)],
    route_class=ServiceRoute,
)


def _document_out(row: Any, public_url: str) -> DocumentOut:
    return DocumentOut.from_row(row, object="document", url=f"{public_url}/v1/documents/{row.id}")


@router.post(
    "",
    status_code=201,
    summary="Upload a document to attach to a case, dispute or other matter",
    dependencies=[Depends(BodyRule(MAX_DOCUMENT_BYTES, media_types=(), spooled=True))],
    openapi_extra=FILE_BODY,
)
async def upload_document(
    upload: CurrentUpload,
    ctx: CurrentContext,
    existing: Annotated[
        bool,
        Query(
            description="Set to true if the document predates the dispute in which it will be filed. It can then also be used in other matters."
        ),
    ] = False,
) -> DocumentOut:
    """Uploads a document to attach to a docket entry. Send the file, at most 20 MiB, as the request body, then use the
    returned `id` in the entry. Unused documents are deleted after a day.

    A document filed in a dispute cannot be used in a report or a violation case. If a party to the dispute uploads the
    same bytes again, that copy is rejected as well. This check only prevents mistakes: a file with one changed byte
    passes. In a violation case or a self-assessment, the member that first filed the file can use a copy.
    """
    row = await documents.upload_document(
        ctx.tx,
        ctx.actor,
        upload.file,
        sha256=upload.sha256,
        size=upload.size,
        existing=existing,
    )
    return _document_out(row, ctx.url)


@router.get(
    "/{id}",
    summary="Download a document of a case, dispute or other matter",
    response_class=Response,
    responses=FILE_RESPONSE,
)
@declares(DocumentErased)
async def download_document(id: DocumentId, ctx: CurrentContext, request: Request) -> Response:
    """Returns the content of a document. Available to its uploader until it is filed, and then to everyone who can see
    a docket entry to which it is attached. The file name is the document's title in that entry.
    """
    row = await get_document(ctx.db, id, ctx.actor)
    if row.erased_at is not None:
        raise DocumentErased(sha256=row.sha256, reason=row.erased_because)

    database = service_state(request.app).database
    return download(database, document_chunks, id, row.size, row.title or id)


@router.post("/{id}/erasure", summary="Erase a document of a case, dispute or other matter")
@declares(CaseWaits, NamesSecretUnit, WrongCapacity)
async def erase_document(id: DocumentId, body: EraseDocument, ctx: CurrentContext) -> DocumentOut:
    """Permanently deletes the content of a document, for example at the request of a third party. Only case officers
    can do this. The checksum and the reason are retained.

    If two-person approval is enabled (`organ.four_eyes`), erasing a document that is attached to a docket entry
    requires two officers. After the first call, `erased_at` is null and the request appears in the agenda of the other
    case officers. The document is erased when one of them makes the same call before `erasure_waits_until`, seven days
    later. Otherwise the request expires and its author is notified.

    The units that could read the document are notified of the erasure.
    """
    row = await documents.erase_document(ctx.tx, id, ctx.actor, body.reason)
    return _document_out(row, ctx.url)

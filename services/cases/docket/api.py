"""What the routes of all matters share: access rules, ``CasesContext``, the read routes and ``/v1/documents``.

A route admits every caller that could take part in such a matter. The use case then checks the matter itself: 404 if the
caller cannot see it, 403 if its capacity does not allow the action.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request
from pydantic import AwareDatetime
from starlette.responses import Response

from services.cases.docket.domain.acts import INPUT_TYPES, ActionInput
from services.cases.docket.domain.document import MOST_BYTES
from services.cases.docket.domain.expulsion import proposed_day
from services.cases.docket.domain.lifecycle import Action, Capacity, Procedure, procedure_of
from services.cases.docket.domain.matter import Matter
from services.cases.docket.errors import CaseWaits, DocumentErased, NamesSecretUnit, WrongCapacity
from services.cases.docket.schemas.bodies import EraseDocument, Statement
from services.cases.docket.schemas.documents import DocumentOut
from services.cases.docket.schemas.views import EntryOut, MatterOut
from services.cases.docket.store.documents import get_document
from services.cases.docket.store.views import kind_of, read_matter, visible_docket, visible_matters
from services.cases.docket.store.visibility import BY_ROLE, CallerTraits, caller
from services.cases.docket.tables import document_chunks
from services.cases.docket.usecases import docket, documents
from services.cases.docket.usecases.docket import EMPTY
from services.cases.settings import CasesSettings
from shared.contracts.base import MemberId
from shared.db.officers import copy_of
from shared.db.rulebooks import find_rulebook
from shared.http.access import MEMBER_HEADER, NO_MEMBER, Access
from shared.http.bodies import BodyRule, CurrentUpload
from shared.http.context import RequestContext
from shared.http.declarations import declares
from shared.http.dependencies import CurrentReader, id_path
from shared.http.files import FILE_BODY, FILE_RESPONSE, download
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.kernel.actor import Actor, Role, Scope, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.terms import civil_day
from shared.kernel.versions import ANY_VERSION, Expected


class OrFromOutside(Access):
    """Also admits a person whom two officers have named for one case, unless it acts for a member."""

    async def __call__(self, request: Request, db: CurrentReader) -> None:  # type: ignore[override]  # FastAPI reads the signature
        """Refuse the caller, or note its member or its case."""
        actor: Actor = request.state.actor
        represented = partial(request.app.state.service.represented, db)
        try:
            actor, is_admitted = await self.check(request, actor, represented), True
        except NotFound:
            if request.headers.get(MEMBER_HEADER, NO_MEMBER) != NO_MEMBER:
                raise
            is_admitted = False
        if actor.member_id is None and not actor.has(*BY_ROLE):
            named = await copy_of(db, subject_of(actor))
            actor = replace(actor, only_case=named.only_case if named else None)
        if not is_admitted and actor.only_case is None:
            raise NotFound
        request.state.actor = actor

    def described(self, method: str) -> str:
        """Who may call the route, as text for the API reference."""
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
UNITS_ORGAN_AND_OUTSIDERS = OrFromOutside(
    roles=UNITS_AND_ORGAN.roles, scope=Scope.CASES, systems=True, former=True
)
UNITS_ORGAN_AND_PERSONS = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.AUTHORITY}),
    scope=Scope.CASES,
    systems=True,
    former=True,
    persons=True,
)

WITH_AN_AGENDA = OrFromOutside(
    roles=frozenset({Role.CASE_OFFICER, Role.MEDIATOR, Role.AUTHORITY}),
    scope=Scope.CASES,
    systems=True,
    former=True,
)

ANYONE_IN_A_MATTER = OrFromOutside(
    roles=frozenset({Role.CASE_OFFICER, Role.MEDIATOR}),
    scope=Scope.CASES,
    systems=True,
    former=True,
    persons=True,
)

DisputeId = Annotated[str, id_path("dsp")]
ReportId = Annotated[str, id_path("rpt")]
CaseId = Annotated[str, id_path("cas")]
InspectionId = Annotated[str, id_path("ins")]
AssessmentId = Annotated[str, id_path("asm")]
DocumentId = Annotated[str, id_path("doc")]


class CasesContext(RequestContext):
    """Shows matters. Raises NotFound for those that the caller cannot see."""

    settings: CasesSettings

    async def enter(
        self,
        matter_id: str,
        action: Action,
        body: Statement | None = None,
        expected: Expected = ANY_VERSION,
    ) -> MatterOut:
        """Take an action that needs only one docket entry. Returns the matter in its new state."""
        kind = INPUT_TYPES.get((procedure_of(matter_id), action), ActionInput)
        content = body.content(kind) if body else EMPTY
        matter = await docket.enter(self.tx, matter_id, action, self.actor, content, expected)
        return await self.matter(matter)

    async def matter(self, matter: Matter, *, created: bool = False) -> MatterOut:
        """A matter after an action on it."""
        shown = await self.read(matter.id)
        return self.created(shown) if created else shown

    async def read(self, matter_id: str) -> MatterOut:
        """One matter as it is now."""
        procedure = procedure_of(matter_id)
        row = await read_matter(self.db, self.actor, procedure, matter_id)
        shown = MatterOut.of(row, procedure, self.actor, self.url)
        if Action.DECISION in shown.allowed_actions:
            rulebook = await find_rulebook(self.db, row.rulebook_version) or REFERENCE_RULEBOOK
            day = proposed_day(rulebook, civil_day(row.now, self.db.zone))
            shown = shown.model_copy(update={"proposed_effective_on": day})
        return self.versioned(shown, shown.version)


CurrentContext = Annotated[CasesContext, Depends(CasesContext.of_request)]


def add_reading_routes(router: APIRouter, procedure: Procedure) -> None:
    """Add the read routes for the matters of one kind."""
    name, plural = procedure.name, procedure.path.replace("-", "_")
    kind = name.replace("_", " ")
    for path, route, called, summary in (
        ("", _list(procedure), f"list_{plural}", f"List {kind}s"),
        ("/{id}", _one(procedure), f"read_{name}", f"Read one {kind}"),
        ("/{id}/docket", _docket(procedure), f"read_{name}_docket", f"Read a {kind}'s docket"),
    ):
        router.get(path, name=called, summary=summary)(route)


def _list(procedure: Procedure) -> Callable[..., Any]:
    states: Any = procedure.states

    async def list_matters(
        ctx: CurrentContext,
        pager: CurrentPager,
        status: Annotated[states | None, Query(description="Only those with this status.")] = None,
        unit: Annotated[
            MemberId | None, Query(description="Only matters in which this unit takes part.")
        ] = None,
        known_to_unit: Annotated[
            bool, Query(description="With `unit`: only those that it knows of and has not left.")
        ] = False,
        capacity: Annotated[
            Capacity | None, Query(description="Only matters in which you have this capacity.")
        ] = None,
        overdue: Annotated[
            bool,
            Query(description="Only matters in which something is late that can still be done."),
        ] = False,
        mine: Annotated[
            bool, Query(description="Only matters that you have taken on, or of your unit.")
        ] = False,
        unassigned: Annotated[
            bool, Query(description="Only matters that no officer or mediator has taken on.")
        ] = False,
        changed_since: Annotated[
            AwareDatetime | None, Query(description="Only matters with a later entry.")
        ] = None,
        sort: Annotated[
            Literal["latest", "last_day"],
            Query(description="`last_day`: the matter whose next last day comes first."),
        ] = "latest",
    ) -> Page[MatterOut]:
        """The matters that you can see. There is no total, because it would reveal matters hidden from you."""
        filters = {
            "status": status,
            "unit": unit,
            "known_to_unit": unit and known_to_unit,
            "capacity": capacity,
            "overdue": overdue,
            "mine": mine,
            "unassigned": unassigned,
            "changed_since": changed_since,
        }
        given: dict[str, Any] = {name: value for name, value in filters.items() if value}
        return await pager.page(
            ctx.db,
            visible_matters(
                CallerTraits.of(ctx.actor), frozenset(given), by_last_day=sort == "last_day"
            ),
            lambda row: MatterOut.of(row, procedure, ctx.actor, ctx.url),
            **kind_of(procedure),
            **caller(ctx.actor, procedure.prefix),
            **given,
        )

    return list_matters


def _one(procedure: Procedure) -> Callable[..., Any]:
    async def read_one(
        id: Annotated[str, id_path(procedure.prefix)], ctx: CurrentContext
    ) -> MatterOut:
        """404 if it does not exist or you cannot see it."""
        return await ctx.read(id)

    return read_one


def _docket(procedure: Procedure) -> Callable[..., Any]:
    async def read_docket(
        id: Annotated[str, id_path(procedure.prefix)], ctx: CurrentContext, pager: CurrentPager
    ) -> Page[EntryOut]:
        """The entries that you can see, in order."""
        page = await pager.page(
            ctx.db,
            visible_docket(CallerTraits.of(ctx.actor)),
            lambda row: EntryOut.of(row, ctx.actor, ctx.url),
            id=id,
            kind=procedure.prefix,
            **caller(ctx.actor, procedure.prefix),
        )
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


def _view(row: Any, public_url: str) -> DocumentOut:
    return DocumentOut.from_row(row, object="document", url=f"{public_url}/v1/documents/{row.id}")


@router.post(
    "",
    status_code=201,
    summary="Upload a document",
    dependencies=[Depends(BodyRule(MOST_BYTES, media_types=(), spooled=True))],
    openapi_extra=FILE_BODY,
)
async def upload_document(
    upload: CurrentUpload,
    ctx: CurrentContext,
    existing: Annotated[
        bool,
        Query(
            description="True if the document is older than its dispute. It can then also be used elsewhere."
        ),
    ] = False,
) -> DocumentOut:
    """The file is the request body, at most 20 MiB. Then use its `id` in an entry. Unused documents are deleted after a day.

    A document filed in a dispute cannot be used in a report or a case. If a party of the dispute uploads the same bytes
    again, this copy is refused as well. The check prevents mistakes only: a file with one changed byte passes.
    """
    row = await documents.upload_document(
        ctx.tx,
        ctx.actor,
        upload.file,
        sha256=upload.sha256,
        size=upload.size,
        existing=existing,
    )
    return _view(row, ctx.url)


@router.get(
    "/{id}",
    summary="Download a document",
    response_class=Response,
    responses=FILE_RESPONSE,
)
@declares(DocumentErased)
async def download_document(id: DocumentId, ctx: CurrentContext, request: Request) -> Response:
    """For the uploader, and for everyone who can see an entry with this document. The file name is its title there."""
    row = await get_document(ctx.db, id, ctx.actor)
    if row.erased_at is not None:
        raise DocumentErased(sha256=row.sha256, reason=row.erased_because)
    database = request.app.state.database
    return download(database, document_chunks, id, row.size, row.title or id)


@router.post("/{id}/erasure", summary="Erase a document")
@declares(CaseWaits, NamesSecretUnit, WrongCapacity)
async def erase_document(id: DocumentId, body: EraseDocument, ctx: CurrentContext) -> DocumentOut:
    """For case officers, for example at the request of a third person. The checksum and the reason are kept.

    Under the two-person rule (`organ.four_eyes`), a document in a docket needs two officers. After the first call, `erased_at` is
    null, and the request is in the agenda of the other case officers. The document is erased when one of them sends this call
    before `erasure_waits_until`, which is seven days later. Otherwise the request lapses, and its author is told.

    The units that could read the document get a notice of the erasure.
    """
    return _view(await documents.erase_document(ctx.tx, id, ctx.actor, body.reason), ctx.url)

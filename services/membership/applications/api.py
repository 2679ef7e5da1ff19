"""``/v1/applications``: applications to accede, their documents, and corrections of refusals (Art. 28)."""

from datetime import datetime
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request, Response
from sqlalchemy import Row

from services.membership.applications import store
from services.membership.applications.domain.allowed_actions import (
    open_on_application,
    withheld_on_application,
)
from services.membership.applications.domain.application import MOST_BYTES, Application
from services.membership.applications.errors import (
    GroundNotLawful,
    HandledByRepresentative,
    HandlerDecidedCancellation,
    HandlerIsParty,
    MissingItemsUnnamed,
    NotEntitledToSign,
    NotTheApplicant,
    ReasonsMissing,
    RulesNotAccepted,
    TooManyApplications,
    TooManyDocuments,
)
from services.membership.applications.schemas import (
    ApplicationOut,
    ApproveApplication,
    CloseApplication,
    EarlierRefusalOut,
    EntrustedMandateIn,
    EntrustedMandateOut,
    NameSuccessor,
    ParticularsOut,
    RefuseApplication,
    ResubmitApplication,
    ReturnApplication,
    SignedTextOut,
    SubmitApplication,
)
from services.membership.applications.tables import application_chunks
from services.membership.applications.usecases import applications, refusals
from services.membership.members.api import CurrentContext, MembershipContext
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.members.errors import NameTaken
from services.membership.members.schemas import MembershipRecordOut
from services.membership.register.api import REGISTRAR
from services.membership.register.domain.member import Member
from services.membership.register.errors import (
    AlreadyMember,
    DayInTheFuture,
    IdentifierNotValid,
    MandateTermNotValid,
    NothingChanged,
    NotTheLegalRepresentative,
    ParticularsNotValid,
    PeriodsWouldOverlap,
    ScopesNotOfKind,
    SubjectHasMandate,
)
from services.membership.register.store import members
from shared.db.rows import from_row
from shared.db.searching import words_of
from shared.http.access import SIGNED_IN
from shared.http.approvals import PENDING_APPROVAL
from shared.http.bodies import BodyRule, CurrentUpload
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.etags import IfMatch, RequiredIfMatch
from shared.http.files import BYTES, FILE_BODY, FILE_RESPONSE, download, download_headers
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Copied, Line, Prose
from shared.http.views import BasisOut, SubjectOut, View, sent
from shared.http.withheld import WithheldOut
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.rulebook import SectorUnknown
from shared.kernel.terms import civil_day
from shared.kernel.versions import Outdated


class ApplicationsContext(MembershipContext):
    """Shows applications."""

    def application(
        self,
        application: Application,
        row: Row[Any] | None = None,
        former: Member | None = None,
        *,
        created: bool = False,
    ) -> ApplicationOut:
        """An application. ``row``: None if it was saved by this request. ``former``: the unit that returns."""
        now = row.now if row else self.tx.now
        updated_at = row.updated_at if row else now
        shown = self._application(application, now, updated_at, former, row)
        self.versioned(shown, application.version)
        return self.created(shown) if created else shown

    def listed_application(self, row: Row[Any]) -> ApplicationOut:
        """An application in a list."""
        return self._application(from_row(Application, row), row.now, row.updated_at, row=row)

    def _application(
        self,
        application: Application,
        now: datetime,
        updated_at: datetime,
        former: Member | None = None,
        row: Row[Any] | None = None,
    ) -> ApplicationOut:
        is_registrar = self.actor.has(Role.REGISTRAR)
        is_open = application.status is ApplicationStatus.SUBMITTED
        today = civil_day(now, self.db.zone)
        asking = application, self.own_subject, now
        withheld = withheld_on_application(*asking, is_registrar=is_registrar)
        return ApplicationOut.from_row(
            application,
            object="application",
            url=f"{self.url}/v1/applications/{application.id}",
            allowed_actions=open_on_application(*asking, is_registrar=is_registrar),
            withheld_actions=WithheldOut.all_of(withheld),
            particulars=ParticularsOut.of(application.particulars),
            legal_representative_subject=SubjectOut.of(application.legal_representative_subject),
            entrusted=[
                EntrustedMandateOut.from_row(mandate, subject=SubjectOut.of(mandate.subject))
                for mandate in application.entrusted
            ],
            decided_by=SubjectOut.of(application.decided_by)
            if is_registrar and application.decided_by
            else None,
            signed_text=SignedTextOut.of(application.signed_text),
            review_overdue=is_open and today > application.review_due_on,
            review_basis=BasisOut.of(application.review_basis),
            former_membership=MembershipRecordOut(**self._record(former)) if former else None,
            formerly_used_by=getattr(row, "holders", None),
            other_applications=getattr(row, "others", None),
            earlier_refusals=[EarlierRefusalOut.from_row(r) for r in application.earlier_refusals],
            created_at=application.submitted_at,
            updated_at=updated_at,
        )


CurrentApplicationsContext = Annotated[ApplicationsContext, Depends(ApplicationsContext.of_request)]

router = APIRouter(prefix="/v1/applications", tags=["accession"], route_class=ServiceRoute)

ApplicationId = Annotated[str, id_path("app")]


@router.post("", dependencies=[Depends(SIGNED_IN)], status_code=201, summary="Apply to accede")
@declares(
    AlreadyMember,
    IdentifierNotValid,
    MandateTermNotValid,
    ParticularsNotValid,
    SectorUnknown,
    TooManyApplications,
    etag=True,
    location=True,
)
async def submit_application(
    body: SubmitApplication, ctx: CurrentApplicationsContext
) -> ApplicationOut:
    """Any signed-in person can apply for a unit. If several do, the approval of one application closes the others."""
    application = await applications.submit_application(
        ctx.tx,
        ctx.own_subject,
        identifier=body.identifier,
        particulars=body.particulars.checked(),
        legal_representative_subject=body.represented_by(ctx.issuer, ctx.own_subject),
        accepts_rules=body.accepts_rules,
        remark=body.remark,
        entrusted=[mandate.entrusted(ctx.issuer) for mandate in body.entrusted],
        most=ctx.settings.applications_in_progress,
    )
    return ctx.application(application, created=True)


@router.get("", dependencies=[Depends(SIGNED_IN)], summary="Applications")
async def list_applications(
    ctx: CurrentApplicationsContext,
    pager: CurrentPager,
    status: Annotated[ApplicationStatus | None, Query()] = None,
    q: Annotated[
        Copied | None,
        Query(description="Words in the names, or the start or four characters of the identifier."),
    ] = None,
) -> Page[ApplicationOut]:
    """Newest first. The registrar sees all applications, others only those to which they are a party."""
    is_party = not ctx.actor.has(Role.REGISTRAR)
    return await pager.page(
        ctx.db,
        store.applications_of(party=is_party, status=status is not None, q=q is not None),
        ctx.listed_application,
        status=status,
        words=words_of(q),
        **store.party(ctx.actor),
    )


@router.get("/{application_id}", dependencies=[Depends(SIGNED_IN)], summary="An application")
@declares(NotFound)
async def read_application(
    application_id: ApplicationId, ctx: CurrentApplicationsContext
) -> ApplicationOut:
    """Only the parties and the registrar can read an application. Others get a 404."""
    row = await store.read_application(ctx.db, application_id, ctx.actor)
    former = None
    if row.member_id is not None and ctx.actor.has(Role.REGISTRAR):
        former = await members.get_member(ctx.db, row.member_id)
    return ctx.application(from_row(Application, row), row, former)


@router.post(
    "/{application_id}/returning",
    dependencies=[Depends(REGISTRAR)],
    summary="Return an application",
)
@declares(HandlerDecidedCancellation, HandlerIsParty, MissingItemsUnnamed, NotAllowedNow, etag=True)
async def return_application(
    application_id: ApplicationId,
    body: ReturnApplication,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """The registrar lists what is missing. The applicant can then resubmit the application."""
    missing = body.missing
    return ctx.application(
        await applications.return_application(ctx.tx, application_id, ctx.actor, missing, expected)
    )


@router.post(
    "/{application_id}/resubmission",
    dependencies=[Depends(SIGNED_IN)],
    summary="Resubmit a returned application",
)
@declares(
    HandledByRepresentative,
    NotAllowedNow,
    NotFound,
    NotTheApplicant,
    ParticularsNotValid,
    SectorUnknown,
    etag=True,
)
async def resubmit_application(
    application_id: ApplicationId,
    body: ResubmitApplication,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """The applicant adds what was missing. The legal entity stays the same."""
    application = await applications.resubmit_application(
        ctx.tx,
        application_id,
        ctx.actor,
        particulars=body.particulars.checked(),
        legal_representative_subject=body.represented_by(ctx.issuer, ctx.own_subject),
        accepts_rules=body.accepts_rules,
        remark=body.remark,
        expected=expected,
    )
    return ctx.application(application)


@router.post(
    "/{application_id}/succession",
    dependencies=[Depends(SIGNED_IN)],
    summary="Name another legal representative",
)
@declares(
    HandledByRepresentative,
    NotAllowedNow,
    NotFound,
    NotTheApplicant,
    NothingChanged,
    ParticularsNotValid,
    etag=True,
)
async def name_successor(
    application_id: ApplicationId,
    body: NameSuccessor,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """The former one can neither sign nor get the mandate of the unit. An approved application is reviewed again."""
    name, subject = body.legal_representative, body.subject.within(ctx.issuer)
    return ctx.application(
        await applications.name_successor(
            ctx.tx, application_id, ctx.actor, name, subject, expected
        )
    )


@router.post(
    "/{application_id}/mandate",
    dependencies=[Depends(SIGNED_IN)],
    summary="File an entrusted representative's mandate",
)
@declares(
    HandledByRepresentative,
    MandateTermNotValid,
    NotAllowedNow,
    NotFound,
    NotTheApplicant,
    etag=True,
)
async def file_mandate(
    application_id: ApplicationId,
    body: EntrustedMandateIn,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """The mandate allows its holder to sign the instrument from now on, and nothing else. A new legal representative needs `succession`."""
    mandate = body.entrusted(ctx.issuer)
    return ctx.application(
        await applications.file_mandate(ctx.tx, application_id, ctx.actor, mandate, expected)
    )


@router.post(
    "/{application_id}/approval",
    dependencies=[Depends(REGISTRAR)],
    summary="Approve an application",
)
@declares(
    HandlerDecidedCancellation,
    HandlerIsParty,
    NameTaken,
    RulesNotAccepted,
    etag=True,
    approval=True,
)
async def approve_application(
    application_id: ApplicationId,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
    body: ApproveApplication | None = None,
) -> ApplicationOut:
    """The unit meets both criteria of Art. 28. It becomes a member when the instrument is signed.

    If a member or an approved applicant with another identifier has its registered name (`legal_name_zh`), the approval needs `name_confirmed`.
    """
    is_confirmed = body is not None and body.name_confirmed
    return ctx.application(
        await applications.approve_application(
            ctx.tx, application_id, ctx.actor, expected, ctx.issuer, is_confirmed=is_confirmed
        )
    )


@router.post(
    "/{application_id}/refusal", dependencies=[Depends(REGISTRAR)], summary="Refuse an application"
)
@declares(
    GroundNotLawful,
    HandlerDecidedCancellation,
    HandlerIsParty,
    NotAllowedNow,
    ReasonsMissing,
    etag=True,
)
async def refuse_application(
    application_id: ApplicationId,
    body: RefuseApplication,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """A refusal needs one of the two lawful grounds, and reasons (Art. 28)."""
    return ctx.application(
        await applications.refuse_application(
            ctx.tx, application_id, ctx.actor, body.ground, body.reasons, expected
        )
    )


@router.post(
    "/{application_id}/closing", dependencies=[Depends(REGISTRAR)], summary="Close an application"
)
@declares(HandlerDecidedCancellation, HandlerIsParty, NotAllowedNow, ReasonsMissing, etag=True)
async def close_application(
    application_id: ApplicationId,
    body: CloseApplication,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """The applicant does not act for the unit. This is not a refusal of the unit (Art. 28)."""
    reasons = body.reasons
    return ctx.application(
        await applications.close_application(ctx.tx, application_id, ctx.actor, reasons, expected)
    )


@router.post(
    "/{application_id}/instrument",
    dependencies=[Depends(SIGNED_IN)],
    summary="Sign the instrument of accession",
)
@declares(
    AlreadyMember,
    DayInTheFuture,
    MandateTermNotValid,
    NotAllowedNow,
    NotEntitledToSign,
    NotFound,
    NotTheLegalRepresentative,
    PeriodsWouldOverlap,
    ScopesNotOfKind,
    SubjectHasMandate,
    etag=True,
)
async def sign_instrument(
    application_id: ApplicationId, expected: IfMatch, ctx: CurrentApplicationsContext
) -> ApplicationOut:
    """The legal representative or a person with a valid mandate signs. The unit is a member from then on."""
    return ctx.application(
        await applications.sign_instrument(ctx.tx, application_id, ctx.actor, expected)
    )


@router.post(
    "/{application_id}/retraction",
    dependencies=[Depends(SIGNED_IN)],
    summary="Retract an application",
)
@declares(NotAllowedNow, NotFound, NotTheApplicant, etag=True)
async def retract_application(
    application_id: ApplicationId, expected: IfMatch, ctx: CurrentApplicationsContext
) -> ApplicationOut:
    """Possible until the application is refused or signed."""
    return ctx.application(
        await applications.retract_application(ctx.tx, application_id, ctx.actor, expected)
    )


documents_router = APIRouter(
    prefix="/v1/applications/{application_id}/documents",
    tags=["accession"],
    dependencies=[Depends(SIGNED_IN)],
    route_class=ServiceRoute,
)

DocumentId = Annotated[str, id_path("doc")]


class ApplicationDocumentOut(View):
    """A document of an application."""

    id: str
    object: Literal["application_document"] = "application_document"
    title: str
    size: int
    sha256: str


class ApplicationDocumentsOut(View):
    """All documents of an application, oldest first."""

    items: list[ApplicationDocumentOut]


@documents_router.post(
    "",
    status_code=201,
    dependencies=[Depends(BodyRule(MOST_BYTES, media_types=(), spooled=True))],
    openapi_extra=FILE_BODY,
    summary="Add a document to an application",
)
@declares(NotAllowedNow, NotFound, NotTheApplicant, Outdated, TooManyDocuments)
async def add_application_document(
    application_id: ApplicationId,
    upload: CurrentUpload,
    ctx: CurrentContext,
    title: Annotated[Line, Query(description="What the document is.")],
) -> ApplicationDocumentOut:
    """For the applicant, until the application is decided. The file is the request body, at most 5 MiB."""
    row = await applications.add_document(ctx.tx, application_id, ctx.actor, title, upload)
    return ApplicationDocumentOut.from_row(row, object="application_document")


@documents_router.get("", summary="An application's documents")
@declares(NotFound)
async def list_application_documents(
    application_id: ApplicationId, ctx: CurrentContext
) -> ApplicationDocumentsOut:
    """For the parties and the registrar."""
    await store.read_application(ctx.db, application_id, ctx.actor)
    return ApplicationDocumentsOut(
        items=[
            ApplicationDocumentOut.from_row(row, object="application_document")
            for row in await store.list_documents(ctx.db, application_id)
        ]
    )


@documents_router.get(
    "/{id}",
    summary="Download a document of an application",
    response_class=Response,
    responses=FILE_RESPONSE,
)
@declares(NotFound)
async def download_application_document(
    application_id: ApplicationId, id: DocumentId, ctx: CurrentContext, request: Request
) -> Response:
    """For the parties and the registrar."""
    await store.read_application(ctx.db, application_id, ctx.actor)
    document = await store.get_document(ctx.db, application_id, id)
    if document.content:
        return Response(
            document.content, media_type=BYTES, headers=download_headers(document.title)
        )
    return download(
        request.app.state.database, application_chunks, id, document.size, document.title
    )


refusals_router = APIRouter(
    prefix="/v1/applications/{application_id}",
    tags=["accession"],
    dependencies=[Depends(REGISTRAR)],
    route_class=ServiceRoute,
)


class ReopenApplication(Body):
    """Why the refusal was a mistake. The applicant reads this."""

    model_config = sent({"reasons": "误将另一份申请的决定登记在本申请上。"})

    reasons: Prose


@refusals_router.post(
    "/correction", summary="Correct the reasons of a refusal", responses=PENDING_APPROVAL
)
@declares(
    GroundNotLawful,
    HandlerDecidedCancellation,
    HandlerIsParty,
    NothingChanged,
    ReasonsMissing,
    etag=True,
    approval=True,
)
async def correct_refusal(
    application_id: ApplicationId,
    body: RefuseApplication,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """It needs a second registrar. The former words stay in `earlier_refusals`, and the applicant is told."""
    return ctx.application(
        await refusals.correct_refusal(
            ctx.tx, application_id, ctx.own_subject, body.ground, body.reasons, expected
        )
    )


@refusals_router.post("/reopening", summary="Take a refusal back", responses=PENDING_APPROVAL)
@declares(AlreadyMember, HandlerDecidedCancellation, HandlerIsParty, etag=True, approval=True)
async def reopen_application(
    application_id: ApplicationId,
    body: ReopenApplication,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """It needs a second registrar. The application is `submitted` again, with a new term, and the applicant is told."""
    return ctx.application(
        await refusals.reopen_application(
            ctx.tx, application_id, ctx.own_subject, body.reasons, expected
        )
    )

"""Routes under ``/v1/applications``: membership applications, their documents, and corrections of refusals
(Art. 28).
"""

from datetime import datetime
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request, Response
from sqlalchemy import Row

from services.membership.applications import store
from services.membership.applications.domain.allowed_actions import (
    allowed_application_actions,
    withheld_application_actions,
)
from services.membership.applications.domain.application import (
    MAX_APPLICATION_DOCUMENT_BYTES,
    Application,
)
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
from shared.db.searching import split_search_terms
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
from shared.http.views import BasisOut, SubjectOut, View, request_example
from shared.http.withheld_actions import WithheldOut
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.rulebook import SectorUnknown
from shared.kernel.time_limits import civil_day
from shared.kernel.versions import Outdated


class ApplicationsContext(MembershipContext):
    """Request context that builds the response models for membership applications."""

    def application(
        self,
        application: Application,
        row: Row[Any] | None = None,
        former: Member | None = None,
        *,
        created: bool = False,
    ) -> ApplicationOut:
        """Build the response for a single application and set its ``ETag``.

        ``row`` is the application's database row, or None if this request has just saved it. ``former`` is the member
        record of a returning unit.
        """
        now = row.now if row else self.tx.now
        updated_at = row.updated_at if row else now
        out = self._application(application, now, updated_at, former, row)
        self.versioned(out, application.version)
        return self.created(out) if created else out

    def listed_application(self, row: Row[Any]) -> ApplicationOut:
        """Build the list item for an application's database row."""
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
        action_args = application, self.own_subject, now
        withheld = withheld_application_actions(*action_args, is_registrar=is_registrar)
        return ApplicationOut.from_row(
            application,
            object="application",
            url=f"{self.url}/v1/applications/{application.id}",
            allowed_actions=allowed_application_actions(*action_args, is_registrar=is_registrar),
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


@router.post("", dependencies=[Depends(SIGNED_IN)], status_code=201, summary="Apply for membership")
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
    """Submits a membership application for an organization. Any signed-in user can apply.

    If there are several applications for the same organization, approving one closes the others.
    """
    application = await applications.submit_application(
        ctx.tx,
        ctx.own_subject,
        identifier=body.identifier,
        particulars=body.particulars.checked(),
        legal_representative_subject=body.representative_subject(ctx.issuer, ctx.own_subject),
        accepts_rules=body.accepts_rules,
        remark=body.remark,
        entrusted=[mandate.entrusted(ctx.issuer) for mandate in body.entrusted],
        most=ctx.settings.applications_in_progress,
    )
    return ctx.application(application, created=True)


@router.get("", dependencies=[Depends(SIGNED_IN)], summary="List membership applications")
async def list_applications(
    ctx: CurrentApplicationsContext,
    pager: CurrentPager,
    status: Annotated[ApplicationStatus | None, Query()] = None,
    q: Annotated[
        Copied | None,
        Query(
            description="Search for words in the organization's names, or for the start or at least four characters of its identifier."
        ),
    ] = None,
) -> Page[ApplicationOut]:
    """Lists membership applications, newest first. Registrars see all applications; other callers see only those to
    which they are a party.
    """
    is_party = not ctx.actor.has(Role.REGISTRAR)
    return await pager.page(
        ctx.db,
        store.applications_query(party=is_party, status=status is not None, q=q is not None),
        ctx.listed_application,
        status=status,
        words=split_search_terms(q),
        **store.party_parameters(ctx.actor),
    )


@router.get(
    "/{application_id}", dependencies=[Depends(SIGNED_IN)], summary="Get a membership application"
)
@declares(NotFound)
async def read_application(
    application_id: ApplicationId, ctx: CurrentApplicationsContext
) -> ApplicationOut:
    """Returns a membership application. Only its parties and registrars can read it; other callers get a 404."""
    row = await store.read_application(ctx.db, application_id, ctx.actor)
    former = None
    if row.member_id is not None and ctx.actor.has(Role.REGISTRAR):
        former = await members.get_member(ctx.db, row.member_id)
    return ctx.application(from_row(Application, row), row, former)


@router.post(
    "/{application_id}/returning",
    dependencies=[Depends(REGISTRAR)],
    summary="Return an incomplete application to the applicant",
)
@declares(HandlerDecidedCancellation, HandlerIsParty, MissingItemsUnnamed, NotAllowedNow, etag=True)
async def return_application(
    application_id: ApplicationId,
    body: ReturnApplication,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Sends the application back with a list of missing items. The applicant can then resubmit it."""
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
    """Submits a returned application again, with the missing details added. The organization's identifier cannot be
    changed.
    """
    application = await applications.resubmit_application(
        ctx.tx,
        application_id,
        ctx.actor,
        particulars=body.particulars.checked(),
        legal_representative_subject=body.representative_subject(ctx.issuer, ctx.own_subject),
        accepts_rules=body.accepts_rules,
        remark=body.remark,
        expected=expected,
    )
    return ctx.application(application)


@router.post(
    "/{application_id}/succession",
    dependencies=[Depends(SIGNED_IN)],
    summary="Replace the legal representative in an application",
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
    """Names a new legal representative. The previous one can then neither sign the instrument of accession nor receive
    the unit's mandate. An approved application is reviewed again.
    """
    name, subject = body.legal_representative, body.subject.within(ctx.issuer)
    return ctx.application(
        await applications.name_successor(
            ctx.tx, application_id, ctx.actor, name, subject, expected
        )
    )


@router.post(
    "/{application_id}/mandate",
    dependencies=[Depends(SIGNED_IN)],
    summary="Authorize a person to sign for an applicant",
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
    """Adds a mandate to the application. From now on, its holder can sign the instrument of accession, but do nothing
    else. To name a new legal representative, use `succession`.
    """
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
    """Approves the application, confirming that the unit meets both criteria of Art. 28. The unit becomes a member when
    the instrument of accession is signed.

    If a member or an approved applicant with a different identifier has the same registered name (`legal_name_zh`), the
    request must set `name_confirmed`.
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
    """Refuses the application. The request must state one of the two lawful grounds and give reasons (Art. 28)."""
    return ctx.application(
        await applications.refuse_application(
            ctx.tx, application_id, ctx.actor, body.ground, body.reasons, expected
        )
    )


@router.post(
    "/{application_id}/closing",
    dependencies=[Depends(REGISTRAR)],
    summary="Close an application that the organization did not authorize",
)
@declares(HandlerDecidedCancellation, HandlerIsParty, NotAllowedNow, ReasonsMissing, etag=True)
async def close_application(
    application_id: ApplicationId,
    body: CloseApplication,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Closes the application because the applicant is not authorized to act for the unit. This is not a refusal of the
    unit (Art. 28).
    """
    reasons = body.reasons
    return ctx.application(
        await applications.close_application(ctx.tx, application_id, ctx.actor, reasons, expected)
    )


@router.post(
    "/{application_id}/instrument",
    dependencies=[Depends(SIGNED_IN)],
    summary="Sign the instrument of accession to become a member",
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
    """Signs the instrument of accession for an approved application, which makes the unit a member immediately. The
    caller must be the legal representative or hold a valid mandate to sign.
    """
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
    """Retracts the caller's own application. This is possible until the application is refused or signed."""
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
    """A document attached to a membership application."""

    id: str
    object: Literal["application_document"] = "application_document"
    title: str
    size: int
    sha256: str


class ApplicationDocumentsOut(View):
    """All documents attached to a membership application, oldest first."""

    items: list[ApplicationDocumentOut]


@documents_router.post(
    "",
    status_code=201,
    dependencies=[Depends(BodyRule(MAX_APPLICATION_DOCUMENT_BYTES, media_types=(), spooled=True))],
    openapi_extra=FILE_BODY,
    summary="Add a document to an application",
)
@declares(NotAllowedNow, NotFound, NotTheApplicant, Outdated, TooManyDocuments)
async def add_application_document(
    application_id: ApplicationId,
    upload: CurrentUpload,
    ctx: CurrentContext,
    title: Annotated[Line, Query(description="A title that describes the document.")],
) -> ApplicationDocumentOut:
    """Attaches a file to the application. Only the applicant can do this, while the application is in progress. Send
    the file as the request body (at most 5 MiB).
    """
    row = await applications.add_document(ctx.tx, application_id, ctx.actor, title, upload)
    return ApplicationDocumentOut.from_row(row, object="application_document")


@documents_router.get("", summary="List an application's documents")
@declares(NotFound)
async def list_application_documents(
    application_id: ApplicationId, ctx: CurrentContext
) -> ApplicationDocumentsOut:
    """Lists the documents attached to the application. Available to its parties and to registrars."""
    await store.read_application(ctx.db, application_id, ctx.actor)
    return ApplicationDocumentsOut(
        items=[
            ApplicationDocumentOut.from_row(row, object="application_document")
            for row in await store.list_documents(ctx.db, application_id)
        ]
    )


@documents_router.get(
    "/{id}",
    summary="Download an application's document",
    response_class=Response,
    responses=FILE_RESPONSE,
)
@declares(NotFound)
async def download_application_document(
    application_id: ApplicationId, id: DocumentId, ctx: CurrentContext, request: Request
) -> Response:
    """Returns the content of an attached document. Available to the application's parties and to registrars."""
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
    """A request to revoke the refusal of an application. `reasons` explains why the refusal was a mistake, and is shown
    to the applicant.
    """

    model_config = request_example({"reasons": "误将另一份申请的决定登记在本申请上。"})

    reasons: Prose


@refusals_router.post(
    "/correction",
    summary="Correct the reasons for refusing an application",
    responses=PENDING_APPROVAL,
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
    """Replaces the ground and reasons of the refusal. Requires a second registrar's approval. The previous wording
    remains in `earlier_refusals`, and the applicant is notified.
    """
    return ctx.application(
        await refusals.correct_refusal(
            ctx.tx, application_id, ctx.own_subject, body.ground, body.reasons, expected
        )
    )


@refusals_router.post(
    "/reopening", summary="Reopen a refused application", responses=PENDING_APPROVAL
)
@declares(AlreadyMember, HandlerDecidedCancellation, HandlerIsParty, etag=True, approval=True)
async def reopen_application(
    application_id: ApplicationId,
    body: ReopenApplication,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Revokes the refusal. Requires a second registrar's approval. The application returns to `submitted` with a new
    review deadline, and the applicant is notified.
    """
    return ctx.application(
        await refusals.reopen_application(
            ctx.tx, application_id, ctx.own_subject, body.reasons, expected
        )
    )

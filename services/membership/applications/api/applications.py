"""Routes for submitting, reviewing and signing membership applications (Art. 28)."""

from typing import Annotated

from fastapi import APIRouter, Depends, Query

from services.membership.applications import store
from services.membership.applications.api.context import ApplicationId, CurrentApplicationsContext
from services.membership.applications.domain.application import (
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
)
from services.membership.applications.schemas import (
    ApplicationOut,
    ApproveApplication,
    CloseApplication,
    EntrustedMandateIn,
    NameSuccessor,
    RefuseApplication,
    ResubmitApplication,
    ReturnApplication,
    SubmitApplication,
    account_of,
)
from services.membership.applications.usecases import applications
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.members.errors import NameTaken
from services.membership.register.api import REGISTRAR
from services.membership.register.errors import (
    AccountNotAnAddress,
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
from shared.http.access.rules import SIGNED_IN
from shared.http.declarations import declares
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.etags import IfMatch, RequiredIfMatch
from shared.http.route import ServiceRoute
from shared.http.strict import PastedLine
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.rulebook import SectorUnknown

router = APIRouter(prefix="/v1/applications", tags=["accession"], route_class=ServiceRoute)


@router.post(
    "",
    dependencies=[Depends(SIGNED_IN)],
    status_code=201,
    summary="Apply to join (submit a membership application)",
)
@declares(
    AccountNotAnAddress,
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
        # The applicant's own mandate (authority to act for the unit), if the unit signs on paper.
        clerk=body.clerk.clerk() if body.clerk else None,
        # The people authorized to sign for the unit.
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
        PastedLine | None,
        Query(
            description="Search for words in the organization's names, or for the start or at least four characters of its identifier."
        ),
    ] = None,
) -> Page[ApplicationOut]:
    """Lists membership applications, newest first. Registrars see all applications; other callers see only those to
    which they are a party.
    """
    sees_only_own = not ctx.actor.has(Role.REGISTRAR)
    return await pager.page(
        ctx.db,
        store.applications_query(party=sees_only_own, status=status is not None, q=q is not None),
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
    application = await applications.return_application(
        ctx.tx,
        application_id,
        registrar=ctx.actor,
        missing=body.missing,
        expected=expected,
        issuer=ctx.issuer,
    )
    return ctx.application(application)


@router.post(
    "/{application_id}/resubmission",
    dependencies=[Depends(SIGNED_IN)],
    summary="Resubmit a returned application",
)
@declares(
    AccountNotAnAddress,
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
        # The applicant's own mandate (authority to act for the unit), if the unit signs on paper.
        clerk=body.clerk.clerk() if body.clerk else None,
        expected=expected,
    )
    return ctx.application(application)


@router.post(
    "/{application_id}/succession",
    dependencies=[Depends(SIGNED_IN)],
    summary="Replace the legal representative in an application",
)
@declares(
    AccountNotAnAddress,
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
    application = await applications.name_successor(
        ctx.tx,
        application_id,
        applicant=ctx.actor,
        name=body.legal_representative,
        subject=account_of(body.subject, ctx.issuer),
        expected=expected,
    )
    return ctx.application(application)


@router.post(
    "/{application_id}/mandate",
    dependencies=[Depends(SIGNED_IN)],
    summary="Authorize a person to sign for an applicant",
)
@declares(
    AccountNotAnAddress,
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
            ctx.tx,
            application_id,
            registrar=ctx.actor,
            ground=body.ground,
            reasons=body.reasons,
            expected=expected,
            issuer=ctx.issuer,
        )
    )


@router.post(
    "/{application_id}/closing",
    dependencies=[Depends(REGISTRAR)],
    summary="Close an application that is unauthorized or was approved by mistake",
)
@declares(HandlerDecidedCancellation, HandlerIsParty, NotAllowedNow, ReasonsMissing, etag=True)
async def close_application(
    application_id: ApplicationId,
    body: CloseApplication,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Closes the application because the applicant is not authorized to act for the unit or, with
    `approved_by_mistake`, because it should not have been approved. This is not a refusal of the unit (Art. 28).
    """
    closed = await applications.close_application(
        ctx.tx,
        application_id,
        registrar=ctx.actor,
        reasons=body.reasons,
        expected=expected,
        issuer=ctx.issuer,
        approved_by_mistake=body.approved_by_mistake,
    )
    return ctx.application(closed)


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
    caller must be the legal representative or hold a valid mandate to sign. For a signature on paper, see
    `paper-signature`.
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

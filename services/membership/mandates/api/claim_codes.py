"""Routes for claim codes, the one-time codes that registrars issue to give a member its legal representative."""

from typing import Annotated, Any

from fastapi import APIRouter, Depends, Response
from sqlalchemy import Row

from services.membership.applications.errors import ReasonsMissing
from services.membership.bulletins.domain.editions import ONE_DAY
from services.membership.mandates import store
from services.membership.mandates.api.representatives import CurrentMandatesContext, MandatesContext
from services.membership.mandates.domain.claim_codes import actions_on_codes
from services.membership.mandates.errors import (
    AllRepresented,
    AlreadyReleased,
    BeyondOwnLastDay,
    ClaimCodeNotValid,
    ClaimedByIssuer,
    RevocationPending,
    SelfAuthorization,
    SuccessionUnderWay,
)
from services.membership.mandates.schemas import (
    Claim,
    ClaimCodeOut,
    ClaimCodesOut,
    IssueClaimCode,
    IssueClaimCodes,
    NamedRepresentativeOut,
    RepresentativeOut,
    SuccessorOut,
)
from services.membership.mandates.usecases import claim_codes
from services.membership.members.domain.extras import UNIT_EDITABLE_EXTRAS
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.api import REGISTRAR, REGISTRAR_OF_PUBLIC, MemberId
from services.membership.register.domain.rules import withhold_on_conflict_of_interest
from services.membership.register.errors import (
    MandateTermNotValid,
    NotMember,
    NotTheLegalRepresentative,
    ParticularsBackDated,
    ParticularsNotValid,
    ScopesNotOfKind,
    SubjectHasMandate,
)
from services.membership.register.store import second_registrar
from shared.http.access.rules import SIGNED_IN
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.spreadsheet import CSV, as_csv
from shared.http.responses.views import SubjectOut
from shared.http.responses.withheld_actions import WithheldOut
from shared.http.route import ServiceRoute
from shared.kernel.errors import NotFound
from shared.kernel.pending import OfficerIsConcerned
from shared.kernel.time_limits import civil_day

ImportId = Annotated[str, id_path("imp")]

router = APIRouter(prefix="/v1", tags=["representatives"], route_class=ServiceRoute)

BatchId = Annotated[str, id_path("clm")]
COLUMNS = (
    "legal_name_zh",
    "identifier",
    "legal_representative",
    "member_id",
    "code",
    "expires_at",
    "last_day",
    "legal_name_en",
    "contact_email",
    "contact_phone",
    "page",
    *UNIT_EDITABLE_EXTRAS,
)
"""The columns of the claim code CSV file.

``last_day`` is the last valid date, for human readers. ``page`` is the URL at which the code is entered.
"""
CODES_RESPONSE: dict[int | str, Any] = {201: {"content": {CSV: {"schema": {"type": "string"}}}}}


@router.post(
    "/members/{member_id}/claim-code",
    dependencies=[Depends(REGISTRAR_OF_PUBLIC)],
    status_code=201,
    summary="Issue a one-time access code for a member's legal representative",
)
@declares(NotFound, NotMember, ReasonsMissing)
async def issue_claim_code(
    member_id: MemberId, ctx: CurrentMandatesContext, body: IssueClaimCode | None = None
) -> ClaimCodeOut:
    """Issues a one-time code that makes its holder the member's legal representative.

    The code is shown only once. It works only after a second registrar has approved (released) it (house rule
    `organ.four_eyes`).

    If the member already has a representative who can act for it, reasons are required and the member receives a notice
    immediately. The code stops working if the legal representative in the register changes, so record a new name before
    issuing the code.

    If the register names a successor, now or from a later day (the member's `details.succession`), the code is for that
    person. Its approval ends the predecessor's mandate, but not before the change takes effect. Such a code stays valid
    whatever name the member enters. It stops working if a registrar enters another name or issues another code.
    """
    lifetime = ctx.settings.claim_code_lifetime
    reasons = body.reasons if body else None
    issued, code = await claim_codes.issue_claim_code(
        ctx.tx, member_id, ctx.own_subject, lifetime, reasons
    )
    is_released = issued.released_by is not None
    view = ClaimCodeOut.from_row(
        issued,
        object="claim_code",
        code=code,
        is_released=is_released,
        successor=SuccessorOut.of(issued),
    )
    return ctx.no_store(view)


@router.post(
    "/imports/{import_id}/claim-codes",
    dependencies=[Depends(REGISTRAR)],
    status_code=201,
    summary="Issue one-time access codes for the members of an import",
    response_class=Response,
    responses=CODES_RESPONSE,
)
@declares(AllRepresented, location=True)
async def issue_claim_codes(import_id: ImportId, ctx: CurrentMandatesContext) -> Response:
    """Returns a CSV file with a new claim code for each member of the import that has no representative yet. Earlier
    codes remain valid.

    A second registrar approves (releases) the whole batch at once. A retry with the same `Idempotency-Key` returns
    new codes and invalidates those of the first response.
    """
    return await _issue_as_csv(ctx, import_id=import_id)


@router.post(
    "/claim-codes",
    dependencies=[Depends(REGISTRAR)],
    status_code=201,
    summary="Issue one-time access codes to members without a representative",
    response_class=Response,
    responses=CODES_RESPONSE,
)
@declares(AllRepresented, location=True)
async def issue_missing_claim_codes(body: IssueClaimCodes, ctx: CurrentMandatesContext) -> Response:
    """Returns a CSV file with a new claim code for each member that has no representative yet. Earlier codes remain
    valid unless `ends_earlier` is true.

    A second registrar approves (releases) the whole batch at once. A retry with the same `Idempotency-Key` returns
    new codes and invalidates those of the first response.
    """
    return await _issue_as_csv(ctx, also_again=body.also_again, ends_earlier=body.ends_earlier)


@router.get(
    "/claim-codes",
    dependencies=[Depends(REGISTRAR)],
    summary="List batches of one-time access codes",
)
async def list_claim_codes(ctx: CurrentMandatesContext, pager: CurrentPager) -> Page[ClaimCodesOut]:
    """Lists the batches of claim codes, newest first. Each item stands for codes that were issued together. The codes
    themselves are not included.
    """
    conflicted_ids = await _conflicted_batch_ids(ctx)
    return await pager.page(
        ctx.db, store.BATCHES, lambda row: _batch_view(row, ctx, conflicted_ids)
    )


@router.get(
    "/claim-codes/{batch_id}",
    dependencies=[Depends(REGISTRAR)],
    summary="Get a batch of one-time access codes",
)
async def read_claim_codes(batch_id: BatchId, ctx: CurrentMandatesContext) -> ClaimCodesOut:
    """Returns who issued and approved a batch of claim codes, and the reasons for issuing it."""
    return _batch_view(
        await store.get_batch(ctx.db, batch_id), ctx, await _conflicted_batch_ids(ctx)
    )


@router.get(
    "/claim-codes/{batch_id}/addresses",
    dependencies=[Depends(REGISTRAR)],
    summary="List the legal representatives that a batch of access codes appoints",
)
async def list_named_representatives(
    batch_id: BatchId, ctx: CurrentMandatesContext, pager: CurrentPager
) -> Page[NamedRepresentativeOut]:
    """Lists the people whom a member import named by e-mail address. They become legal representatives when the batch
    is approved (released).
    """
    await store.get_batch(ctx.db, batch_id)
    return await pager.page(
        ctx.db, store.NAMED_REPRESENTATIVES, _named_representative_view, batch_id=batch_id, day=None
    )


@router.post(
    "/claim-codes/{batch_id}/release",
    dependencies=[Depends(REGISTRAR)],
    summary="Approve a batch of one-time access codes",
)
@declares(
    AlreadyReleased,
    MandateTermNotValid,
    NotTheLegalRepresentative,
    OfficerIsConcerned,
    ScopesNotOfKind,
    SecondRegistrarNeeded,
    SubjectHasMandate,
)
async def release_claim_codes(batch_id: BatchId, ctx: CurrentMandatesContext) -> ClaimCodesOut:
    """Approves (releases) a batch of claim codes so that they can be redeemed. The caller must not be the registrar who
    issued them.

    People whom a member import named by e-mail address become legal representatives immediately. `not_appointed` lists
    those who could not be appointed, with the reasons.

    If the batch has a `successor`, the predecessor's mandate ends now, or on `effective_on` if that is later.
    """
    await claim_codes.release_claim_codes(ctx.tx, batch_id, ctx.own_subject)
    return await read_claim_codes(batch_id, ctx)


@router.post(
    "/claims",
    dependencies=[Depends(SIGNED_IN)],
    status_code=201,
    summary="Become a member's representative with an access code or an invitation",
)
@declares(
    BeyondOwnLastDay,
    SelfAuthorization,
    ClaimCodeNotValid,
    ClaimedByIssuer,
    MandateTermNotValid,
    NotFound,
    NotMember,
    NotTheLegalRepresentative,
    ParticularsBackDated,
    ParticularsNotValid,
    RevocationPending,
    ScopesNotOfKind,
    SubjectHasMandate,
    SuccessionUnderWay,
    etag=True,
    location=True,
)
async def claim_membership(body: Claim, ctx: CurrentMandatesContext) -> RepresentativeOut:
    """Redeems a one-time code and makes the caller a representative of the member. A code issued by a registrar makes
    the caller the legal representative.
    """
    member, mandate = await claim_codes.claim_membership(
        ctx.tx, body.code, ctx.own_subject, body.name
    )
    return ctx.representative(member, mandate, created=True)


async def _issue_as_csv(ctx: MandatesContext, **options: Any) -> Response:
    """Issue a batch of claim codes, and return them as a CSV file. ``options`` go to ``claim_codes.issue_claim_codes``."""
    lifetime = ctx.settings.claim_code_lifetime
    issued = await claim_codes.issue_claim_codes(
        ctx.tx, ctx.own_subject, lifetime, replaces=ctx.earlier_result, **options
    )

    rows = (
        (
            unit.legal_name_zh,
            unit.identifier,
            unit.legal_representative,
            unit.id,
            code_text,
            code.expires_at.isoformat(),
            civil_day(code.expires_at, ctx.tx.zone) - ONE_DAY,
            unit.legal_name_en,
            unit.contact_email,
            unit.contact_phone,
            f"{ctx.url}/zh/mandates",
            *((unit.extras or {}).get(name) for name in UNIT_EDITABLE_EXTRAS),
        )
        for unit, (code, code_text) in issued
    )

    _, (first_code, _) = issued[0]
    # A retry with the same idempotency key gets this id as ``earlier_result``, and replaces the batch.
    ctx.remember_result(first_code.batch_id)
    batch_url = f"{ctx.url}/v1/claim-codes/{first_code.batch_id}"
    headers = {"Cache-Control": "no-store", "Location": batch_url}
    return Response(as_csv(COLUMNS, rows), 201, media_type=f"{CSV}; charset=utf-8", headers=headers)


def _named_representative_view(row: Row[Any]) -> NamedRepresentativeOut:
    return NamedRepresentativeOut.from_row(
        row,
        object="named_representative",
        name=row.addressee or row.legal_representative,
        email=row.subject.sub,
        appointed_at=row.used_at,
    )


async def _conflicted_batch_ids(ctx: MandatesContext) -> frozenset[str]:
    """Return the ids of the claim code batches in which the calling registrar has a conflict of interest."""
    await ctx.load_approval_rules()
    if not ctx.interests:
        return frozenset()
    return await second_registrar.unreleased_batches_for(ctx.db, list(ctx.interests))


def _batch_view(
    row: Row[Any], ctx: MandatesContext, conflicted_batch_ids: frozenset[str]
) -> ClaimCodesOut:
    """Build the response for a batch of claim codes, including whether the calling registrar can approve it.

    "Release" is a second registrar's approval. It is withheld from the registrar who issued the batch, and for
    ``conflicted_batch_ids``, the batches in which the caller has a conflict of interest.
    """
    # Both are counts: of codes, and of people whom an import named by e-mail address and who need no code.
    is_empty = not row.codes and not row.addresses
    allowed, withheld = actions_on_codes(
        ctx.own_subject, row.issued_by, row.released_by, is_empty=is_empty
    )
    allowed, withheld = withhold_on_conflict_of_interest(
        "release", allowed, withheld, is_concerned=row.id in conflicted_batch_ids
    )

    return ClaimCodesOut.from_row(
        row,
        object="claim_codes",
        url=f"{ctx.url}/v1/claim-codes/{row.id}",
        allowed_actions=allowed,
        withheld_actions=WithheldOut.all_of(withheld),
        member_id=row.member_id if row.codes == 1 else None,
        successor=SuccessorOut.of(row),
        issued_by=SubjectOut.of(row.issued_by),
        released_by=SubjectOut.of(row.released_by) if row.released_by else None,
    )

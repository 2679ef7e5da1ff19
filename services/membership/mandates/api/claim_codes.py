"""Claim codes: how a member gets a legal representative from outside."""

from typing import Annotated, Any

from fastapi import APIRouter, Depends, Response
from sqlalchemy import Row

from services.membership.applications.errors import ReasonsMissing
from services.membership.bulletins.domain import ONE_DAY
from services.membership.mandates import store, usecases
from services.membership.mandates.api.representatives import CurrentMandatesContext, MandatesContext
from services.membership.mandates.domain import actions_on_codes
from services.membership.mandates.errors import (
    AllRepresented,
    AlreadyReleased,
    ClaimCodeNotValid,
    ClaimedByIssuer,
)
from services.membership.mandates.schemas import (
    Claim,
    ClaimCodeOut,
    ClaimCodesOut,
    IssueClaimCode,
    IssueClaimCodes,
    NamedRepresentativeOut,
    RepresentativeOut,
)
from services.membership.members.domain.extras import OF_UNIT
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.api import REGISTRAR, REGISTRAR_OF_PUBLIC, MemberId
from services.membership.register.domain.rules import withheld_from_concerned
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
from shared.http.access import SIGNED_IN
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.spreadsheet import CSV, as_csv
from shared.http.views import SubjectOut
from shared.http.withheld import WithheldOut
from shared.kernel.errors import NotFound
from shared.kernel.pending import OfficerIsConcerned
from shared.kernel.terms import civil_day
from shared.kernel.versions import Outdated

ImportId = Annotated[str, id_path("imp")]

router = APIRouter(prefix="/v1", tags=["representatives"], route_class=ServiceRoute)

BatchId = Annotated[str, id_path("clm")]
COLUMNS = (
    *("legal_name_zh", "identifier", "legal_representative", "member_id", "code", "expires_at"),
    *("last_day", "legal_name_en", "contact_email", "contact_phone", "page"),
    *OF_UNIT,
)
"""``last_day`` is for people. ``page``: where they enter the code."""
CODES_RESPONSE: dict[int | str, Any] = {201: {"content": {CSV: {"schema": {"type": "string"}}}}}


@router.post(
    "/members/{member_id}/claim-code",
    dependencies=[Depends(REGISTRAR_OF_PUBLIC)],
    status_code=201,
    summary="Issue a claim code",
)
@declares(NotFound, NotMember, Outdated, ReasonsMissing)
async def issue_claim_code(
    member_id: MemberId, ctx: CurrentMandatesContext, body: IssueClaimCode | None = None
) -> ClaimCodeOut:
    """The code is shown once and works once, after a second registrar has released it (house rule `organ.four_eyes`).

    If the member has a representative who can act for it, reasons are required, and the member gets a notice at once. The
    code stops working if the register gets another legal representative, so enter a new name first.
    """
    lifetime, reasons = ctx.settings.claim_code_lifetime, body.reasons if body else None
    issued, code = await usecases.issue_claim_code(
        ctx.tx, member_id, ctx.own_subject, lifetime, reasons
    )
    is_released = issued.released_by is not None
    view = ClaimCodeOut.from_row(issued, object="claim_code", code=code, is_released=is_released)
    return ctx.once(view)


@router.post(
    "/imports/{import_id}/claim-codes",
    dependencies=[Depends(REGISTRAR)],
    status_code=201,
    summary="Issue claim codes for an import",
    response_class=Response,
    responses=CODES_RESPONSE,
)
@declares(AllRepresented, Outdated, location=True)
async def issue_claim_codes(import_id: ImportId, ctx: CurrentMandatesContext) -> Response:
    """A CSV file with a code for each member of the list for which no one can act yet. Earlier codes stay valid.

    A second registrar releases all at once.
    """
    return await _issue(ctx, import_id=import_id)


@router.post(
    "/claim-codes",
    dependencies=[Depends(REGISTRAR)],
    status_code=201,
    summary="Issue claim codes to members without a representative",
    response_class=Response,
    responses=CODES_RESPONSE,
)
@declares(AllRepresented, Outdated, location=True)
async def issue_missing_claim_codes(body: IssueClaimCodes, ctx: CurrentMandatesContext) -> Response:
    """A CSV file with a code for each member for which no one can act yet. Earlier codes stay valid, unless you end them.

    A second registrar releases all at once.
    """
    return await _issue(ctx, also_again=body.also_again, ends_earlier=body.ends_earlier)


@router.get("/claim-codes", dependencies=[Depends(REGISTRAR)], summary="Issued claim codes")
async def list_claim_codes(ctx: CurrentMandatesContext, pager: CurrentPager) -> Page[ClaimCodesOut]:
    """Latest first, without the codes themselves. Codes that were issued together are one item."""
    own = await _concerning(ctx)
    return await pager.page(ctx.db, store.BATCHES, lambda row: _batch(row, ctx, own))


@router.get(
    "/claim-codes/{batch_id}", dependencies=[Depends(REGISTRAR)], summary="One issue of claim codes"
)
async def read_claim_codes(batch_id: BatchId, ctx: CurrentMandatesContext) -> ClaimCodesOut:
    """Who issued and released the codes, and why."""
    return _batch(await store.get_batch(ctx.db, batch_id), ctx, await _concerning(ctx))


@router.get(
    "/claim-codes/{batch_id}/addresses",
    dependencies=[Depends(REGISTRAR)],
    summary="Whom a release appoints",
)
async def list_named_representatives(
    batch_id: BatchId, ctx: CurrentMandatesContext, pager: CurrentPager
) -> Page[NamedRepresentativeOut]:
    """The people whom a list of members names by e-mail address."""
    await store.get_batch(ctx.db, batch_id)
    return await pager.page(ctx.db, store.NAMED, _named, batch_id=batch_id, day=None)


@router.post(
    "/claim-codes/{batch_id}/release",
    dependencies=[Depends(REGISTRAR)],
    summary="Release claim codes",
)
@declares(
    AlreadyReleased,
    MandateTermNotValid,
    NotTheLegalRepresentative,
    OfficerIsConcerned,
    Outdated,
    ScopesNotOfKind,
    SecondRegistrarNeeded,
    SubjectHasMandate,
)
async def release_claim_codes(batch_id: BatchId, ctx: CurrentMandatesContext) -> ClaimCodesOut:
    """Another registrar than the issuer agrees. The codes can be used from now on.

    Whom a list of members names by e-mail address becomes the legal representative at once. `not_appointed` says who did not, and why.
    """
    await usecases.release_claim_codes(ctx.tx, batch_id, ctx.own_subject)
    return await read_claim_codes(batch_id, ctx)


@router.post(
    "/claims",
    dependencies=[Depends(SIGNED_IN)],
    status_code=201,
    summary="Redeem a claim code or an invitation",
)
@declares(
    ClaimCodeNotValid,
    ClaimedByIssuer,
    MandateTermNotValid,
    NotFound,
    NotMember,
    NotTheLegalRepresentative,
    Outdated,
    ParticularsBackDated,
    ParticularsNotValid,
    ScopesNotOfKind,
    SubjectHasMandate,
    etag=True,
    location=True,
)
async def claim_membership(body: Claim, ctx: CurrentMandatesContext) -> RepresentativeOut:
    """The caller becomes a representative of the member: with a registrar's code, its legal representative."""
    member, mandate = await usecases.claim_membership(ctx.tx, body.code, ctx.own_subject, body.name)
    return ctx.representative(member, mandate, created=True)


async def _issue(ctx: MandatesContext, **which: Any) -> Response:
    lifetime = ctx.settings.claim_code_lifetime
    issued = await usecases.issue_claim_codes(ctx.tx, ctx.own_subject, lifetime, **which)
    rows = (
        (
            *(unit.legal_name_zh, unit.identifier, unit.legal_representative, unit.id, text),
            *(code.expires_at.isoformat(), civil_day(code.expires_at, ctx.tx.zone) - ONE_DAY),
            *(
                unit.legal_name_en,
                unit.contact_email,
                unit.contact_phone,
                f"{ctx.url}/zh/mandates",
            ),
            *((unit.extras or {}).get(name) for name in OF_UNIT),
        )
        for unit, (code, text) in issued
    )
    _, (first, _) = issued[0]
    where = f"{ctx.url}/v1/claim-codes/{first.batch_id}"
    headers = {"Cache-Control": "no-store", "Location": where}
    return Response(as_csv(COLUMNS, rows), 201, media_type=f"{CSV}; charset=utf-8", headers=headers)


def _named(row: Row[Any]) -> NamedRepresentativeOut:
    return NamedRepresentativeOut.from_row(
        row,
        object="named_representative",
        name=row.addressee or row.legal_representative,
        email=row.subject.sub,
        appointed_at=row.used_at,
    )


async def _concerning(ctx: MandatesContext) -> frozenset[str]:
    """The batches in which the registrar has an interest."""
    await ctx.read_rules()
    return (
        await second_registrar.batches_about(ctx.db, list(ctx.interests))
        if ctx.interests
        else frozenset()
    )


def _batch(row: Row[Any], ctx: MandatesContext, own: frozenset[str]) -> ClaimCodesOut:
    is_empty = not row.codes and not row.addresses
    allowed, withheld = actions_on_codes(
        ctx.own_subject, row.issued_by, row.released_by, is_empty=is_empty
    )
    allowed, withheld = withheld_from_concerned(
        "release", allowed, withheld, is_concerned=row.id in own
    )
    return ClaimCodesOut.from_row(
        row,
        object="claim_codes",
        url=f"{ctx.url}/v1/claim-codes/{row.id}",
        allowed_actions=allowed,
        withheld_actions=WithheldOut.all_of(withheld),
        member_id=row.member_id if row.codes == 1 else None,
        issued_by=SubjectOut.of(row.issued_by),
        released_by=SubjectOut.of(row.released_by) if row.released_by else None,
    )

"""``/v1/oversight-reports``: complaints about the organ. Only the supervising authority can read them (Art. 24).

These routes write no logs, metrics or idempotency keys (``Service.unrecorded``). The routes for reporters ignore tokens.
"""

import base64
from typing import Annotated

from fastapi import APIRouter, Depends, Path, Query

from services.cases.docket.api import CurrentContext
from services.cases.oversight import usecases
from services.cases.oversight.errors import NoAuthorityKey, NotPadded
from services.cases.oversight.schemas import (
    AnswerOut,
    AnswerOversightReport,
    FiledOut,
    FileOversightReport,
    FollowUp,
    OversightKeysOut,
    OversightReportOut,
    ReceiptOut,
)
from services.cases.oversight.store import reports_by_answer
from services.cases.sealing import Sealer
from shared.http.access import PUBLIC_ACCESS, role
from shared.http.bodies import LARGE_JSON
from shared.http.declarations import declares
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.ids import id_pattern

AUTHORITY = role(Role.AUTHORITY)
MOST_ON_A_PAGE = 10

router = APIRouter(
    prefix="/v1/oversight-reports",
    tags=["Complain about the organ"],
    dependencies=[Depends(LARGE_JSON)],
    route_class=ServiceRoute,
)


@router.get("/key", dependencies=[Depends(PUBLIC_ACCESS)], summary="Read the public keys")
@declares(NoAuthorityKey)
async def read_oversight_keys(ctx: CurrentContext) -> OversightKeysOut:
    """The authority also publishes its key. Compare the two before you send a report.

    While the authority's key is not set up, this call and new reports are refused with status 409.
    """
    sealer = _sealer_for_reports(ctx)
    return OversightKeysOut(
        authority_key=sealer.authority_keys[0],
        receipt_key=sealer.receipt_keys[0],
        former_receipt_keys=sealer.receipt_keys[1:],
    )


@router.post(
    "", dependencies=[Depends(PUBLIC_ACCESS)], status_code=201, summary="Complain about the organ"
)
@declares(NoAuthorityKey, NotFound, NotPadded)
async def file_oversight_report(body: FileOversightReport, ctx: CurrentContext) -> FiledOut:
    """Only the supervising authority can read the report. The service stores the hour, but not who sent it.

    To seal the report yourself, use HPKE (RFC 9180: X25519, HKDF-SHA256, AES-256-GCM) with the info `gongyue oversight`
    followed by the 32 bytes of `reply_key`. The text is JSON with `text`, `member` and `attachments`, padded with spaces to
    a multiple of 4,096 bytes.

    To read answers with a code of 28 characters (A to Z, 2 to 7), derive `thread` and the private reply key from the code:
    HKDF-SHA256 without salt, 32 bytes, with the info `gongyue oversight thread` or `gongyue oversight reply`.
    """
    code, receipt = await usecases.file_oversight_report(
        ctx.tx, _sealer_for_reports(ctx), body.content(), body.code
    )
    return FiledOut(code=code, receipt=ReceiptOut(**receipt))


@router.post(
    "/follow-up", dependencies=[Depends(PUBLIC_ACCESS)], summary="Read the authority's answers"
)
@declares(NotFound)
async def read_oversight_answers(body: FollowUp, ctx: CurrentContext) -> Page[AnswerOut]:
    """All answers, on one page. An empty page means that the report was delivered and has no answer yet."""
    answers = await usecases.read_answers(ctx.tx, ctx.settings.sealer, body.code)
    return Page(items=[AnswerOut(hour=hour, text=text) for hour, text in answers], next_cursor=None)


@router.get("", dependencies=[Depends(AUTHORITY)], summary="List the sealed reports")
async def list_oversight_reports(
    ctx: CurrentContext,
    pager: CurrentPager,
    answered: Annotated[
        bool | None, Query(description="`false`: only those that wait for an answer.")
    ] = None,
) -> Page[OversightReportOut]:
    """Latest hour first, at most ten per page, because reports can be large."""
    return await pager.page(
        ctx.db, reports_by_answer(answered), OversightReportOut.of, most=MOST_ON_A_PAGE
    )


@router.post(
    "/{id}/answer", dependencies=[Depends(AUTHORITY)], status_code=204, summary="Answer a report"
)
@declares(NotPadded)
async def answer_oversight_report(
    id: Annotated[str, Path(pattern=id_pattern("ovs"), examples=[f"ovs_{'0' * 32}"])],
    body: AnswerOversightReport,
    ctx: CurrentContext,
) -> None:
    """`gongyue oversight answer` creates the body. The reporter reads the answer with the code."""
    await usecases.answer_oversight_report(ctx.tx, id, base64.b64decode(body.sealed))


def _sealer_for_reports(ctx: CurrentContext) -> Sealer:
    """Raises NoAuthorityKey. Clients that seal a report themselves must not get the random key either."""
    if not ctx.settings.takes_oversight_reports(ctx.suite):
        raise NoAuthorityKey
    return ctx.settings.sealer

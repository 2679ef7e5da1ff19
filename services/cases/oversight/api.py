"""Routes for oversight reports: complaints about the association that only the supervising authority can read
(Art. 24).

These routes write no logs, metrics or idempotency keys (see ``Api.unrecorded``). The routes for reporters ignore
access tokens.
"""

import base64
from typing import Annotated

from fastapi import APIRouter, Depends, Path, Query

from services.cases.docket.api import CurrentContext
from services.cases.encryption import Sealer
from services.cases.oversight import usecases
from services.cases.oversight.errors import AnswerForAnotherReport, NoAuthorityKey, NotPadded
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
from shared.http.access.rules import PUBLIC_ACCESS, role
from shared.http.bodies.reading import LARGE_JSON
from shared.http.declarations import declares
from shared.http.lists.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.ids import id_pattern

AUTHORITY = role(Role.AUTHORITY)
MAX_REPORTS_PER_PAGE = 10

router = APIRouter(
    prefix="/v1/oversight-reports",
    tags=["Complain about the organ"],
    dependencies=[Depends(LARGE_JSON)],
    route_class=ServiceRoute,
)


@router.get(
    "/key",
    dependencies=[Depends(PUBLIC_ACCESS)],
    summary="Get the keys to encrypt a complaint to the authority and verify its receipt",
)
@declares(NoAuthorityKey)
async def read_oversight_keys(ctx: CurrentContext) -> OversightKeysOut:
    """Returns the supervising authority's encryption key and the keys that verify receipts. The authority also
    publishes its key itself; compare the two before you send a report.

    Until the authority's key is configured, this request and new reports are rejected with status 409.
    """
    sealer = _sealer_for_reports(ctx)
    return OversightKeysOut(
        authority_key=sealer.authority_keys[0],
        receipt_key=sealer.receipt_keys[0],
        former_receipt_keys=sealer.receipt_keys[1:],
    )


@router.post(
    "",
    dependencies=[Depends(PUBLIC_ACCESS)],
    status_code=201,
    summary="Complain about the association to its supervising authority",
)
@declares(NoAuthorityKey, NotFound, NotPadded)
async def file_oversight_report(body: FileOversightReport, ctx: CurrentContext) -> FiledOut:
    """Stores an encrypted oversight report that only the supervising authority can read. The service records the hour
    of arrival, but not the sender.

    To encrypt the report yourself, use HPKE (RFC 9180: X25519, HKDF-SHA256, AES-256-GCM) with the info
    `gongyue oversight` followed by the 32 bytes of `reply_key`. The plaintext is JSON with `text`, `member` and
    `attachments`, padded with spaces to a multiple of 4,096 bytes.

    To be able to read the answers with a 28-character code (A to Z, 2 to 7), derive `thread` and the private reply key
    from that code: HKDF-SHA256 without salt, 32 bytes, with the info `gongyue oversight thread` or
    `gongyue oversight reply`.
    """
    # `body.code` follows up on an earlier report. `body.new_code` is chosen by the client, and makes a retry safe.
    code, receipt, is_repeated = await usecases.file_oversight_report(
        ctx.tx,
        _sealer_for_reports(ctx),
        body.content(),
        known_code=body.code,
        fresh_code=body.new_code,
    )
    return FiledOut(code=code, receipt=ReceiptOut(**receipt), is_repeated=is_repeated)


@router.post(
    "/follow-up",
    dependencies=[Depends(PUBLIC_ACCESS)],
    summary="Get the authority's answers to a complaint",
)
@declares(NotFound)
async def read_oversight_answers(body: FollowUp, ctx: CurrentContext) -> Page[AnswerOut]:
    """Returns all of the supervising authority's answers to the oversight report with this code, on a single page. An
    empty page means that the report was delivered but has not been answered yet.
    """
    answers = await usecases.read_answers(ctx.tx, ctx.settings.sealer, body.code)
    return Page(items=[AnswerOut(hour=hour, text=text) for hour, text in answers], next_cursor=None)


@router.get(
    "", dependencies=[Depends(AUTHORITY)], summary="List encrypted complaints about the association"
)
async def list_oversight_reports(
    ctx: CurrentContext,
    pager: CurrentPager,
    answered: Annotated[
        bool | None,
        Query(
            description="Filter by whether the report has been answered. `false` lists only unanswered reports."
        ),
    ] = None,
) -> Page[OversightReportOut]:
    """Lists the encrypted oversight reports for the supervising authority, most recent hour first. A page holds at most
    ten, because reports can be large.
    """
    return await pager.page(
        ctx.db, reports_by_answer(answered), OversightReportOut.of, most=MAX_REPORTS_PER_PAGE
    )


@router.post(
    "/{id}/answer",
    dependencies=[Depends(AUTHORITY)],
    status_code=204,
    summary="Answer a complaint about the association",
)
@declares(AnswerForAnotherReport, NotPadded)
async def answer_oversight_report(
    id: Annotated[str, Path(pattern=id_pattern("ovs"), examples=[f"ovs_{'0' * 32}"])],
    body: AnswerOversightReport,
    ctx: CurrentContext,
) -> None:
    """Stores the supervising authority's encrypted answer to an oversight report. Create the request body with
    `gongyue oversight answer`. The reporter reads the answer with their code. A report can be answered more than once.
    """
    await usecases.answer_oversight_report(
        ctx.tx, id, base64.b64decode(body.sealed), written_for=body.report_id
    )


def _sealer_for_reports(ctx: CurrentContext) -> Sealer:
    """Return the ``Sealer`` for new oversight reports, or raise ``NoAuthorityKey`` if reports are not accepted.

    Clients that encrypt a report themselves must not receive the random fallback key either.
    """
    if not ctx.settings.accepts_oversight_reports(ctx.suite):
        raise NoAuthorityKey
    return ctx.settings.sealer

"""Routes that read violation cases, their dockets and their outcomes."""

from typing import Annotated

from fastapi import Query

from services.cases.docket.api import (
    CaseId,
    CurrentContext,
    add_read_routes,
)
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.schemas.views import EntryOut
from services.cases.docket.store.views import read_matter, visible_merged_statements
from services.cases.docket.store.visibility import CallerTraits, caller_params
from services.cases.violations.api.routers import case_router
from services.cases.violations.schemas import (
    MergedStatementOut,
    StandingOut,
)
from services.cases.violations.usecases import (
    decision,
)
from shared.http.lists.paging import CurrentPager, Page

router = case_router()


@router.get("/{id}/standing", summary="Get the current findings and sanction of a case")
async def read_standing(
    id: CaseId,
    ctx: CurrentContext,
    entry: Annotated[
        int | None,
        Query(
            ge=1,
            lt=2**31,
            description="Return the state after the docket entry with this number instead.",
        ),
    ] = None,
) -> StandingOut:
    """Returns the findings and the measure that are in force after all rulings so far. Available to officers and the
    respondent.
    """
    dated = await decision.read_standing(ctx.db, id, ctx.actor, entry)
    return StandingOut.of(dated)


add_read_routes(router, VIOLATION_CASE)


@router.get("/{id}/merged-statements", summary="List the statements made in merged cases")
async def list_merged_statements(
    id: CaseId, ctx: CurrentContext, pager: CurrentPager
) -> Page[MergedStatementOut]:
    """Lists the respondent's statements in all cases that were merged into this one, oldest first.

    Case officers, the respondent and an external person appointed for this case can read them and download their
    documents. The external person sees nothing else of the merged cases, and none of their reports.

    The list includes the entries that mark a letter as entered in error. The respondent sees only the mark.
    """
    await read_matter(ctx.db, ctx.actor, VIOLATION_CASE, id)  # 404 if the case is hidden
    return await pager.page(
        ctx.db,
        visible_merged_statements(CallerTraits.of(ctx.actor)),
        lambda row: MergedStatementOut(
            case_id=row.matter_id, entry=EntryOut.of(row, ctx.actor, ctx.url, ctx.db.zone)
        ),
        id=id,
        kind=VIOLATION_CASE.prefix,
        **caller_params(ctx.actor, VIOLATION_CASE.prefix),
    )

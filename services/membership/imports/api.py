"""Import an existing member list."""

from collections.abc import Mapping
from datetime import date, datetime
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request
from pydantic import Field
from sqlalchemy import Row

from services.membership.imports import store
from services.membership.imports.domain.list_problems import explained
from services.membership.imports.usecases import imports
from services.membership.imports.usecases.imports import CSV
from services.membership.imports.usecases.workbooks import XLSX
from services.membership.mandates import store as mandates
from services.membership.mandates.api.claim_codes import ImportId
from services.membership.members.api import CurrentContext
from services.membership.register.api import REGISTRAR
from shared.contracts.base import SectorKey
from shared.db.rulebooks import rulebook_in_force
from shared.http.bodies import BodyRule
from shared.http.declarations import declares
from shared.http.paging import CurrentPager, Page
from shared.http.problems import InvalidRequest
from shared.http.route import ServiceRoute
from shared.http.strict import Day
from shared.http.views import SubjectOut, View
from shared.kernel.list_columns import NAMES
from shared.kernel.rulebook import SectorUnknown

router = APIRouter(
    prefix="/v1/imports",
    tags=["imports"],
    dependencies=[Depends(REGISTRAR)],
    route_class=ServiceRoute,
)

FILE_TYPES = (
    *(CSV, XLSX, "application/vnd.ms-excel", "application/octet-stream", "text/plain"),
    *("application/csv", "text/x-csv", "text/comma-separated-values", "text/tab-separated-values"),
)
"""What systems call a CSV file or a workbook."""

WithExtras = Annotated[
    bool,
    Query(
        description="Take the list as an office keeps it. Other columns become `extras` of the members. Only the name and the"
        " identifier are needed: other particulars stay empty, and the first day is today. In a list with changes but without"
        " versions, an empty cell changes nothing."
    ),
]
JoinsToday = Annotated[
    bool,
    Query(
        description="The units are new here, for example from another association. Their first day is today, the register of earlier"
        " days stays as it is, and all members get one notice. A first day in the list is kept among the `extras`."
    ),
]
Seen = Annotated[
    str | None,
    Query(
        pattern=r"^imp_[0-9a-f]{32}$",
        description="An earlier import whose rows you have read. The values that they show may replace those that units have entered.",
    ),
]

FILE_BYTES = 20 * 1024 * 1024


class ImportOut(View):
    """An import and its progress.

    `checking`: rows are checked, and then written. `checked`: a dry run found no problems. `refused`: some rows have problems, and nothing was
    written. `failed`: an internal error stopped the import, and nothing was written. `rows_total`
    is null until the file has been read. A list with changes can be `checked` or `done` with `rows_refused`: these units have changed
    or left meanwhile, and stay as they are.
    """

    id: str
    object: Literal["import"] = "import"
    url: str
    status: Literal["queued", "checking", "refused", "checked", "done", "failed"]
    media_type: str
    dry_run: bool
    has_changes: Annotated[
        bool, Field(description="True if the list changes members instead of adding them.")
    ]
    joins_today: bool
    rows_total: int | None
    rows_checked: int
    rows_written: Annotated[
        int,
        Field(
            description="Rows that were entered in the register. Begins when all are checked, and is `rows_accepted` when it is done."
        ),
    ]
    rows_accepted: int
    rows_refused: int
    left_out: Annotated[
        list[str],
        Field(
            description="What was not read: sheets of a workbook that have values, columns by name or place (`#3`), and rows"
            " that are no units by their line and words (`31: 合计 29`)."
        ),
    ]
    columns: Annotated[
        dict[str, str],
        Field(description="The columns that were read, with their names in the file."),
    ]
    created_at: datetime
    updated_at: datetime
    finished_at: datetime | None
    requested_by: SubjectOut
    extra_columns: Annotated[
        dict[str, str], Field(description="The same as `columns`, for those that are extras.")
    ]


class ImportEntryOut(View):
    """The values of a row as they were read."""

    legal_name_zh: str
    legal_name_en: str
    identifier: str
    sectors: list[str]
    legal_representative: str
    contact_email: str
    acceded_on: date
    representative_email: str | None


class ListedChangeOut(View):
    """A value in the register, and the one in the list."""

    column: str
    old: str
    new: str


class ReasonOut(View):
    """A problem of a row for people. `column` has the name that it has in the file. It is null if the whole row is meant."""

    column: str | None
    zh: str
    en: str


class ImportRowOut(View):
    """The result of one row of the file. `line` is the line on which the row starts.

    A list with changes has no results for the rows that change nothing.
    """

    object: Literal["import_row"] = "import_row"
    line: int
    status: Literal["accepted", "refused"]
    problems: Annotated[list[str], Field(description="For programs.")]
    reasons: Annotated[list[ReasonOut], Field(description="The same for people.")]
    member_id: str | None
    entry: Annotated[
        ImportEntryOut | None,
        Field(description="The values as they were read, for the first rows of a dry run."),
    ]
    changes: Annotated[
        list[ListedChangeOut], Field(description="What a list with changes changes in the member.")
    ]


@router.post(
    "",
    status_code=202,
    dependencies=[Depends(BodyRule(FILE_BYTES, FILE_TYPES))],
    summary="Import a member list",
    openapi_extra={
        "requestBody": {
            "required": True,
            "content": {
                CSV: {
                    "schema": {"type": "string"},
                    "example": "legal_name_zh,legal_name_en,identifier,sectors,legal_representative,"
                    "contact_email,acceded_on\n北京示例公司,Example Ltd.,91110108QTY458N227,"
                    "product_maker,张磊,a@unit.example,2014-08-21\n",
                },
                XLSX: {
                    "schema": {"type": "string", "format": "binary"},
                    "example": "(the bytes of a workbook: the same columns on its first visible sheet, "
                    "identifiers as text, days as text or as dates)",
                },
            },
        }
    },
)
@declares(SectorUnknown, location=True)
async def import_members(
    request: Request,
    ctx: CurrentContext,
    dry_run: Annotated[bool, Query(description="Check the file without writing anything.")] = False,
    has_changes: Annotated[
        bool, Query(description="The list changes members instead of adding them.")
    ] = False,
    with_extras: WithExtras = False,
    sector: Annotated[SectorKey | None, Query(description="For new members without one.")] = None,
    acceded_on: Annotated[Day | None, Query(description="For new members without one.")] = None,
    joins_today: JoinsToday = False,
    seen: Seen = None,
) -> ImportOut:
    """The body is a CSV file in UTF-8, UTF-16 or GB18030, or an XLSX workbook, with at most 100,000 lines. Its first bytes decide
    which, because systems name these files in many ways.

    The columns can have other usual names in Chinese or English, in any order, below a title. The English name, the telephone
    number (`contact_phone`) and the group (`group`) can be missing. Without `with_extras`, other columns are left out, and
    `left_out` names them.

    Some certificates show an identifier whose check digit is wrong. It is accepted if the optional column `identifier_confirmed`
    repeats it. In the same way, `name_confirmed` repeats a registered name that another member or a row above has.

    A dry run shows the first rows as they were read.

    All rows are checked first. Then all are written, or none if one has a problem. A long list is written a few rows at a time,
    and `rows_written` says how many. Other requests go on meanwhile, and see the rows that are written. If the service stops, it
    completes the list after its next start. If somebody else changes a unit in this time, its row is left out and says why.

    Where people sign in by e-mail, the optional column `representative_email` names the legal representative of each unit. These
    people can act once a second registrar has released them, see `GET /v1/claim-codes`. Until then, a list with this column can
    be imported again to correct addresses.

    With `has_changes`, the list is one from `GET /v1/members` as a spreadsheet, in which particulars were changed. Its columns
    `id` or `identifier` name the members. A dry run shows the old and the new values. The changes are valid from today. A row
    with another identifier, first day or last day is refused: these need a correction or an ending. The row of a unit that has
    changed or left meanwhile is named, and the others are written. Without the column `version`, what a unit has entered itself is
    replaced only with `seen`. The registrars get a notice if rows were skipped.
    """
    if sector is not None:
        (await rulebook_in_force(ctx.tx)).check_sectors([sector], "?sector")
    for_all = {"sectors": sector, "acceded_on": acceded_on}
    if not (file := await request.body()):
        raise InvalidRequest(errors=[{"pointer": "", "code": "missing"}])
    import_id = await store.add_import(
        ctx.tx,
        file,
        imports.media_type_of(file),
        ctx.own_subject,
        dry_run=dry_run,
        has_changes=has_changes,
        with_extras=with_extras,
        joins_today=joins_today and not has_changes,
        seen=seen,
        for_all={name: str(value) for name, value in for_all.items() if value},
    )
    return ctx.created(await read_import(import_id, ctx))


@router.get("", summary="Imports")
async def list_imports(ctx: CurrentContext, pager: CurrentPager) -> Page[ImportOut]:
    """Those of all registrars, latest first."""
    return await pager.page(ctx.db, store.ALL, lambda row: _import(row, ctx.url))


@router.get("/{import_id}", summary="An import")
async def read_import(import_id: ImportId, ctx: CurrentContext) -> ImportOut:
    """The status and the progress of an import."""
    return _import(await mandates.get_import(ctx.db, import_id), ctx.url)


@router.get("/{import_id}/rows", summary="An import's rows")
async def list_import_rows(
    import_id: ImportId,
    ctx: CurrentContext,
    pager: CurrentPager,
    only_refused: Annotated[bool, Query()] = False,
) -> Page[ImportRowOut]:
    """The result of each row, in the order of the file, once the import is finished."""
    names = (await mandates.get_import(ctx.db, import_id)).columns
    return await pager.page(
        ctx.db,
        store.REFUSED_ROWS if only_refused else store.IMPORT_ROWS,
        lambda row: _row_out(row, names),
        id=import_id,
    )


def _import(row: Row[Any], url: str) -> ImportOut:
    return ImportOut.from_row(
        row,
        object="import",
        url=f"{url}/v1/imports/{row.id}",
        left_out=row.left_out or [],
        columns={key: name for key, name in row.columns.items() if key in NAMES},
        extra_columns={key: name for key, name in row.columns.items() if key not in NAMES},
        requested_by=SubjectOut.of(row.requested_by),
    )


def _row_out(row: Row[Any], names: Mapping[str, str]) -> ImportRowOut:
    status = "refused" if row.problems else "accepted"
    entry = row.entry and ImportEntryOut.from_row(
        row.entry.particulars,
        identifier=row.entry.identifier,
        acceded_on=row.entry.acceded_on,
        representative_email=row.entry.representative_email,
        sectors=list(row.entry.particulars.sectors),
    )
    changes = [ListedChangeOut.from_row(change) for change in row.changes]
    return ImportRowOut.from_row(
        row,
        object="import_row",
        status=status,
        reasons=[_reason(problem, names) for problem in row.problems],
        entry=entry,
        changes=changes,
    )


def _reason(problem: str, names: Mapping[str, str]) -> ReasonOut:
    column, text = explained(problem)
    return ReasonOut(column=names.get(column or "", column), zh=text.zh, en=text.en)

"""Routes under ``/v1/register`` and ``/v1/bulletins``: register summary, public changes, bulletins and errata."""

from datetime import date, datetime
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Header, Path, Query, Response
from pydantic import Field
from sqlalchemy import Row

from services.membership.bulletins import store, usecases
from services.membership.bulletins.domain.editions import Edition, Movement
from services.membership.bulletins.errors import EditionUnknown
from services.membership.members.api import CurrentContext
from services.membership.members.schemas import IsNameCorrection
from services.membership.register.api import REGISTRAR_OF_PUBLIC, VISIBLE
from services.membership.register.domain.register import empty_register_message
from services.membership.register.errors import DayInTheFuture
from services.membership.register.store import register
from shared.http.access.rules import SIGNED_IN
from shared.http.declarations import declares
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.spreadsheet import CSV, CSV_RESPONSE, as_csv
from shared.http.responses.views import View, request_example
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Day, Prose
from shared.kernel.errors import NotFound
from shared.kernel.headers import prefers
from shared.kernel.rulebook import REFERENCE_RULEBOOK

register_router = APIRouter(prefix="/v1/register", tags=["register"], route_class=ServiceRoute)

Head = Annotated[
    str,
    Field(
        description="SHA-256 hash of the change numbered `register_version` and the previous head. See `/docs/proofs` for how to compute it."
    ),
]


class RegisterOut(View):
    """A summary of the member register at the end of a given day, based on current data, with the head of its hash
    chain.
    """

    object: Literal["register"] = "register"
    url: str
    as_of: date
    members_count: int
    sector_counts: dict[str, int]
    members_digest: Annotated[
        str, Field(description="SHA-256 of the sorted member ids, each followed by a line feed.")
    ]
    explanation: dict[str, str] | None
    register_version: int
    register_head: Head


class MovementOut(View):
    """A public change in the member register. The reason why a membership ended is not included."""

    object: Literal["movement"] = "movement"
    register_version: int
    register_head: Head
    kind: Literal["joined", "ceased", "particulars_changed"]
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    effective_on: date
    recorded_at: datetime
    entered_by_mistake: Annotated[
        bool,
        Field(
            description="True for the changes of an imported entry that was annulled, including the `ceased` that annuls it. `by_day` leaves them out."
        ),
    ] = False


class PointOut(View):
    """The number of members at the end of a given day."""

    on: date
    members_count: int


class GrowthOut(View):
    """The number of members over time."""

    object: Literal["growth"] = "growth"
    points: list[PointOut]


class CallerOut(View):
    """Whether the caller is known to the association."""

    object: Literal["caller"] = "caller"
    is_known: Annotated[
        bool,
        Field(
            description="Whether the caller is or was a unit's representative or an officer, is a party to a membership application, or signed in with a unit's contact address."
        ),
    ]


@register_router.get(
    "", dependencies=[Depends(VISIBLE)], summary="Get a summary of the member register"
)
@declares(DayInTheFuture)
async def read_register(
    ctx: CurrentContext,
    as_of: Annotated[
        Day | None,
        Query(
            description="Return the state at the end of this date, based on current data. Defaults to today."
        ),
    ] = None,
) -> RegisterOut:
    """Returns the member counts and a hash of the member ids for a given date, which cannot be in the future.

    For dates before the first entry, the register is empty and `explanation` says so.
    """
    row = await register.read_register(ctx.db, as_of)
    empty_message = empty_register_message(
        row.as_of, first_change_on=row.first_change_on, today=row.today
    )
    sectors = row.sectors or REFERENCE_RULEBOOK.sectors
    zero_counts = {sector.key: 0 for sector in sectors}

    return RegisterOut.from_row(
        row,
        object="register",
        url=f"{ctx.url}/v1/register",
        sector_counts=zero_counts | (row.sector_counts or {}),
        explanation=empty_message._asdict() if empty_message and not row.members_count else None,
    )


@register_router.get(
    "/growth", dependencies=[Depends(VISIBLE)], summary="Get the number of members over time"
)
async def read_growth(
    ctx: CurrentContext,
    intervals: Annotated[
        int | None,
        Query(
            ge=1,
            le=1000,
            description="For a chart: divide the time into this many equal intervals, and return only the last point of each. The first point and the highest are also returned.",
        ),
    ] = None,
) -> GrowthOut:
    """Returns the number of members at the end of each day on which that number changed, based on current data."""
    rows = await register.read_growth(ctx.db, intervals)
    return GrowthOut(points=[PointOut(on=row.on, members_count=row.members_count) for row in rows])


@register_router.get(
    "/movements",
    dependencies=[Depends(VISIBLE)],
    summary="List public changes in the member register",
)
async def list_movements(
    ctx: CurrentContext,
    pager: CurrentPager,
    after_version: Annotated[
        int,
        Query(
            ge=0,
            lt=2**31,
            description="Return only changes with a register version higher than this.",
        ),
    ] = 0,
    latest_first: Annotated[bool, Query()] = False,
    by_day: Annotated[
        bool,
        Query(
            description="Return only units that joined or left, sorted by `effective_on`. A termination that was undone is neither."
        ),
    ] = False,
) -> Page[MovementOut]:
    """Lists new members, terminations and changes of public member details.

    Changes are sorted by register version, oldest first unless `latest_first` is true.
    """
    return await pager.page(
        ctx.db,
        store.public_movements(latest_first=latest_first, by_day=by_day),
        lambda row: MovementOut.from_row(row, object="movement"),
        after_version=after_version,
    )


@register_router.get(
    "/caller",
    dependencies=[Depends(SIGNED_IN)],
    summary="Check whether the association knows the caller",
)
async def read_caller(ctx: CurrentContext) -> CallerOut:
    """Returns whether the association has any record of the caller.

    E-mail sign-in uses this when unknown people request a very large number of sign-in codes, so that known people
    still receive theirs.
    """
    return CallerOut(is_known=await store.is_known(ctx.db, ctx.actor))


router = APIRouter(prefix="/v1/bulletins", tags=["bulletins"], route_class=ServiceRoute)


Number = Annotated[int, Path(ge=1, lt=2**31)]


class MovementLineOut(View):
    """A register change listed in a bulletin.

    `is_late` is true if the change took effect before `from_day` but was recorded after the previous edition.
    """

    register_version: int
    kind: Literal["joined", "ceased", "renamed"]
    on: date
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    former_name_zh: str | None
    former_name_en: str | None
    is_late: bool
    is_name_correction: IsNameCorrection = False


class BulletinSummaryOut(View):
    """A summary of a bulletin edition, without its list of changes."""

    id: str
    object: Literal["bulletin"] = "bulletin"
    number: int
    url: str
    erratum_of: int | None
    from_day: date
    to_day: date
    members_count: int
    joined_count: int
    ceased_count: int
    renamed_count: int
    register_version: int
    register_head: str
    published_at: datetime
    name_corrections_count: Annotated[
        int,
        Field(description="How many of the changes in `renamed_count` correct a misspelled name."),
    ] = 0


class BulletinOut(BulletinSummaryOut):
    """A complete bulletin edition. Its content never changes. `errata` lists the numbers of the editions that correct
    it.
    """

    movements: list[MovementLineOut]
    correction: dict[str, str] | None
    errata: list[int]
    checkpoint: Annotated[
        str | None,
        Field(
            description="The latest checkpoint of the public log at the time of publication, if any."
        ),
    ]


class PublishErratum(Body):
    """The text of an erratum in Chinese and English, stating the error in the bulletin and its correction."""

    model_config = request_example(
        {"correction_zh": "第三行名称应为……", "correction_en": "Line 3 should read …"}
    )

    correction_zh: Prose
    correction_en: Prose


@router.get("", dependencies=[Depends(VISIBLE)], summary="List bulletins of membership changes")
async def list_bulletins(ctx: CurrentContext, pager: CurrentPager) -> Page[BulletinSummaryOut]:
    """Lists the bulletins, which report the register changes of each period, newest first."""
    return await pager.page(
        ctx.db, store.EDITIONS, lambda row: _edition_view(BulletinSummaryOut, row, ctx.url)
    )


@router.get(
    "/{number}",
    dependencies=[Depends(VISIBLE)],
    summary="Get a bulletin of membership changes",
    response_model=BulletinOut,
    responses=CSV_RESPONSE,
)
@declares(EditionUnknown)
async def read_bulletin(
    number: Number, ctx: CurrentContext, response: Response, accept: Annotated[str, Header()] = ""
) -> BulletinOut | Response:
    """Returns a bulletin edition as JSON, or as CSV if the `Accept` header prefers `text/csv`."""
    row = await store.get_edition(ctx.db, number)
    if prefers(accept, CSV):
        return Response(
            _csv(row.content),
            media_type=f"{CSV}; charset=utf-8",
            headers={"Vary": "Accept"},
        )

    response.headers["Vary"] = "Accept"
    return _bulletin(row, ctx.url)


@router.post(
    "/{number}/errata",
    dependencies=[Depends(REGISTRAR_OF_PUBLIC)],
    status_code=201,
    summary="Publish a correction to a bulletin of membership changes",
)
@declares(EditionUnknown, NotFound)
async def publish_erratum(number: Number, body: PublishErratum, ctx: CurrentContext) -> BulletinOut:
    """Publishes an erratum as a new numbered edition. The corrected edition is unchanged and lists the erratum in
    `errata`. If that edition is an erratum, its original lists the new one too, and is its `erratum_of`.
    """
    erratum_number = await usecases.publish_erratum(
        ctx.tx, number, body.correction_zh, body.correction_en
    )
    return _bulletin(await store.get_edition(ctx.tx, erratum_number), ctx.url)


def _bulletin(row: Row[Any], url: str) -> BulletinOut:
    edition: Edition = row.content
    movements = [
        MovementLineOut.from_row(movement, is_late=movement.on < edition.from_day)
        for movement in edition.movements
    ]
    return _edition_view(BulletinOut, row, url, movements=movements, errata=row.errata)


def _edition_view[T: View](model: type[T], row: Row[Any], url: str, **extra_fields: Any) -> T:
    edition: Edition = row.content
    return model.from_row(
        edition,
        id=row.id,
        object="bulletin",
        url=f"{url}/v1/bulletins/{edition.number}",
        register_version=edition.register.version,
        register_head=edition.register.head,
        published_at=row.published_at,
        **extra_fields,
    )


def _csv(edition: Edition) -> str:
    columns = list(Movement.__dataclass_fields__)
    rows = ([getattr(movement, column) for column in columns] for movement in edition.movements)
    return as_csv(columns, rows)

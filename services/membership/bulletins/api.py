"""``/v1/register`` and ``/v1/bulletins``: the register's version and public changes, bulletins and errata."""

from datetime import date, datetime
from typing import Annotated, Any, Literal, TypeVar

from fastapi import APIRouter, Depends, Header, Path, Query, Response
from pydantic import Field
from sqlalchemy import Row

from services.membership.bulletins import store, usecases
from services.membership.bulletins.domain import Edition, Movement
from services.membership.bulletins.errors import EditionUnknown
from services.membership.members.api import CurrentContext
from services.membership.register.api import REGISTRAR_OF_PUBLIC, VISIBLE
from services.membership.register.domain.register import why_empty
from services.membership.register.errors import DayInTheFuture
from services.membership.register.store import register
from shared.http.access import SIGNED_IN
from shared.http.declarations import declares
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.spreadsheet import CSV, CSV_RESPONSE, as_csv
from shared.http.strict import Body, Day, Prose
from shared.http.views import View, sent
from shared.kernel.errors import NotFound
from shared.kernel.headers import prefers
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.versions import Outdated

register_router = APIRouter(prefix="/v1/register", tags=["register"], route_class=ServiceRoute)

Head = Annotated[
    str,
    Field(
        description="SHA-256 of the change `register_version` and of the head before it. `/docs/proofs` has the recipe."
    ),
]


class RegisterOut(View):
    """The register at the end of a day, as known now, with the head of its hash chain."""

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
    """One public change. It does not say why a unit ceased."""

    object: Literal["movement"] = "movement"
    register_version: int
    register_head: Head
    kind: Literal["joined", "ceased", "particulars_changed"]
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    effective_on: date
    recorded_at: datetime


class PointOut(View):
    """The number of members at the end of a day."""

    on: date
    members_count: int


class GrowthOut(View):
    """How the number of members changed."""

    object: Literal["growth"] = "growth"
    points: list[PointOut]


class CallerOut(View):
    """What the association knows of the caller."""

    object: Literal["caller"] = "caller"
    is_known: Annotated[
        bool,
        Field(
            description="Whether the caller has or had a mandate or an office, is a party to an application, or signs in with the contact"
            " address of a unit."
        ),
    ]


@register_router.get("", dependencies=[Depends(VISIBLE)], summary="Summary of the register")
@declares(DayInTheFuture)
async def read_register(
    ctx: CurrentContext,
    as_of: Annotated[
        Day | None, Query(description="Show the end of this day, as known now. Default: today.")
    ] = None,
) -> RegisterOut:
    """Member counts, and a digest of the member ids. The day cannot be in the future.

    Before its first entry, the register is empty and `explanation` says so.
    """
    row = await register.read_register(ctx.db, as_of)
    empty = why_empty(row.as_of, first_change_on=row.first_change_on, today=row.today)
    sectors = row.sectors or REFERENCE_RULEBOOK.sectors
    return RegisterOut.from_row(
        row,
        object="register",
        url=f"{ctx.url}/v1/register",
        sector_counts=dict.fromkeys((s.key for s in sectors), 0) | (row.sector_counts or {}),
        explanation=empty._asdict() if empty and not row.members_count else None,
    )


@register_router.get("/growth", dependencies=[Depends(VISIBLE)], summary="Members over the years")
async def read_growth(ctx: CurrentContext) -> GrowthOut:
    """The number of members at the end of each day on which it changed, as known now."""
    rows = await ctx.db.rows(register.GROWTH)
    return GrowthOut(points=[PointOut(on=row.on, members_count=row.members_count) for row in rows])


@register_router.get(
    "/movements", dependencies=[Depends(VISIBLE)], summary="Changes of the register"
)
async def list_movements(
    ctx: CurrentContext,
    pager: CurrentPager,
    after_version: Annotated[
        int, Query(ge=0, lt=2**31, description="Only changes with a higher register version.")
    ] = 0,
    latest_first: Annotated[bool, Query()] = False,
    by_day: Annotated[
        bool, Query(description="Only units that joined or ceased, in the order of `effective_on`.")
    ] = False,
) -> Page[MovementOut]:
    """Public changes by register version, oldest first unless `latest_first` is true."""
    return await pager.page(
        ctx.db,
        store.public_movements(latest_first=latest_first, by_day=by_day),
        lambda row: MovementOut.from_row(row, object="movement"),
        after_version=after_version,
    )


@register_router.get(
    "/caller", dependencies=[Depends(SIGNED_IN)], summary="Whether the association knows you"
)
async def read_caller(ctx: CurrentContext) -> CallerOut:
    """Sign-in by e-mail asks this if strangers want very many codes. People whom the association knows still get theirs."""
    return CallerOut(is_known=await store.is_known(ctx.db, ctx.actor))


router = APIRouter(prefix="/v1/bulletins", tags=["bulletins"], route_class=ServiceRoute)

T = TypeVar("T", bound=View)

Number = Annotated[int, Path(ge=1, lt=2**31)]


class MovementLineOut(View):
    """A line of a bulletin. ``is_late``: the change took effect before ``from_day``, but was entered after the last edition."""

    register_version: int
    kind: Literal["joined", "ceased", "renamed"]
    on: date
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    former_name_zh: str | None
    former_name_en: str | None
    is_late: bool


class BulletinSummaryOut(View):
    """An edition in a list."""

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


class BulletinOut(BulletinSummaryOut):
    """A complete edition. Its content never changes. `errata`: the numbers of the editions that correct it."""

    movements: list[MovementLineOut]
    correction: dict[str, str] | None
    errata: list[int]
    checkpoint: Annotated[
        str | None, Field(description="The newest checkpoint of the public log, if there is one.")
    ]


class PublishErratum(Body):
    """What was wrong and what is right, in Chinese and English."""

    model_config = sent(
        {"correction_zh": "第三行名称应为……", "correction_en": "Line 3 should read …"}
    )

    correction_zh: Prose
    correction_en: Prose


@router.get("", dependencies=[Depends(VISIBLE)], summary="Bulletins")
async def list_bulletins(ctx: CurrentContext, pager: CurrentPager) -> Page[BulletinSummaryOut]:
    """Newest first."""
    return await pager.page(
        ctx.db, store.EDITIONS, lambda row: _shown(BulletinSummaryOut, row, ctx.url)
    )


@router.get(
    "/{number}",
    dependencies=[Depends(VISIBLE)],
    summary="A bulletin",
    response_model=BulletinOut,
    responses=CSV_RESPONSE,
)
@declares(EditionUnknown)
async def read_bulletin(
    number: Number, ctx: CurrentContext, response: Response, accept: Annotated[str, Header()] = ""
) -> BulletinOut | Response:
    """JSON, or CSV if `Accept` prefers `text/csv`."""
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
    summary="Publish an erratum to a bulletin",
)
@declares(EditionUnknown, NotFound, Outdated)
async def publish_erratum(number: Number, body: PublishErratum, ctx: CurrentContext) -> BulletinOut:
    """The erratum is a new numbered edition. The edition that it corrects stays, and names it in `errata`."""
    correction = body.correction_zh, body.correction_en
    erratum = await usecases.publish_erratum(ctx.tx, number, *correction)
    return _bulletin(await store.get_edition(ctx.tx, erratum), ctx.url)


def _bulletin(row: Row[Any], url: str) -> BulletinOut:
    edition: Edition = row.content
    movements = [
        MovementLineOut.from_row(movement, is_late=movement.on < edition.from_day)
        for movement in edition.movements
    ]
    return _shown(BulletinOut, row, url, movements=movements, errata=row.errata)


def _shown(kind: type[T], row: Row[Any], url: str, **more: Any) -> T:
    edition: Edition = row.content
    return kind.from_row(
        edition,
        id=row.id,
        object="bulletin",
        url=f"{url}/v1/bulletins/{edition.number}",
        register_version=edition.register.version,
        register_head=edition.register.head,
        published_at=row.published_at,
        **more,
    )


def _csv(edition: Edition) -> str:
    names = list(Movement.__dataclass_fields__)
    return as_csv(names, ([getattr(m, name) for name in names] for m in edition.movements))

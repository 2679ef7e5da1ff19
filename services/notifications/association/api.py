"""``/v1/association``: the names, the seal and the office."""

from typing import Annotated, Literal, Self

from fastapi import APIRouter, Depends, Path, Query, Response
from pydantic import Field

from services.notifications.association import store, usecases
from services.notifications.association.domain import MOST_BYTES, media_type_of
from services.notifications.association.errors import SealRefused
from services.notifications.context import CurrentContext
from shared.http.access import PUBLIC_ACCESS, role
from shared.http.bodies import BodyRule, CurrentUpload
from shared.http.declarations import declares
from shared.http.files import FILE, FILE_BODY
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Line, Moment
from shared.http.views import URL, View, sent, shown
from shared.kernel.actor import Role
from shared.kernel.association import Association
from shared.kernel.errors import NotFound

SECRETARY = role(Role.SECRETARY)
FOR_EVER = "public, max-age=31536000, immutable"
ANY_FILE = BodyRule(MOST_BYTES, media_types=(), spooled=True)
"""It lets in far more than a seal can have, so that a photograph gets the answer that says what to do."""

EXAMPLE = {
    "name_zh": "示例市互联网行业协会",
    "name_en": "Example City Internet Association",
    "office_address": "示例市文化路1号",
    "telephone": "010-5550 0100",
    "icp_number": "京ICP备00000000号",
}

router = APIRouter(
    prefix="/v1/association", tags=["Name the association"], route_class=ServiceRoute
)


class NameAssociation(Body):
    """The names and the office. What is left out is removed."""

    model_config = sent(EXAMPLE)

    name_zh: Line
    name_en: Line | None = None
    office_address: Line | None = None
    telephone: Line | None = None
    icp_number: Annotated[
        Line | None, Field(description="The registration number of the website in China.")
    ] = None


class AssociationOut(View):
    """The association in pages, letters, certificates and e-mails. What was not set is null."""

    model_config = shown(
        {
            "object": "association",
            "url": f"{URL}/association",
            **EXAMPLE,
            "seal_url": f"{URL}/association/seals/{'a' * 64}",
        }
    )

    object: Literal["association"] = "association"
    url: str
    name_zh: str | None
    name_en: str | None
    office_address: str | None
    telephone: str | None
    icp_number: str | None
    seal_url: str | None

    @classmethod
    def of(cls, association: Association, public_url: str) -> Self:
        """Convert an association."""
        return cls.from_row(
            association,
            object="association",
            url=f"{public_url}/v1/association",
            seal_url=association.seal_url(public_url),
        )


@router.get("", dependencies=[Depends(PUBLIC_ACCESS)], summary="The names, the seal and the office")
async def read_association(
    ctx: CurrentContext,
    at: Annotated[Moment | None, Query(description="An instant. Default: the present.")] = None,
) -> AssociationOut:
    """For the head of a notice or a certificate, send its `issued_at` as `at`."""
    return AssociationOut.of(await store.association_at(ctx.db, at), ctx.url)


@router.put("", dependencies=[Depends(SECRETARY)], summary="Set the names and the office")
async def name_association(body: NameAssociation, ctx: CurrentContext) -> AssociationOut:
    """The seal stays. What was issued before keeps its name."""
    return AssociationOut.of(await usecases.change(ctx.tx, **body.model_dump()), ctx.url)


@router.put(
    "/seal",
    dependencies=[Depends(SECRETARY), Depends(ANY_FILE)],
    openapi_extra=FILE_BODY,
    summary="Set the seal",
)
@declares(SealRefused)
async def set_seal(upload: CurrentUpload, ctx: CurrentContext) -> AssociationOut:
    """The request body is a PNG or JPEG picture of at most 500 kB. What was issued before keeps its seal."""
    return AssociationOut.of(await usecases.set_seal(ctx.tx, upload.file.read()), ctx.url)


@router.delete(
    "/seal", dependencies=[Depends(SECRETARY)], status_code=204, summary="Remove the seal"
)
async def remove_seal(ctx: CurrentContext) -> None:
    """The picture stays at its address, because what was issued before shows it."""
    await usecases.change(ctx.tx, seal_sha256=None)


@router.get(
    "/seals/{sha256}",
    dependencies=[Depends(PUBLIC_ACCESS)],
    response_class=Response,
    responses={200: {"content": {"image/png": FILE, "image/jpeg": FILE}}},
    summary="A present or former seal",
)
@declares(NotFound)
async def read_seal(
    sha256: Annotated[str, Path(pattern="^[0-9a-f]{64}$", description="The end of `seal_url`.")],
    ctx: CurrentContext,
) -> Response:
    """It never changes, so caches can keep it."""
    seal = await store.get_seal(ctx.db, sha256)
    headers = {"Cache-Control": FOR_EVER, "ETag": f'"{sha256}"'}
    return Response(seal, media_type=media_type_of(seal), headers=headers)

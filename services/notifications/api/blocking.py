"""Two officers block a text or a file of a circular that was sent by mistake."""

from typing import Annotated

from fastapi import APIRouter, Depends
from pydantic import Field

from services.notifications.api.circular_documents import DocumentId
from services.notifications.api.circulars import SENDING, WRITERS, CircularId
from services.notifications.api.desk import CurrentDesk
from services.notifications.api.schemas.circulars import CircularOut
from services.notifications.usecases import mistakes
from shared.http.route import WorkRoute
from shared.http.second import KEPT
from shared.http.strict import Body, Prose
from shared.http.views import sent

router = APIRouter(
    prefix="/v1/circulars/{circular_id}",
    tags=[SENDING],
    dependencies=[Depends(WRITERS)],
    route_class=WorkRoute,
)


class BlockContent(Body):
    """Why it is blocked."""

    model_config = sent({"reasons": "误附了含有个人信息的名单。"})

    reasons: Annotated[
        Prose, Field(description="All addressees read this. Do not quote the content.")
    ]


@router.post("/blocking", summary="Block the text of a circular", responses=KEPT)
async def block_circular(
    circular_id: CircularId, body: BlockContent, desk: CurrentDesk
) -> CircularOut:
    """When a secretary or registrar agrees, the text is erased for good, also in corrections that have the same one.

    Title, hash and reasons stay, and so do the files. The addressees are told, and need not acknowledge it. What was delivered
    cannot be called back.
    """
    return desk.circular(await mistakes.block_text(desk.work, circular_id, body.reasons))


@router.post("/documents/{id}/blocking", summary="Block a document of a circular", responses=KEPT)
async def block_circular_document(
    circular_id: CircularId, id: DocumentId, body: BlockContent, desk: CurrentDesk
) -> CircularOut:
    """When a secretary or registrar agrees, the file is erased for good, also in corrections that have a copy.

    Its title and hash move to `blocked` of the circular. The addressees are told. What was downloaded cannot be called back.
    """
    return desk.circular(await mistakes.block_document(desk.work, circular_id, id, body.reasons))

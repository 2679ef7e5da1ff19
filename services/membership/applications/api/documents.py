"""Routes for the documents of a membership application."""

from typing import Annotated, Literal

from fastapi import APIRouter, Depends, Query, Request, Response

from services.membership.applications import store
from services.membership.applications.api.context import ApplicationId
from services.membership.applications.domain.application import (
    MAX_APPLICATION_DOCUMENT_BYTES,
)
from services.membership.applications.errors import (
    NotTheApplicant,
    TooManyDocuments,
)
from services.membership.applications.tables import application_chunks
from services.membership.applications.usecases import applications
from services.membership.members.api import CurrentContext
from shared.http.access.rules import SIGNED_IN
from shared.http.app_state import service_state
from shared.http.bodies.reading import BodyRule, CurrentUpload
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.responses.files import FILE_BODY, FILE_RESPONSE, download
from shared.http.responses.views import View
from shared.http.route import ServiceRoute
from shared.http.strict import SingleLine
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow

router = APIRouter(
    prefix="/v1/applications/{application_id}/documents",
    tags=["accession"],
    dependencies=[Depends(SIGNED_IN)],
    route_class=ServiceRoute,
)

DocumentId = Annotated[str, id_path("doc")]


class ApplicationDocumentOut(View):
    """A document attached to a membership application."""

    id: str
    object: Literal["application_document"] = "application_document"
    title: str
    size: int
    sha256: str


class ApplicationDocumentsOut(View):
    """All documents attached to a membership application, oldest first."""

    items: list[ApplicationDocumentOut]


@router.post(
    "",
    status_code=201,
    dependencies=[Depends(BodyRule(MAX_APPLICATION_DOCUMENT_BYTES, media_types=(), spooled=True))],
    openapi_extra=FILE_BODY,
    summary="Add a document to an application",
)
@declares(NotAllowedNow, NotFound, NotTheApplicant, TooManyDocuments)
async def add_application_document(
    application_id: ApplicationId,
    upload: CurrentUpload,
    ctx: CurrentContext,
    title: Annotated[SingleLine, Query(description="A title that describes the document.")],
) -> ApplicationDocumentOut:
    """Attaches a file to the application. Only the applicant can do this, while the application is in progress. Send
    the file as the request body (at most 20 MiB).
    """
    row = await applications.add_document(ctx.tx, application_id, ctx.actor, title, upload)
    return ApplicationDocumentOut.from_row(row, object="application_document")


@router.get("", summary="List an application's documents")
@declares(NotFound)
async def list_application_documents(
    application_id: ApplicationId, ctx: CurrentContext
) -> ApplicationDocumentsOut:
    """Lists the documents attached to the application. Available to its parties and to registrars."""
    await store.read_application(ctx.db, application_id, ctx.actor)
    return ApplicationDocumentsOut(
        items=[
            ApplicationDocumentOut.from_row(row, object="application_document")
            for row in await store.list_documents(ctx.db, application_id)
        ]
    )


@router.get(
    "/{id}",
    summary="Download an application's document",
    response_class=Response,
    responses=FILE_RESPONSE,
)
@declares(NotFound)
async def download_application_document(
    application_id: ApplicationId, id: DocumentId, ctx: CurrentContext, request: Request
) -> Response:
    """Returns the content of an attached document. Available to the application's parties and to registrars."""
    await store.read_application(ctx.db, application_id, ctx.actor)
    document = await store.get_document(ctx.db, application_id, id)

    return download(
        service_state(request.app).database, application_chunks, id, document.size, document.title
    )


@router.delete("/{id}", status_code=204, summary="Delete an application's document")
@declares(NotAllowedNow, NotFound, NotTheApplicant)
async def delete_application_document(
    application_id: ApplicationId, id: DocumentId, ctx: CurrentContext
) -> None:
    """Deletes an attached document for good. Only the applicant can do this, while the status is `submitted` or
    `returned`.
    """
    await applications.delete_document(ctx.tx, application_id, ctx.actor, id)

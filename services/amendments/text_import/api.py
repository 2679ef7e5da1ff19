"""Routes with which the secretary imports the text of the convention and edits its translation."""

from typing import Annotated

from fastapi import APIRouter, Depends, Query, Request, Response

from services.amendments.context import CurrentContext
from services.amendments.convention.api import SECRETARY
from services.amendments.convention.errors import (
    ChangesNotApplicable,
    ConventionNotImported,
    DatesOutOfOrder,
    EffectiveDateMissing,
    ProvisionUnknown,
)
from services.amendments.convention.schemas.texts import Translate, TranslationOut
from services.amendments.convention.store import ALL_TRANSLATIONS
from services.amendments.text_import.domain.extraction import Extraction
from services.amendments.text_import.errors import (
    ConventionInUse,
    MajorityNotStated,
    PublishedTextUnreadable,
    TextFileUnreadable,
    TranslationNotPossible,
)
from services.amendments.text_import.schemas import ExtractionOut, ImportedOut, ImportText
from services.amendments.text_import.usecases import files, texts
from shared.http.access.rules import PUBLIC_ACCESS
from shared.http.bodies.reading import LARGE_JSON, BodyRule, current_upload
from shared.http.declarations import declares
from shared.http.errors.problems import Unavailable
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.files import FILE_BODY
from shared.http.route import ServiceRoute
from shared.isolation import Busy

router = APIRouter(
    prefix="/v1/convention",
    tags=["Import and translate the text"],
    dependencies=[Depends(LARGE_JSON)],
    route_class=ServiceRoute,
)
files_router = APIRouter(prefix=router.prefix, tags=router.tags, route_class=ServiceRoute)


@declares(TextFileUnreadable)
async def _extracted(request: Request) -> Extraction:
    """Read the uploaded file. This precedes the access rule, which begins the transaction, so it checks the role too."""
    await SECRETARY.check_role(request)
    upload = await current_upload(request)
    try:
        return await files.extract_text(upload.file)
    except Busy:
        raise Unavailable(reason="busy") from None


@files_router.post(
    "/extractions",
    dependencies=[
        Depends(_extracted),
        Depends(SECRETARY),
        Depends(BodyRule(files.MAX_FILE_BYTES, media_types=(), spooled=True)),
    ],
    summary="Read the text of the convention from a Word or PDF file",
    openapi_extra=FILE_BODY,
)
async def extract_text(extraction: Annotated[Extraction, Depends(_extracted)]) -> ExtractionOut:
    """Returns the text of a Word file (.docx), or of a PDF file with a text layer. Nothing is stored. Check the text,
    and then send it to `POST /v1/convention/imports`.

    Send the file, at most 20 MiB, as the request body. Its format is recognized by its content. Word's automatic
    numbering is written out, and tracked changes are read as accepted. The lines of a PDF file are joined into
    paragraphs. While too many files are being read, the response is 503 with the `reason` `busy`.
    """
    return ExtractionOut.of(extraction)


@router.post(
    "/imports",
    dependencies=[Depends(SECRETARY)],
    status_code=201,
    summary="Import the text of the convention",
)
@declares(
    ChangesNotApplicable,
    ConventionInUse,
    DatesOutOfOrder,
    EffectiveDateMissing,
    MajorityNotStated,
    PublishedTextUnreadable,
    location=True,
    approval=True,
)
async def import_text(
    body: ImportText,
    ctx: CurrentContext,
    response: Response,
    dry_run: Annotated[bool, Query(description="Validate the text without importing it.")] = False,
) -> ImportedOut:
    """Imports a published text as version 1 of the convention.

    Put each paragraph on its own line, and one language after the other. The title determines which text is legally
    binding: the Chinese one, or the English one if the title is only in English. To import a Word or PDF file, get its
    text from `POST /v1/convention/extractions` first. The text can have 10,000 lines, including blank ones.

    The response includes `marked`, which is your text with a mark before each line that shows how the line was read. If
    any line needs a decision or a correction, nothing is imported. The error `published_text_unreadable` then lists
    those lines and also includes `marked`. Correct the marks and resubmit the result as `text`.

    If the binding text mentions a share other than two thirds and one tenth, `rule_changes` must have
    `amendment.adoption`, except in a dry run.

    The import can be repeated until all initiating units have signed the text, or a published case result, a proposal
    or an interpretation refers to it. A dry run is always possible. Once there are members, another secretary or a
    registrar must approve an import that replaces a text or changes rules or sectors (house rule `organ.four_eyes`).
    """
    imported = await texts.import_text(ctx.tx, body.source(), dry_run=dry_run)
    response.headers["Location"] = f"{ctx.url}/v1/convention?version={imported.version.number}"
    return ImportedOut.of(imported, ctx.url, dry_run=dry_run)


@router.get(
    "/translations",
    dependencies=[Depends(PUBLIC_ACCESS)],
    summary="List changes to the English translation",
)
async def list_translations(ctx: CurrentContext, pager: CurrentPager) -> Page[TranslationOut]:
    """Lists all changes to the English translation of the convention, with their reasons, oldest first."""
    return await pager.page(ctx.db, ALL_TRANSLATIONS, TranslationOut.from_row)


@router.post(
    "/translations",
    dependencies=[Depends(SECRETARY)],
    status_code=201,
    summary="Change the translation of a provision",
)
@declares(ConventionNotImported, ProvisionUnknown, TranslationNotPossible)
async def translate(body: Translate, ctx: CurrentContext) -> TranslationOut:
    """Replaces the English translation of a provision. No ballot is needed, because the translation is not legally
    binding.

    The new translation applies to all versions in which the provision has the same Chinese text. To confirm that an
    outdated translation is still correct, submit it unchanged.
    """
    return TranslationOut.from_row(
        await texts.translate(ctx.tx, body.provision_id, body.text, body.reasons, ctx.own_subject)
    )

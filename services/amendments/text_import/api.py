"""``/v1/convention/imports`` and ``/translations``: the secretary imports and translates the text."""

from typing import Annotated

from fastapi import APIRouter, Depends, Query, Response

from services.amendments.context import CurrentContext
from services.amendments.convention.api import SECRETARY
from services.amendments.convention.errors import (
    ChangesNotApplicable,
    ConventionNotImported,
    DatesOutOfOrder,
    ProvisionUnknown,
)
from services.amendments.convention.schemas.texts import Translate, TranslationOut
from services.amendments.convention.store import ALL_TRANSLATIONS
from services.amendments.text_import import usecases
from services.amendments.text_import.errors import (
    ConventionInUse,
    PublishedTextUnreadable,
    TranslationNotPossible,
)
from services.amendments.text_import.schemas import ImportedOut, ImportText
from shared.http.access import PUBLIC_ACCESS
from shared.http.bodies import LARGE_JSON
from shared.http.declarations import declares
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute

router = APIRouter(
    prefix="/v1/convention",
    tags=["Import and translate the text"],
    dependencies=[Depends(LARGE_JSON)],
    route_class=ServiceRoute,
)


@router.post(
    "/imports",
    dependencies=[Depends(SECRETARY)],
    status_code=201,
    summary="Import the published text",
)
@declares(
    ChangesNotApplicable,
    ConventionInUse,
    DatesOutOfOrder,
    PublishedTextUnreadable,
    location=True,
    approval=True,
)
async def import_text(
    body: ImportText,
    ctx: CurrentContext,
    response: Response,
    dry_run: Annotated[bool, Query(description="Check the text, but import nothing.")] = False,
) -> ImportedOut:
    """The text becomes version 1 of the convention. Each paragraph is on its own line, and one language follows the other.

    The response has `marked`: your text with a mark before each line, which says what becomes of it. If somebody must decide or
    correct a line, nothing is imported: the problem `published_text_unreadable` lists these lines, and has `marked`, too. Correct
    the marks, and send this as `text`. The import can be repeated until a unit signs the text, or a proposal or
    an interpretation refers to it. The check is always possible. Once there are members, another secretary or a registrar must
    agree to an import that replaces a text or changes rules or sectors (house rule `organ.four_eyes`).

    The title says which text is binding: the Chinese one, or the English one if the
    title is only in English.
    """
    imported = await usecases.import_text(ctx.tx, body.source(), dry_run=dry_run)
    response.headers["Location"] = f"{ctx.url}/v1/convention?version={imported.version.number}"
    return ImportedOut.of(imported, ctx.url, dry_run=dry_run)


@router.get(
    "/translations", dependencies=[Depends(PUBLIC_ACCESS)], summary="Changes of the translation"
)
async def list_translations(ctx: CurrentContext, pager: CurrentPager) -> Page[TranslationOut]:
    """All changes of the English text with their reasons, oldest first."""
    return await pager.page(ctx.db, ALL_TRANSLATIONS, TranslationOut.from_row)


@router.post(
    "/translations",
    dependencies=[Depends(SECRETARY)],
    status_code=201,
    summary="Change the translation of a provision",
)
@declares(ConventionNotImported, ProvisionUnknown, TranslationNotPossible)
async def translate(body: Translate, ctx: CurrentContext) -> TranslationOut:
    """This needs no ballot, because the English text is not legally binding.

    All versions in which the provision has the same Chinese text get the new translation. To confirm that an older
    translation still fits, send the same words.
    """
    return TranslationOut.from_row(
        await usecases.translate(
            ctx.tx, body.provision_id, body.text, body.reasons, ctx.own_subject
        )
    )

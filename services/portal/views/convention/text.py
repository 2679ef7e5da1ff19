"""The text of the convention in each version, its downloads, and changes to its translation."""

import asyncio
from datetime import date
from http import HTTPStatus
from typing import Literal

from fastapi import APIRouter, Response
from fastapi.responses import RedirectResponse

from services.portal.api import Refused
from services.portal.client.amendments.convention import FileType, FullText
from services.portal.views.convention.layout import blocks_of
from services.portal.web.citations import full_labels, provision_choices
from services.portal.web.fields import TextAreaField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, localized
from services.portal.web.page import Back, Page, PublicPage
from services.portal.web.params import OptionalBool, OptionalDate, OptionalInt

router = APIRouter(prefix="/convention")

FILE_TYPES: dict[str, FileType] = {
    "md": "text/markdown",
    "xml": "application/akn+xml",
    "txt": "text/plain",
}

TRANSLATE = ActionTexts(
    _l("Change the English translation"),
    _l(
        "The translation is not binding, so it changes at once, without a ballot. You can change it again."
    ),
    _l("The translation has been saved."),
    button=_l("Save the translation"),
)


class TranslationForm(Form):
    text = TextAreaField(_l("English translation"), render_kw={"lang": "en"})
    reasons = TextAreaField(_l("Reasons"), _l("Anybody can read them."), rows=3)


@router.get("")
async def convention_page(
    page: PublicPage,
    version: OptionalInt = None,
    on: OptionalDate = None,
    since: OptionalInt = None,
    bilingual: OptionalBool = None,
) -> Response:
    """Show the convention: the current text, a ``version``, or the text in force ``on`` a date.

    ``since`` marks the changes since that version.
    """
    (text, is_found), versions, _approval_banners = await asyncio.gather(
        _read_text(page, version, on),
        page.api.convention.versions(),
        page.load_approval_requests("amendments", "convention"),
    )
    redline = await page.api.convention.redline(since, text.version.version) if since else None
    changes = {change.id: change for change in redline.provisions} if redline else {}

    with_translation = page.language == "en" if bilingual is None else bilingual
    return await page.render(
        "convention/text.html",
        HTTPStatus.OK if is_found else HTTPStatus.NOT_FOUND,
        text=text,
        blocks=blocks_of(text.provisions, whole=changes),
        labels=full_labels(text.provisions) if changes else {},
        changes=changes,
        versions=versions.items,
        previous={listed.version: listed.previous for listed in versions.items},
        since=since,
        on=on,
        is_found=is_found,
        is_current=not (version or on),
        languages=languages_of(text, with_translation),
        has_translation=has_translation(text),
    )


@router.get("/text.{extension}")
async def convention_file(
    page: PublicPage,
    extension: Literal["md", "xml", "txt"],
    version: OptionalInt = None,
    lang: str = "",
) -> Response:
    media_type = FILE_TYPES[extension]
    content = await page.api.convention.file(media_type, version, lang)
    name = "-".join(str(part) for part in (_("Convention"), version, lang) if part)
    return page.download(content, f"{name}.{extension}", media_type)


@router.api_route("/translations", methods=FORM)
async def change_translation(page: PublicPage, provision_id: str = "") -> Response:
    """Let a secretary choose a provision, and then change its English translation.

    Notices and the feed link to this address, so other readers are sent to the text.
    """
    if page.formdata is None and not page.has_role("secretary"):
        return RedirectResponse(page.formats.url("convention"))
    page.require("secretary")

    text = await _read_latest(page)
    # Only an imported convention whose binding language is Chinese has a translation to edit.
    if text.is_summary or text.binding != "zh":
        return RedirectResponse(page.formats.url("convention"), HTTPStatus.SEE_OTHER)

    provisions = {
        provision.id: provision for provision in text.provisions if not provision.is_repealed
    }
    if provision_id not in provisions:
        labels = full_labels(text.provisions)
        choices = provision_choices(text)
        return await page.render(
            "convention/choose_provision.html",
            action=TRANSLATE,
            choices={
                id: choices.get(id) or f"{localized(labels[id])} {localized(provision.texts)}"
                for id, provision in provisions.items()
            },
        )

    provision = provisions[provision_id]
    form = await page.form(TranslationForm, text=provision.texts.en)
    if await form.is_valid():
        with form.sending() as api:
            await api.convention.translate(provision_id, form.text.value, form.reasons.value)
            page.site.texts.forget()
            version = "" if text.is_in_force else f"&version={text.version.version}"
            return page.redirect(f"convention?bilingual=true{version}", TRANSLATE.done)

    back = Back("convention", _("Convention"))
    label = full_labels(text.provisions)[provision_id]
    return await page.render_form(
        form, TRANSLATE, back, "convention/translation.html", provision=provision, label=label
    )


def has_translation(text: FullText) -> bool:
    return text.binding == "zh" and any(provision.texts.en for provision in text.provisions)


def languages_of(text: FullText, with_translation: bool) -> list[str]:
    """Return the languages in which to show the text, starting with the binding one."""
    return ["zh", "en"] if with_translation and has_translation(text) else [text.binding]


async def render_without_text(page: Page, title: str, text: FullText, back: Back) -> Response:
    """Explain that an action needs a convention that is in force."""
    return await page.render("convention/not_in_force.html", title=title, text=text, back=back)


async def _read_text(page: Page, version: int | None, on: date | None) -> tuple[FullText, bool]:
    """Return the text, and whether it is the requested one. Today's text stands in for a date that has none."""
    try:
        return await page.api.convention.text(version, on), True
    except Refused as refusal:
        if refusal.code != "not_yet_in_force" or not on:
            raise
    return await page.api.convention.text(), False


async def _read_latest(page: Page) -> FullText:
    """Read the latest version of the text. A translation applies to it even before it is in force."""
    text = await page.api.convention.text()
    latest = max(version.version for version in (text.version, *text.to_come))
    return text if latest == text.version.version else await page.api.convention.text(latest)

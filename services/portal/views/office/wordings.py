"""The templates from which the system writes its messages."""

from http import HTTPStatus

from fastapi import APIRouter, HTTPException, Response

from services.portal.client.notifications.association import TemplateSourceInput, Wording
from services.portal.web.fields import TextAreaField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import Back, CurrentPage, Page

router = APIRouter(prefix="/wordings")

BACK = Back("wordings", _l("Message templates"))

CHANGE = ActionTexts(
    _l("Edit the template"),
    _l(
        "Leave the parts in curly brackets as they are: the system fills them in. "
        "Messages that have been sent do not change, and you can restore the original at any time."
    ),
    _l("The template has been saved. New messages will use it."),
    button=_l("Save"),
)
RESTORE = ActionTexts(
    _l("Restore the original"),
    _l("Your version of this template is discarded. Messages that have been sent do not change."),
    _l("The original template has been restored."),
)


class WordingForm(Form):
    title_zh = TextAreaField(_l("Chinese subject"), rows=2)
    body_zh = TextAreaField(_l("Chinese text"), rows=8)
    title_en = TextAreaField(_l("English subject"), rows=2)
    body_en = TextAreaField(_l("English text"), rows=8)


@router.get("")
async def wording_list(page: CurrentPage, q: str = "") -> Response:
    """List the templates that contain ``q``, with the edited ones first."""
    wordings = (await page.api.association.wordings()).items
    matches = [wording for wording in wordings if q.strip().casefold() in _searchable(wording)]
    matches.sort(key=lambda wording: wording.own is None)
    return await page.render("wordings/list.html", wordings=matches)


@router.api_route("/{type}", methods=FORM)
async def change_wording(page: CurrentPage, type: str) -> Response:
    """Show or handle the form that edits a template. Any button other than ``save`` only previews the result."""
    wording = await _read_wording(page, type)
    preview = None
    template = wording.own or wording.builtin
    form = await page.form(
        WordingForm,
        title_zh=template.title.zh,
        title_en=template.title.en,
        body_zh=template.body.zh,
        body_en=template.body.en,
    )

    if await form.is_valid():
        with form.sending() as api:
            preview = await api.association.save_wording(
                type,
                TemplateSourceInput(zh=form.title_zh.value, en=form.title_en.value),
                TemplateSourceInput(zh=form.body_zh.value, en=form.body_en.value),
                dry_run=form.pressed != "save",
            )
            if form.pressed == "save":
                return page.redirect("wordings", CHANGE.done)

    return await page.render_form(
        form, CHANGE, BACK, "wordings/form.html", wording=wording, preview=preview, restore=RESTORE
    )


@router.api_route("/{type}/removal", methods=FORM)
async def restore_wording(page: CurrentPage, type: str) -> Response:
    wording = await _read_wording(page, type)
    form = await page.form(Form)

    if await form.is_valid():
        with form.sending() as api:
            await api.association.restore_wording(type)
            return page.redirect("wordings", RESTORE.done)

    return await page.render_form(form, RESTORE, BACK, "wordings/restore.html", wording=wording)


async def _read_wording(page: Page, type: str) -> Wording:
    for wording in (await page.api.association.wordings()).items:
        if wording.type == type:
            return wording
    raise HTTPException(HTTPStatus.NOT_FOUND)


def _searchable(wording: Wording) -> str:
    template = wording.own or wording.builtin
    texts = (text for text in (wording.description, template.title, template.body) if text)
    return " ".join([wording.type, *(f"{text.zh} {text.en}" for text in texts)]).casefold()

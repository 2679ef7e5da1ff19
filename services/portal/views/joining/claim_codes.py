"""Issuing and approving batches of access codes."""

import asyncio
from functools import partial
from hashlib import sha256
from typing import Any

from fastapi import APIRouter, Response

from services.portal.client.endpoints import all_pages
from services.portal.client.membership.claim_codes import AccessCodeBatch
from services.portal.views.joining.files import access_code_letters
from services.portal.web.fields import Option, RadioField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.page import Back, Page, PublicPage
from shared.http.responses.spreadsheet import CSV

router = APIRouter()

NEW = ActionTexts(
    _l("Issue access codes"),
    _l(
        "Each member that has no representative with all permissions gets a code for its legal representative."
    ),
    "",
    button=_l("Issue and download the codes"),
)
FOR_IMPORT = ActionTexts(
    NEW.label,
    _l(
        "Each member in this import that has no representative with all permissions gets a code for its legal "
        "representative. Earlier codes stay valid."
    ),
    "",
    button=NEW.button,
)
RELEASE = ActionTexts(
    _l("Approve the access codes"),
    _l(
        "The holders of the codes, and anybody listed below, can then act for these members. This cannot be undone."
    ),
    _l("Approved. The codes can now be used."),
    button=_lp("approval", "Approve"),
)


class AccessCodeBatchForm(Form):
    earlier_codes = RadioField(
        _l("Members that already have a valid code"),
        _l("A code always stops working if the member’s legal representative changes."),
        choices={
            "skip": Option(_l("Leave them out"), _l("Letters that are in the post stay valid.")),
            "again": Option(_l("Issue another code"), _l("For a reminder. Both codes work.")),
            "replace": Option(
                _l("Replace their codes"),
                _l("If others may have seen them. The earlier codes stop working at once."),
            ),
        },
        default="skip",
    )


@router.get("/claim-codes")
async def batch_list(page: PublicPage, cursor: str | None = None) -> Response:
    batches = await page.api.claim_codes.listing(cursor)
    names, officers = await asyncio.gather(
        page.member_names(batch.member_id for batch in batches.items if batch.member_id),
        page.officer_names(batch.issued_by.sub for batch in batches.items),
    )
    return await page.render(
        "claim_codes/list.html", batches=batches, names=names, officers=officers, new=NEW
    )


@router.api_route("/claim-codes/new", methods=FORM)
async def issue_codes(page: PublicPage) -> Response:
    """Show or handle the form that issues access codes. The response to it is a CSV file for a mail merge."""
    page.require("registrar")
    form = await page.form(AccessCodeBatchForm)

    if await form.is_valid():
        # Without the form's idempotency key: the page stays after a download, and a second click would
        # invalidate the letters that have been saved.
        with form.sending():
            choice = form.earlier_codes.value
            codes = await page.api.claim_codes.issue(
                also_again=choice == "again", ends_earlier=choice == "replace"
            )
            return await _download_letters(page, codes)

    back = Back("claim-codes", _("Access codes"))
    return await page.render_form(form, NEW, back, "claim_codes/issue.html")


@router.api_route("/imports/{id}/claim-codes", methods=FORM)
async def issue_codes_for_import(page: PublicPage, id: str) -> Response:
    await page.api.imports.get(id)
    form = await page.form(Form)

    if await form.is_valid():
        with form.sending():  # without the key, as above
            return await _download_letters(page, await page.api.claim_codes.issue_for_import(id))

    back = Back(f"imports/{id}", _("Import results"))
    return await page.render_form(form, FOR_IMPORT, back, "claim_codes/issue.html")


@router.get("/claim-codes/{id}")
async def batch_page(page: PublicPage, id: str, addresses_at: str | None = None) -> Response:
    batch, nominees = await asyncio.gather(
        page.api.claim_codes.get(id), page.api.claim_codes.nominees(id, addresses_at)
    )
    return await page.render(
        "claim_codes/batch.html",
        nominees=nominees,
        release=RELEASE,
        **await _batch_context(page, batch),
    )


@router.api_route("/claim-codes/{id}/release", methods=FORM)
async def approve_batch(page: PublicPage, id: str) -> Response:
    """Show or handle the form with which a second registrar approves ("releases") a batch of access codes."""
    batch = await page.api.claim_codes.get(id)
    form = await page.form(Form, batch, "release")

    if await form.is_valid():
        with form.sending() as api:
            await api.claim_codes.approve(id)
            done = RELEASE.done if batch.codes else _("Approved. The results are listed below.")
            return page.redirect(f"claim-codes/{id}", done)

    # Nominees become legal representatives without a code when the batch is approved.
    nominees = await all_pages(partial(page.api.claim_codes.nominees, id))
    return await page.render_form(
        form,
        RELEASE,
        Back(f"claim-codes/{id}", _("Access codes")),
        "claim_codes/release.html",
        nominees=nominees,
        **await _batch_context(page, batch),
    )


async def _batch_context(page: Page, batch: AccessCodeBatch) -> dict[str, Any]:
    """Return the template context that describes a batch."""
    member_ids = [batch.member_id, *(nominee.member_id for nominee in batch.not_appointed)]
    names, officers = await asyncio.gather(
        page.member_names(filter(None, member_ids)),
        page.officer_names(
            officer.sub for officer in (batch.issued_by, batch.released_by) if officer
        ),
    )

    issuer = batch.issued_by.sub
    if sha256(issuer.encode()).hexdigest() in page.site.officers.former:
        officers[issuer] = _("%(name)s (no longer on the staff)", name=officers[issuer])

    return {"batch": batch, "names": names, "officers": officers}


async def _download_letters(page: Page, codes: str) -> Response:
    content = await asyncio.to_thread(access_code_letters, codes)
    return page.download(content, _("Access codes") + ".csv", CSV)

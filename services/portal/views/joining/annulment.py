"""Annulling imported entries that were made by mistake."""

from dataclasses import replace
from functools import partial

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.endpoints import all_pages
from services.portal.views.members.member_context import needs_approval
from services.portal.web.fields import TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Back, CurrentPage
from services.portal.web.refusals import ActionUnavailable

router = APIRouter()

ANNUL = ActionTexts(
    _l("Annul entries made by mistake"),
    _l(
        "The register then lists these organizations on no date, and their access and certificates end. Each is told "
        "by e-mail, and published membership changes are corrected. Other members get no message. You can restore an "
        "entry under “Terminations”."
    ),
    _l("The entries have been annulled as entered by mistake."),
    button=_l("Annul the entries"),
)


class AnnulmentForm(Form):
    reason = TextField(_l("What was the mistake?"), _l("The organizations can read this."))


@router.get("/members/{id}/annulment")
async def annul_member(page: CurrentPage, id: str) -> Response:
    """Redirect to the annulment form of the import that entered this member."""
    page.require("registrar")
    imports = await page.api.imports.of_member(id)
    if not imports.items:
        raise ActionUnavailable(None)
    return page.redirect(f"imports/{imports.items[0].id}/annulment?member={id}")


@router.api_route("/imports/{id}/annulment", methods=FORM)
async def annul_entries(page: CurrentPage, id: str, member: str = "") -> Response:
    """Show or handle the form that annuls the memberships that an import created by mistake, or only that of
    ``member``.
    """
    page.require("registrar")
    form = await page.form(AnnulmentForm)
    back_path = f"members/{member}" if member else f"imports/{id}"

    if await form.is_valid():
        with form.sending() as api:
            await api.imports.annul(id, member, form.reason.value)
            return page.redirect(back_path, ANNUL.done)

    entries = await all_pages(partial(page.api.imports.entries, id, member))
    await page.load_approval_requests("membership", f"imports/{id}")
    return await page.render_form(
        form,
        replace(ANNUL, button=_("Submit for approval")) if await needs_approval(page) else ANNUL,
        Back(back_path, entries[0].name if member and entries else _("Import members")),
        "imports/annulment.html",
        annullable=[entry for entry in entries if not entry.barred_because],
        barred=[entry for entry in entries if entry.barred_because],
        open_ballots=await _count_open_ballots(page),
    )


async def _count_open_ballots(page: CurrentPage) -> int | None:
    """Return the number of open ballots, or None if the amendments service is unavailable."""
    try:
        return (await page.api.proposals.open_ballots()).count
    except Refused:
        return None

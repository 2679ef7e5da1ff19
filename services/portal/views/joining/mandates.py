"""Choosing the organization to act for, and using an access code or an invitation."""

from http import HTTPStatus

from fastapi import APIRouter, Response
from fastapi.responses import RedirectResponse

from services.portal.api import NO_MEMBER
from services.portal.client.lookups import OwnMandate
from services.portal.return_addresses import linked_member, safe_return_path
from services.portal.web.fields import TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import REMEMBERED_DEVICE, Back, Page, PublicPage
from services.portal.web.refusals import message_of

router = APIRouter()

CLAIM = ActionTexts(
    _l("Use an access code or invitation"),
    _l("The code links your account to a member, so that you can act for it. It works only once."),
    _l("The code was accepted. You now represent this organization."),
    button=_l("Use the code"),
)


class ClaimForm(Form):
    code = TextField(
        _l("Access code or invitation code"),
        _l("From the association’s letter, or from a colleague. Spaces and case do not matter."),
        render_kw={"autocomplete": "off", "spellcheck": "false"},
    )
    name = TextField(
        _l("Your name"),
        _l(
            "If you leave this blank, an access code records you under the name of the legal representative in the "
            "register, and an invitation under the invited name. If that is not you, enter your name."
        ),
        required=False,
    )


@router.get("/mandates", dependencies=REMEMBERED_DEVICE)
async def mandate_list(page: PublicPage, to: str = "") -> Response:
    """List the visitor's organizations. If the page ``to`` is for one that is not the chosen one, offer only that."""
    linked = page.mandate_for(linked_member(to))
    if linked and linked is not page.company:
        return await page.render("mandates/switch.html", linked=linked, to=to)

    mandates = await _mandates_of(page)
    return await page.render("mandates/list.html", mandates=mandates, to=to, claim=CLAIM)


@router.post("/mandates", dependencies=REMEMBERED_DEVICE)
async def choose_mandate(page: PublicPage, to: str = "") -> Response:
    """Switch to the chosen organization and go to ``to``. Show the list again if the visitor does not represent it."""
    chosen = page.formdata.get("act_for") if page.formdata else None
    is_held = chosen == NO_MEMBER or any(
        mandate.member_id == chosen for mandate in await _mandates_of(page)
    )
    if not (page.site.sign_in and is_held):
        return RedirectResponse(page.address, HTTPStatus.SEE_OTHER)

    response = RedirectResponse(safe_return_path(to or page.formats.url()), HTTPStatus.SEE_OTHER)
    page.site.sign_in.act_for(response, str(chosen))
    return response


@router.api_route("/claims/new", methods=FORM)
async def use_code(page: PublicPage) -> Response:
    """Show or handle the form that redeems an access code or an invitation, which makes the visitor a representative."""
    page.require("signed-in")
    form = await page.form(ClaimForm)

    if await form.is_valid():
        with form.sending() as api:
            claimed = await api.mandates.claim(form.code.value, form.name.value)
            return redirect_as_representative(page, claimed.member_id, "", CLAIM.done)

    if form.refusal and form.refusal.code in ("not_found", "claim_code_not_valid"):
        unknown = _("This code is not known. Check it for typing mistakes.")
        form.form_errors = []
        form.code.add_error(
            unknown if form.refusal.code == "not_found" else message_of(form.refusal)
        )
    if form.refusal and form.refusal.code == "subject_has_mandate":
        form.form_errors = [
            _(
                "You already represent this organization, so you need no code. For other permissions, ask the "
                "colleague who invited you to click “Edit the authorization” beside your name."
            )
        ]

    return await page.render_form(form, CLAIM, Back("mandates", _("My organizations")))


def redirect_as_representative(page: Page, member_id: str, path: str, done: str) -> Response:
    """Go to ``path``, acting for the member that the visitor has just begun to represent.

    Staff, and visitors who act for another member, go to the list of their organizations instead. Their choice stays,
    because a form for the other member may still be open.
    """
    if page.visitor.roles or (page.company and page.company.member_id != member_id):
        return page.redirect("mandates", done)

    response = page.redirect(path, done)
    if page.site.sign_in:
        page.site.sign_in.act_for(response, member_id)
    return response


async def _mandates_of(page: Page) -> list[OwnMandate]:
    """Return the visitor's mandates. Unlike ``page.me``, this fails if they cannot be read."""
    if not page.visitor.token:
        return []
    me = page.me or await page.api.lookups.me()
    return me.mandates

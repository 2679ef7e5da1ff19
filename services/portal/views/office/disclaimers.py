"""The disclaimers with which staff reject a member's attempt to make them its representative."""

from fastapi import APIRouter, Response

from services.portal.views.matters import name_of_member
from services.portal.web.fields import CheckboxField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.member_field import MemberField
from services.portal.web.page import Back, PublicPage

router = APIRouter(prefix="/disclaimers")

DISCLAIM = ActionTexts(
    _l("Disclaim an appointment"),
    _l(
        "Use this if a member has made you its representative without your consent. You can then handle its matters, "
        "even if it appoints you again. All staff are told, and the member is not. This cannot be undone."
    ),
    _l("Your disclaimer has been recorded."),
)


class DisclaimerForm(Form):
    member_id = MemberField(_l("Member"), _l("Part of the name is enough."))
    is_true = CheckboxField(
        _l("I did not agree to the appointment, and do not act for this member."), required=True
    )


@router.get("")
async def disclaimer_list(page: PublicPage, cursor: str | None = None) -> Response:
    disclaimers = await page.api.officers.disclaimers(cursor)
    names = await page.member_names(disclaimer.member_id for disclaimer in disclaimers.items)
    return await page.render(
        "officers/disclaimers.html", disclaimers=disclaimers, names=names, disclaim=DISCLAIM
    )


@router.api_route("/new", methods=FORM)
async def disclaim(page: PublicPage, member: str = "") -> Response:
    page.require("signed-in")
    back = Back("mandates", _("My organizations"))
    form = await page.form(DisclaimerForm, member_id=await name_of_member(page, member))

    if await form.is_valid():
        with form.sending() as api:
            await api.officers.disclaim(form.member_id.member_id)
            return page.redirect("disclaimers" if page.visitor.roles else "mandates", DISCLAIM.done)

    return await page.render_form(form, DISCLAIM, back)

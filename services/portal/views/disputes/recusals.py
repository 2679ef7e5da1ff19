"""The conflicts of interest that case officers and mediators declare."""

from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.endpoints import all_pages
from services.portal.views.matters import name_of_member
from services.portal.web.fields import TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.member_field import MemberField
from services.portal.web.page import Back, CurrentPage

router = APIRouter(prefix="/recusals")

DECLARE = ActionTexts(
    _l("Declare a conflict of interest"),
    _l(
        "All complaints, cases and disputes that involve this member are hidden from you at once, and you stop "
        "handling them. If you choose the wrong member, you can withdraw the declaration."
    ),
    _l("Your conflict of interest has been recorded. The member’s files are hidden from you."),
)
WITHDRAW = ActionTexts(
    _l("Withdraw the declaration"),
    _l(
        "Use this if you chose the wrong member. You get back the matters that no colleague has taken over. "
        "Other case officers will see your reason whenever you take on a case about this member."
    ),
    _l("Your declaration has been withdrawn."),
)


class DeclarationForm(Form):
    unit = MemberField(_l("Member"), _l("Part of the name is enough."))
    reason = TextField(
        _l("Your connection to the member"),
        _l("For example, you used to work there, or a relative does. Only you can read this."),
    )


class RecusalWithdrawalForm(Form):
    reason = TextField(_l("Why are you withdrawing it?"))


@router.get("")
async def recusal_list(page: CurrentPage, cursor: str | None = None) -> Response:
    recusals = await page.api.recusals.listing(cursor)
    names = await page.member_names(recusal.unit for recusal in recusals.items)
    return await page.render(
        "recusals/list.html", recusals=recusals, names=names, declare=DECLARE, withdraw=WITHDRAW
    )


@router.api_route("/new", methods=FORM)
async def declare_conflict(page: CurrentPage, unit: str = "") -> Response:
    page.require("case_officer", "mediator")
    form = await page.form(DeclarationForm, unit=await name_of_member(page, unit))
    if await form.is_valid():
        with form.sending() as api:
            await api.recusals.declare(form.unit.member_id, form.reason.value)
            return page.redirect("recusals", DECLARE.done)
    return await page.render_form(form, DECLARE, Back("recusals", _("Conflicts of interest")))


@router.api_route("/{id}/withdrawal", methods=FORM)
async def withdraw_declaration(page: CurrentPage, id: str) -> Response:
    """Withdraw a declaration of a conflict of interest."""
    recusals = await all_pages(page.api.recusals.listing)
    recusal = next((recusal for recusal in recusals if recusal.id == id), None)
    if recusal is None:
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    form = await page.form(RecusalWithdrawalForm, recusal, "withdrawal")
    if await form.is_valid():
        with form.sending() as api:
            await api.recusals.withdraw(id, form.reason.value)
            return page.redirect("recusals", WITHDRAW.done)

    return await page.render_form(
        form,
        WITHDRAW,
        Back("recusals", _("Conflicts of interest")),
        "recusals/withdrawal.html",
        recusal=recusal,
        names=await page.member_names([recusal.unit]),
    )

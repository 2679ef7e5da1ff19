"""The registrars' check of a name that a member has entered itself."""

import asyncio

from fastapi import APIRouter, Response

from services.portal.web.fields import Option, RadioField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import Back, CurrentPage

router = APIRouter(prefix="/declared-names")

CHECK = ActionTexts(
    _l("Check a new name"),
    _l(
        "The member has entered this name itself. Look up its credit code in the national register. Until you"
        " decide, its certificates say that the name has not been checked. The member is notified if you "
        "reject the name. Your decision is final, but the name can be edited again."
    ),
    _l("Your decision has been saved."),
    button=_l("Save"),
)


class NameCheckForm(Form):
    decision = RadioField(
        _l("Is this the member’s registered name?"),
        choices={
            "confirmation": _l("Yes, confirm it"),
            "rejection": Option(
                _l("No, restore the previous name"),
                _l(
                    "The member is told. Certificates with the new name are marked as rejected for good."
                ),
            ),
        },
    )


@router.api_route("/{id}", methods=FORM)
async def check_name(page: CurrentPage, id: str) -> Response:
    """Show or handle the form with which a registrar confirms or rejects a name that a member has entered."""
    declared = await page.api.members.declared_name(id)
    path = f"members/{declared.member_id}"
    if declared.status != "unchecked" and page.formdata is None:
        return page.redirect(path, _l("This name has already been checked."))

    form = await page.form(NameCheckForm)

    if await form.is_valid():
        with form.sending() as api:
            is_confirmed = form.decision.value == "confirmation"
            await api.members.decide_name(id, "confirmation" if is_confirmed else "rejection")
            return page.redirect(path, CHECK.done)

    member, history = await asyncio.gather(
        page.api.members.get(declared.member_id), page.api.members.history(declared.member_id)
    )
    back = Back(path, page.formats.plain(member.name))
    return await page.render_form(
        form,
        CHECK,
        back,
        "members/declared_name.html",
        member=member,
        declared=declared,
        history=history,
    )

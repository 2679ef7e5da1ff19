"""The calendar of public holidays, and the form that records or removes days."""

import asyncio

from fastapi import APIRouter, Response

from services.portal.web.fields import RadioField, TextAreaField
from services.portal.web.forms import FORM, Action, Form
from services.portal.web.i18n import _, _l, pgettext
from services.portal.web.page import Back, PublicPage
from services.portal.web.params import OptionalInt

router = APIRouter(prefix="/days-off")

RECORD = Action(
    _l("Record holidays"),
    _l(
        "While two-person approval is on, a second secretary or a registrar must approve. Deadlines "
        "that fall on the new holidays are then postponed, and everybody is notified. You can remove "
        "a day later, but a postponed deadline stays postponed."
    ),
    _l("The calendar has been updated."),
    button=_l("Save the days"),
)
REMOVE = Action(
    _l("Remove recorded days"),
    _l(
        "The official calendar applies to these days again. Deadlines that were postponed stay "
        "postponed. While two-person approval is on, a second secretary or a registrar must approve."
    ),
    RECORD.done,
    button=_l("Remove the days"),
)


class DaysForm(Form):
    year = RadioField(_l("Year"), _l("It applies to dates that are written without a year."))
    days_off = TextAreaField(
        _l("Holidays"),
        _l(
            "For example, 2027-10-01 to 2027-10-07. You can also paste the lines about each holiday "
            "from the State Council’s notice, including their working days."
        ),
        required=False,
    )
    working_days = TextAreaField(
        _l("Working weekends"), _l("For example, 2027-09-26, 2027-10-09."), required=False, rows=2
    )
    days_taken_back = TextAreaField(
        _l("Days to remove"), _l("Only days that were recorded by mistake."), required=False, rows=2
    )

    def has_days(self) -> bool:
        """Check that at least one of the lists is filled in."""
        if not (self.days_off.value or self.working_days.value or self.days_taken_back.value):
            self.days_off.add_error(_("Enter at least one date."))
        return not self.days_off.errors


@router.get("")
async def calendar_page(page: PublicPage, year: OptionalInt = None) -> Response:
    calendar, _pending = await asyncio.gather(
        page.api.days_off.calendar(year), page.load_pending("amendments", "days-off")
    )
    return await page.render("days_off/calendar.html", calendar=calendar, record=RECORD)


@router.api_route("/new", methods=FORM)
async def record_days(
    page: PublicPage, year: OptionalInt = None, days_taken_back: str = ""
) -> Response:
    page.require("secretary")
    calendar = await page.api.days_off.calendar(year)
    form = await page.form(DaysForm, year=str(calendar.year), days_taken_back=days_taken_back)
    form.year.choices = {
        str(one): pgettext("calendar", "%(year)s", year=one) for one in calendar.editable_years
    }
    action = REMOVE if days_taken_back else RECORD
    if days_taken_back:
        form.omit(form.days_off, form.working_days)
        form.days_taken_back.required = True
    if await form.is_valid() and form.has_days():
        with form.sending() as api:
            await api.days_off.record(
                int(form.year.value),
                form.days_off.value,
                form.working_days.value,
                form.days_taken_back.value,
            )
            return page.redirect(f"days-off?year={form.year.value}", action.done)
    back = Back("days-off", _("Public holidays"))
    return await page.render_form(form, action, back, "days_off/form.html", calendar=calendar)

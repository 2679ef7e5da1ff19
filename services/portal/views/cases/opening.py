"""Opening a case. The form for a case that follows a complaint shares ``OpeningForm`` and ``cases/opening.html``."""

import asyncio
from collections.abc import Iterable

from fastapi import APIRouter, Response

from services.portal.client.cases.violation_cases import NewAllegation, SourceMatter, Statement
from services.portal.client.endpoints import OptionalCalls, all_pages
from services.portal.views.cases.provisions import citable_provisions
from services.portal.views.disclosures import DisclosureForm
from services.portal.web.fields import CheckboxField, DateField, SelectField, TextAreaField
from services.portal.web.file_fields import UploadsField
from services.portal.web.forms import FORM, ActionTexts, FieldGroup, RowsField
from services.portal.web.i18n import _, _l, localized
from services.portal.web.member_field import MemberField
from services.portal.web.page import Back, CurrentPage, Page
from shared.kernel.ids import short_id

router = APIRouter(prefix="/violation-cases")

OPENING = ActionTexts(
    _l("Open a case"),
    _l(
        "Use this if no complaint is awaiting screening. The member does not see the case until the investigator "
        "serves the allegations. A colleague can discontinue a case that was opened by mistake."
    ),
    _l("The case has been opened."),
)


def files_field() -> UploadsField:
    return UploadsField(_l("Attachments"))


class AllegationRow(FieldGroup):
    facts = TextAreaField(
        _l("What is the member alleged to have done?"),
        _l("The member will read this. Do not reveal who complained."),
        rows=4,
    )
    provision = SelectField(_l("Provision concerned"))
    from_on = DateField(
        _l("Date on which it happened or began"),
        _l("Days before the provision took effect, or before the member joined, are left out."),
    )
    to_on = DateField(
        _l("Date on which it ended"),
        _l("Leave blank for a single day. If it continues, enter today’s date."),
        required=False,
    )

    @property
    def conduct(self) -> NewAllegation:
        return NewAllegation(
            provision=self.provision.value,
            facts=self.facts.value,
            from_on=self.from_on.value,
            to_on=self.to_on.optional or self.from_on.value,
        )


def allegations_field() -> RowsField[AllegationRow]:
    """Create the field with one row for each allegation.

    Its initial value is a list of dictionaries with the fields of ``AllegationRow``.
    """
    return RowsField(
        AllegationRow, _l("Allegation"), max_rows=50, add_label=_l("Add another allegation")
    )


class OpeningForm(DisclosureForm):
    """The allegations and the reasons with which a case is opened.

    Call ``offer_provisions`` before validating it, and ``assign_investigator`` once the case is open.
    """

    merges = False
    allegations = allegations_field()
    text = TextAreaField(
        _l("Reasons for opening the case"), _l("The member cannot read this."), rows=4
    )
    documents = files_field()
    investigates = CheckboxField(
        _l("I will investigate this case, and I have no conflict of interest"),
        _l("Leave this unticked if a colleague will investigate."),
    )

    @property
    def statement(self) -> Statement:
        return self.statement_of(self.text.value, self.documents.attachments)

    @property
    def conduct(self) -> list[NewAllegation]:
        return [row.conduct for row in self.allegations.rows]


class NewCaseForm(OpeningForm):
    respondent = MemberField(_l("Member concerned"), _l("Part of its name is enough."))
    source_id = SelectField(_l("Self-assessment or complaint that led to the case"), required=False)


@router.api_route("/new", methods=FORM)
async def new_case(page: CurrentPage, respondent: str = "", source_id: str = "") -> Response:
    """Open a case against a member, optionally with the visitor as investigator. The query prefills the form."""
    page.require("case_officer")

    names = await page.member_names([respondent] if respondent.startswith("mem_") else [])
    name = localized(names[respondent]) if names else respondent
    form = await page.form(NewCaseForm, respondent=name, source_id=source_id)

    assessments, case_officers, _offered = await asyncio.gather(
        page.optional.items(page.api.violation_cases.assessments()),
        count_case_officers(page),
        offer_provisions(page, form.allegations),
    )
    # The source is the matter that led to the case, such as a self-assessment.
    linked_source = {source_id: short_id(source_id)} if source_id else {}
    form.source_id.choices = linked_source | {
        assessment.id: _label_of(page, assessment) for assessment in assessments
    }
    form.source_id.is_omitted = not form.source_id.choices

    if await form.is_valid():
        with form.sending() as api:
            case = await api.violation_cases.open(
                respondent=form.respondent.member_id,
                statement=form.statement,
                allegations=form.conduct,
                source_id=form.source_id.value,
            )
            await assign_investigator(page, form, case.id)
            return page.redirect(f"violation-cases/{case.id}", OPENING.done)

    back = Back("violation-cases", _("Violation cases"))
    return await page.render_form(
        form, OPENING, back, "cases/opening.html", case_officers=case_officers
    )


async def offer_provisions(page: Page, allegations: RowsField[AllegationRow]) -> None:
    await offer_provisions_in(page, (row.provision for row in allegations.all_rows))


async def offer_provisions_in(page: Page, fields: Iterable[SelectField]) -> None:
    """Fill these lists with the provisions. If the convention cannot be read, each keeps its current value."""
    choices = await citable_provisions(page)
    for field in fields:
        current_choice = {field.data: field.data} if field.data else {}
        field.choices = choices or current_choice


async def assign_investigator(page: Page, form: OpeningForm, case_id: str) -> None:
    """Assign the visitor if the box is ticked. If that fails, the case's page shows the assignment as the next step."""
    if form.investigates.value:
        await OptionalCalls()(page.api.violation_cases.assign(case_id, "investigator"))


async def count_case_officers(page: Page) -> int:
    """Count the case officers in office.

    Return 0 if the number is unknown, because the association's own identity provider assigns the roles.
    """
    staff = await page.optional(all_pages(page.api.violation_cases.staff)) or []
    return sum(
        1
        for officer in staff
        if officer.status == "in_office" and "case_officer" in (officer.roles or ())
    )


def _label_of(page: Page, source: SourceMatter) -> str:
    names = [
        localized(participant.name) for participant in source.participants if participant.member_id
    ]
    return " · ".join([*names, page.formats.day(source.created_at), short_id(source.id)])

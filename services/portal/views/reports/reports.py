"""Complaints about members: making one, following it, and the case officer's decision on it.

The API shows a complaint only to its complainant and to case officers, never to the member that it is about.
"""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial
from http import HTTPStatus
from typing import Any

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.cases.reports import Report, ReportEntry, StatementAction
from services.portal.client.cases.violation_cases import Case, CaseFilter
from services.portal.client.endpoints import all_pages
from services.portal.client.models import Text
from services.portal.documents import complainant_letter
from services.portal.views.cases import opening
from services.portal.views.cases.labels import MEASURES, STATUSES
from services.portal.views.matters import (
    ListFilter,
    StatementForm,
    cite_all,
    days_of_term,
    docket_proof,
    last_entry,
    name_of_member,
    officers_in,
)
from services.portal.views.reports import forms
from services.portal.web.citations import Citation
from services.portal.web.fields import Option
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _lp, localized
from services.portal.web.page import Back, CurrentPage, Page, PublicPage
from services.portal.web.params import OptionalBool
from services.portal.web.progress import Stage, progress_line
from services.portal.web.refusals import ActionUnavailable
from shared.http.lists.paging import MAX_PAGE_SIZE
from shared.kernel.ids import short_id
from shared.kernel.text import shortened

router = APIRouter()

SCREENING_TERM = "violation.screening_term"
JOINABLE = ("investigation", "hearing", "decided", "reconsideration", "published")
"""The statuses of the cases to which a complaint can be added, in the order in which they are offered."""

STAGES = {
    "filing": _lp("complaint stage", "Complaint"),
    "screening": _lp("complaint stage", "Screening"),
    "handling": _lp("complaint stage", "Handling"),
    "investigation": _lp("complaint stage", "Investigation"),
    "outcome": _lp("complaint stage", "Outcome"),
}
CURRENT_STAGE = {
    "received": "screening",
    "contested": "screening",
    "opened": "investigation",
    "joined": "investigation",
    "open": "handling",
}


@dataclass(frozen=True)
class ComplaintFile:
    """A complaint with its whole docket."""

    report: Report
    docket: list[ReportEntry]

    @property
    def path(self) -> str:
        return f"reports/{self.report.id}"

    @property
    def filing(self) -> ReportEntry | None:
        """The entry with which the complaint was filed.

        It is None for the authority, which sees only that the association has missed its deadline.
        """
        return last_entry(self.docket, "filing", "tip")

    @property
    def respondent(self) -> str:
        """The id of the member that the complaint is about, or an empty string if the visitor cannot see it."""
        if not self.filing:
            return ""
        return self.filing.details.respondent or ""

    @property
    def open_question(self) -> ReportEntry | None:
        entry = last_entry(self.docket, "question", "response")
        is_open = entry and entry.action == "question" and self.report.status in CURRENT_STAGE
        return entry if is_open else None

    async def respondent_name(self, page: Page) -> Text | None:
        if self.report.reported:
            return self.report.reported.name
        return (await page.member_names(filter(None, [self.respondent]))).get(self.respondent)

    async def citations(self, page: Page) -> dict[str, Citation]:
        alleged = (
            allegation.provision
            for entry in self.docket
            for allegation in entry.details.allegations
        )
        established = (id for entry in self.docket for id in entry.details.provisions)
        return await cite_all(page, [*alleged, *established])


@router.get("/complain")
async def how_to_complain(page: PublicPage, member: str = "") -> Response:
    names, days = await asyncio.gather(
        page.member_names([member] if member else []), days_of_term(page, SCREENING_TERM)
    )
    form_url = page.formats.url("reports/new", respondent=member if member in names else "")
    return await page.render(
        "reports/complain.html", name=names.get(member), days=days, form=form_url
    )


@router.get("/reports")
async def report_list(
    page: CurrentPage, filters: ListFilter, cursor: str | None = None
) -> Response:
    reports = await page.api.reports.listing(filters, cursor)
    new = forms.RECORD if page.has_role("case_officer") else forms.NEW
    return await page.render("reports/list.html", matters=reports, query=filters, new=new)


@router.api_route("/reports/new", methods=FORM)
async def new_report(
    page: CurrentPage, respondent: str = "", by_post: OptionalBool = None
) -> Response:
    """Show or handle the form with which a visitor complains about a member, or a case officer records a complaint."""
    _require_complainant(page)

    name = await name_of_member(page, respondent)
    form = await page.form(forms.ReportForm, respondent=name, by_post=by_post)
    is_officer = page.has_role("case_officer")
    action = forms.RECORD if is_officer else forms.NEW
    form.by_post.is_omitted = not is_officer
    await opening.offer_provisions_in(page, (row.provision for row in form.allegations.all_rows))

    is_valid = await form.is_valid()
    # An employee must not file a complaint about their own organization in its name by mistake.
    is_own = bool(page.acting_for) and form.respondent.member_id == page.acting_for
    form.is_self_report.is_omitted = not is_own
    if is_valid and is_own and not form.is_self_report.value:
        form.is_self_report.add_error(
            _("This is your own organization. To keep the complaint from it, act for yourself.")
        )
    elif is_valid:
        with form.sending() as api:
            report = await api.reports.file(
                form.respondent.member_id, form.incidents, form.request, form.sender
            )
            return page.redirect(f"reports/{report.id}", action.done)

    return await page.render_form(
        form, action, Back("reports", _("Complaints")), "reports/new.html"
    )


def _require_complainant(page: Page) -> None:
    page.require("signed-in")
    has_left = page.company and not page.company.is_member
    if page.has_role("member") and (has_left or not page.may("cases")):
        detail = _(
            "You cannot complain on behalf of this organization. To complain in your own name, switch to acting "
            "for yourself."
        )
        raise Refused(HTTPStatus.FORBIDDEN, {"detail": detail})


@router.get("/reports/{id}")
async def report_page(page: CurrentPage, id: str) -> Response:
    """Show a complaint. A case officer also sees the member's cases, and the letters to a complainant without an
    account.
    """
    file = await read_file(page, id)
    report = file.report
    is_officer = page.has_role("case_officer")

    complainant = report.complainant
    correspondence = None
    if is_officer and complainant and not (complainant.member_id or complainant.subject):
        correspondence = await page.optional(page.api.reports.correspondence(id))

    cases, respondent_name, proof = await asyncio.gather(
        _cases_about(page, file), file.respondent_name(page), docket_proof(page, report)
    )

    steps = {name: step.action for name, step in forms.steps_for(is_officer=is_officer).items()}
    joining = {"joining": forms.JOINING} if _joinable(cases) else {}
    return await page.render(
        "reports/report.html",
        letter_titles=complainant_letter.TITLES,
        file=file,
        respondent=respondent_name,
        outcome=last_entry(file.docket, "answer", "refusal"),
        stages=stages_of(report, file.docket),
        days=await days_of_term(page, SCREENING_TERM) if report.status == "open" else None,
        cases=cases,
        case_statuses=STATUSES,
        measures=MEASURES,
        correspondence=correspondence,
        citations=await file.citations(page),
        officers=await officers_in(page, report, file.docket) if is_officer else {},
        proof=proof,
        actions={"opening": forms.OPENING, **joining, **steps, "sender": forms.SENDER},
    )


@router.api_route("/reports/{id}/opening", methods=FORM)
async def open_case(page: CurrentPage, id: str) -> Response:
    """Show or handle the form that opens a violation case.

    It proposes the complaint's dates and provisions, but never its words, in which people often identify themselves.
    """
    file = await read_file(page, id)
    incidents = file.filing.details.allegations if file.filing else []
    rows = [incident.model_dump(exclude={"citation", "facts"}) for incident in incidents]
    form = await page.form(opening.OpeningForm, file.report, "opening", allegations=rows)
    form.text.description = forms.READ_BY_REPORTERS
    case_officers, _offered = await asyncio.gather(
        opening.count_case_officers(page), opening.offer_provisions(page, form.allegations)
    )

    if await form.is_valid():
        with form.sending() as api:
            case_id = (await api.reports.open_case(id, form.statement, form.conduct)).case_id
            await opening.assign_investigator(page, form, case_id or "")
            return page.redirect(f"violation-cases/{case_id}", forms.OPENING.done)

    return await _render_form(
        page, form, forms.OPENING, file, "reports/opening.html", case_officers=case_officers
    )


@router.api_route("/reports/{id}/joining", methods=FORM)
async def add_to_case(page: CurrentPage, id: str, case_id: str = "") -> Response:
    """Show or handle the form that adds a complaint to an existing case about the same member."""
    file = await read_file(page, id)
    cases = _joinable(await _cases_about(page, file))
    only_case_id = cases[0].id if len(cases) == 1 else ""
    form = await page.form(
        forms.JoiningForm, file.report, "joining", case_id=case_id or only_case_id
    )
    if not (cases or form.is_submitted):
        raise ActionUnavailable(None)

    form.case_id.choices = {
        case.id: Option(
            f"{shortened(case.title or '', 60)} {short_id(case.id)}",
            f"{STATUSES[case.status][0]} · {page.formats.day(case.created_at)}",
        )
        for case in cases
    }

    if await form.is_valid():
        with form.sending() as api:
            await api.reports.join_case(id, form.reasons, form.case_id.value)
            return page.redirect(file.path, forms.JOINING.done)

    return await _render_form(page, form, forms.JOINING, file)


@router.api_route("/reports/{id}/{action}", methods=FORM)
async def add_statement(page: CurrentPage, id: str, action: StatementAction) -> Response:
    """Show or handle an action that takes only a text and files. The form shows the entry that it answers, if any."""
    file = await read_file(page, id)
    step = forms.steps_for(is_officer=page.has_role("case_officer"))[action]
    form = await page.form(StatementForm, file.report, action)
    form.label_text(step)

    if await form.is_valid():
        with form.sending() as api:
            await api.reports.add_statement(id, action, form.statement)
            return page.redirect(file.path, step.action.done)

    answered = {
        "response": file.open_question,
        "objection": last_entry(file.docket, "refusal", "joining"),
    }
    return await _render_form(page, form, step.action, file, answered=answered.get(action))


async def read_file(page: Page, id: str) -> ComplaintFile:
    api = page.api.reports
    report, docket = await asyncio.gather(api.get(id), all_pages(partial(api.docket, id)))
    return ComplaintFile(report, docket)


def stages_of(report: Report, docket: Sequence[ReportEntry]) -> list[Stage]:
    """Build a complaint's progress line.

    An informant, such as a private person, sees "open" or "closed" and may not know whether a case was opened. Their
    line therefore has one stage, "handling", for screening and investigation.
    """
    if report.status in ("open", "closed"):
        names = ["filing", "handling", "outcome"]
    elif report.status in ("refused", "withdrawn"):
        names = ["filing", "screening", "outcome"]
    else:
        names = ["filing", "screening", "investigation", "outcome"]

    ends = {
        "screening": last_entry(docket, "opening", "joining", "refusal"),
        "outcome": last_entry(docket, "answer", "refusal", "withdrawal"),
    }
    dates: dict[str, date] = {name: entry.entered_at for name, entry in ends.items() if entry}
    labels = {name: STAGES[name] for name in names}
    current = CURRENT_STAGE.get(report.status)
    return progress_line(labels, current, dates | {"filing": report.created_at})


async def _cases_about(page: Page, file: ComplaintFile) -> list[Case]:
    if not (page.has_role("case_officer") and file.respondent):
        return []
    listing = page.api.violation_cases.listing(
        CaseFilter(unit=file.respondent), limit=MAX_PAGE_SIZE
    )
    return await page.optional.items(listing)


def _joinable(cases: Sequence[Case]) -> list[Case]:
    return [case for status in JOINABLE for case in cases if case.status == status]


async def _render_form(
    page: Page,
    form: Form,
    action: ActionTexts,
    file: ComplaintFile,
    template: str = "reports/form.html",
    **context: Any,
) -> Response:
    name = await file.respondent_name(page)
    title = _("Complaint about %(name)s", name=localized(name)) if name else _("Complaint")
    return await page.render_form(
        form,
        action,
        Back(file.path, title),
        template,
        filing=file.filing,
        docket=file.docket,
        citations=await file.citations(page),
        **{"answered": None, **context},
    )

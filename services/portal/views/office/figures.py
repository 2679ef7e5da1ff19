"""Statistics for the board, and the annual report to the supervising authority."""

import asyncio
from collections.abc import Sequence
from datetime import date
from functools import partial
from typing import Literal

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.endpoints import all_pages
from services.portal.client.figures import Figures, ReportedChange
from services.portal.client.models import Service
from services.portal.views.members.growth import growth_chart
from services.portal.views.office.overdue import read_overdue
from services.portal.web.i18n import _, _l, _lp, localized, pgettext
from services.portal.web.page import CurrentPage, Page
from services.portal.web.params import OptionalDate
from shared.http.responses.spreadsheet import CSV, XLSX, SheetContents, as_csv, as_workbook

router = APIRouter()

SECTIONS: dict[Service, str] = {
    "membership": _lp("statistics", "Membership"),
    "amendments": _lp("statistics", "Ballots"),
    "cases": _l("Cases and disputes"),
    "notifications": _l("Circulars and requests"),
}
LABELS = {
    "members_count": _lp("figure", "Members"),
    "members_joined": _lp("figure", "Joined"),
    "members_ceased": _lp("figure", "Left or ended"),
    "applications_open_now": _lp("figure", "Applications in progress now"),
    "applications_late_now": _lp("figure", "Applications that are late now"),
    "ballots_adopted": _lp("figure", "Ballots adopted"),
    "ballots_rejected": _lp("figure", "Ballots rejected"),
    "ballots_open_now": _lp("figure", "Ballots open now"),
    "promulgations_late_now": _lp("figure", "Amendments whose publication is late now"),
    "cases_opened": _lp("figure", "Cases opened"),
    "cases_open_now": _lp("figure", "Cases in progress now"),
    "cases_late_now": _lp("figure", "Cases that are late now"),
    "results_published": _lp("figure", "Cases decided and published"),
    "results_cleared": _lp("figure", "Cases in which the member was cleared"),
    "results_discontinued": _lp("figure", "Cases ended without a decision, such as settled ones"),
    "disputes_opened": _lp("figure", "Disputes opened"),
    "reports_received": _lp("figure", "Complaints received"),
    "reports_late_now": _lp("figure", "Complaints that are late now"),
    "circulars_issued": _lp("figure", "Circulars issued"),
    "acknowledgements_asked": _lp("figure", "Confirmations of receipt requested"),
    "acknowledgements_given": _lp("figure", "Confirmations of receipt given"),
    "petitions_received": _lp("figure", "Questions and requests received"),
    "petitions_forwarded": _lp("figure", "Questions and requests passed on to a department"),
    "reply_forwardings": _lp("figure", "Times that replies to a circular were passed on"),
}
_EVERYBODY = ("signed-in",)
_IN_CASES = ("case_officer", "authority")
LISTS = {
    "members_count": ("members?as_of={as_of}", _EVERYBODY),
    "members_joined": (
        "figures/members?kind=joined&from_day={from_day}&to_day={to_day}",
        _EVERYBODY,
    ),
    "members_ceased": (
        "figures/members?kind=ceased&from_day={from_day}&to_day={to_day}",
        _EVERYBODY,
    ),
    "applications_open_now": ("applications", ("registrar",)),
    "applications_late_now": ("applications?status=submitted", ("registrar",)),
    "ballots_adopted": ("proposals", _EVERYBODY),
    "ballots_rejected": ("proposals?status=rejected", _EVERYBODY),
    "ballots_open_now": ("proposals?status=open", _EVERYBODY),
    "promulgations_late_now": ("proposals?status=adopted", _EVERYBODY),
    "cases_opened": ("violation-cases", _IN_CASES),
    "cases_open_now": ("violation-cases", _IN_CASES),
    "cases_late_now": ("violation-cases?overdue=true", _IN_CASES),
    "results_published": ("case-results", _IN_CASES),
    "results_cleared": ("case-results", _IN_CASES),
    "results_discontinued": ("case-results", _IN_CASES),
    "reports_received": ("reports", _IN_CASES),
    "reports_late_now": ("reports?overdue=true", _IN_CASES),
    "circulars_issued": ("circulars?status=issued", ("secretary",)),
    "acknowledgements_asked": ("notices", ("secretary",)),
    "acknowledgements_given": ("notices", ("secretary",)),
    "petitions_received": ("petitions", ("secretary",)),
    "petitions_forwarded": ("petitions", ("secretary",)),
}
"""The list behind each figure, and the roles that may open it."""

COLUMNS = {
    "on": _lp("report", "Day"),
    "former_name_zh": _lp("report", "Former name in Chinese"),
    "legal_name_zh": _lp("report", "Name in Chinese"),
    "former_name_en": _lp("report", "Former name in English"),
    "legal_name_en": _lp("report", "Name in English"),
    "identifier": _lp("report", "Identifier (USCC)"),
    "ending": _lp("report", "How it ended"),
}
SHEETS = {
    "joined": _lp("report", "Joined"),
    "ceased": _lp("report", "Left"),
    "renamed": _lp("report", "Renamed"),
}
ENDINGS = {
    "withdrawn": _lp("report", "withdrawal from the convention"),
    "cancelled": _lp("report", "cancellation of the membership"),
    "merged": _lp("report", "merger"),
    "dissolved": _lp("report", "dissolution"),
}


@router.get("/figures")
async def figures_page(
    page: CurrentPage, from_day: OptionalDate = None, to_day: OptionalDate = None
) -> Response:
    """Show the statistics of a period. The membership service must answer; any other is left out if it is unavailable."""
    if not page.has_role("secretary", "authority"):
        return await page.render("figures/restricted.html")

    try:
        return await _render_figures(page, from_day, to_day)
    except Refused as refusal:
        if refusal.code != "period_reversed":
            raise
        return await _render_figures(page, None, None, is_reversed=True)


@router.get("/figures/members")
async def counted_members(
    page: CurrentPage,
    kind: Literal["joined", "ceased"] = "joined",
    from_day: OptionalDate = None,
    to_day: OptionalDate = None,
    cursor: str | None = None,
) -> Response:
    """List the members that a figure counts as having joined or left in a period."""
    period = await page.api.figures.get("membership", from_day, to_day)
    changes = await page.api.figures.member_changes(
        period.from_day, period.to_day, cursor, kind=kind
    )

    (figure,) = (figure for figure in period.figures if figure.name == f"members_{kind}")
    return await page.render(
        "figures/members.html",
        label=LABELS[figure.name],
        count=figure.count,
        period=period,
        changes=changes,
    )


async def _render_figures(
    page: Page, from_day: date | None, to_day: date | None, *, is_reversed: bool = False
) -> Response:
    read = partial(page.api.figures.get, from_day=from_day, to_day=to_day)
    required_service, *optional_services = SECTIONS
    overdue, register, membership_figures, other_figures = await asyncio.gather(
        read_overdue(page),
        page.api.public.register(),
        read(required_service),
        asyncio.gather(*(page.optional(read(service)) for service in optional_services)),
    )

    return await page.render(
        "figures/figures.html",
        today=register.as_of,
        period=membership_figures,
        is_reversed=is_reversed,
        overdue=overdue,
        chart=await growth_chart(page, register.as_of, register.members_count),
        sections=[
            (title, _linked_rows(page, part, register.as_of))
            for title, part in zip(
                SECTIONS.values(), [membership_figures, *other_figures], strict=True
            )
            if part
        ],
    )


@router.get("/figures.csv")
async def figures_csv(
    page: CurrentPage, from_day: OptionalDate = None, to_day: OptionalDate = None
) -> Response:
    parts = await _read_all(page, from_day, to_day)
    text = as_csv([pgettext("report", "Figure"), _period(parts[0])], _rows(parts))
    content = text.encode("utf-8-sig")  # Excel needs the byte order mark
    return page.download(content, _("Statistics") + ".csv", CSV)


@router.get("/report.xlsx")
async def annual_report(
    page: CurrentPage, from_day: OptionalDate = None, to_day: OptionalDate = None
) -> Response:
    """Send the annual report as an Excel file: the figures, and the members that joined, left or were renamed."""
    parts = await _read_all(page, from_day, to_day)
    changes, association = await asyncio.gather(
        all_pages(partial(page.api.figures.member_changes, parts[0].from_day, parts[0].to_day)),
        page.api.public.association(),
    )

    # The association's name heads the first column. "Figure" is the heading if it has no name yet.
    first_heading = localized(association.name) or pgettext("report", "Figure")
    period = _period(parts[0])
    sheets: dict[str, SheetContents] = {
        pgettext("report", "Figures"): ([first_heading, period], _rows(parts))
    }
    for kind, title in SHEETS.items():
        sheets[str(title)] = _members_sheet(
            kind, [change for change in changes if change.kind == kind]
        )

    content = await asyncio.to_thread(as_workbook, sheets, wide=len(COLUMNS) - 1, width=40)
    return page.download(content, _("Annual report %(period)s", period=period) + ".xlsx", XLSX)


async def _read_all(page: Page, from_day: date | None, to_day: date | None) -> list[Figures]:
    """Return the figures of all services.

    A download fails if a service is down, because it would look complete.
    """
    return await asyncio.gather(
        *(page.api.figures.get(service, from_day, to_day) for service in SECTIONS)
    )


def _rows(parts: Sequence[Figures]) -> list[tuple[str, int]]:
    return [
        (str(LABELS.get(figure.name, figure.name)), figure.count)
        for part in parts
        for figure in part.figures
    ]


def _linked_rows(page: Page, part: Figures, today: date) -> list[tuple[str, int, str]]:
    """Return each figure with the path of its list, or with an empty one if the visitor may not open that."""
    days = {"from_day": part.from_day, "to_day": part.to_day, "as_of": min(part.to_day, today)}
    rows = []
    for figure, (label, count) in zip(part.figures, _rows([part]), strict=True):
        path, roles = LISTS.get(figure.name, ("", ()))
        is_linked = count and page.has_role(*roles)
        rows.append((label, count, path.format(**days) if is_linked else ""))
    return rows


def _period(figures: Figures) -> str:
    return f"{figures.from_day} – {figures.to_day}"


def _members_sheet(kind: str, changes: Sequence[ReportedChange]) -> SheetContents:
    """Return the headings and rows for the members that joined, left or were renamed, as ``kind`` says.

    A visitor who may not read why members left gets no column for it.
    """
    columns = [
        column for column in COLUMNS if kind == "renamed" or not column.startswith("former_")
    ]
    if kind != "ceased" or not any(change.ending for change in changes):
        columns.remove("ending")

    rows = [[cells[column] for column in columns] for cells in map(_cells, changes)]
    return [str(COLUMNS[column]) for column in columns], rows


def _cells(change: ReportedChange) -> dict[str, object]:
    cells = change.model_dump(mode="json")
    for name in ("legal_name", "former_name"):
        if cells[f"{name}_en"] == cells[f"{name}_zh"]:  # the member has no English name
            cells[f"{name}_en"] = None

    if change.ending:
        cells["ending"] = str(ENDINGS.get(change.ending, change.ending))
    return cells

"""Reads a case for its page and its forms."""

import asyncio
from dataclasses import dataclass
from functools import partial
from typing import Any

from fastapi import Response

from services.portal.client.cases.error_marks import with_marked_letters, with_marked_statements
from services.portal.client.cases.violation_cases import (
    Case,
    CaseEntry,
    CaseFilter,
    MergedStatement,
    Standing,
)
from services.portal.client.endpoints import all_pages
from services.portal.views.cases import labels
from services.portal.views.cases.actions import ACTIONS
from services.portal.views.cases.case_file import CaseFile
from services.portal.web.citations import Charge
from services.portal.web.forms import Action, Form
from services.portal.web.i18n import _, localized
from services.portal.web.page import Back, Page
from shared.http.paging import MAX_PAGE_SIZE
from shared.kernel.ids import short_id


@dataclass(frozen=True)
class LoadedCase(CaseFile):
    """``standing`` is None before there are findings, and for visitors who cannot read them."""

    standing: Standing | None = None
    charges: tuple[Charge, ...] = ()
    merged_statements: tuple[MergedStatement, ...] = ()

    @property
    def measure(self) -> str | None:
        return self.standing.measure if self.standing else None

    @property
    def letters_in_error(self) -> list[CaseEntry]:
        """The marked letters, including those of merged cases."""
        entries = [*self.docket, *(statement.entry for statement in self.merged_statements)]
        return [entry for entry in entries if entry.details.marked_at]


async def load_case(page: Page, id: str) -> LoadedCase:
    api = page.api.violation_cases
    case, docket = await asyncio.gather(api.get(id), all_pages(partial(api.docket, id)))
    docket = with_marked_letters(docket)
    file = CaseFile(case, docket, page.visitor.sub or "")
    standing = await api.standing(id) if file.last("findings") else None
    charges = await page.site.texts.charges(file.allegations, standing)

    # Only case officers are told what has been merged into a case.
    may_have_merged = case.reports is None or any(
        joined.startswith("cas_") for joined in case.reports
    )
    merged = await all_pages(partial(api.merged_statements, id)) if may_have_merged else []
    return LoadedCase(
        case=case,
        docket=docket,
        account=file.account,
        standing=standing,
        charges=charges,
        merged_statements=tuple(with_marked_statements(merged)),
    )


async def other_cases(page: Page, case: Case) -> list[Case]:
    """Return the respondent's other cases, for case officers."""
    member = case.respondent.member_id if case.respondent else None
    if not (member and page.has_role("case_officer")):
        return []
    listing = page.api.violation_cases.listing(CaseFilter(unit=member), limit=MAX_PAGE_SIZE)
    return [
        one
        for one in await page.optional.items(listing)
        if one.id != case.id and one.respondent and one.respondent.member_id == member
    ]


def can_absorb(case: Case) -> bool:
    """Whether another case can be merged into this one."""
    return case.status in ("investigation", "hearing")


async def render_form(
    page: Page,
    file: LoadedCase,
    form: Form,
    action: str | Action,
    template: str = "form",
    **context: Any,
) -> Response:
    """Render a form with a template in ``templates/cases``."""
    title = _("Case %(reference)s", reference=short_id(file.case.id))
    if file.case.respondent:
        title = f"{localized(file.case.respondent.name)} {short_id(file.case.id)}"
    return await page.render_form(
        form,
        ACTIONS[action] if isinstance(action, str) else action,
        Back(file.path, title),
        f"cases/{template}.html",
        file=file,
        labels=labels,
        **context,
    )

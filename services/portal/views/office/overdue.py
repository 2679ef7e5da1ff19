"""What the association is late with, for the home page and the statistics."""

import asyncio
from dataclasses import dataclass

from services.portal.views.office.officers import ROLE_NAMES
from services.portal.web.i18n import _, _l
from services.portal.web.page import Page

KINDS = {
    "application": (_l("Applications"), "applications?status=submitted", ("registrar",)),
    "deletion_request": (_l("Deletion requests"), "deletion-requests", ("registrar",)),
    "report": (_l("Complaints"), "reports?overdue=true", ("case_officer", "authority")),
    "violation_case": (
        _l("Violation cases"),
        "violation-cases?overdue=true",
        ("case_officer", "authority"),
    ),
    "promulgation": (_l("Amendments to publish"), "proposals?status=adopted", ("signed-in",)),
}
"""Each kind's name, its list, and the roles that may open the list."""


@dataclass(frozen=True)
class LateWork:
    """The overdue work of one kind that one officer or role is responsible for.

    ``path`` is empty if the visitor may not open the list.
    """

    kind: str
    path: str
    responsible: str
    count: int
    longest_days: int


@dataclass(frozen=True)
class OverdueWork:
    rows: list[LateWork]
    suspended_cases: int


async def read_overdue(page: Page) -> OverdueWork:
    """Count the staff's overdue tasks by kind and officer, longest delay first. Unavailable services are skipped."""
    read = page.api.figures.overdue
    optional = page.optional
    answers = await asyncio.gather(
        optional(read("membership")), optional(read("cases")), optional(read("amendments"))
    )
    parts = [answer for answer in answers if answer]
    totals = sorted(
        (total for part in parts for total in part.totals), key=lambda total: -total.longest_days
    )

    accounts = [total.officer.sub for total in totals if total.officer]
    names = await page.officer_names(accounts) if accounts else {}

    rows = []
    for total in totals:
        kind, path, roles = KINDS.get(total.kind, (total.kind, "", ()))
        unassigned = _("%(role)s (nobody assigned)", role=ROLE_NAMES.get(total.role, total.role))
        responsible = names[total.officer.sub] if total.officer else unassigned
        path = path if page.has_role(*roles) else ""
        rows.append(
            LateWork(
                kind=kind,
                path=path,
                responsible=responsible,
                count=total.count,
                longest_days=total.longest_days,
            )
        )

    return OverdueWork(rows, sum(part.suspended_cases for part in parts))

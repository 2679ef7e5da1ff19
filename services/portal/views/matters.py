"""What the pages of disputes, inspections, self-assessments and complaints share."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Any

from fastapi import Depends
from pydantic import BeforeValidator

from services.portal.client.cases.matters import Deadline, Matter, MatterEntry
from services.portal.client.cases.violation_cases import CaseFilter, Statement
from services.portal.client.lookups import Term
from services.portal.views.cases.opening import files_field
from services.portal.views.disclosures import DisclosureForm
from services.portal.web.citations import Citation
from services.portal.web.fields import TextAreaField
from services.portal.web.forms import ActionTexts
from services.portal.web.i18n import localized
from services.portal.web.page import CurrentPage, Page
from services.portal.web.params import OptionalBool


class StatementForm(DisclosureForm):
    """A form for a text and its attached files.

    The text has no label: a subclass replaces ``text``, or the view calls ``label_text``.
    """

    text = TextAreaField("")
    documents = files_field()

    @property
    def statement(self) -> Statement:
        return self.statement_of(self.text.value, self.documents.attachments)

    def label_text(self, step: StatementStep) -> None:
        self.text.label.text = step.label
        self.text.description = step.hint


@dataclass(frozen=True)
class StatementStep:
    """An action that takes only a text and files, with the label and the hint of its text."""

    action: ActionTexts
    label: str
    hint: str = ""


async def _list_filter(
    page: CurrentPage,
    *,
    status: str = "",
    unit: str = "",
    capacity: str = "",
    sort: str = "",
    known_to_unit: OptionalBool = None,
    overdue: OptionalBool = None,
    mine: OptionalBool = None,
    unassigned: OptionalBool = None,
    changed_since: Annotated[datetime | None, BeforeValidator(lambda value: value or None)] = None,
) -> CaseFilter:
    """Read the list's filter from the query string. A time without a zone is in the association's zone."""
    if changed_since and not changed_since.tzinfo:
        changed_since = changed_since.replace(tzinfo=page.site.zone)

    return CaseFilter(
        status=status,
        unit=unit,
        capacity=capacity,
        sort=sort,
        known_to_unit=known_to_unit,
        overdue=overdue,
        mine=mine,
        unassigned=unassigned,
        changed_since=changed_since,
    )


ListFilter = Annotated[CaseFilter, Depends(_list_filter)]
"""The query parameters of a list of matters."""


def running_deadline(matter: Matter) -> Deadline | None:
    return next((deadline for deadline in matter.deadlines if deadline.status == "running"), None)


def last_entry(docket: Sequence[MatterEntry[Any]], *actions: str) -> MatterEntry[Any] | None:
    return next((entry for entry in reversed(docket) if entry.action in actions), None)


async def officers_in(
    page: Page, matter: Matter, docket: Sequence[MatterEntry[Any]]
) -> dict[str, str]:
    """Return the names of the people who take part in a matter or have acted in it, by account."""
    subjects = [participant.subject for participant in matter.participants] + [
        entry.subject for entry in docket
    ]
    subjects += [
        file.erasure_request.requested_by
        for entry in docket
        for file in entry.documents
        if file.erasure_request
    ]

    accounts = {subject.sub for subject in subjects if subject}
    return await page.officer_names(accounts) if accounts else {}


async def docket_proof(page: Page, matter: Matter) -> str | None:
    return await page.proof_link(f"docket/{matter.id}/{matter.version}")


async def cite_all(page: Page, provisions: Iterable[str | None]) -> dict[str, Citation]:
    """Look up provisions in today's text, which is cached."""
    return {id: await page.site.texts.cite(id) for id in dict.fromkeys(provisions) if id}


async def name_of_member(page: Page, id: str) -> str:
    """Return the name with which a link prefills a member field, or an empty string if ``id`` is unknown."""
    names = await page.member_names([id] if id else [])
    return localized(names[id]) if id in names else ""


async def days_of_term(page: Page, key: str) -> int | None:
    """Return the length in days of a term in the rules of procedure, or None if they cannot be read.

    A month counts as 30 days.
    """
    rulebook = await page.optional(page.site.texts.rulebook())
    for rule in rulebook.entries if rulebook else ():
        if rule.key == key and isinstance(rule.value, Term):
            return rule.value.days + 30 * rule.value.months
    return None

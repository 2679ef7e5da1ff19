"""The list of violation cases, and the page of one."""

import asyncio
from collections.abc import Iterator
from datetime import datetime
from typing import Annotated

from fastapi import APIRouter, Depends, Response
from pydantic import BeforeValidator

from services.portal.client.cases.violation_cases import Case, CaseFilter
from services.portal.client.endpoints import OptionalCalls
from services.portal.client.models import Subject
from services.portal.documents.postal_service import TITLES
from services.portal.views.cases import labels
from services.portal.views.cases.actions import ACTIONS, APPROVAL, letter_wording
from services.portal.views.cases.case_file import CaseFile
from services.portal.views.cases.loading import (
    LoadedCase,
    can_absorb,
    later_entries_of_complaints,
    load_case,
    other_cases,
)
from services.portal.views.cases.opening import OPENING
from services.portal.views.documents.addresses import read_address
from services.portal.web.navigation import is_opened_by_person
from services.portal.web.page import CurrentPage, Page
from services.portal.web.params import OptionalBool

router = APIRouter(prefix="/violation-cases")

RARE_ACTIONS = ("findings", "service", "assignment", "joining", "discontinuance", "reopening")
"""The actions that are folded away, unless they are the next step."""


async def case_filter(
    page: CurrentPage,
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
    """Read the list's filters from the query string. A time without a zone is local time."""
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


@router.get("")
async def case_list(
    page: CurrentPage,
    filters: Annotated[CaseFilter, Depends(case_filter)],
    cursor: str | None = None,
) -> Response:
    cases = await page.api.violation_cases.listing(filters, cursor)
    return await page.render(
        "cases/list.html",
        cases=cases,
        steps={case.id: CaseFile(case, []).next_step for case in cases.items},
        export=filters.model_dump(mode="json"),
        opening=OPENING,
        actions=ACTIONS,
        labels=labels,
    )


@router.get("/{id}")
async def case_page(page: CurrentPage, id: str) -> Response:
    """Show a case with its history, its next step and the visitor's other actions."""
    file = await _open_papers(page, await load_case(page, id))
    others, complaints, officers, proof = await asyncio.gather(
        other_cases(page, file.case),
        later_entries_of_complaints(page, file.case),
        page.officer_names(subject.sub for subject in _people_in(file) if subject),
        page.proof_link(f"docket/{id}/{file.case.version}"),
    )

    usual, rare = other_actions(file, others)
    unsent = file.unsent_papers
    can_record_letter = page.has_role("case_officer") and file.letter_actions
    return await page.render(
        "cases/case.html",
        file=file,
        case=file.case,
        others=others,
        complaints=complaints,
        officers=officers,
        proof=proof,
        usual=usual,
        rare=rare,
        actions=file.actions,
        approval=APPROVAL,
        letter=letter_wording(file.letter_actions) if can_record_letter else None,
        labels=labels,
        letter_titles=TITLES,
        address=await read_address(page, unsent[-1].posting) if unsent else None,
    )


async def _open_papers(page: Page, file: LoadedCase) -> LoadedCase:
    """Record that the member has opened the papers on this page, and return the case with its deadlines after that."""
    respondent = file.holder_of("respondent")
    is_respondent = (
        page.has_role("member") and respondent and respondent.member_id == page.visitor.member
    )
    has_unopened = None in file.opening_days.values()
    if not (is_respondent and has_unopened and is_opened_by_person(page.request)):
        return file

    await OptionalCalls()(page.api.postings.mark_opened(file.case.id, file.case.version))
    is_restarted = any(deadline.is_on_hold for deadline in file.case.deadlines)
    return await load_case(page, file.case.id) if is_restarted else file


def other_actions(file: CaseFile, others: list[Case]) -> tuple[list[str], list[str]]:
    """Return the usual and the rare actions besides the next step.

    Merging ("joining") is offered only if one of ``others``, the respondent's other cases, can absorb this one. The API
    always allows it, because it must not tell a recused officer that a hidden case exists.
    """
    case = file.case
    step = file.next_step
    hidden = {"response"}  # its button is always beside the next step
    if step and step.action:
        hidden.add(step.action)
    if not any(map(can_absorb, others)):
        hidden.add("joining")
    names = [name for name in ACTIONS if name in case.allowed_actions and name not in hidden]

    folded = set(RARE_ACTIONS)
    # "review" reports on a commitment, which is rarely needed once all are fulfilled.
    if all(commitment.status == "done" for commitment in case.watched_days):
        folded.add("review")

    usual = [name for name in names if name not in folded]
    rare = [name for name in names if name in folded]
    return usual, rare


def _people_in(file: CaseFile) -> Iterator[Subject | None]:
    yield from (participant.subject for participant in file.case.participants)
    for entry in file.docket:
        yield from (entry.subject, entry.details.taken_over_from, entry.details.taken_over_by)
        yield from (
            document.erasure_request.requested_by
            for document in entry.documents
            if document.erasure_request
        )

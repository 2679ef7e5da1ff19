"""The violation cases against the visitor's organization that are not over, for the banner on its home page."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import partial

from services.portal.client.cases.violation_cases import Case, CaseFilter, OutcomeInForce
from services.portal.client.endpoints import all_pages
from services.portal.client.membership.members import Member
from services.portal.views.cases.case_file import APPEAL, CaseFile, NextStep
from services.portal.views.home.tasks import Task
from services.portal.web.i18n import pgettext
from services.portal.web.page import Page

MAX_CASES = 20
"""The banner considers this many of the latest cases."""

_OPEN = ("investigation", "hearing", "decided", "reconsideration")
_DECIDED = ("decided", "reconsideration", "published")


@dataclass(frozen=True)
class OpenCase:
    """A case that is not over.

    ``measure`` is the sanction in force against this member. ``ends_on`` is the day on which the register will end the
    membership because of it, and ``ended_on`` the day on which it has done so. ``is_stayed`` means that a review
    has put the expulsion on hold. ``intended`` is the sanction that the investigator has proposed.
    ``is_appealed`` means that the member, and not the association, began the current review.
    """

    case: Case
    step: NextStep | None
    measure: str | None = None
    ends_on: date | None = None
    ended_on: date | None = None
    is_stayed: bool = False
    intended: str | None = None
    is_appealed: bool = False

    @property
    def is_expulsion(self) -> bool:
        return self.measure == "cancellation"

    @property
    def next_date(self) -> date | None:
        deadline = self.step.deadline if self.step else None
        return deadline.due_on if deadline else self.case.waits_until or self.ends_on


async def read_own_cases(page: Page) -> list[Case]:
    """Read the cases in which the visitor's organization is the respondent, if the visitor may open them."""
    if not page.has_role("member") or "cases" in page.lacked_scopes:
        return []

    listing = page.api.violation_cases.listing(CaseFilter(capacity="respondent"), limit=MAX_CASES)
    return await page.optional.items(listing)


async def open_cases_among(
    page: Page, cases: Iterable[Case], member: Member | None
) -> list[OpenCase]:
    """Return the cases that are open or have a pending sanction: an expulsion first, and then by their next date."""
    open_cases = []
    for case in cases:
        is_open = case.status in _OPEN or "reconsideration-request" in case.allowed_actions
        may_be_pending = case.status == "published" and _announced_expulsion(member)
        if not (_takes_part(page, case) and (is_open or may_be_pending)):
            continue

        described = _describe(case, await _own_outcome(page, case), member)
        if case.status == "hearing":
            described = replace(described, intended=await _intended_measure(page, case))
        if case.status == "reconsideration":
            described = replace(described, is_appealed=await _is_appealed(page, case))
        if is_open or described.ends_on:
            open_cases.append(described)

    return sorted(
        open_cases,
        key=lambda open_case: (not open_case.is_expulsion, open_case.next_date or date.max),
    )


def beside_banner(
    tasks: Iterable[Task], open_cases: Sequence[OpenCase], member_id: str | None
) -> Iterator[Task]:
    """Yield the tasks, without those that would repeat or contradict the banner."""
    shows_expulsion = any(open_case.ends_on for open_case in open_cases)
    own_path = f"members/{member_id}"
    appealed = {
        f"violation-cases/{open_case.case.id}"
        for open_case in open_cases
        if "reconsideration-request" not in open_case.case.allowed_actions
    }

    for task in tasks:
        if task.rule == APPEAL and task.path in appealed:
            # The time to appeal keeps running, for the grounds.
            yield replace(task, label=pgettext("task", "You can add to your appeal"))
        elif not (task.rule == "cancellation" and shows_expulsion and task.path == own_path):
            yield task


def _announced_expulsion(member: Member | None) -> date | None:
    endings = member.details.announced_endings if member and member.details else []
    return next((ending.effective_on for ending in endings if ending.kind == "cancelled"), None)


def _takes_part(page: Page, case: Case) -> bool:
    """Check that the organization has not left the case, as a successor does if its merger is reversed."""
    return any(
        participant.member_id == page.visitor.member and not participant.until
        for participant in case.participants
    )


def _is_accused(page: Page, case: Case) -> bool:
    """Check that the organization is not a successor, against which there is no sanction."""
    return case.respondent is not None and case.respondent.member_id == page.visitor.member


async def _own_outcome(page: Page, case: Case) -> OutcomeInForce | None:
    if case.status not in _DECIDED or not _is_accused(page, case):
        return None
    return await page.optional(page.api.violation_cases.standing(case.id))


async def _read_file(page: Page, case: Case) -> CaseFile:
    docket = await page.optional(all_pages(partial(page.api.violation_cases.docket, case.id)))
    return CaseFile(case, docket or [])


async def _intended_measure(page: Page, case: Case) -> str | None:
    findings = (await _read_file(page, case)).last("findings")
    return findings.details.intended if findings and _is_accused(page, case) else None


async def _is_appealed(page: Page, case: Case) -> bool:
    request = (await _read_file(page, case)).last("reconsideration-request")
    return request is not None and not request.details.reopens


def _describe(case: Case, outcome: OutcomeInForce | None, member: Member | None) -> OpenCase:
    step = CaseFile(case, []).next_step
    if outcome is None:
        return OpenCase(case, step)
    if outcome.measure != "cancellation" or outcome.ended_on or member is None:
        return OpenCase(case, step, outcome.measure, ended_on=outcome.ended_on)

    ends_on = _announced_expulsion(member)
    is_on_hold = member.status == "member" and not ends_on
    is_stayed = is_on_hold and case.status == "reconsideration" and not outcome.awaits_delivery
    return OpenCase(case, step, outcome.measure, ends_on=ends_on, is_stayed=is_stayed)

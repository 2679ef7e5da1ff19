"""The home page: a dashboard for each role, and an introduction for the public."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from datetime import date, timedelta

from fastapi import APIRouter, Response

from services.portal.client.amendments.proposals import Proposal
from services.portal.client.dashboard import Application, DeletionRequest, ListedMatter, OwnMember
from services.portal.client.lookups import Convention, Register
from services.portal.client.models import Items
from services.portal.client.notifications.circulars import ListedCircular
from services.portal.client.notifications.inbox import MessageHeading
from services.portal.client.notifications.mailbox import Mailbox
from services.portal.views.cases.labels import STATUSES as CASE_STATUSES
from services.portal.views.home import first_steps
from services.portal.views.home.open_cases import beside_banner, open_cases_among, read_own_cases
from services.portal.views.home.task_sources import (
    MAX_TASKS,
    application_tasks,
    read_tasks,
)
from services.portal.views.home.tasks import (
    Task,
    headline_of,
    in_order,
    is_stale,
    news_in,
    with_submissions_marked,
)
from services.portal.views.members.actions import ACTIONS as MEMBER_ACTIONS
from services.portal.views.members.growth import growth_chart
from services.portal.views.office.overdue import read_overdue
from services.portal.web.citations import full_labels
from services.portal.web.menu import STAFF
from services.portal.web.page import MAX_MEMBERS, REMEMBERED_DEVICE, CurrentPage, Page, PublicPage
from services.portal.web.refused_notices import refused_on_home

router = APIRouter()

ROWS = 5
ANSWER_SHOWN_FOR = timedelta(days=90)
"""A person without a member has no inbox, so the home page shows the answer to their application or deletion request."""
IN_PROGRESS = ("submitted", "returned", "approved")


@router.get("/")
async def home(page: CurrentPage) -> Response:
    """Show the dashboard for the visitor's roles, or the public page if the visitor is not signed in."""
    if not page.visitor.token:
        return await _public_home(page)

    # A guest is signed in, but is not an officer and acts for no member.
    is_guest = page.has_role("guest")
    text, _refreshed = await asyncio.gather(_current_text(page), page.site.association.refresh())
    own, in_progress, mailbox = await asyncio.gather(
        asyncio.gather(
            _register(page),
            _own_member(page),
            read_tasks(page, text),
            _list_for(page, {"member", *STAFF}, lambda: _unread(page)),
            _deletion_requests(page),
            read_own_cases(page),
        ),
        _work_in_progress(page),
        _mailbox(page),
    )
    register, member, tasks, unread, deletions, own_cases = own
    circulars, proposals, applications, cases, disputes = in_progress

    if is_guest:
        tasks = [*application_tasks(applications), *tasks]
        applications = applications[:ROWS]
    open_cases = await open_cases_among(page, own_cases, member)
    overdue = await read_overdue(page) if page.has_role("secretary") else None
    today = _today(page, register)
    steps = await _checklist(page, register=register, text=text, circulars=circulars, member=member)

    return await page.render(
        "home/dashboard.html",
        register=register,
        today=today,
        member=member,
        member_actions=MEMBER_ACTIONS,
        sectors=await page.site.texts.sectors() if member else {},
        open_cases=open_cases,
        **_task_lists([*beside_banner(tasks, open_cases, page.visitor.member)], today),
        members_left_out=max(0, len(page.other_members) - (MAX_MEMBERS - 1)),
        steps=steps,
        news=[(message, headline_of(message)) for message in news_in(unread)],
        deletions=[request for request in deletions if _is_recent(page, request, today)],
        mailbox=mailbox,
        refused_notices=refused_on_home(page, mailbox, today),
        overdue=overdue,
        circulars=[circular for circular in circulars if circular.status != "discarded"],
        proposals=proposals,
        applications=applications,
        has_applied=any(application.status in IN_PROGRESS for application in applications),
        decided=_recent_decisions(page, applications, today),
        cases=cases,
        case_statuses=CASE_STATUSES,
        disputes=disputes,
    )


@router.get("/menu", dependencies=REMEMBERED_DEVICE)
async def menu(page: PublicPage) -> Response:
    """Show every link. On a phone, this is the tab "More"."""
    return await page.render("menu.html")


async def _public_home(page: Page) -> Response:
    """Show the convention with its latest changes, and the growth of the membership."""
    api = page.api
    optional = page.optional
    text, register, movements = await asyncio.gather(
        optional(api.lookups.convention()),
        optional(api.lookups.register()),
        optional.items(api.dashboard.movements(ROWS)),
    )

    chart = await growth_chart(page, register.as_of, register.members_count) if register else None
    changes = None
    if text and text.version.previous:
        changes = await optional(api.dashboard.redline(text.version.previous, text.version.version))

    return await page.render(
        "home/public.html",
        text=text,
        changes=changes.provisions[:3] if changes else [],
        labels=full_labels(text.provisions) if text and changes else {},
        register=register,
        chart=chart,
        movements=movements,
    )


def _task_lists(tasks: Sequence[Task], today: date | None) -> dict[str, list[Task]]:
    """Divide the tasks into the visitor's own, those that are folded away, and those that wait for somebody else."""
    tasks = with_submissions_marked(tasks)
    own = in_order(task for task in tasks if not task.is_waiting)
    return {
        "tasks": [task for task in own if not is_stale(task, today)],
        "stale": [task for task in own if is_stale(task, today)],
        "waiting": in_order(task for task in tasks if task.is_waiting),
    }


async def _current_text(page: Page) -> Convention | None:
    """Return the current text of the convention.

    Until a text is in force, it can change from one minute to the next, so staff do not get it from the cache.
    """
    text = await page.optional(page.site.texts.convention())
    if text and (text.is_summary or not text.version.in_force_on) and page.has_role(*STAFF):
        return await page.optional(page.api.lookups.convention())
    return text


async def _register(page: Page) -> Register | None:
    """Read the register, except for a member: its page needs only the date, which the summary has."""
    if page.company and page.summary:
        return None
    return await page.optional(page.api.lookups.register())


async def _checklist(
    page: Page,
    *,
    register: Register | None,
    text: Convention | None,
    circulars: Sequence[ListedCircular],
    member: OwnMember | None,
) -> list[first_steps.ChecklistStep]:
    """Return the first steps of a new association for its staff, or those of a new member."""
    if register and text and page.has_role("secretary", "registrar"):
        return await first_steps.association_steps(page, register, text, circulars)
    if page.summary and member:
        return await first_steps.member_steps(page, page.summary, member)
    return []


def _today(page: Page, register: Register | None) -> date | None:
    """Return today's date according to the API, or None if neither the register nor the summary was read."""
    if register:
        return register.as_of
    return page.summary.today if page.summary else None


async def _work_in_progress(
    page: Page,
) -> tuple[
    list[ListedCircular], list[Proposal], list[Application], list[ListedMatter], list[ListedMatter]
]:
    """Read the latest circulars, proposals, applications, cases and disputes, as far as they concern the visitor."""
    api = page.api.dashboard
    limit = MAX_TASKS if page.has_role("guest") else ROWS  # a guest's applications are also tasks

    return await asyncio.gather(
        _list_for(page, {"secretary"}, lambda: api.circulars(ROWS, counts=True)),
        _list_for(page, {"secretary", "ballot_officer"}, lambda: api.proposals(ROWS)),
        _list_for(page, {"registrar", "guest"}, lambda: api.applications(limit)),
        _list_for(
            page, {"case_officer", "authority"}, lambda: api.matters("violation-cases", ROWS)
        ),
        _list_for(page, {"mediator"}, lambda: api.matters("disputes", ROWS)),
    )


async def _mailbox(page: Page) -> Mailbox | None:
    if not page.has_role(*STAFF, "operator"):
        return None
    return await page.optional(page.api.dashboard.mailbox())


async def _unread(page: Page) -> Items[MessageHeading]:
    messages = await page.api.inbox.listing(unread=True, limit=30)
    page.count_unread_in(messages)
    return messages


async def _deletion_requests(page: Page) -> list[DeletionRequest]:
    if page.summary and not page.summary.has_deletion_requests:
        return []
    return await _list_for(page, {"member", "guest"}, page.api.dashboard.latest_deletion_request)


async def _own_member(page: Page) -> OwnMember | None:
    if page.has_role("member") and page.visitor.member:
        return await page.optional(page.api.dashboard.own_member(page.visitor.member))
    return None


async def _list_for[T](
    page: Page, roles: set[str], read: Callable[[], Awaitable[Items[T]]]
) -> list[T]:
    """Read a list if the visitor has one of these roles. Otherwise return an empty one."""
    return await page.optional.items(read()) if page.has_role(*roles) else []


def _recent_decisions(
    page: Page, applications: Sequence[Application], today: date | None
) -> list[Application]:
    """Return a guest's recently decided applications. A closed one is left out once the applicant has applied again."""
    applied_for = [
        application.particulars.name
        for application in applications
        if application.status in (*IN_PROGRESS, "acceded")
    ]
    return [
        application
        for application in applications
        if _is_recently_decided(page, application, today)
        and not (application.status == "closed" and application.particulars.name in applied_for)
    ]


def _is_recently_decided(page: Page, application: Application, today: date | None) -> bool:
    if not page.has_role("guest") or application.status in (*IN_PROGRESS, "retracted"):
        return False
    decided_on = page.formats.local_date(application.updated_at)
    return today is None or today - decided_on <= ANSWER_SHOWN_FOR


def _is_recent(page: Page, request: DeletionRequest, today: date | None) -> bool:
    if not (request.ended_at and today):
        return True
    return today - page.formats.local_date(request.ended_at) <= ANSWER_SHOWN_FOR

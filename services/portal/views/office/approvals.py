"""Requests that take effect only when a second staff member approves them."""

import asyncio
from dataclasses import dataclass, field, replace
from typing import get_args

from fastapi import APIRouter, Response

from services.portal.client.approvals import Approval, DeletableRecordCount, SubmittedBody
from services.portal.client.models import Service, Text
from services.portal.client.personal_data import DeletionRequest
from services.portal.views.convention.months import MonthGrid, months_of_request
from services.portal.views.office import approval_changes as changes
from services.portal.views.office.erasure_approvals import read_pending_erasures
from services.portal.views.office.register_approvals import read_register_approvals
from services.portal.views.personal_data.places import PLACES, PlaceEntry, place_entries
from services.portal.web.citations import Citation
from services.portal.web.fields import TextAreaField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp, localized, pgettext
from services.portal.web.menu import STAFF
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.progress import Stage, progress_line
from shared.http.lists.paging import MAX_PAGE_SIZE

router = APIRouter()

ACTIONS = {
    "agreement": ActionTexts(
        _lp("approval", "Approve"),
        _l(
            "The request is carried out at once, as shown below. Its author is notified. An approval cannot be withdrawn."
        ),
        _l("Approved. The request has been carried out."),
    ),
    "declining": ActionTexts(
        _lp("approval", "Decline"),
        _l("Nothing changes. The author sees your reasons, and can submit the request again."),
        _l("Declined. The author has been notified."),
    ),
    "retraction": ActionTexts(
        _lp("approval", "Cancel the request"),
        _l("Nothing changes. You can submit the request again."),
        _l("Your request has been cancelled."),
    ),
}

RELATED: dict[str, tuple[str, tuple[str, ...]]] = {
    "applications": (_l("View the application"), ("registrar",)),
    "case-results": (_l("View the published result"), ("case_officer", "authority")),
    "circulars": (_l("View the circular"), ("secretary",)),
    "convention": (_l("View the current convention"), ()),
    "days-off": (_l("View the public holidays"), ()),
    "deletion-requests": (_l("View the deletion request"), ("registrar",)),
    "imports": (_l("View the import"), ("registrar",)),
    "interpretations": (_l("View the interpretations"), ()),
    "member-access": (_l("Member sign-in"), ("registrar",)),
    "members": (_l("View the member"), ()),
    "officers": (_l("View the staff record"), ()),
    "petitions": (_l("View the question or request"), ("secretary",)),
    "proposal-drafts": (_l("View the draft"), ()),
}
"""The link to each kind of affected record, and the roles that may open it. No roles means all staff."""

ERASED_LATER = ("after_exit", "open_matter")
"""The reasons for retaining personal data that only postpone an approved deletion."""


class DecliningForm(Form):
    reasons = TextAreaField(_l("Why are you declining?"), rows=4)


@dataclass
class ApprovalDetails:
    """The details that an approver sees of a request. ``kind`` is the collection that it affects, such as ``officers``."""

    kind: str
    entered: SubmittedBody
    may_open_application: bool
    rows: list[changes.ApprovalChangeRow] = field(default_factory=list)
    citation: Citation | None = None
    imported: list[tuple[str, str]] = field(default_factory=list)
    stated_rules: list[tuple[str, str, str]] = field(default_factory=list)
    erased_texts: list[tuple[str, Text]] = field(default_factory=list)
    retention: dict[str, list[DeletableRecordCount] | None] = field(default_factory=dict)
    deletion: DeletionRequest | None = None
    places: list[PlaceEntry] = field(default_factory=list)
    months: list[MonthGrid] = field(default_factory=list)


@router.get("/pending-acts")
async def approval_list(page: CurrentPage) -> Response:
    """List the waiting and the recently decided requests for approval from all services, newest first."""
    page.require(*STAFF, "authority")

    api = page.api.approvals
    calls = (read(service) for service in get_args(Service) for read in (api.waiting, api.latest))
    lists = await asyncio.gather(*map(page.optional.items, calls))

    is_registrar = page.has_role("registrar")
    register_approvals = await read_register_approvals(page, MAX_PAGE_SIZE) if is_registrar else []
    is_case_officer = page.has_role("case_officer")
    erasures = await page.optional(read_pending_erasures(page)) if is_case_officer else None

    by_id = {approval.id: approval for approvals in lists for approval in approvals}
    newest = sorted(by_id.values(), key=lambda approval: approval.created_at, reverse=True)
    return await page.render(
        "approvals/list.html",
        waiting=[approval for approval in newest if approval.status == "waiting"],
        in_register=register_approvals,
        erasures=erasures or [],
        decided=[approval for approval in newest if approval.status != "waiting"],
        officers=await page.officer_names(approval.entered_by.sub for approval in newest),
        changed_rules=changes.changed_rules,
    )


@router.get("/{service}-pending-acts/{id}")
async def approval_page(page: CurrentPage, service: Service, id: str) -> Response:
    approval = await page.api.approvals.get(service, id)
    people = (approval.entered_by, approval.decided_by)
    content, officers = await asyncio.gather(
        _read_content(page, approval), page.officer_names(person.sub for person in people if person)
    )
    return await page.render(
        "approvals/approval.html",
        approval=approval,
        content=content,
        officers=officers,
        stages=stages_of(approval),
        related=_related_links(page, approval),
        actions=ACTIONS,
    )


@router.api_route("/{service}-pending-acts/{id}/agreement", methods=FORM)
async def approve(page: CurrentPage, service: Service, id: str) -> Response:
    approval = await page.api.approvals.get(service, id)
    form = await page.form(Form, approval, "agreement")

    if await form.is_valid():
        with form.sending() as api:
            await api.approvals.approve(service, id)
            if service == "amendments":
                # The approved change may have altered the cached convention or rulebook.
                page.site.texts.forget()
            return page.redirect(f"{service}-pending-acts/{id}", ACTIONS["agreement"].done)

    if form.refusal and form.refusal.code == "changed_since":
        # The failed attempt has updated the request, and the approver must see its new effect.
        approval = await page.api.approvals.get(service, id)
        form.etag.data = approval.etag
    return await _render_form(page, form, "agreement", service, approval)


@router.api_route("/{service}-pending-acts/{id}/declining", methods=FORM)
async def decline(page: CurrentPage, service: Service, id: str) -> Response:
    approval = await page.api.approvals.get(service, id)
    form = await page.form(DecliningForm, approval, "declining")

    if await form.is_valid():
        with form.sending() as api:
            await api.approvals.decline(service, id, form.reasons.value)
            return page.redirect(f"{service}-pending-acts/{id}", ACTIONS["declining"].done)

    return await _render_form(page, form, "declining", service, approval)


@router.api_route("/{service}-pending-acts/{id}/retraction", methods=FORM)
async def withdraw(page: CurrentPage, service: Service, id: str) -> Response:
    approval = await page.api.approvals.get(service, id)
    form = await page.form(Form, approval, "retraction")

    if await form.is_valid():
        with form.sending() as api:
            await api.approvals.withdraw(service, id)
            return page.redirect(f"{service}-pending-acts/{id}", ACTIONS["retraction"].done)

    return await _render_form(page, form, "retraction", service, approval)


def stages_of(approval: Approval) -> list[Stage]:
    labels = {
        "submitted": pgettext("stage", "Submitted"),
        "approval": pgettext("stage", "Approval"),
        "effect": pgettext("stage", "Completion"),
    }
    dates = dict.fromkeys(labels, approval.decided_at) | {"submitted": approval.created_at}
    return progress_line(labels, "approval" if approval.status == "waiting" else None, dates)


async def _render_form(
    page: Page, form: Form, action: str, service: Service, approval: Approval
) -> Response:
    wording = ACTIONS[action]
    if action == "agreement":
        wording = replace(wording, label=_("Confirm your approval"), button=wording.label)
    return await page.render_form(
        form,
        wording,
        Back(f"{service}-pending-acts/{approval.id}", approval.title),
        "approvals/form.html",
        approval=approval,
        content=await _read_content(page, approval) if action == "agreement" else None,
    )


def _related_links(page: Page, approval: Approval) -> list[tuple[str, str]]:
    """Return the path and label of each affected record that the visitor may open."""
    # ``about`` lists a collection, and then the paths of the affected records.
    collection = approval.about[0]
    if collection == "member-access":
        paths = [collection]
    elif collection == "imports":  # its members are listed on the page
        paths = approval.about[1:2]
    else:
        paths = approval.about[1:]

    if not page.visitor.roles:
        return []

    links = []
    for path in paths or approval.about:
        kind = path.partition("/")[0]
        label, roles = RELATED.get(kind, ("", ()))
        is_open_to_approvers = kind == "circulars" and approval.status == "waiting"
        if label and (not roles or is_open_to_approvers or page.has_role(*roles)):
            links.append((path, _("View all staff") if path == "officers" else label))
    return links


async def _read_content(page: Page, approval: Approval) -> ApprovalDetails:
    """Load the details that an approver needs for this kind of request: its changes, texts and what it would delete."""
    kind = approval.about[0]
    entered = approval.entered or SubmittedBody()
    content = ApprovalDetails(kind, entered, may_open_application=page.has_role("registrar"))
    if kind == "deletion-requests":
        await _add_personal_data(page, approval, content)
        return content

    content.rows = changes.change_rows(approval, page.formats)
    if kind == "days-off" and approval.status == "waiting":
        content.months = await months_of_request(page, approval)
    if entered.provision_id:
        content.citation = await page.site.texts.cite(entered.provision_id)

    if kind == "convention" and isinstance(entered.text, str):
        content.imported = list(changes.imported_lines(entered.text))
        content.stated_rules = [
            (changes.rule_name(rule.key), changes.rule_value(rule), rule.article)
            for rule in entered.rule_changes
            if rule.article
        ]

    if approval.status == "waiting" and page.visitor.roles:
        content.erased_texts = await _read_erased_texts(page, approval, entered.edition)
        content.retention = await _count_deletable(page, changes.new_retention_rules(approval))
    return content


async def _read_erased_texts(
    page: Page, approval: Approval, edition: int | None
) -> list[tuple[str, Text]]:
    """Return the headings and texts of the circular or the published result that a withdrawal concerns."""
    # ``about`` lists a collection, and then the paths of the affected records.
    path = approval.about[1] if len(approval.about) > 1 else approval.about[0]
    kind, _slash, id = path.partition("/")
    if kind == "circulars" and (
        circular := await page.optional(page.api.approvals.circular_text(id))
    ):
        return [(localized(circular.title), circular.body)]

    if kind == "case-results":
        return [
            (
                _("Edition %(number)s", number=result.edition),
                Text(zh=result.text_zh, en=result.text_en),
            )
            for result in await page.optional.items(page.api.approvals.result_texts(id))
            if edition in (None, result.edition)
        ]
    return []


async def _count_deletable(
    page: Page, rules: list[str]
) -> dict[str, list[DeletableRecordCount] | None]:
    """Count the stored records under each retention rule. None means that the visitor cannot know."""
    counts = await page.optional(page.api.approvals.deletable()) if rules else None

    by_rule: dict[str, list[DeletableRecordCount] | None] = {}
    for rule in rules:
        # Only case officers may know how many complaints there are.
        if counts and rule != "keeping.reporters":
            by_rule[rule] = [count for count in counts.items if count.rule == rule]
        else:
            by_rule[rule] = None
    return by_rule


async def _add_personal_data(page: Page, approval: Approval, content: ApprovalDetails) -> None:
    """Add the personal data that a deletion would erase to ``content``, or only its kinds if the data cannot be read.

    The approval is stored for good and names nobody, so the data comes from the open deletion request.
    """
    if approval.status == "waiting" and page.has_role("registrar"):
        id = approval.about[1].partition("/")[2]
        content.deletion = await page.optional(page.api.personal_data.request(id))
    # ``places`` are the records that hold the person's data. Some are kept only until an exit or the end of a matter.
    if content.deletion and content.deletion.places:
        erased = [
            place
            for place in content.deletion.places
            if place.kept_because in (None, *ERASED_LATER)
        ]
        content.places = place_entries(erased, page.formats)
        return

    for change in approval.changes:
        place = str(change.name).removeprefix("place.")
        member = localized(change.old) if isinstance(change.old, Text) else ""
        content.rows.append(
            changes.ApprovalChangeRow(PLACES.get(place, place), [(member, False)], [])
        )

"""The main steps of a case: service, findings, decision, appeal decision and publication."""

from typing import Any

from fastapi import APIRouter, Response

from services.portal.client.cases.results import Result
from services.portal.client.cases.violation_cases import (
    AppealDecision,
    Case,
    NewAllegation,
    NewFinding,
    ResultText,
)
from services.portal.client.models import Text
from services.portal.views.cases.actions import ACTIONS, APPROVAL
from services.portal.views.cases.case_file import HEARING, has_same_text
from services.portal.views.cases.effects import publication_preview, ruling_preview
from services.portal.views.cases.forms import (
    SANCTIONS,
    AppealDecisionForm,
    DecisionForm,
    FindingRow,
    FindingsForm,
    PublicationForm,
    ResultTextForm,
    ServiceForm,
    TextApprovalForm,
    fingerprint,
)
from services.portal.views.cases.loading import LoadedCase, load_case, render_form
from services.portal.views.cases.opening import offer_provisions, offer_provisions_in
from services.portal.views.cases.postal_actions import POSTAL_ACTIONS
from services.portal.views.cases.result_drafts import (
    draft_correction,
    draft_publication,
    kept_omissions,
)
from services.portal.views.documents.numbers import suggested_document_number
from services.portal.views.documents.responses import recorded_members
from services.portal.views.documents.results import read_editions
from services.portal.web.fields import Option
from services.portal.web.forms import FORM, ActionTexts, Form, RowsField
from services.portal.web.i18n import _
from services.portal.web.page import CurrentPage, Page

router = APIRouter(prefix="/violation-cases")


@router.api_route("/{id}/service", methods=FORM)
async def serve_allegations(page: CurrentPage, id: str) -> Response:
    """Serve the allegations on the member. The request repeats them only if the officer has amended them."""
    file = await load_case(page, id)

    fields = NewAllegation.model_fields
    current = [allegation.model_dump(include={*fields}) for allegation in file.allegations]
    shown_hash = fingerprint(*(allegation[name] for allegation in current for name in fields))
    form = await page.form(
        ServiceForm,
        file.case,
        "service",
        allegations=current,
        shown=shown_hash,
        document_number=await _next_number(page),
    )
    await offer_provisions(page, form.allegations)

    if await form.is_valid():
        conduct = [row.conduct for row in form.allegations.rows]
        entered_hash = fingerprint(
            *(getattr(allegation, name) for allegation in conduct for name in fields)
        )
        is_amended = entered_hash != form.shown.value
        with form.sending() as api:
            await api.violation_cases.serve(
                id,
                form.statement,
                allegations=conduct if is_amended else None,
                number=form.document_number.value,
            )
            return page.redirect(file.path, file.actions["service"].done)

    return await _render_issuing_form(page, file, form, action="service", template="service")


@router.api_route("/{id}/findings", methods=FORM)
async def record_findings(page: CurrentPage, id: str) -> Response:
    file = await load_case(page, id)
    form = await page.form(FindingsForm, file.case, "findings", findings=_finding_rows(file))
    await offer_provisions_in(page, (row.provision for row in form.findings.all_rows))

    if await form.is_valid():
        findings = [row.finding for row in form.findings.rows]
        with form.sending() as api:
            await api.violation_cases.record_findings(
                id, form.statement, findings, intended=_measure(form.intended.value)
            )
            return page.redirect(file.path, file.actions["findings"].done)

    return await render_form(page, file, form, action="findings", template="findings")


@router.api_route("/{id}/decision", methods=FORM)
async def decide_case(page: CurrentPage, id: str) -> Response:
    """Issue the decision, with its sanction and any findings that it changes."""
    file = await load_case(page, id)

    form = await page.form(
        DecisionForm,
        file.case,
        "decision",
        findings=_finding_rows(file, with_provisions=False),
        document_number=await _next_number(page),
    )
    form.measure.choices = _sanctions_for_decision(page, file)
    form.omit(*(row.provision for row in form.findings.all_rows))

    if await form.is_valid():
        with form.sending() as api:
            await api.violation_cases.decide(
                id,
                form.statement,
                measure=_measure(form.measure.value),
                effective_on=form.effective_on.optional,
                findings=_changed_findings(form.findings),
                number=form.document_number.value,
            )
            return page.redirect(file.path, file.actions["decision"].done)

    return await _render_issuing_form(
        page, file, form, action="decision", template="ruling", effect=ruling_preview(file)
    )


@router.api_route("/{id}/reconsideration", methods=FORM)
async def decide_appeal(page: CurrentPage, id: str, each: str = "") -> Response:
    """Uphold, change or set aside the decision, after an appeal or a reopening.

    ``each`` opens the form for changing individual findings.
    """
    file = await load_case(page, id)

    form = await page.form(
        AppealDecisionForm,
        file.case,
        "reconsideration",
        findings=_finding_rows(file),
        outcome="replaced" if each else None,
        unasked_cancellation="never_ceased"
        if file.measure == "cancellation" and not file.has_ended_membership
        else "",
        document_number=await _next_number(page),
    )
    await offer_provisions_in(page, (row.provision for row in form.findings.all_rows))

    lifts_cancellation = form.outcome.value == "annulled" or form.measure.value in (
        "circular",
        "none",
    )
    form.measure.choices = SANCTIONS
    form.cancellation.required = False
    form.readmitted_from.required = False
    if "reconsideration" in file.case.allowed_actions:  # not so after a double click
        _restrict_outcomes(form, file, lifts_cancellation=lifts_cancellation)

    if await form.is_valid():
        cancellation = form.cancellation.value or form.unasked_cancellation.value
        decision = AppealDecision(
            outcome=form.outcome.value,
            findings=_changed_findings(form.findings),
            measure=form.measure.value or None,
            effective_on=form.effective_on.optional,
            cancellation=(cancellation or None) if lifts_cancellation else None,
            readmitted_from=form.readmitted_from.optional if lifts_cancellation else None,
            document_number=form.document_number.value or None,
        )
        with form.sending() as api:
            await api.violation_cases.decide_appeal(id, form.statement, decision)
            # A readmitted member has no representatives, so its ruling goes by post.
            actions = POSTAL_ACTIONS if decision.readmitted_from else file.actions
            return page.redirect(file.path, actions["reconsideration"].done)

    return await _render_issuing_form(
        page, file, form, action="reconsideration", template="ruling", effect=ruling_preview(file)
    )


def _restrict_outcomes(
    form: AppealDecisionForm, file: LoadedCase, *, lifts_cancellation: bool
) -> None:
    """Offer a harsher sanction only after a reopening, and ask about the membership only if it has ended."""
    if not file.is_reopened:
        allowed = {"none", file.measure, "circular" if file.measure else None}
        form.measure.choices = {name: SANCTIONS[name] for name in SANCTIONS if name in allowed}

    if file.measure == "cancellation":
        form.omit(form.effective_on)
    if not file.has_ended_membership:
        form.omit(form.cancellation)
    is_required = lifts_cancellation or not form.is_submitted
    form.cancellation.required = is_required
    form.readmitted_from.required = is_required


@router.api_route("/{id}/publication", methods=FORM)
async def publish_result(page: CurrentPage, id: str) -> Response:
    """Publish the result to all members. The form proposes a text and the next document number."""
    file = await load_case(page, id)

    edition = await _latest_edition(page, file, "publication")
    draft = draft_publication(file, edition, has_breach=_has_breach(file))
    form = await page.form(
        PublicationForm,
        file.case,
        "publication",
        **draft.initial_texts,
        redactions=[omission.model_dump() for omission in draft.omissions],
        document_number=await suggested_document_number(page, page.api.results.next_number),
    )
    if not await _editions_if_cleared(page, file):
        form.omit(form.names_cleared_member)

    if await form.is_valid():
        with form.sending() as api:
            case = await api.violation_cases.publish(
                id,
                text=form.result_text,
                summary=form.result_summary,
                redactions=form.omissions,
                number=form.document_number.value,
                names_cleared_member=form.names_cleared_member.value,
                confirmed_disclosures=form.confirmed_disclosures,
            )
            return page.redirect(file.path, _success_message(case, "publication"))

    return await _render_issuing_form(
        page,
        file,
        form,
        action="publication",
        template="publication",
        effect=publication_preview(file),
        draft=draft,
    )


@router.api_route("/{id}/addendum", methods=FORM)
async def correct_result(page: CurrentPage, id: str, edit: str = "") -> Response:
    """Correct the text of a published result.

    A colleague's text that awaits approval is shown for approval, unless ``edit`` is set.
    """
    file = await load_case(page, id)
    opens_approval = not page.formdata and file.can_approve_text and not edit
    # Only the approval form has the field "entry".
    submits_approval = page.formdata and "entry" in page.formdata
    if opens_approval or submits_approval:
        return await _approve_text(page, file)

    draft = draft_correction(file, await _latest_edition(page, file, "addendum"))
    editions = await _editions_if_cleared(page, file)
    is_named = bool(editions and editions[0].cleared_member_id)
    form = await page.form(
        ResultTextForm, file.case, "addendum", **draft.initial_texts, names_cleared_member=is_named
    )
    if not editions:
        form.omit(form.names_cleared_member)

    if await form.is_valid():
        choice = form.names_cleared_member.value
        with form.sending() as api:
            case = await api.violation_cases.correct_result(
                id,
                form.result_text,
                form.result_summary,
                confirmed_disclosures=form.confirmed_disclosures,
                names_cleared_member=None if choice == is_named else choice,
            )
            return page.redirect(file.path, _success_message(case, "addendum"))

    return await _render_issuing_form(
        page, file, form, action="addendum", template="publication", draft=draft
    )


def _has_breach(file: LoadedCase) -> bool:
    findings = file.standing.findings if file.standing else ()
    return any(finding.breach and finding.verified for finding in findings)


async def _latest_edition(page: Page, file: LoadedCase, action: str) -> Result | None:
    """Return the published edition that ``action`` would replace, or None if the visitor cannot take that action."""
    if file.case.result_number is None or action not in file.case.allowed_actions:
        return None
    return (await read_editions(page, file.case.result_number))[0]


async def _editions_if_cleared(page: Page, file: LoadedCase) -> list[Result]:
    """Return the published editions, newest first, if one has named the member and it has been cleared since."""
    if _has_breach(file) or file.case.result_number is None:
        return []

    editions = await read_editions(page, file.case.result_number)
    return editions if any(edition.member_id for edition in editions) else []


async def _approve_text(page: Page, file: LoadedCase) -> Response:
    """Approve a colleague's text by submitting the same text, unless it has changed since the page showed it."""
    latest = file.last("publication", "addendum")
    number = str(latest.number) if latest else ""
    form = await page.form(TextApprovalForm, file.case, "addendum", entry=number)

    if await form.is_valid():
        shown = next(
            (entry for entry in file.docket if str(entry.number) == form.entry.value), None
        )
        if shown and latest and shown.details.text and has_same_text(shown, latest):
            text = shown.details.text
            summary = shown.details.summary
            with form.sending() as api:
                case = await api.violation_cases.correct_result(
                    file.case.id,
                    _as_input(text),
                    _as_input(summary) if summary else None,
                    confirmed_disclosures=form.confirmed_disclosures,
                )
                # ``words_wait`` is true if the text still awaits a second officer's approval.
                done = _success_message(case, "addendum") if case.words_wait else APPROVAL.done
                return page.redirect(file.path, done)
        else:
            form.entry.data = number
            form.etag.data = file.case.etag
            form.add_error(_("The text was changed while you had this page open. Read it again."))

    # A correction has no omissions of its own, but the approver must see those that are published with it.
    edition = await _latest_edition(page, file, "addendum")
    if latest and edition:
        details = latest.details.model_copy(update={"redactions": kept_omissions(file, edition)})
        latest = latest.model_copy(update={"details": details})

    return await _render_issuing_form(
        page, file, form, action=APPROVAL, template="approval", entry=latest
    )


async def _render_issuing_form(
    page: Page,
    file: LoadedCase,
    form: Form,
    action: str | ActionTexts,
    template: str,
    **context: Any,
) -> Response:
    """Render a form that issues a document, with a warning for each respondent name that no registrar has checked."""
    respondents = [
        participant.member_id
        for participant in file.case.participants
        if participant.member_id and participant.capacity == "respondent"
    ]
    members = await page.optional(recorded_members(page, respondents)) or {}

    current_names = [member.names[-1] for member in members.values()]
    unchecked = [name for name in current_names if name.status == "unchecked"]
    return await render_form(
        page, file, form, action, template, unchecked_names=unchecked, **context
    )


async def _next_number(page: Page) -> str | None:
    return await suggested_document_number(page, page.api.violation_cases.next_number)


def _as_input(text: Text) -> ResultText:
    return ResultText(zh=text.zh or "", en=text.en)


def _success_message(case: Case, action: str) -> str:
    if case.words_wait:
        return _(
            "Your text has been submitted. Members see it once a second case officer approves. "
            "The provisions and the sanction have been published."
        )
    return ACTIONS[action].done


def _finding_rows(file: LoadedCase, *, with_provisions: bool = True) -> list[dict[str, Any]]:
    """Prefill each allegation's finding. Its provision is filled in only if it is not the alleged one."""
    rows = []
    for charge in file.charges:
        row: dict[str, Any] = {"allegation": charge.allegation.number}
        if finding := charge.finding:
            cites_other_provision = (
                with_provisions and finding.provision != charge.allegation.provision
            )
            provision = finding.provision if cites_other_provision else None
            row |= {"verdict": finding.verdict, "reasons": finding.reasons, "provision": provision}
            row["shown"] = fingerprint(finding.verdict, finding.reasons, provision)
        rows.append(row)
    return rows


def _changed_findings(findings: RowsField[FindingRow]) -> list[NewFinding]:
    """Return the findings that the officer has changed. A ruling lists only these."""
    return [row.finding for row in findings.rows if row.is_changed]


def _measure(choice: str) -> str | None:
    return None if choice == "none" else choice


def _sanctions_for_decision(page: Page, file: LoadedCase) -> dict[str, Option]:
    """Return the sanctions that the findings allow, with a hint on when a cancellation becomes possible."""
    if not any(charge.finding and charge.finding.verdict == "harmful" for charge in file.charges):
        hint = _("No sanction is possible, because no breach with adverse effects has been proven.")
        return {"none": Option(SANCTIONS["none"].label, hint)}

    sanctions = dict(SANCTIONS)
    for deadline in file.case.deadlines:
        if deadline.rule == HEARING and not deadline.is_on_hold:
            day = page.formats.day(deadline.due_on)
            hint = _(
                "Possible only after %(date)s, even if the member has nothing to add.", date=day
            )
            sanctions["cancellation"] = Option(SANCTIONS["cancellation"].label, hint)
    return sanctions

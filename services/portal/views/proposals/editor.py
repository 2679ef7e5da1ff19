"""Writing the draft of an amendment or of an annex."""

import asyncio
from dataclasses import dataclass
from typing import Any

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.amendments.proposal_drafts import (
    BaseText,
    Draft,
)
from services.portal.client.amendments.proposals import Proposal, ProposalOrDraft
from services.portal.client.lookups import Rulebook
from services.portal.views.proposals.amendment import Amendment
from services.portal.views.proposals.annex_form import AnnexForm
from services.portal.views.proposals.content import can_propose
from services.portal.views.proposals.editor_form import (
    EditorForm,
    rows_of,
)
from services.portal.views.proposals.outdated_rows import correct_rows, rebase_rows, rows_of_saved
from services.portal.web.citations import full_labels
from services.portal.web.forms import FORM, ActionTexts
from services.portal.web.i18n import _, _l, choose_translation
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.refusals import ActionUnavailable, message_of

router = APIRouter(prefix="/proposal-drafts")

_SAVED = _l("The draft has been saved. It has not been submitted yet.")
_SAVE = _l("Save and preview")
NEW = ActionTexts(
    _l("Propose an amendment"),
    _l("This saves a draft. Nobody is notified until you have checked it and submitted it."),
    _SAVED,
    _SAVE,
)
CHANGE = ActionTexts(_l("Edit the draft"), "", _SAVED, _SAVE)
ANNEX = ActionTexts(
    _l("Propose an annex"),
    _l(
        "An annex is an agreement for one sector of the industry. It becomes part of the convention if a ballot "
        "of all members adopts it. This saves a draft, which you can check before you submit it."
    ),
    _SAVED,
    _SAVE,
)


@dataclass(frozen=True)
class AmendmentBase:
    """The latest version, on which every proposal is based, even before that version takes effect."""

    text: BaseText
    rulebook: Rulebook

    @property
    def version(self) -> int:
        return self.text.version.version


@router.api_route("/new", methods=FORM)
async def new_draft(page: CurrentPage, provision: str = "", again: str = "") -> Response:
    """Open the editor for a new draft.

    ``provision`` is the id of a provision to change, and ``again`` that of a proposal to copy.
    """
    _require_proposer(page)
    earlier = await page.api.proposals.get(again) if again else None
    return await _edit(page, draft=None, start=earlier, provision=provision)


@router.api_route("/annex", methods=FORM)
async def new_annex(page: CurrentPage) -> Response:
    """Show or handle the form that drafts an annex for one sector."""
    _require_proposer(page)
    if not (base := await _read_base(page)):
        return await page.render("proposals/no_text.html", action=ANNEX)

    sectors = base.rulebook.sector_names
    form = await page.form(AnnexForm)
    form.set_up(sectors, base.text.binding)

    if await form.is_valid():
        content = form.to_input(Amendment(base.text, base.rulebook), sectors)
        with form.sending() as api:
            saved = await api.proposal_drafts.create(content)
            return page.redirect(f"proposal-drafts/{saved.id}", ANNEX.done)

    back = Back("proposals", _("Ballots"))
    return await page.render_form(form, ANNEX, back, "proposals/annex_form.html")


@router.api_route("/{id}/change", methods=FORM)
async def change_draft(page: CurrentPage, id: str) -> Response:
    draft = await page.api.proposal_drafts.get(id)
    return await _edit(page, draft, start=draft)


async def _edit(
    page: Page, draft: Draft | None, start: Draft | Proposal | None, provision: str = ""
) -> Response:
    """Show or handle the amendment editor, which saves to ``draft`` or to a new draft.

    Each row changes a provision or a rule. The editor begins with the rows of ``start``, and one for ``provision``.
    """
    action = CHANGE if draft else NEW
    if not (base := await _read_base(page)):
        return await page.render("proposals/no_text.html", action=action)

    binding = base.text.binding
    amendment = Amendment(base.text, base.rulebook)
    if start:
        rows = await rows_of_saved(page, amendment, start)
        amendment.load(rows.changes, rows.rules)
    amendment.add_provision(provision, "replace")
    initial = {**_initial_values(start, binding), **rows_of(amendment)}
    form = await page.form(EditorForm, draft, "change", base_version=str(base.version), **initial)

    added_row_id = None
    can_go_on = True
    if form.is_submitted:
        can_go_on = await _load_submitted_rows(page, form, amendment)
        added_row_id = _add_chosen_rows(form, amendment) if can_go_on else None
    form.show(amendment)

    is_adding_rows = bool(form.pressed or added_row_id)
    if can_go_on and form.pressed in ("provision", "rule") and not added_row_id:
        picker = form.rule if form.pressed == "rule" else form.provision
        picker.add_error(picker.missing_message())
    elif can_go_on and form.has_begun and not is_adding_rows and await form.is_ready_to_save():
        content = form.to_input(base.version, binding)
        with form.sending() as api:
            if draft:
                saved = await api.proposal_drafts.change(draft.id, content)
            else:
                saved = await api.proposal_drafts.create(content)
            return page.redirect(f"proposal-drafts/{saved.id}", action.done)

    if form.refusal:
        form.move_rows(form.refusal.problem.get("ids_to_move") or {})
    await _name_earliest_date(page, form)
    if draft:
        back = Back(f"proposal-drafts/{draft.id}", draft.title)
    else:
        back = Back("proposals", _("Ballots"))
    return await page.render_form(
        form,
        action,
        back,
        "proposals/editor.html",
        text=base.text,
        labels=full_labels(base.text.provisions),
        is_rebased=bool(start and start.base_version != base.version),
        added=added_row_id,
    )


async def _load_submitted_rows(page: Page, form: EditorForm, amendment: Amendment) -> bool:
    """Load the submitted rows, and bring them onto a version that was published while the editor was open.

    Return False, with a message on the form, if the author must look at the rows before anything else happens.
    """
    changes = [row.values for row in form.changes.all_rows]
    rules = [row.values for row in form.rule_changes.all_rows]
    written_for = _parse_version(form.base_version.value, amendment.version)
    if written_for >= amendment.version:
        corrected = correct_rows(amendment, changes, rules)
        amendment.load(corrected.changes, corrected.rules)
        if corrected.needs_review:
            form.add_error(
                _(
                    "The text was corrected while you were editing. Check the marked changes, then save again."
                )
            )
        return not corrected.needs_review

    # Rows that were replaced by those of a colleague are on the latest version already.
    replaced = [change.field for change in form.changes_by_others if not change.is_disputed]
    own_changes = [] if form.changes in replaced else changes
    own_rules = [] if form.rule_changes in replaced else rules
    try:
        rebased = await rebase_rows(page, amendment, written_for, own_changes, own_rules)
    except Refused as refusal:
        amendment.load(changes, rules)
        form.refusal = refusal
        for error in refusal.problem.get("errors") or [{}]:
            form.add_error(error.get("message") or message_of(refusal))
        return False

    amendment.load(rebased.changes or changes, rebased.rules or rules)
    form.base_version.data = str(amendment.version)
    if rebased.needs_review:
        form.add_error(
            _(
                "Version %(version)s was published while you were editing, and changes some of the same text or rules. "
                "Check the marked changes, then save again.",
                version=amendment.version,
            )
        )
    return not rebased.needs_review


def _add_chosen_rows(form: EditorForm, amendment: Amendment) -> str | None:
    """Add the rows that the visitor has chosen. Return the id or key of the last one."""
    added = [
        amendment.add_provision(form.provision.value, form.how.value),
        amendment.add_rule(form.rule.value),
        amendment.add_clause(form.pressed),
    ]
    return next(filter(None, reversed(added)), None)


def _initial_values(start: ProposalOrDraft | None, binding: str) -> dict[str, Any]:
    if start is None:
        return {}

    values: dict[str, Any] = {"in_force_on": start.in_force_on}
    for name, text in (("title", start.title), ("reasons", start.reasons)):
        _language, binding_text = choose_translation(text, binding)
        values |= {name: binding_text, f"{name}_en": text.en}
    return values


async def _name_earliest_date(page: Page, form: EditorForm) -> None:
    if not form.has_begun:
        return
    if earliest := await page.optional(page.api.proposal_drafts.earliest_effective_date()):
        day = page.formats.day(earliest.earliest_on)
        hint = _("If you submit it for a ballot today, the earliest date is %(date)s.", date=day)
        form.in_force_on.description = f"{form.in_force_on.description}\n{hint}"


async def _read_base(page: Page) -> AmendmentBase | None:
    """Return the latest version's text and rules, or None until the convention has been published."""
    latest = next(iter((await page.api.proposal_drafts.latest_version()).items), None)
    if not (latest and latest.in_force_on):
        return None

    text, rulebook = await asyncio.gather(
        page.api.proposal_drafts.base_text(latest.version),
        page.api.lookups.rulebook(latest.rulebook_version),
    )
    return AmendmentBase(text, rulebook)


def _require_proposer(page: Page) -> None:
    page.require("secretary", "member")
    if page.formdata is None and not can_propose(page):
        raise ActionUnavailable(None)


def _parse_version(text: str, default: int) -> int:
    return int(text) if text.isdecimal() and len(text) < 10 else default

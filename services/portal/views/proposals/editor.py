"""Writing the draft of an amendment or of an annex."""

import asyncio
from dataclasses import dataclass
from typing import Any

from fastapi import APIRouter, Response

from services.portal.client.amendments.proposal_drafts import (
    BaseText,
    ChangeInput,
    Draft,
    DraftInput,
)
from services.portal.client.amendments.proposals import ProposalOrDraft
from services.portal.client.lookups import Rulebook
from services.portal.client.models import Text
from services.portal.views.proposals.amendment import ANNEXES, Amendment, RuleValues
from services.portal.views.proposals.content import can_propose
from services.portal.views.proposals.editor_form import (
    EditorForm,
    name_binding_language,
    rows_of,
    text_input,
)
from services.portal.web.citations import full_labels
from services.portal.web.fields import RadioField, TextAreaField, TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, choose_translation, localized, using_language
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.refusals import ActionUnavailable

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
OTHER_SECTOR = "*"


class AnnexForm(Form):
    pointers = {"changes/0": "title", "changes/1": "sector", "changes": "clauses"}

    sector = RadioField(
        _l("Which sector does it apply to?"), _l("The first clause of the annex will say so.")
    )
    other_sector = TextField(_l("Name of the sector"), when=("sector", OTHER_SECTOR))
    title = TextField(_l("Name of the annex"), _l("For example: Code of conduct for online games."))
    clauses = TextAreaField(
        _l("Clauses"),
        _l("One clause on each line, without numbers. They are numbered for you."),
        rows=10,
    )
    reasons = TextAreaField(_l("Reasons for the proposal"), _l("Why should members vote for it?"))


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
    choices = {key: localized(name) for key, name in sectors.items()}
    form.sector.choices = {**choices, OTHER_SECTOR: _("Another sector")}
    if not sectors:
        # With no sectors to choose from, always show the free-text field.
        form.omit(form.sector)
        form.other_sector.when = None
        form.other_sector.controller = None
        form.other_sector.label.text = _("Which sector does it apply to?")
    name_binding_language(
        base.text.binding, form.other_sector, form.title, form.clauses, form.reasons
    )

    if await form.is_valid():
        sector = sectors.get(form.sector.value, Text(zh=form.other_sector.value))
        with form.sending() as api:
            saved = await api.proposal_drafts.create(_annex_input(form, base, sector))
            return page.redirect(f"proposal-drafts/{saved.id}", ANNEX.done)

    return await page.render_form(form, ANNEX, Back("proposals", _("Ballots")))


@router.api_route("/{id}/change", methods=FORM)
async def change_draft(page: CurrentPage, id: str) -> Response:
    draft = await page.api.proposal_drafts.get(id)
    return await _edit(page, draft, start=draft)


async def _edit(
    page: Page, draft: Draft | None, start: ProposalOrDraft | None, provision: str = ""
) -> Response:
    """Show or handle the amendment editor, which saves to ``draft`` or to a new draft.

    Each row changes a provision or a rule. The editor begins with the rows of ``start``, and one for ``provision``.
    """
    action = CHANGE if draft else NEW
    if not (base := await _read_base(page)):
        return await page.render("proposals/no_text.html", action=action)

    binding = base.text.binding
    initial_amendment = Amendment(base.text, base.rulebook)
    _load_initial_rows(initial_amendment, start, provision)
    initial = {**_initial_values(start, binding), **rows_of(initial_amendment)}
    form = await page.form(EditorForm, draft, "change", **initial)

    # Two versions of the convention: the one that the visitor last saw, and the one that the rows began with.
    seen_version = _parse_version(form.base_version.value, base.version)
    written_for = _parse_version(form.written_for.value, base.version)
    form.base_version.data = str(base.version)
    form.written_for.data = str(written_for)

    if form.is_submitted:
        amendment = Amendment(base.text, base.rulebook)
        added_row_id = _update_rows(form, amendment)
    else:
        amendment = initial_amendment
        added_row_id = None
    form.show(amendment)

    is_adding_rows = bool(form.pressed or added_row_id)
    if form.pressed in ("provision", "rule") and not added_row_id:
        picker = form.rule if form.pressed == "rule" else form.provision
        picker.add_error(picker.missing_message())
    elif form.has_begun and not is_adding_rows and await form.is_ready_to_save():
        content = form.to_input(seen_version, binding)
        with form.sending() as api:
            if draft:
                saved = await api.proposal_drafts.change(draft.id, content)
            else:
                saved = await api.proposal_drafts.create(content)
            return page.redirect(f"proposal-drafts/{saved.id}", action.done)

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
        written_for=written_for,
        added=added_row_id,
    )


def _load_initial_rows(amendment: Amendment, start: ProposalOrDraft | None, provision: str) -> None:
    if start:
        rules = (RuleValues.of(rule.key, rule.value) for rule in start.rule_changes)
        amendment.load(map(amendment.values_of, start.changes), rules)
    amendment.add_provision(provision, "replace")


def _update_rows(form: EditorForm, amendment: Amendment) -> str | None:
    """Load the submitted rows, and add those that the visitor has chosen. Return the id or key of the last one."""
    changes = form.changes.all_rows
    rules = form.rule_changes.all_rows
    amendment.load((row.values for row in changes), (row.values for row in rules))

    added = [
        amendment.add_provision(form.provision.value, form.how.value),
        amendment.add_rule(form.rule.value),
        amendment.add_clause(form.pressed),
    ]
    return next(filter(None, reversed(added)), None)


def _initial_values(start: ProposalOrDraft | None, binding: str) -> dict[str, Any]:
    if start is None:
        return {}

    values = {"written_for": str(start.base_version), "in_force_on": start.in_force_on}
    for name, text in (("title", start.title), ("reasons", start.reasons)):
        _language, binding_text = choose_translation(text, binding)
        values |= {name: binding_text, f"{name}_en": text.en}
    return values


def _annex_input(form: AnnexForm, base: AmendmentBase, sector: Text) -> DraftInput:
    """Build a draft that inserts an annex: its name, a first clause that names the sector, and the entered clauses."""
    binding = base.text.binding
    name = form.title.value

    with using_language(binding):
        title = _("Add the annex “%(name)s”", name=name)
        scope = _("This annex applies to members in the sector “%(name)s”.", name=localized(sector))

    annex_id = Amendment(base.text, base.rulebook).next_id(ANNEXES)
    clauses = enumerate([scope, *form.clauses.lines], 1)
    texts = {annex_id: name} | {f"{annex_id}_{number}": clause for number, clause in clauses}
    return DraftInput(
        base_version=base.version,
        title=text_input(binding, title),
        reasons=text_input(binding, form.reasons.value),
        changes=[
            ChangeInput(kind="insert", id=id, texts=text_input(binding, text))
            for id, text in texts.items()
        ],
    )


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

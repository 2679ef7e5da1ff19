"""Bringing the editor's rows onto the latest version of the convention. The API does the merging."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from services.portal.client.amendments.proposal_drafts import (
    ChangeInput,
    Draft,
    RatioInput,
    RebasedChanges,
    RebaseInput,
    RuleChangeInput,
    TermInput,
    TextInput,
)
from services.portal.client.amendments.proposals import Proposal, ProposedTextChange
from services.portal.client.lookups import Ratio, Term
from services.portal.client.models import Text
from services.portal.views.proposals.amendment import CHANGES, Amendment, ChangeValues, RuleValues
from services.portal.views.proposals.editor_form import change_input, entered_value, value_input
from services.portal.web.page import Page
from services.portal.web.rules import describe_rule


@dataclass(frozen=True)
class RebasedRows:
    """The rows for the latest version. ``needs_review`` is true if something that the author wrote was not merged."""

    changes: list[ChangeValues]
    rules: list[RuleValues]
    needs_review: bool = False


async def rows_of_saved(page: Page, amendment: Amendment, saved: Draft | Proposal) -> RebasedRows:
    """Return the rows for a draft or proposal, on the version of ``amendment``."""
    if (
        isinstance(saved, Draft)
        and not saved.is_outdated
        and saved.base_version == amendment.version
    ):
        changes = [amendment.values_of(change) for change in saved.changes]
        return RebasedRows(changes, [amendment.rule_values_of(rule) for rule in saved.rule_changes])

    written = RebaseInput(
        base_version=saved.base_version,
        changes=[ChangeInput.model_validate(change.model_dump()) for change in saved.changes],
        rule_changes=[
            RuleChangeInput(key=rule.key, value=value_input(rule.value))
            for rule in saved.rule_changes
        ],
        written_at=saved.updated_at if isinstance(saved, Draft) else saved.created_at,
    )
    return _rows_of(amendment, written, await page.api.proposal_drafts.rebase(written))


async def rebase_rows(
    page: Page,
    amendment: Amendment,
    written_for: int,
    changes: Sequence[ChangeValues],
    rules: Sequence[RuleValues],
) -> RebasedRows:
    """Return the rows of an editor that was open while the version of ``amendment`` was published."""
    # A rule that stays, or has no value yet, needs no merging.
    values = {
        row.key: entered_value(row, rule)
        for row in rules
        if (rule := amendment.rules.get(row.key))
        and (rule.given_by != "text" or row.decision == CHANGES)
    }
    written = RebaseInput(
        base_version=written_for,
        changes=[change_input(row, amendment.binding) for row in changes],
        rule_changes=[
            RuleChangeInput(key=key, value=value) for key, value in values.items() if value
        ],
    )

    rebased = _rows_of(amendment, written, await page.api.proposal_drafts.rebase(written))
    merged_rules = {row.key: row for row in rebased.rules}
    return RebasedRows(
        changes=[
            _with_earlier_conflict(row, earlier)
            for row, earlier in zip(rebased.changes, changes, strict=True)
        ],
        rules=[merged_rules.get(row.key, row) for row in rules],
        needs_review=rebased.needs_review,
    )


def correct_rows(
    amendment: Amendment, changes: Sequence[ChangeValues], rules: Sequence[RuleValues]
) -> RebasedRows:
    """Return the rows of an editor that was open during an import or a correction of a translation.

    Neither makes a new version, so the earlier text is gone, and nothing can be merged.
    """
    rows = [_corrected_row(amendment, row) for row in changes]
    needs_review = any(
        (new.own_texts, new.own_texts_en) != (old.own_texts, old.own_texts_en)
        for old, new in zip(changes, rows, strict=True)
    )
    return RebasedRows(rows, list(rules), needs_review)


def _corrected_row(amendment: Amendment, row: ChangeValues) -> ChangeValues:
    if row.kind != "replace" or not row.present_digest:
        return row

    current = amendment.values_of(ProposedTextChange(kind="replace", id=row.id))
    own_texts_en = row.translation or row.own_texts_en
    if row.present_digest != current.present_digest:
        return replace(current, has_conflict=True, own_texts=row.texts, own_texts_en=own_texts_en)
    if row.present_en == current.present_en:
        return row
    return replace(
        row,
        texts_en=current.texts_en,
        present_en=current.present_en,
        translation_fits=False,
        own_texts_en=own_texts_en,
    )


def _rows_of(amendment: Amendment, written: RebaseInput, rebased: RebasedChanges) -> RebasedRows:
    """Build the rows for the API's answer. What it could not merge is shown beside the current wording or value."""
    changes = [
        _change_row(amendment, own.texts or TextInput(), merged, merged.id in rebased.conflicts)
        for own, merged in zip(written.changes, rebased.changes, strict=True)
    ]

    rules = []
    for own, merged in zip(written.rule_changes, rebased.rule_changes, strict=True):
        row = amendment.rule_values_of(merged)
        if merged.key in rebased.conflicts:
            row.own_value = _describe(own.key, own.value)
        rules.append(row)

    lost_translation = any(row.own_texts_en for row in changes)
    return RebasedRows(changes, rules, needs_review=bool(rebased.conflicts) or lost_translation)


def _change_row(
    amendment: Amendment, own: TextInput, merged: ProposedTextChange, has_conflict: bool
) -> ChangeValues:
    row = amendment.values_of(merged)
    if has_conflict and merged.kind != "insert":
        row.has_conflict = True
        row.own_texts = (own.en if amendment.binding == "en" else own.zh) or ""
    if amendment.binding != "en" and not (merged.texts or Text()).en:
        row.own_texts_en = own.en or ""
    return row


def _with_earlier_conflict(row: ChangeValues, earlier: ChangeValues) -> ChangeValues:
    """Keep showing the author's wording from a conflict with an earlier publication."""
    return replace(
        row,
        has_conflict=row.has_conflict or earlier.has_conflict,
        own_texts=row.own_texts or earlier.own_texts,
        own_texts_en=row.own_texts_en or earlier.own_texts_en,
    )


def _describe(key: str, value: RatioInput | TermInput) -> str:
    fields = value.model_dump()
    return describe_rule(key, Ratio(**fields) if isinstance(value, RatioInput) else Term(**fields))

"""The form of the amendment editor."""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from services.portal.client.amendments.proposal_drafts import (
    ChangeInput,
    DraftInput,
    RatioInput,
    RuleChangeInput,
    TermInput,
    TextInput,
)
from services.portal.client.lookups import Provision, Ratio, RulebookRule, Term
from services.portal.client.models import Text
from services.portal.views.proposals.amendment import (
    ANNEXES,
    CHANGES,
    STAYS,
    Amendment,
    ChangeValues,
    ProvisionPosition,
    RuleValues,
)
from services.portal.web.citations import full_labels
from services.portal.web.fields import (
    CheckboxField,
    DateField,
    Field,
    HiddenField,
    IntegerField,
    RadioField,
    SelectField,
    TextAreaField,
    TextField,
)
from services.portal.web.forms import FieldGroup, Form, RowsField
from services.portal.web.i18n import _, _l, _lp, current_language, localized
from services.portal.web.rules import describe_rule, rule_name
from shared.kernel.switches import HOLIDAYS_PREFIX
from shared.kernel.text import shortened


def text_input(binding: str, text: str, translation: str | None = None) -> TextInput:
    return TextInput(en=text) if binding == "en" else TextInput(zh=text, en=translation or None)


def change_input(row: ChangeValues, binding: str) -> ChangeInput:
    if row.kind == "repeal":
        return ChangeInput(kind="repeal", id=row.id)

    texts = text_input(binding, row.texts, row.translation) if row.texts else None
    if row.kind == "insert":
        return ChangeInput(kind="insert", id=row.id, texts=texts, parent=row.parent or None)
    return ChangeInput(kind="replace", id=row.id, texts=texts)


def value_input(value: Ratio | Term) -> RatioInput | TermInput:
    fields = value.model_dump()
    return RatioInput(**fields) if isinstance(value, Ratio) else TermInput(**fields)


def entered_value(row: RuleValues, rule: RulebookRule) -> RatioInput | TermInput | None:
    """Return the value in a rule's fields, or None if it is incomplete.

    The API takes a switch as a period of one day (on) or none (off).
    """
    if isinstance(rule.value, Ratio):
        if row.numerator is None or row.denominator is None or not row.comparison:
            return None
        return RatioInput(
            numerator=row.numerator,
            denominator=row.denominator,
            inclusive=row.comparison == "at_least",
            of=rule.value.of,
        )

    if rule.key.startswith(HOLIDAYS_PREFIX):
        return TermInput(months=0, days=1 if row.is_on else 0)
    if row.months is None or row.days is None:
        return None
    return TermInput(months=row.months, days=row.days)


def name_binding_language(binding: str, *fields: Field) -> None:
    """Tell a visitor who reads the page in another language which language to write in."""
    if binding != current_language.get():
        note = _("Write in Chinese.") if binding == "zh" else _("Write in English.")
        for field in fields:
            field.description = f"{field.description} {note}".strip()


class ProvisionChangeRow(FieldGroup):
    """The editor's row that changes, repeals or inserts one provision.

    ``present`` is the provision that the row changes or repeals, and ``present_items`` are its items.
    """

    kind = HiddenField()
    id = HiddenField()
    parent = HiddenField()
    present_en = HiddenField()
    present_digest = HiddenField()
    has_conflict = HiddenField()
    own_texts = HiddenField()
    own_texts_en = HiddenField()
    texts = TextAreaField(_l("New wording"), rows=5)
    texts_en = TextAreaField(
        _l("English translation"),
        _l("To change only the translation, ask the secretariat: that needs no ballot."),
        required=False,
        rows=4,
    )
    translation_fits = CheckboxField(
        _l("The translation is still accurate without changes"),
        _l("Otherwise, an unchanged translation is marked as outdated."),
    )

    heading = ""
    present: Provision | None = None
    present_items: Sequence[Provision] = ()
    has_children = False

    @property
    def values(self) -> ChangeValues:
        return ChangeValues(
            kind=self.kind.value,
            id=self.id.value,
            parent=self.parent.value,
            texts=self.texts.value,
            texts_en=self.texts_en.value,
            present_en=self.present_en.value,
            present_digest=self.present_digest.value,
            translation_fits=self.translation_fits.value,
            has_conflict=bool(self.has_conflict.value),
            own_texts=self.own_texts.value,
            own_texts_en=self.own_texts_en.value,
        )

    @property
    def is_new_annex(self) -> bool:
        return self.kind.value == "insert" and ProvisionPosition.of(self.id.value).series == ANNEXES

    def set_up(self, amendment: Amendment, labels: dict[str, Text]) -> None:
        """Set the row's heading and hints, and omit the fields that this kind of change does not need."""
        kind = self.kind.value
        id = self.id.value
        self.present = amendment.provisions.get(id) if kind != "insert" else None
        self.present_items = amendment.items_of(id) if self.present else ()
        self.has_children = any(
            provision.parent == id for provision in amendment.provisions.values()
        )

        if kind == "insert":
            self.heading = self._insertion_heading(amendment, labels)
            self.texts_en.description = ""
        else:
            name = localized(labels[id]) if id in labels else _("a provision that no longer exists")
            if kind == "repeal":
                self.heading = _("Repeal %(provision)s", provision=name)
            else:
                self.heading = _("Change %(provision)s", provision=name)

        if kind == "repeal":
            self.omit(self.texts, self.texts_en)
        elif kind == "replace":
            self.texts.description = _("Edit the current wording. The changes are marked for you.")
        if self.is_new_annex:
            self.texts.label.text = _("Name of the annex")
            self.texts.rows = 2

        if amendment.binding == "en":
            self.omit(self.texts_en)
        if not self.present_en.value:
            self.omit(self.translation_fits)
        name_binding_language(amendment.binding, self.texts)

    def _insertion_heading(self, amendment: Amendment, labels: dict[str, Text]) -> str:
        """Return the heading that says where a new provision goes."""
        position = ProvisionPosition.of(self.id.value)
        series = position.series
        predecessor = amendment.predecessor(self.id.value)
        chapter = self.parent.value

        if series == ANNEXES:
            return _("New annex")
        if chapter in labels:
            return _("Add at the start of %(provision)s", provision=localized(labels[chapter]))
        if predecessor:
            return _("Add after %(provision)s", provision=localized(labels[predecessor.id]))
        if series in labels:
            return _("Add an item to %(provision)s", provision=localized(labels[series]))
        if series.startswith(ANNEXES):
            clauses = (ProvisionPosition.of(row.id) for row in amendment.changes)
            number = sum(clause.series == series and clause <= position for clause in clauses)
            return _("Clause %(number)s of the new annex", number=number)
        return _("New provision")


class RuleRow(FieldGroup):
    """The editor's row that changes one rule: a share, a period or a switch.

    If a changed article states the rule, the author must say whether it stays or changes.
    """

    key = HiddenField()
    own_value = HiddenField()
    decision = RadioField(_l("Does your wording change this rule?"))
    comparison = RadioField(
        _l("Threshold"),
        choices={"at_least": _l("At least this share"), "more_than": _l("More than this share")},
    )
    numerator = IntegerField(_l("Numerator"), _l("The 2 in 2/3."))
    denominator = IntegerField(_l("Denominator"), _l("The 3 in 2/3."))
    months = IntegerField(_lp("period", "Months"))
    days = IntegerField(_lp("period", "Days"))
    is_on = CheckboxField(_l("Switch this rule on"))

    rule: RulebookRule
    heading = ""
    present_value = ""

    @property
    def values(self) -> RuleValues:
        return RuleValues(
            key=self.key.value,
            comparison=self.comparison.value,
            numerator=self.numerator.optional,
            denominator=self.denominator.optional,
            months=self.months.optional,
            days=self.days.optional,
            is_on=self.is_on.value,
            decision=self.decision.value,
            own_value=self.own_value.value,
        )

    def set_up(self, rule: RulebookRule) -> None:
        self.rule = rule
        self.heading = rule_name(rule.key)
        self.present_value = describe_rule(rule.key, rule.value)

        if rule.given_by == "text":
            self._ask_for_decision()
        else:
            self.omit(self.decision)

        if isinstance(rule.value, Ratio):
            self.omit(self.months, self.days, self.is_on)
        elif rule.key.startswith(HOLIDAYS_PREFIX):
            self.omit(self.comparison, self.numerator, self.denominator, self.months, self.days)
        else:
            self.omit(self.comparison, self.numerator, self.denominator, self.is_on)

    def _ask_for_decision(self) -> None:
        self.decision.choices = {
            STAYS: _("No, it stays: %(value)s", value=self.present_value),
            CHANGES: _("Yes, it changes to:"),
        }
        for field in (
            self.comparison,
            self.numerator,
            self.denominator,
            self.months,
            self.days,
            self.is_on,
        ):
            field.when = ("decision", CHANGES)
            field.controller = self.decision

    def field_at(self, pointer: Sequence[str]) -> Field | RowsField[Any] | None:
        """Return the field that an API error points to. An error in the value as a whole marks the first number."""
        numbers = (field for field in (self.numerator, self.days, self.decision) if field.is_active)
        return super().field_at(pointer) or next(numbers, None)

    def to_input(self) -> RuleChangeInput:
        """Return the rule's value after the amendment. The row must be valid."""
        entered = None if self.decision.value == STAYS else entered_value(self.values, self.rule)
        return RuleChangeInput(key=self.rule.key, value=entered or value_input(self.rule.value))


class EditorForm(Form):
    """The amendment editor: its rows, the fields that add a row, and the proposal's title and reasons.

    ``base_version`` is the version of the convention for which the rows were written.
    """

    base_version = HiddenField()
    # One step can add several changes. Between 200 and this limit, the form stays usable and shows the API's error.
    changes = RowsField(ProvisionChangeRow, _l("Proposed changes"), max_rows=250, required=False)
    rule_changes = RowsField(RuleRow, _l("Majorities and time limits"), max_rows=50, required=False)
    provision = SelectField(_lp("amendment", "Provision"))
    how = RadioField(
        _l("Type of change"),
        choices={
            "replace": _l("Change its wording"),
            "after": _l("Add a new provision after it"),
            "inside": _l("Add an item at its end"),
            "repeal": _l("Repeal it"),
        },
        default="replace",
    )
    rule = SelectField(_l("Majority or time limit"))
    title = TextField(_l("Title of the proposal"), _l("One line that says what changes."))
    reasons = TextAreaField(_l("Reasons for the proposal"), _l("Why should members vote for it?"))
    title_en = TextField(_l("Title in English"), required=False)
    reasons_en = TextAreaField(_l("Reasons in English"), required=False, rows=4)
    in_force_on = DateField(
        _lp("amendment", "Effective date"),
        _l(
            "Members vote on this date too. Without it, the amendment takes effect when it is published. It is "
            "postponed if the amendment builds on one that takes effect later."
        ),
        required=False,
    )

    def _inputs_to_merge(self) -> dict[str, Field | RowsField[Any]]:
        """Leave out the rows unless a colleague has saved the draft. Their initial values also follow a new version."""
        if self.etag.value != self._current_etag:
            return self.inputs
        return {name: field for name, field in self.inputs.items() if field.kind != "rows"}

    def move_rows(self, new_ids: dict[str, str]) -> None:
        """Give new provisions other ids, so that the number which a refusal says to cite is free."""
        for row in self.changes.all_rows:
            if row.kind.value == "insert":
                row.id.data = new_ids.get(row.id.value, row.id.value)
                row.parent.data = new_ids.get(row.parent.value, row.parent.value)

    def show(self, amendment: Amendment) -> None:
        """Replace the rows with those of ``amendment``, and reset the fields that add a row."""
        labels = full_labels(list(amendment.provisions.values()))
        for name, rows in rows_of(amendment).items():
            self[name].process(None, rows)
        for change in self.changes.all_rows:
            change.set_up(amendment, labels)
        for row in self.rule_changes.all_rows:
            row.set_up(amendment.rules[row.key.value])

        self.provision.data = ""
        self.how.data = "replace"
        self.rule.data = ""
        self.provision.choices = {
            provision.id: f"{localized(labels[provision.id])} {_first_words(provision)}"
            for provision in amendment.provisions.values()
            if not provision.is_repealed
        }
        self.rule.choices = {
            key: _(
                "%(rule)s (%(value)s)", rule=rule_name(key), value=describe_rule(key, rule.value)
            )
            for key, rule in amendment.rules.items()
        }

        if amendment.binding == "en":
            self.omit(self.title_en, self.reasons_en)
        name_binding_language(amendment.binding, self.title, self.reasons)

    async def is_ready_to_save(self) -> bool:
        """Validate all fields except those that only add a row."""
        self.provision.required = False
        self.rule.required = False
        is_valid = await self.is_valid()
        self.provision.required = True
        self.rule.required = True
        return is_valid

    @property
    def has_begun(self) -> bool:
        rows = self.changes.all_rows or self.rule_changes.all_rows
        return bool(rows or self.title.value or self.reasons.value)

    def to_input(self, base_version: int, binding: str) -> DraftInput:
        return DraftInput(
            base_version=base_version,
            title=text_input(binding, self.title.value, self.title_en.value),
            reasons=text_input(binding, self.reasons.value, self.reasons_en.value),
            changes=[change_input(row.values, binding) for row in self.changes.all_rows],
            rule_changes=[row.to_input() for row in self.rule_changes.all_rows],
            in_force_on=self.in_force_on.optional,
        )


def rows_of(amendment: Amendment) -> dict[str, list[dict[str, Any]]]:
    """Return the values of the editor's rows, by field name."""
    return {
        "changes": [asdict(row) for row in amendment.changes],
        "rule_changes": [asdict(row) for row in amendment.rule_changes],
    }


def _first_words(provision: Provision) -> str:
    text = localized(provision.texts)
    return shortened(text, 52 if text.isascii() else 24)

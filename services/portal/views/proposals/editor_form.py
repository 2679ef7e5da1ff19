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
from services.portal.client.lookups import Provision, Ratio, RulebookRule
from services.portal.client.models import Text
from services.portal.views.proposals.amendment import (
    ANNEXES,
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


def name_binding_language(binding: str, *fields: Field) -> None:
    """Tell a visitor who reads the page in another language which language to write in."""
    if binding != current_language.get():
        note = _("Write in Chinese.") if binding == "zh" else _("Write in English.")
        for field in fields:
            field.description = f"{field.description} {note}".strip()


class ProvisionChangeRow(FieldGroup):
    """The editor's row that changes, repeals or inserts one provision.

    ``present`` is the provision that the row changes or repeals.
    """

    kind = HiddenField()
    id = HiddenField()
    parent = HiddenField()
    present_en = HiddenField()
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
            translation_fits=self.translation_fits.value,
        )

    @property
    def is_new_annex(self) -> bool:
        return self.kind.value == "insert" and ProvisionPosition.of(self.id.value).series == ANNEXES

    def set_up(self, amendment: Amendment, labels: dict[str, Text]) -> None:
        """Set the row's heading and hints, and omit the fields that this kind of change does not need."""
        kind = self.kind.value
        id = self.id.value
        self.present = amendment.provisions.get(id) if kind != "insert" else None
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
        series, number, _insertion = ProvisionPosition.of(self.id.value)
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
            return _("Clause %(number)s of the new annex", number=number)
        return _("New provision")

    def to_input(self, binding: str) -> ChangeInput:
        row = self.values
        if row.kind == "repeal":
            return ChangeInput(kind="repeal", id=row.id)

        texts = text_input(binding, row.texts, row.translation)
        if row.kind == "insert":
            return ChangeInput(kind="insert", id=row.id, texts=texts, parent=row.parent or None)
        return ChangeInput(kind="replace", id=row.id, texts=texts)


class RuleRow(FieldGroup):
    """The editor's row that changes one rule: a share, a period or a switch."""

    key = HiddenField()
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
        )

    def set_up(self, rule: RulebookRule) -> None:
        self.rule = rule
        self.heading = rule_name(rule.key)
        self.present_value = describe_rule(rule.key, rule.value)

        if isinstance(rule.value, Ratio):
            self.omit(self.months, self.days, self.is_on)
        elif rule.key.startswith(HOLIDAYS_PREFIX):
            self.omit(self.comparison, self.numerator, self.denominator, self.months, self.days)
        else:
            self.omit(self.comparison, self.numerator, self.denominator, self.is_on)

    def field_at(self, pointer: Sequence[str]) -> Field | RowsField[Any] | None:
        """Return the field that an API error points to. An error in the value as a whole marks the first number."""
        numbers = (field for field in (self.numerator, self.days) if field.is_active)
        return super().field_at(pointer) or next(numbers, None)

    def to_input(self) -> RuleChangeInput:
        """Return the rule's new value for the API, which takes a switch as a period of one day (on) or none (off)."""
        value: RatioInput | TermInput
        if isinstance(self.rule.value, Ratio):
            value = RatioInput(
                numerator=self.numerator.value,
                denominator=self.denominator.value,
                inclusive=self.comparison.value == "at_least",
                of=self.rule.value.of,
            )
        elif self.is_on.is_active:
            value = TermInput(months=0, days=1 if self.is_on.value else 0)
        else:
            value = TermInput(months=self.months.value, days=self.days.value)
        return RuleChangeInput(key=self.rule.key, value=value)


class EditorForm(Form):
    """The amendment editor: its rows, the fields that add a row, and the proposal's title and reasons.

    ``base_version`` is the version that the visitor last saw, and ``written_for`` the one that the rows began with.
    """

    base_version = HiddenField()
    written_for = HiddenField()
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
            changes=[row.to_input(binding) for row in self.changes.all_rows],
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

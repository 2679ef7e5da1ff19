"""The topics of the rules of procedure, and the form fields for the value of a rule."""

from collections.abc import Mapping, Sequence
from typing import Any

from services.portal.client.amendments.proposal_drafts import RatioInput, TermInput
from services.portal.client.lookups import RulebookRule, Term
from services.portal.web.fields import Field, IntegerField, RadioField
from services.portal.web.forms import FieldGroup, RowsField
from services.portal.web.i18n import _l, _lp
from shared.kernel.switches import is_on, is_switch

TOPICS: Mapping[str, str] = {
    "office": _lp("rules", "Office work"),
    "membership": _lp("rules", "Joining and leaving"),
    "retention": _lp("rules", "Retention of personal data"),
    "disputes": _lp("rules", "Disputes"),
    "cases": _lp("rules", "Cases and inspections"),
    "ballots": _lp("rules", "Proposals and ballots"),
}
_PREFIXES = {
    "membership": ("application", "withdrawal", "ending", "bulletin"),
    "retention": ("keeping",),
    "disputes": ("dispute",),
    "cases": ("violation", "case", "inspection"),
    "ballots": ("amendment", "annex", "proposal", "ballot", "promulgation", "founding"),
}


def topic_of(key: str) -> str:
    prefix = key.partition(".")[0]
    return next((topic for topic, prefixes in _PREFIXES.items() if prefix in prefixes), "office")


def initial_values(rule: RulebookRule) -> dict[str, Any]:
    """Return the present value of a rule as the data of ``RuleFields``."""
    value = rule.value
    if is_switch(rule.key):
        return {"switch": "on" if is_on(rule.key, value) else "off"}
    if isinstance(value, Term):
        return {"months": value.months, "days": value.days}

    comparison = "at_least" if value.inclusive else "more_than"
    return {
        "comparison": comparison,
        "numerator": value.numerator,
        "denominator": value.denominator,
    }


class RuleFields(FieldGroup):
    """The fields for every kind of rule. ``bind`` omits those that a rule does not need."""

    switch = RadioField(
        _l("New setting"), choices={"on": _lp("setting", "On"), "off": _lp("setting", "Off")}
    )
    comparison = RadioField(
        _l("Threshold"),
        choices={"at_least": _lp("share", "At least"), "more_than": _lp("share", "More than")},
    )
    numerator = IntegerField(_l("Numerator"), _l("The 2 in 2/3."))
    denominator = IntegerField(_l("Denominator"), _l("The 3 in 2/3."))
    months = IntegerField(_lp("period", "Months"))
    days = IntegerField(_lp("period", "Days"))

    rule: RulebookRule

    def bind(self, rule: RulebookRule) -> None:
        self.rule = rule
        fields = (
            self.switch,
            self.comparison,
            self.numerator,
            self.denominator,
            self.months,
            self.days,
        )
        self.omit(*(field for field in fields if field not in self.value_fields))

    @property
    def value_fields(self) -> list[Field]:
        if is_switch(self.rule.key):
            return [self.switch]
        if isinstance(self.rule.value, Term):
            return [self.months, self.days]
        if self.rule.key.endswith("_share"):
            return [self.numerator, self.denominator]
        return [self.comparison, self.numerator, self.denominator]

    @property
    def rule_value(self) -> RatioInput | TermInput:
        """The entered value in the API's form: a period if the rule is a period, and otherwise a ratio.

        The API has no booleans, so an on/off rule is also sent as a period or a ratio. ``switch.is_active`` means that
        the form shows the on/off field for this rule, whichever option is selected.
        """
        present = self.rule.value
        is_switched_on = self.switch.value == "on"

        if isinstance(present, Term):
            if self.switch.is_active:
                # A country's public holidays apply if the period is longer than zero.
                return TermInput(months=0, days=1 if is_switched_on else 0)
            return TermInput(months=self.months.value, days=self.days.value)

        if self.switch.is_active:
            # Two-person approval: on needs both of two officers (2/2), and off needs one of them (1/2).
            return RatioInput(
                numerator=2 if is_switched_on else 1, denominator=2, inclusive=True, of=present.of
            )

        comparison = self.comparison.value
        return RatioInput(
            numerator=self.numerator.value,
            denominator=self.denominator.value,
            inclusive=comparison == "at_least" if comparison else present.inclusive,
            of=present.of,
        )

    def field_at(self, pointer: Sequence[str]) -> Field | RowsField[Any] | None:
        """Find the field for an error. An error about the value as a whole is shown at its last field."""
        fallback = self.value_fields[-1] if "value" in pointer else None
        return super().field_at(pointer) or fallback

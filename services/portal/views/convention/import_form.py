"""The form that imports the text of the convention, with its rules and sectors."""

from collections.abc import Sequence
from dataclasses import asdict
from http import HTTPStatus
from typing import Any

from services.portal.api import Refused
from services.portal.client.convention import (
    Article,
    FullText,
    ImportInput,
    RuleInput,
    SectorInput,
)
from services.portal.client.lookups import Rule, Rulebook
from services.portal.client.proposal_drafts import TextInput
from services.portal.views.convention.rule_fields import (
    TOPICS,
    RuleFields,
    initial_values,
    topic_of,
)
from services.portal.web.fields import (
    DateField,
    Field,
    HiddenField,
    Option,
    RadioField,
    SelectField,
    TextAreaField,
    TextField,
)
from services.portal.web.forms import Form, Row, RowsField
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.rules import rule_name
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.text import shortened

BLANK_SECTORS = 3


class RuleRow(RuleFields):
    key = HiddenField()
    article = SelectField(_l("Stated in"), required=False)

    def bind(self, rule: Rule) -> None:
        """The fields stand in a table, so their labels name the rule."""
        super().bind(rule)
        for field in (*self.value_fields, self.article):
            field.label.text = f"{self.name} · {field.label.text}"

    @property
    def name(self) -> str:
        return rule_name(self.rule.key)

    @property
    def messages(self) -> list[str]:
        return [message for field in self.walk() for message in field.errors]

    def offer(self, articles: dict[str, str]) -> None:
        """A chosen article stays visible after the text has lost it."""
        chosen = self.article.value
        gone = (
            {chosen: _("An article that is no longer in the text")}
            if chosen and chosen not in articles
            else {}
        )
        self.article.choices = {"": _("Not stated in the text"), **articles, **gone}


class SectorRow(Row):
    key = HiddenField()
    name_zh = TextField(_l("Chinese name"))
    name_en = TextField(_l("English name"), required=False)


class ImportForm(Form):
    pointers = {"title": "title_zh"}

    title_zh = TextField(_l("Title of the convention"))
    title_en = TextField(
        _l("English title"),
        _l("If the convention exists only in English, fill in only this title."),
        required=False,
    )
    text = TextAreaField(
        _lp("convention", "Full text"),
        _l("Put each paragraph on its own line. Paste a translation after the original."),
        rows=18,
    )
    rule_changes = RowsField(RuleRow, _l("Rules of procedure"), required=False)
    sectors = RowsField(SectorRow, _l("Sectors"), add_label=_l("Add a sector"), required=False)
    signing = RadioField(
        _l("Has the convention been signed?"),
        choices={
            "signed": Option(_l("Yes, it has been signed")),
            "unsigned": Option(
                _l("The founding members still have to sign"),
                _l("You name them in the next step, and they sign online."),
            ),
        },
    )
    in_force_on = DateField(
        _l("In force from"),
        _l("Leave both dates blank for today."),
        required=False,
        when=("signing", "signed"),
    )
    valid_on = DateField(
        _l("Date of the last signature"),
        _l("Only if it is earlier."),
        required=False,
        when=("signing", "signed"),
    )

    def bind(self, rulebook: Rulebook) -> None:
        rules = {one.key: one for one in rulebook.entries}
        for row in self.rule_changes.all_rows:
            if row.key.value not in rules:
                raise Refused(HTTPStatus.UNPROCESSABLE_ENTITY, {"code": "invalid_request"})
            row.bind(rules[row.key.value])
        self.title_zh.required = not self.title_en.value

    def offer(self, outline: Sequence[Article]) -> None:
        articles = {one.number: f"{one.label} {shortened(one.text, 24)}" for one in outline}
        for row in self.rule_changes.all_rows:
            row.offer(articles)

    def validate_text_fields(self) -> bool:
        """Validate only what the check of the text needs."""
        results = [field.validate(self) for field in (self.title_zh, self.text)]
        return all(results)

    @property
    def topics(self) -> list[tuple[str, list[RuleRow]]]:
        """The rules by topic, starting with ballots, which most conventions regulate."""
        rows = self.rule_changes.all_rows
        return [
            (title, [row for row in rows if topic_of(row.rule.key) == topic])
            for topic, title in reversed(list(TOPICS.items()))
        ]

    @property
    def later_values(self) -> list[tuple[str, str]]:
        """The names and values of the fields that are hidden until the text has passed the check."""
        shown = (self.key, self.etag, self.title_zh, self.title_en, self.text)
        fields = (one for one in self.walk() if isinstance(one, Field) and not one.is_omitted)
        return [(one.name, _input_of(one)) for one in fields if one not in shown]

    @property
    def titles(self) -> TextInput:
        return TextInput(zh=self.title_zh.value or None, en=self.title_en.value or None)

    @property
    def body(self) -> ImportInput:
        return ImportInput(
            title=self.titles,
            text=self.text.value,
            rule_changes=[
                RuleInput(key=row.rule.key, value=row.rule_value, article=row.article.value or None)
                for row in self.rule_changes.rows
            ],
            states_rules=True,
            sectors=[
                SectorInput(
                    key=row.key.value or None,
                    name_zh=row.name_zh.value,
                    name_en=row.name_en.value or row.name_zh.value,
                )
                for row in self.sectors.rows
            ],
            awaits_founding=self.signing.value == "unsigned",
            valid_on=self.valid_on.optional,
            in_force_on=self.in_force_on.optional,
        )


def initial_import(text: FullText, rulebook: Rulebook) -> dict[str, Any]:
    """Start with the present rules and sectors, because an import replaces them all."""
    sectors = [one.model_dump() for one in rulebook.sectors]
    has_own_sectors = sectors != [asdict(one) for one in REFERENCE_RULEBOOK.sectors]
    titles = {} if text.is_summary else {"title_zh": text.titles.zh, "title_en": text.titles.en}
    return titles | {
        "rule_changes": [
            {"key": one.key, "article": stated_in(one), **initial_values(one)}
            for one in rulebook.entries
        ],
        "sectors": sectors if has_own_sectors else [{}] * BLANK_SECTORS,
        "signing": "unsigned" if text.awaits_founding else "signed",
    }


def stated_in(rule: Rule) -> str:
    """Return the article that a secretary chose for a rule. Those of the reference convention do not count."""
    reference = REFERENCE_RULEBOOK.entries.get(rule.key)
    is_default = reference and (reference.article, reference.given_by) == (rule.article, "text")
    return rule.article if rule.given_by == "text" and not is_default else ""


def _input_of(field: Field) -> str:
    typed = field.raw_data[0] if field.raw_data else field.data
    return "" if typed is None else str(typed)

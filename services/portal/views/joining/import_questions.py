"""The questions about a member list, and the form that answers them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from services.portal.client.membership.imports import Import, ListWarning
from services.portal.web.fields import CheckboxesField, RadioField
from services.portal.web.forms import Form
from services.portal.web.i18n import _, _l

CHOOSE = "choose"
MAX_CHOICES = 300
"""Maximum number of rows that can be chosen one by one. A form cannot send many more fields."""


@dataclass(frozen=True)
class Wording:
    """The heading of a kind of question, and the labels of its answers."""

    title: str
    answers: Mapping[str, str]


_ROWS = {"leave_out": _l("Leave these rows out"), "include": _l("Import these rows")}
WORDINGS = {
    "sheet": Wording(_l("The file has several lists"), {"include": _l("Import all these sheets")}),
    "unread_sheet": Wording(
        _l("Sheets that cannot be imported"), {"leave_out": _l("Continue without these sheets")}
    ),
    "hidden_column": Wording(
        _l("Hidden columns"),
        {"leave_out": _l("Leave these columns out"), "include": _l("Import these columns")},
    ),
    "conditional_format": Wording(
        _l("Rows that may be crossed out"), {"include": _l("I have checked the sheet. Continue")}
    ),
    "has_left": Wording(_l("Organizations that have left"), _ROWS),
    "crossed_out": Wording(_l("Crossed-out rows"), _ROWS),
    "status": Wording(_l("Organizations that may not be members"), _ROWS),
    "hidden": Wording(_l("Hidden rows"), _ROWS),
    "namesake": Wording(
        _l("Organizations with the same name"),
        _ROWS | {"include": _l("They are different organizations. Import these rows")},
    ),
    "crossed_out_cell": Wording(
        _l("Crossed-out values"),
        {"leave_out": _l("Treat these cells as empty"), "include": _l("Import these values")},
    ),
    "month_only": Wording(
        _l("Joining dates without a day"),
        {
            "first_day": _l("Use the first day of that month or year"),
            "include": _l("Treat them as members without a date"),
            "leave_out": _ROWS["leave_out"],
        },
    ),
    "ambiguous_date": Wording(
        _l("Joining dates that can be read in two ways"),
        {
            "day_first": _l("The day comes first: 09.03.2015 is 9 March"),
            "month_first": _l("The month comes first: 09.03.2015 is 3 September"),
            "include": _l("Treat them as members without a date"),
            "leave_out": _ROWS["leave_out"],
        },
    ),
    "odd_cell": Wording(
        _l("Values that do not fit their column"),
        {"include": _l("Import these rows as described"), "leave_out": _ROWS["leave_out"]},
    ),
}


@dataclass(frozen=True)
class Question:
    """The unanswered warnings of one kind. ``unlisted`` is the number of further ones that the API only counts."""

    kind: str
    warnings: Sequence[ListWarning]
    unlisted: int

    @property
    def title(self) -> str:
        return WORDINGS[self.kind].title

    @property
    def field(self) -> str:
        return f"{self.kind}_answer"

    @property
    def labels(self) -> dict[str, str]:
        """The row, sheet or column of each warning, by the warning's id."""
        return {warning.id: _label(warning) for warning in self.warnings}

    def fields(self) -> dict[str, object]:
        choices = dict(WORDINGS[self.kind].answers)
        can_choose = sorted(self.warnings[0].choices) == ["include", "leave_out"]
        is_few = 1 < len(self.labels) <= MAX_CHOICES and not self.unlisted
        fields: dict[str, object] = {}
        if can_choose and (is_few or self.kind == "sheet"):
            choices[CHOOSE] = _("Choose one by one")
            fields[f"{self.kind}_chosen"] = CheckboxesField(
                _("Tick those to import"), choices=self.labels, when=(self.field, CHOOSE)
            )
        return {
            self.field: RadioField(
                _("%(title)s: what should be done?", title=self.title), choices=choices
            ),
            **fields,
        }

    def answers(self, form: Form) -> Iterator[str]:
        """Yield the answers for the API. They name each row, so that they do not apply to rows that appear later."""
        choice = form[self.field].data
        if self.unlisted:
            yield f"{self.kind}={choice}"
            return
        for id in self.labels:
            if choice == CHOOSE:
                yield f"{id}={'include' if id in form[f'{self.kind}_chosen'].data else 'leave_out'}"
            else:
                yield f"{id}={choice}"


def questions_of(job: Import) -> list[Question]:
    """Return the open questions of an import that can be continued."""
    questions = []
    for kind in WORDINGS if job.can_continue and job.open_questions else ():
        listed = [one for one in job.warnings or () if one.kind == kind]
        if unanswered := [one for one in listed if one.answer is None]:
            unlisted = (job.warning_counts or {}).get(kind, 0) - len(listed)
            questions.append(Question(kind, unanswered, unlisted))
    return questions


def form_for(questions: Sequence[Question]) -> type[Form]:
    fields = {name: one for question in questions for name, one in question.fields().items()}
    return type("AnswersForm", (Form,), fields)


def _label(warning: ListWarning) -> str:
    if warning.line:
        return _("Row %(number)s: %(text)s", number=warning.line, text=warning.name or "")
    return warning.column or warning.sheet or ""

"""The form for a draft circular, with the builder for its reply form."""

from collections.abc import Sequence
from typing import Any

from wtforms.validators import ValidationError

from services.portal.client.notifications.circulars import (
    AudienceInput,
    Circular,
    DraftInput,
    ReplyFormQuestion,
    TextInput,
)
from services.portal.views.circulars.labels import CATEGORIES, split_category
from services.portal.views.circulars.recipients import RecipientsField
from services.portal.views.circulars.slip_text import (
    meeting_questions,
    options_in,
    repeated_for,
    slip_text,
)
from services.portal.web.fields import (
    CheckboxesField,
    DateField,
    IntegerField,
    Option,
    RadioField,
    SelectField,
    TextAreaField,
    TextField,
)
from services.portal.web.file_fields import FileField
from services.portal.web.forms import FieldGroup, Form, RowsField
from services.portal.web.i18n import _, _l, _lp
from shared.http.strict import PROSE_LENGTH
from shared.slips.lines import (
    MAX_CHOSEN_OPTIONS,
    MAX_FILES_PER_ANSWER,
    allows_several,
    clean_option,
    clean_question,
    stated_maximum,
)

MAX_QUESTIONS = PROSE_LENGTH // 2
"""The API limits only the length of a reply slip, in which a question needs one character and a line break."""

AUDIENCES = {
    "all": _l("All members"),
    "sector": _l("The members in one sector"),
    "members": _l("Members that I name"),
    "function": _l("Members with a position in the association"),
    "again": _l("The same members as an earlier circular"),
}
RESPONSES = {
    "none": Option(_l("Nothing, it is for information")),
    "acknowledgement": Option(_lp("response", "Confirm receipt")),
    "meeting": Option(
        _l("Return the attendance form"),
        _l("A ready template: whether they attend, and each person’s name, job title and mobile."),
    ),
    "reply": Option(_l("Answer my own questions"), _l("Set up the reply form below.")),
}
ANSWER_TYPES = {
    "text": _lp("answer type", "Text"),
    "choice": _lp("answer type", "Choose one option"),
    "multiple": _lp("answer type", "Choose several options"),
    "number": _lp("answer type", "Whole number"),
    "decimal": _lp("answer type", "Decimal or negative number"),
    "file": _lp("answer type", "File upload"),
    "files": _lp("answer type", "Several files or photos"),
}
REQUIREMENTS = {
    "no": _lp("required", "No"),
    "always": _lp("required", "Always"),
    "if": _lp("required", "With certain answers to the first question"),
}


def files_field(*, required: bool) -> FileField:
    return FileField(_l("Attachments"), multiple=True, required=required)


class QuestionRow(FieldGroup):
    text = TextField(_lp("reply", "Question"))
    answer = SelectField(_l("Type of answer"), choices=ANSWER_TYPES, default="text")
    choices = TextAreaField(_lp("reply", "Options"), _l("One per line."), rows=3)
    maximum = IntegerField(
        _l("At most this many"),
        _l(
            "Leave blank for 10 files, or for any number of options unless the question states a maximum."
        ),
        required=False,
    )
    requirement = SelectField(
        _l("Is an answer required?"), choices=REQUIREMENTS, default="no", required=False
    )
    required_if = TextAreaField(
        _l("Required if the first answer is"),
        _l("One option of the first question per line."),
        rows=2,
    )

    @property
    def is_choice(self) -> bool:
        return self.answer.value in ("choice", "multiple")

    def validate(self, extra_validators: Any = None) -> bool:
        self.choices.is_omitted = not self.is_choice
        self.maximum.is_omitted = self.answer.value not in ("multiple", "files")
        self.required_if.is_omitted = self.requirement.value != "if"
        return super().validate(extra_validators)

    def validate_text(self, field: TextField) -> None:
        if not clean_question(field.value):
            raise ValidationError(field.missing_message())

    def validate_choices(self, field: TextAreaField) -> None:
        if len(options_in(field.value)) < 2:
            raise ValidationError(_("Enter at least two options."))

    def validate_maximum(self, field: IntegerField) -> None:
        highest = MAX_CHOSEN_OPTIONS if self.is_choice else MAX_FILES_PER_ANSWER
        if not 2 <= field.value <= highest:
            raise ValidationError(_("Enter a number from 2 to %(highest)d.", highest=highest))

    def question(self, *, repeated: bool) -> ReplyFormQuestion:
        """Return the question of a row that has been validated."""
        answer = self.answer.value
        return ReplyFormQuestion(
            text=clean_question(self.text.value),
            kind={"multiple": "choice", "files": "file"}.get(answer, answer),
            options=options_in(self.choices.value) if self.is_choice else [],
            repeated=repeated,
            multiple=answer == "multiple",
            required=self.requirement.value == "always",
            required_if=[*map(clean_option, self.required_if.lines)],
            max_answers=self.maximum.optional
            or (MAX_FILES_PER_ANSWER if answer == "files" else None),
        )


def _as_entered(saved: ReplyFormQuestion) -> ReplyFormQuestion:
    """Return a saved question as the builder reads it back if nobody edits it."""
    options = [clean_option(option) for option in saved.options]
    return saved.model_copy(
        update={
            "text": clean_question(saved.text),
            "options": options,
            "max_answers": _unstated_maximum(saved),
        }
    )


def _unstated_maximum(question: ReplyFormQuestion) -> int | None:
    """Return the maximum for the builder's field. One that the text states is left out, so that it follows the text."""
    is_stated = question.multiple and question.max_answers == stated_maximum(question.text)
    return None if is_stated else question.max_answers


def _as_worded(question: ReplyFormQuestion) -> ReplyFormQuestion:
    """Return the question with what its text promises, such as （可多选） or 最多选2项, whichever type was selected."""
    if not (question.multiple or (question.kind == "choice" and allows_several(question.text))):
        return question
    maximum = question.max_answers or stated_maximum(question.text)
    return question.model_copy(update={"multiple": True, "max_answers": maximum})


def _rows_of(questions: Sequence[ReplyFormQuestion], *, repeated: bool) -> list[dict[str, Any]]:
    return [_row_of(question) for question in questions if question.repeated == repeated]


def _row_of(question: ReplyFormQuestion) -> dict[str, Any]:
    answer = question.kind
    if question.multiple or question.max_answers:
        answer = "multiple" if question.multiple else "files"

    requirement = "always" if question.required else "no"
    return {
        "text": question.text,
        "answer": answer,
        "choices": "\n".join(question.options),
        "maximum": _unstated_maximum(question),
        "requirement": "if" if question.required_if else requirement,
        "required_if": "\n".join(question.required_if),
    }


class DraftForm(Form):
    pointers = {
        "title": "title_zh",
        "body": "body_zh",
        "subcategory": "category",
        "audience/sector": "sector",
        "audience/members": "recipients",
        "reply_slip": "response",
    }

    mistake = TextAreaField(
        _l("What was wrong"),
        _l("All recipients of the original and of the correction will read this."),
        required=False,
        rows=2,
    )
    title_zh = TextField(_lp("circular", "Title in Chinese"))
    body_zh = TextAreaField(
        _lp("circular", "Text in Chinese"),
        _l(
            "The letterhead, signature and date are added for you. "
            "A circular to all members also gets a serial number."
        ),
        rows=12,
    )
    title_en = TextField(_lp("circular", "Title in English"), required=False)
    body_en = TextAreaField(_lp("circular", "Text in English"), required=False, rows=8)
    category = RadioField(_l("Category"), choices=CATEGORIES)
    audience = RadioField(
        _lp("circular", "Send to"),
        _l(
            "Other members cannot read it. Those that join later can read what went to all members or to their sector."
        ),
        choices=AUDIENCES,
        default="all",
    )
    sector = SelectField(_lp("circular", "Sector"), when=("audience", "sector"))
    recipients = RecipientsField(
        _l("Names of the members"),
        _l(
            "One per line, or separated by commas. You can paste columns from Excel. Part of a name is enough."
        ),
        when=("audience", "members"),
    )
    functions = CheckboxesField(
        _l("Positions"),
        _l("You see the members’ names after saving, and can still change the list."),
        when=("audience", "function"),
    )
    of_sector = SelectField(
        _l("Only in this sector"), required=False, when=("audience", "function")
    )
    again = SelectField(_l("Earlier circular"), when=("audience", "again"))
    response = RadioField(_l("What should members do?"), choices=RESPONSES, default="none")
    questions = RowsField(
        QuestionRow, _lp("reply", "Question"), max_rows=MAX_QUESTIONS, required=False, min_entries=1
    )
    repeated = RowsField(
        QuestionRow, _lp("reply", "Column"), max_rows=MAX_QUESTIONS, required=False
    )
    repeated_for = RadioField(
        _l("One row for each"),
        choices={"person": _lp("row", "Person"), "comment": _lp("row", "Comment")},
        default="person",
    )
    acknowledge_by = DateField(_l("Reply by"), required=False)
    removed = CheckboxesField(
        _l("Files already attached"), _l("Tick a file to remove it."), required=False
    )
    files = files_field(required=False)

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the draft.

        A button of the builder only shows the form again.
        """
        if self.pressed == "template" or self.pressed.startswith("up "):
            self._rearrange()
            return False

        if self.response.value != "reply":
            self.omit(self.questions, self.repeated)
        return super().validate(extra_validators) and self._validate_conditions()

    def _validate_conditions(self) -> bool:
        """Check that questions are made required only by options of the first question."""
        rows = [*self.questions.rows, *self.repeated.rows]
        options = rows[0].question(repeated=False).options if rows else []
        for row in rows:
            conditions = row.question(repeated=False).required_if
            if conditions and row is rows[0]:
                row.required_if.add_error(_("The first question is always required."))
            elif unknown := [answer for answer in conditions if answer not in options]:
                row.required_if.add_error(
                    _("The first question has no option “%(option)s”.", option=unknown[0])
                )
        return not any(row.required_if.errors for row in rows)

    def validate_response(self, field: RadioField) -> None:
        if field.value == "reply" and not (self.questions.rows or self.repeated.rows):
            raise ValidationError(_("Enter at least one question."))

    def _rearrange(self) -> None:
        """Move a question up, or put the missing questions of the template before those that have been typed."""
        for field in (self.questions, self.repeated):
            rows = [row.data for row in field.all_rows]
            if self.pressed == "template":
                typed = [row.data for row in field.rows]
                template = _rows_of(meeting_questions(), repeated=field is self.repeated)
                typed_texts = {row["text"] for row in typed}
                rows = [row for row in template if row["text"] not in typed_texts] + typed

            for index in range(1, len(rows)):
                if self.pressed == f"up {field.name}-{index}":
                    rows[index - 1], rows[index] = rows[index], rows[index - 1]
            field.process(None, rows)

    def entered_questions(self) -> list[ReplyFormQuestion]:
        if self.response.value == "meeting":
            return meeting_questions()
        once = [row.question(repeated=False) for row in self.questions.rows]
        return once + [row.question(repeated=True) for row in self.repeated.rows]

    def draft(
        self,
        audience: AudienceInput,
        saved_slip: str | None,
        saved: Sequence[ReplyFormQuestion],
        corrected_slip: str | None = None,
    ) -> DraftInput:
        """Build the request. If the ``saved`` questions are unchanged, their text is sent back as it was.

        ``corrected_slip`` is the reply slip of the circular that the draft corrects.
        """
        questions = self.entered_questions()
        row_kind = self.repeated_for.value if self.response.value == "reply" else "person"
        is_unchanged = questions == [*map(_as_entered, saved)] and row_kind == repeated_for(
            saved_slip
        )
        new_slip = slip_text([*map(_as_worded, questions)], row_kind, corrected_slip) or None

        category, subcategory = split_category(self.category.value)
        needs_response = self.response.value != "none"
        return DraftInput(
            category=category,
            subcategory=subcategory,
            title=TextInput(zh=self.title_zh.value, en=self.title_en.value or None),
            body=TextInput(zh=self.body_zh.value, en=self.body_en.value or None),
            audience=audience,
            acknowledgement_required=needs_response,
            acknowledge_by=self.acknowledge_by.optional if needs_response else None,
            reply_slip=saved_slip if is_unchanged else new_slip,
            mistake=self.mistake.value or None,
        )


class NewDraftForm(DraftForm):
    """The form for a draft that has not been saved, so that no colleague can have changed it."""

    merges = False


def initial_values(
    circular: Circular, questions: Sequence[ReplyFormQuestion], recipients: Sequence[str]
) -> dict[str, Any]:
    """Return a saved draft as the data of ``DraftForm``."""
    response = "acknowledgement" if circular.acknowledgement_required else "none"
    return {
        "mistake": circular.mistake,
        "title_zh": circular.title.zh,
        "title_en": circular.title.en,
        "body_zh": circular.body.zh,
        "body_en": circular.body.en,
        "category": circular.subcategory or circular.category,
        "audience": circular.audience.kind,
        "sector": circular.audience.sector,
        "recipients": "\n".join(recipients),
        "response": "reply" if questions else response,
        "questions": _rows_of(questions, repeated=False),
        "repeated": _rows_of(questions, repeated=True),
        "repeated_for": repeated_for(circular.reply_slip),
        "acknowledge_by": circular.acknowledge_by,
    }

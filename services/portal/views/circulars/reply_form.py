"""The form in which a member, or the office for it, answers the questions of a circular."""

from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from typing import Any

from services.portal.api import Api
from services.portal.client.cases.matters import Attachment
from services.portal.client.lookups import Upload
from services.portal.client.notifications.circulars import ReplyFormQuestion
from services.portal.client.notifications.notices import Answers, Reply
from services.portal.client.root import Client
from services.portal.documents.slip_rules import limit_of, requirement_of
from services.portal.web.fields import (
    CheckboxesField,
    Field,
    IntegerField,
    RadioField,
    SelectField,
    TextAreaField,
    TextField,
)
from services.portal.web.file_fields import ChosenFile, UploadsField
from services.portal.web.form_data import IndexedFormData
from services.portal.web.forms import FieldGroup, Form, RowsField
from services.portal.web.i18n import _
from services.portal.web.page import Page
from shared.http.strict import LINE_LENGTH
from shared.slips.lines import CHOICE_SEPARATOR

MAX_ROWS = 200
"""The most that the API accepts."""

Uploader = Callable[[Client, str, bytes], Awaitable[Upload]]


class ReplyForm(Form):
    """The base class of a reply form. Question ``n`` is the field ``qn``, in the form itself or in each of ``rows``.

    A button named ``add`` with a number as its value adds that many rows.
    """

    questions: Sequence[ReplyFormQuestion]
    rows: RowsField[FieldGroup]
    has_marks = False

    def __init__(
        self, api: Api, formdata: IndexedFormData | None, etag: str, initial: Mapping[str, Any]
    ) -> None:
        super().__init__(api, formdata, etag, initial)
        self.rows.is_omitted = not any(question.repeated for question in self.questions)

        add_button = str(formdata.get("add")) if formdata else ""
        self.rows.add_blank_rows({"1": 1, "10": 10}.get(add_button, 0))

        for row in (self, *self.rows.all_rows):
            for question, field in self._fields_in(row):
                is_first = question is self.questions[0]
                field.note = _("required") if is_first else requirement_of(question)

    def answers(self) -> Answers:
        """Return the answers row by row. The first row also holds the answers to the questions that are asked once."""
        first, *others = [self._answers_in(row) for row in self.rows.rows] or [{}]
        return [self._answers_in(self) | first, *others]

    def _answers_in(self, row: FieldGroup) -> dict[str, str | int | list[str]]:
        return {
            question.text: CHOICE_SEPARATOR.join(file.id for file in field.attachments)
            if isinstance(field, UploadsField)
            else field.data
            for question, field in self._fields_in(row)
            if not field.is_empty
        }

    def mark_blanks(self) -> None:
        """Mark the questions without an answer. The answers that a correction has dropped are among them."""
        for row in (self, *(self.rows.rows or self.rows.all_rows[:1])):
            for _question, field in self._fields_in(row):
                if field.is_empty and not field.entered:  # a file is entered before it is uploaded
                    field.mark = _("To complete")
                    self.has_marks = True

    def field_at(self, pointer: Sequence[str]) -> Field | RowsField[Any] | None:
        """Find the field for ``/answers/{row}/{question}``."""
        if len(pointer) < 3 or not pointer[1].isdecimal():
            return None

        index = int(pointer[1])
        rows = (self.rows.rows or self.rows.all_rows)[index : index + 1]
        if index == 0:  # the first row includes the questions that are asked once
            rows = [self, *rows]
        fields = {question.text: field for row in rows for question, field in self._fields_in(row)}
        return fields.get(pointer[2])

    def _fields_in(self, row: FieldGroup) -> Iterator[tuple[ReplyFormQuestion, Field]]:
        for number, question in enumerate(self.questions):
            if f"q{number}" in row and isinstance(field := row[f"q{number}"], Field):
                yield question, field


async def reply_form(
    page: Page,
    questions: Sequence[ReplyFormQuestion],
    reply: Reply | None,
    upload: Uploader,
    *,
    must_answer_again: bool,
    by_office: bool = False,
) -> ReplyForm:
    """Create the form for these questions, filled in with an earlier ``reply``.

    A form that is filled in ``by_office`` needs only the first answer.
    """
    form_class = _form_class(questions, by_office=by_office)
    form = await page.form(form_class, **_initial_values(questions, reply))
    if reply and must_answer_again:
        form.mark_blanks()

    async def store(api: Client, file: ChosenFile) -> Upload:
        return await upload(api, file.name[-LINE_LENGTH:], file.content)

    for field in form.walk():
        if isinstance(field, UploadsField):
            field.upload = store
            field.download_path = "/files/inbox/reply-files"
    return form


def _form_class(
    questions: Sequence[ReplyFormQuestion], *, by_office: bool = False
) -> type[ReplyForm]:
    """Build a form class with a field for each question. Repeated questions go into its rows."""
    once: dict[str, Field] = {}
    repeated: dict[str, Field] = {}
    for number, question in enumerate(questions):
        # The API checks the rules that depend on other answers or rows.
        required = not question.repeated and (number == 0 or (question.required and not by_office))
        fields = repeated if question.repeated else once
        fields[f"q{number}"] = _field(question, required=required)

    row = type("AnswerRow", (FieldGroup,), repeated)
    rows: RowsField[FieldGroup] = RowsField(
        row, "", required=False, min_entries=1, max_rows=MAX_ROWS
    )
    return type("Reply", (ReplyForm,), {**once, "rows": rows, "questions": questions})


def _field(question: ReplyFormQuestion, *, required: bool) -> Field:
    """Create the field that answers a question. Optional choices are lists, because a radio button cannot be cleared."""
    label = question.text
    match question.kind:
        case "choice" if question.multiple:
            hint = _("Select all that apply.") if question.needs_hint else ""
            if question.max_answers:
                hint = limit_of(question).capitalize()
            choices = {option: option for option in question.options}
            return CheckboxesField(label, hint, required=required, choices=choices)
        case "choice":
            field_class = RadioField if required else SelectField
            return field_class(
                label, required=required, choices={option: option for option in question.options}
            )
        case "number":
            return IntegerField(label, _("A whole number."), required=required)
        case "decimal":
            return TextField(label, _("Decimals and a minus sign are allowed."), required=required)
        case "file":
            multiple = bool(question.max_answers)
            return UploadsField(label, _file_hint(question), required=required, multiple=multiple)
    return TextAreaField(label, required=required, rows=1 if question.repeated else 2)


def _file_hint(question: ReplyFormQuestion) -> str:
    if question.max_answers:
        return _(
            "Up to %(count)d files. You can add photos one after another; large ones are made smaller.",
            count=question.max_answers,
        )
    return _(
        "One file only, such as a photo or scan. Put several photos into one document. A new file replaces the earlier one."
    )


def _initial_values(questions: Sequence[ReplyFormQuestion], reply: Reply | None) -> dict[str, Any]:
    """Return an earlier reply as the data of its form."""
    if not reply:
        return {}

    files = {file.id: Attachment(id=file.id, title=file.title) for file in reply.files}

    def field_value(question: ReplyFormQuestion, answer: str | int) -> Any:
        if question.kind == "file":
            return [files[file_id] for file_id in question.chosen_in(answer)]
        return question.chosen_in(answer) if question.multiple else answer

    def row_values(row: Mapping[str, str | int], *, repeated: bool) -> dict[str, Any]:
        return {
            f"q{number}": field_value(question, row[question.text])
            for number, question in enumerate(questions)
            if question.repeated == repeated and question.text in row
        }

    rows = (row_values(row, repeated=True) for row in reply.answers)
    return {**row_values(reply.answers[0], repeated=False), "rows": [row for row in rows if row]}

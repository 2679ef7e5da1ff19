"""The form fields. ``templates/forms.html`` renders each ``kind``.

Every field takes a ``label``, a ``hint`` and these options:

- ``required``: true by default, except for check boxes and lists of files.
- ``when``: the name and a value of a choice or check box in the same form. The field is shown below that option, and
  counts only if the option is selected.
- ``default``, ``validators`` and ``render_kw``, as in WTForms.

``value`` is the typed input. It is empty if the field does not count.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from http import HTTPStatus
from typing import Any, ClassVar

import wtforms
from starlette.datastructures import UploadFile
from wtforms.form import BaseForm
from wtforms.validators import StopValidation

from services.portal.api import Refused
from services.portal.client.lookups import Upload
from services.portal.client.matters import Attachment
from services.portal.client.root import Client
from services.portal.web.i18n import _
from services.portal.web.refusals import message_of
from shared.kernel.names import normalize_pasted


class Field(wtforms.Field):
    kind: ClassVar[str]

    def __init__(
        self,
        label: str,
        hint: str = "",
        *,
        required: bool = True,
        when: tuple[str, str | bool] | None = None,
        **options: Any,
    ) -> None:
        super().__init__(label, description=hint, **options)
        self.required, self.when = required, when
        self.controller: Field | None = None
        self.is_omitted = False

    @property
    def is_active(self) -> bool:
        """False if the view has omitted the field, or the option that reveals it is not selected."""
        if self.is_omitted or not (self.controller and self.when):
            return not self.is_omitted
        return self.controller.is_active and self.controller.is_selected(self.when[1])

    @property
    def is_empty(self) -> bool:
        return self.data in (None, "", [])

    def is_selected(self, option: str | bool) -> bool:
        return bool(self.data == option)

    @property
    def only_asks(self) -> bool:
        """Whether the field's messages only ask the user to confirm what they have entered."""
        return False

    def add_error(self, message: str) -> None:
        self.errors = [*self.errors, message]

    async def prepare(self, api: Client) -> None:
        """Make the API calls that the field needs before it is validated."""

    def missing_message(self) -> str:
        return _("Fill in this field.")

    def validate(self, form: BaseForm, extra_validators: Any = ()) -> bool:
        return super().validate(form, extra_validators) if self.is_active else True

    def pre_validate(self, form: BaseForm) -> None:  # noqa: ARG002 - an override
        if self.process_errors or (self.is_empty and not self.required):
            raise StopValidation
        if self.is_empty:
            raise StopValidation(self.missing_message())


class TextField(Field):
    """One line of text. ``input_type`` is that of the HTML element, such as ``email`` or ``tel``."""

    kind = "input"

    def __init__(
        self, label: str, hint: str = "", *, input_type: str = "text", **options: Any
    ) -> None:
        super().__init__(label, hint, **options)
        self.input_type = input_type

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = _first_text(valuelist)

    @property
    def text(self) -> str:
        """What the input element shows."""
        return str(self.data or "")

    @property
    def value(self) -> str:
        return self.text if self.is_active else ""


class TextAreaField(TextField):
    kind = "textarea"

    def __init__(self, label: str, hint: str = "", *, rows: int = 6, **options: Any) -> None:
        super().__init__(label, hint, **options)
        self.rows = rows

    @property
    def lines(self) -> list[str]:
        return [line.strip() for line in self.value.splitlines() if line.strip()]


class HiddenField(TextField):
    kind = "hidden"

    def __init__(self, **options: Any) -> None:
        super().__init__("", required=False, **options)


class _ParsedField(Field):
    """A field whose text is converted. After an error, it shows the text as it was typed."""

    kind = "input"
    input_type: ClassVar[str]

    def parse(self, text: str) -> Any:
        raise NotImplementedError

    def invalid_message(self) -> str:
        raise NotImplementedError

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = None
        if text := normalize_pasted(_first_text(valuelist)):
            try:
                self.data = self.parse(text)
            except ValueError:
                raise ValueError(self.invalid_message()) from None

    @property
    def text(self) -> str:
        if self.raw_data:
            return _first_text(self.raw_data)
        if isinstance(self.data, datetime):
            return f"{self.data:%Y-%m-%dT%H:%M}"
        return "" if self.data is None else str(self.data)


class DateField(_ParsedField):
    input_type = "date"

    def parse(self, text: str) -> date:
        return date.fromisoformat(text)

    def invalid_message(self) -> str:
        return _("Enter a date such as 2027-05-06.")

    @property
    def optional(self) -> date | None:
        return self.data if self.is_active else None

    @property
    def value(self) -> date:
        """The date of a required field."""
        day: date = self.data
        return day


class DateTimeField(_ParsedField):
    """A local time without a zone. The view adds the association's zone."""

    input_type = "datetime-local"

    def parse(self, text: str) -> datetime:
        return datetime.fromisoformat(text)

    def invalid_message(self) -> str:
        return _("Enter a date and time such as 2027-05-06 09:00.")

    @property
    def value(self) -> datetime:
        moment: datetime = self.data
        return moment


class IntegerField(_ParsedField):
    input_type = "number"

    def parse(self, text: str) -> int:
        return int(text)

    def invalid_message(self) -> str:
        return _("Enter a whole number.")

    @property
    def optional(self) -> int | None:
        return self.data if self.is_active else None

    @property
    def value(self) -> int:
        """The number in a required field."""
        number: int = self.data
        return number


class CheckboxField(Field):
    """A check box. If it is required, it must be ticked."""

    kind = "checkbox"

    def __init__(
        self, label: str, hint: str = "", *, required: bool = False, **options: Any
    ) -> None:
        super().__init__(label, hint, required=required, **options)

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = _first_text(valuelist) not in ("", "false")

    def missing_message(self) -> str:
        return _("Tick this box to continue.")

    @property
    def is_empty(self) -> bool:
        return not self.data

    @property
    def value(self) -> bool:
        return bool(self.data) and self.is_active


@dataclass(frozen=True)
class Option:
    """A radio button or check box with an explanation."""

    label: str
    hint: str = ""


class _OptionsField(Field):
    """``choices`` holds the labels by value. The view may replace it."""

    def __init__(
        self,
        label: str,
        hint: str = "",
        *,
        choices: Mapping[str, str | Option] | None = None,
        **options: Any,
    ) -> None:
        super().__init__(label, hint, **options)
        self.choices: Mapping[str, str | Option] = choices or {}

    @property
    def options(self) -> dict[str, Option]:
        return {
            value: label if isinstance(label, Option) else Option(label)
            for value, label in self.choices.items()
        }

    def missing_message(self) -> str:
        return _("Choose an option.")

    def pre_validate(self, form: BaseForm) -> None:
        super().pre_validate(form)
        chosen = self.data if isinstance(self.data, list) else [self.data]
        if any(value not in self.choices for value in chosen):
            raise StopValidation(_("This option is not available. Choose another."))


class RadioField(_OptionsField):
    kind = "radios"

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = _first_text(valuelist)

    @property
    def value(self) -> str:
        return str(self.data or "") if self.is_active else ""


class SelectField(RadioField):
    """A drop-down list, for more options than radio buttons can show."""

    kind = "select"


class CheckboxesField(_OptionsField):
    kind = "checkboxes"

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = list(dict.fromkeys(one for one in valuelist if one and isinstance(one, str)))

    def is_selected(self, option: str | bool) -> bool:
        return option in (self.data or ())

    def missing_message(self) -> str:
        return _("Choose at least one option.")

    @property
    def value(self) -> list[str]:
        return list(self.data or ()) if self.is_active else []


@dataclass(frozen=True)
class ChosenFile:
    name: str
    content: bytes


class FileField(Field):
    """Files that the view sends itself. After an error, the form names them and asks for them again."""

    kind = "file"

    def __init__(
        self,
        label: str,
        hint: str = "",
        *,
        accept: str = "",
        multiple: bool = False,
        **options: Any,
    ) -> None:
        super().__init__(label, hint, **options)
        self.accept, self.multiple = accept, multiple
        self.files: list[ChosenFile] = []

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = [one for one in valuelist if isinstance(one, UploadFile) and one.filename]

    async def prepare(self, api: Client) -> None:  # noqa: ARG002 - an override
        for upload in self.data or ():
            if content := await upload.read():
                self.files.append(ChosenFile(upload.filename, content))
            else:
                self.reject(_("%(file)s is empty.", file=upload.filename))

    def reject(self, message: str) -> None:
        self.process_errors = [*self.process_errors, message]

    def missing_message(self) -> str:
        return _("Choose a file.")

    @property
    def value(self) -> ChosenFile:
        """The file of a required field."""
        return self.files[0]


class UploadsField(FileField):
    """Files that are uploaded before the form is validated, so that they survive an error.

    They are stored by the cases service, unless the view sets ``upload``.
    """

    kind = "uploads"

    def __init__(
        self, label: str, hint: str = "", *, required: bool = False, **options: Any
    ) -> None:
        super().__init__(label, hint, required=required, **{"multiple": True, **options})
        self.upload: Callable[[ChosenFile], Awaitable[Upload]] | None = None
        self.uploaded: list[Attachment] = []

    def process_data(self, value: Sequence[Attachment] | None) -> None:
        self.data, self.uploaded = [], list(value or ())

    def process_formdata(self, valuelist: list[Any]) -> None:
        super().process_formdata(valuelist)
        earlier = (one.partition(" ") for one in valuelist if one and isinstance(one, str))
        self.uploaded = [Attachment(id=id, title=title) for id, _space, title in earlier]

    async def prepare(self, api: Client) -> None:
        await super().prepare(api)
        for file in self.files:
            try:
                stored = await (
                    self.upload(file) if self.upload else api.lookups.upload(file.content)
                )
            except Refused as refusal:
                if refusal.status == HTTPStatus.UNAUTHORIZED:
                    raise
                self.reject(_upload_error(file, refusal))
            else:
                self.uploaded.append(Attachment(id=stored.id, title=file.name))

    @property
    def is_empty(self) -> bool:
        return not self.uploaded

    @property
    def attachments(self) -> list[Attachment]:
        return self.uploaded if self.is_active else []


def _upload_error(file: ChosenFile, refusal: Refused) -> str:
    if refusal.status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return _("%(file)s is too large. Split or compress it.", file=file.name)
    return _("%(file)s was not uploaded. %(reason)s", file=file.name, reason=message_of(refusal))


def _first_text(values: Sequence[Any]) -> str:
    texts = (value for value in values if isinstance(value, str))
    return next(texts, "").replace("\r\n", "\n").strip()

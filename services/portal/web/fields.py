"""The form fields. ``templates/forms.html`` renders each ``kind``.

Every field takes a ``label``, a ``hint`` and these options:

- ``required``: true by default, except for check boxes and lists of files.
- ``when``: the name and a value of a choice or check box in the same form. The field is shown below that option, and
  counts only if the option is selected.
- ``default``, ``validators`` and ``render_kw``, as in WTForms.

``value`` is the typed input. It is empty if the field does not count.
"""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, ClassVar

import wtforms
from wtforms.form import BaseForm
from wtforms.validators import StopValidation

from services.portal.client.root import Client
from services.portal.web.i18n import _
from shared.kernel.names import normalize_pasted
from shared.kernel.text import without_thousands_separators


class Field(wtforms.Field):
    """Base class of the form fields. ``controller`` is the field that ``when`` names.

    A ``mark`` is shown as a badge below the label. A ``note`` follows the label in brackets, instead of “optional”.
    """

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
        self.required = required
        self.when = when
        self.controller: Field | None = None
        self.mark = ""
        self.note = ""
        self.is_omitted = False

    @property
    def is_active(self) -> bool:
        """Whether the field counts: the view has not omitted it, and any option that reveals it is selected."""
        if self.is_omitted:
            return False
        if not (self.controller and self.when):
            return True

        _controller_name, option = self.when
        return self.controller.is_active and self.controller.is_selected(option)

    @property
    def is_empty(self) -> bool:
        return self.data in (None, "", [])

    @property
    def entered(self) -> Any:
        """The content, normalized so that it is the same whether it comes from a record or from the browser."""
        return sorted(self.data) if isinstance(self.data, list) else self.data

    def describe(self, entered: Any) -> str:
        return str(entered or "")

    def take_over(self, other: Field) -> None:
        self.data = other.data
        self.raw_data = None
        self.process_errors = []

    def is_selected(self, option: str | bool) -> bool:
        return bool(self.data == option)

    @property
    def only_asks(self) -> bool:
        """Whether the field's messages only ask the user to confirm what they have entered."""
        return False

    @property
    def type_attributes(self) -> Mapping[str, str]:
        """The attributes that an ``<input>`` of this field's type needs."""
        return {}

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
    def entered(self) -> str:
        text = _first_text([self.text])
        return text.replace("\n", "") if self.kind == "input" else text  # as browsers do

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


class _ParsedField(Field, ABC):
    """A field whose text is converted. After an error, it shows the text as it was typed."""

    kind = "input"
    input_type: ClassVar[str]

    @abstractmethod
    def parse(self, text: str) -> Any: ...

    @abstractmethod
    def invalid_message(self) -> str: ...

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

    @property
    def entered(self) -> str:
        return self.text


class DateField(_ParsedField):
    """A day. Without ``max``, a Chinese Chrome takes six digits for the year, and so swallows the month."""

    input_type = "date"

    @property
    def type_attributes(self) -> Mapping[str, str]:
        unreadable = _(
            "Enter a complete date that exists, with two digits for the month and the day."
        )
        return {"min": "1000-01-01", "max": "9999-12-31", "data-unreadable": unreadable}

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

    @property
    def type_attributes(self) -> Mapping[str, str]:
        unreadable = _("Enter a complete date and time, with two digits for the month and the day.")
        return {"min": "1000-01-01T00:00", "max": "9999-12-31T23:59", "data-unreadable": unreadable}

    def parse(self, text: str) -> datetime:
        return datetime.fromisoformat(text)

    def invalid_message(self) -> str:
        return _("Enter a date and time such as 2027-05-06 09:00.")

    @property
    def value(self) -> datetime:
        moment: datetime = self.data
        return moment


class IntegerField(_ParsedField):
    """A whole number. With ``type="number"``, the mouse wheel would change it, and the browser would drop characters."""

    input_type = "text"

    @property
    def type_attributes(self) -> Mapping[str, str]:
        return {"inputmode": "numeric"}

    def parse(self, text: str) -> int:
        return int(without_thousands_separators(text))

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

    def describe(self, entered: Any) -> str:
        return _("Yes") if entered else _("No")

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
    """A field with options to choose from. ``choices`` holds the labels by value. The view may replace it."""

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

    def describe(self, entered: Any) -> str:
        chosen = entered if isinstance(entered, list) else filter(None, [entered])
        return _(", ").join(str(self.options.get(value, Option(value)).label) for value in chosen)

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
        self.data = list(
            dict.fromkeys(value for value in valuelist if value and isinstance(value, str))
        )

    def is_selected(self, option: str | bool) -> bool:
        return option in (self.data or ())

    def missing_message(self) -> str:
        return _("Choose at least one option.")

    @property
    def value(self) -> list[str]:
        return list(self.data or ()) if self.is_active else []


def _first_text(values: Sequence[Any]) -> str:
    texts = (value for value in values if isinstance(value, str))
    return next(texts, "").replace("\r\n", "\n").strip()

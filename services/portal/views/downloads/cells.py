"""Writes a list of the API as a spreadsheet for people: with words and names instead of ids, and local times."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Any, Literal
from zoneinfo import ZoneInfo

from services.portal.client.models import Text
from services.portal.views.downloads.columns import HEADINGS, REGISTER_HEADINGS
from services.portal.views.downloads.values import VALUES
from services.portal.web.i18n import _, localized, pgettext
from shared.http.responses.spreadsheet import as_csv, as_xlsx
from shared.kernel.ids import short_id
from shared.kernel.rule_names import RULE_NAMES
from shared.kernel.text import Language

Json = Mapping[str, Any]
Format = Literal["csv", "xlsx"]

CUSTOM = "custom:"
"""The prefix of a column that the office has added to the register."""

MEMBER_FIELDS = ("member_id", "successor_member_id", "unit")
NAMED_FIELDS = (*MEMBER_FIELDS, "sectors", "provisions", "type")
_MATTERS = ("dsp_", "rpt_", "cas_", "ins_", "asm_")


def custom_columns(member: Json) -> dict[str, str]:
    others = (member["extras"] or {}).get("others", ())
    return {CUSTOM + extra["column"]: extra["text"] for extra in others}


@dataclass(frozen=True, slots=True)
class SheetWriter:
    """A writer of one list's records as a CSV or Excel file.

    ``names`` holds the names for the values of ``NAMED_FIELDS``.
    """

    path: str
    language: Language
    zone: ZoneInfo
    names: Mapping[str, Text]

    def write(self, columns: Sequence[str], items: Iterable[Json], format: Format) -> bytes:
        headings = [self._heading(column) for column in columns]
        rows = ([self._column(record, column) for column in columns] for record in items)
        if format == "xlsx":
            return as_xlsx(headings, rows, wide=len(headings))
        return as_csv(headings, rows).encode("utf-8-sig")  # Excel needs the byte order mark

    def _heading(self, column: str) -> str:
        if column.startswith(CUSTOM):
            return column.removeprefix(CUSTOM)
        headings = REGISTER_HEADINGS if self.path == "members" else HEADINGS
        heading = headings.get(column.rpartition(".")[2])
        return heading.in_language(self.language) if heading else column

    def _column(self, record: Json, column: str) -> object:
        """Return a record's cell in a column. A field that the record lacks is read from its ``_zh`` and ``_en`` pair."""
        if column == "kind" and record.get("entered_by_mistake"):
            return _("Entered by mistake")
        if column.startswith(CUSTOM):
            return _number_or_text(custom_columns(record).get(column, ""))
        if self.path == "members" and column == "legal_name_en":
            # The API repeats the Chinese name of a member that has no English one.
            return None if record[column] == record["legal_name_zh"] else record[column]

        parent, _dot, field = column.rpartition(".")
        inner = (record.get(parent) or {}) if parent else record
        if field == "category":
            return self._cell(inner.get("subcategory") or inner[field], field)
        return self._cell(inner[field], field) if field in inner else _text_of(inner, f"{field}_")

    def _cell(self, value: Any, field: str) -> object:
        """Convert a JSON value to the content of a cell."""
        if field == "version":
            return f"v{value}"  # as text, which the import compares
        if isinstance(value, bool):
            return pgettext("cell", "yes") if value else pgettext("cell", "no")
        if isinstance(value, list):
            return "; ".join(filter(None, (str(self._cell(element, field)) for element in value)))
        if isinstance(value, dict):
            return self._object(value)
        return self._text(value, field) if isinstance(value, str) else value

    def _text(self, value: str, field: str) -> str:
        """Replace a code, an id or a timestamp with its readable form. Other text stays as it is."""
        if field in VALUES:
            return str(VALUES[field].get(value, value))
        if field in NAMED_FIELDS and value in self.names:
            return localized(self.names[value])
        if field.endswith(("_at", "since")) and "T" in value:
            return f"{datetime.fromisoformat(value).astimezone(self.zone):%Y-%m-%d %H:%M}"
        return short_id(value) if field == "id" and value.startswith(_MATTERS) else value

    def _object(self, value: Json) -> str:
        """Describe a JSON object: a participant, a deadline, a forwarding, a change, a date, an account or a
        bilingual text.
        """
        if "sent_on" in value:
            is_valid = value["in_error_because"] is None
            return (
                f"{value['sent_on']} {value['department']} ({value['receipt']})" if is_valid else ""
            )

        if "capacity" in value:
            participant = _text_of(value, "legal_name_") or (value["subject"] or {}).get("sub", "")
            return f"{participant} ({self._text(value['capacity'], 'capacity')})".strip()

        if "due_on" in value:
            rule = RULE_NAMES.get(value["rule"])
            name = rule.in_language(self.language) if rule else value["rule"]
            if value.get("is_on_hold"):  # its due date does not apply
                return f"{name}: {pgettext('deadline', 'On hold')}"
            return f"{name}: {value['due_on']} ({self._text(value['status'], 'status')})"

        if "new" in value:
            text = f"{value['old']} → {value['new']}"
        else:
            text = value.get("on") or value.get("sub") or _text_of(value)
        return f"{self._heading(value['column'])}: {text}" if value.get("column") else text


def _text_of(value: Json, prefix: str = "") -> str:
    return localized(Text(zh=value.get(f"{prefix}zh"), en=value.get(f"{prefix}en")))


def _number_or_text(text: str) -> Decimal | str | None:
    """Return a number, which a spreadsheet can sum, if it displays the same text and is not a mobile number."""
    is_number = re.fullmatch(r"(?!1[0-9]{10}$)(0|-?[1-9][0-9]*)(\.[0-9]?[1-9])?", text)
    if is_number and sum(1 for character in text if character.isdigit()) <= 11:
        return Decimal(text)
    return text or None

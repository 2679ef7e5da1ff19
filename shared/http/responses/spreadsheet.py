"""Writes CSV files and XLSX workbooks that are safe to open: text is never interpreted as a formula."""

import csv
import io
from collections.abc import Iterable, Mapping, Sequence
from decimal import Decimal
from itertools import chain
from typing import Any

lazy from xlsxwriter import Workbook

from shared.kernel.formulas import FORMULA_STARTS
from shared.kernel.text import clean_text

CSV = "text/csv"
XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
MAX_CELL_LENGTH = 32_767
"""Maximum length of the text in an XLSX cell."""
MAX_SHEET_NAME_LENGTH = 31
TEXT_FORMAT = "@"
WIDTH = 24
SHORTENED = "… [shortened: the CSV file has the whole text]"

SheetContents = tuple[Sequence[str], Iterable[Iterable[object]]]
"""The contents of a worksheet, as ``(column headings, rows)``."""

CSV_RESPONSE: dict[int | str, dict[str, Any]] = {
    200: {"content": {CSV: {"schema": {"type": "string"}}}}
}
"""The OpenAPI ``responses`` for a route that can also return CSV."""


def as_csv(columns: Sequence[str], rows: Iterable[Iterable[object]]) -> str:
    """Return CSV text with a header row. Cells that would be evaluated as formulas are prefixed with an apostrophe."""
    out = io.StringIO()
    writer = csv.writer(out)
    writer.writerows([_without_formula(cell) for cell in row] for row in chain([columns], rows))
    return out.getvalue()


def _without_formula(cell: object) -> str:
    text = "" if cell is None else clean_text(str(cell), keep_spaces=True)
    return f"'{text}" if text[:1] in FORMULA_STARTS else text


def as_xlsx(columns: Sequence[str], rows: Iterable[Iterable[object]], wide: int = 0) -> bytes:
    """Return an XLSX workbook with a single sheet. See ``as_workbook`` for ``wide``."""
    return as_workbook({"Sheet": (columns, rows)}, wide)


def as_workbook(sheets: Mapping[str, SheetContents], wide: int = 0, width: int = WIDTH) -> bytes:
    """Return an XLSX workbook with one worksheet for each name in ``sheets``.

    All values except ``int`` and ``Decimal`` are written as text, including numeric identifiers and text that looks
    like a formula.

    The first ``wide`` columns are set to ``width`` for readability and formatted as text, so that values typed into
    them stay text too.
    """
    out = io.BytesIO()
    with Workbook(out, {"in_memory": True}) as book:
        text_format = book.add_format({"num_format": TEXT_FORMAT})
        number_format = book.add_format()  # otherwise numbers inherit the column's text format

        for name, (columns, rows) in sheets.items():
            sheet = book.add_worksheet(name[:MAX_SHEET_NAME_LENGTH])
            if wide:
                sheet.set_column(0, wide - 1, width, text_format)

            for row_index, row in enumerate(chain([columns], rows)):
                for column_index, value in enumerate(row):
                    if type(value) in (int, Decimal):
                        sheet.write_number(row_index, column_index, value, number_format)
                    elif value is not None and (text := _cell_text(str(value))):
                        sheet.write_string(row_index, column_index, text, text_format)
    return out.getvalue()


def _cell_text(value: str) -> str:
    """Return the cleaned text, shortened with a note if it does not fit into an XLSX cell."""
    text = clean_text(value, keep_spaces=True)
    utf16 = text.encode("utf-16-le")  # Excel measures length in UTF-16 code units
    if len(utf16) <= 2 * MAX_CELL_LENGTH:
        return text
    return utf16[: 2 * (MAX_CELL_LENGTH - len(SHORTENED))].decode("utf-16-le", "ignore") + SHORTENED

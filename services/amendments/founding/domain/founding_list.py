"""Parsing of initiating units from pasted spreadsheet rows, which have the same columns as a member list."""

import csv
import io
from collections.abc import Iterator, Mapping, Sequence

from services.amendments.founding.domain.founding import (
    MAX_INITIATING_UNITS,
    InitiatingUnit,
    invalid_unit_fields,
)
from services.amendments.founding.errors import ListNotAcceptable
from shared.kernel.actor import Issuer
from shared.kernel.addresses import is_mail_address, normalize_email
from shared.kernel.credit_code import identifier_error, normalize_code
from shared.kernel.list_columns import column_for_header, parse_sectors
from shared.kernel.list_rows import is_non_data_row, join_name_lines, repeats_header
from shared.kernel.names import comparison_key, normalize_name
from shared.kernel.rulebook import Sector

REQUIRED_COLUMNS = (
    "legal_name_zh",
    "identifier",
    "sectors",
    "legal_representative",
    "contact_email",
)
SIGN_IN_COLUMN = "representative_email"
KNOWN_COLUMNS = (*REQUIRED_COLUMNS, "legal_name_en", SIGN_IN_COLUMN)

ListErrorDetail = dict[str, object]


def parse_initiating_units(
    table: str, sectors: Sequence[Sector], issuer: Issuer, limit: int = MAX_INITIATING_UNITS
) -> list[InitiatingUnit]:
    """Parse and validate the initiating units in ``table``, a string of tab- or comma-separated rows.

    At most ``limit`` units are allowed. Raises ``ListNotAcceptable`` with the errors of all rows.
    """
    if not (issuer.names_addresses or issuer.is_for_trials):
        raise _list_error("no_sign_in_by_mail")
    rows = list(_by_column(table))
    if not rows or len(rows) > limit:
        raise _list_error("too_many_units" if rows else "no_units")
    known = {comparison_key(name): s.key for s in sectors for name in (s.key, s.name_zh, s.name_en)}
    units: dict[str, InitiatingUnit] = {}
    mistakes: list[ListErrorDetail] = []
    for line, cells in rows:
        if cells is None:  # an error, since no report could list the row as skipped
            mistakes.append(_error_detail("no_unit", line=line))
            continue
        unit = _unit(cells, known, issuer)
        errors = _cell_errors(cells, unit)
        if unit.identifier in units:
            errors.setdefault("identifier", "unit_twice")
        units[unit.identifier] = unit
        mistakes += [_error_detail(code, line=line, column=name) for name, code in errors.items()]
    if mistakes:
        raise ListNotAcceptable(errors=mistakes)
    return list(units.values())


def _rows(table: str) -> Iterator[tuple[int, list[str]]]:
    """Yield the line number and the cells of each non-blank row. A multi-line row has the number of its first line."""
    delimiter = "\t" if "\t" in table else ","
    reader, line = csv.reader(io.StringIO(table, newline=None), delimiter=delimiter, strict=True), 1
    try:
        for cells in reader:
            # Two stray quotation marks would hide the units between them in one cell.
            if any(
                "\n" in cell and cell.count(delimiter) >= len(REQUIRED_COLUMNS) for cell in cells
            ):
                raise _list_error("quotation_mark", line=line)
            if any(map(normalize_name, cells)):
                yield line, [normalize_name(cell) for cell in cells]
            line = reader.line_num + 1
    except csv.Error:
        raise _list_error("quotation_mark", line=line) from None


def _by_column(table: str) -> Iterator[tuple[int, dict[str, str] | None]]:
    """Yield the line number and the cells, keyed by column, of each row below the header row.

    The header may be repeated, and a title may precede it. For a row that holds a total or a note instead of a unit,
    None is yielded in place of the cells.
    """
    columns: list[str] = []
    header: list[str] = []
    for line, cells in _rows(table):
        if repeats_header(cells, header):
            continue
        if columns and is_non_data_row(cells, columns):
            yield line, None
        elif columns:
            yield line, dict.fromkeys(KNOWN_COLUMNS, "") | dict(zip(columns, cells, strict=False))
        elif len(set(map(column_for_header, cells)) & set(KNOWN_COLUMNS)) > 1:
            header, columns = cells, [column_for_header(cell) for cell in cells]
            wrong = [
                _error_detail("missing_column", column=n)
                for n in REQUIRED_COLUMNS
                if n not in columns
            ]
            wrong += [
                _error_detail("column_twice", column=n)
                for n in KNOWN_COLUMNS
                if columns.count(n) > 1
            ]
            if wrong:
                raise ListNotAcceptable(errors=wrong)
        elif any(identifier_error(normalize_code(cell)) is None for cell in cells):
            raise _list_error("above_the_columns", line=line)


def _unit(cells: Mapping[str, str], sectors: Mapping[str, str], issuer: Issuer) -> InitiatingUnit:
    contact = normalize_email(cells["contact_email"])
    return InitiatingUnit(
        normalize_code(cells["identifier"]),
        {
            "legal_name_zh": join_name_lines(cells["legal_name_zh"]),
            "legal_name_en": join_name_lines(cells["legal_name_en"] or cells["legal_name_zh"]),
            "sectors": list(parse_sectors(cells["sectors"], sectors) or ()),
            "legal_representative": cells["legal_representative"],
            "contact_email": contact,
        },
        issuer.subject(normalize_email(cells[SIGN_IN_COLUMN]) or contact),
    )


def _cell_errors(cells: Mapping[str, str], unit: InitiatingUnit) -> dict[str, str]:
    errors = {name: "wrong" for name in invalid_unit_fields(unit) if cells[name]}
    if cells[SIGN_IN_COLUMN] and not is_mail_address(unit.legal_representative.sub):
        errors[SIGN_IN_COLUMN] = "wrong"
    if not unit.sectors:
        errors["sectors"] = "unknown_sector"
    return errors | {name: "empty" for name in REQUIRED_COLUMNS if not cells[name]}


def _error_detail(code: str, **location: object) -> ListErrorDetail:
    return {"code": code, **location}


def _list_error(code: str, **location: object) -> ListNotAcceptable:
    return ListNotAcceptable(errors=[_error_detail(code, **location)])

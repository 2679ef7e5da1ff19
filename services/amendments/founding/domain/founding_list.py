"""Parsing of initiating units from pasted spreadsheet rows, which have the same columns as a member list."""

import csv
import io
from collections.abc import Iterator, Mapping, Sequence

from services.amendments.founding.domain.founding import MOST_UNITS, InitiatingUnit, faulty_fields
from services.amendments.founding.errors import ListNotAcceptable
from shared.kernel.actor import Issuer
from shared.kernel.addresses import address_in, is_mail_address
from shared.kernel.credit_code import identifier_error, normalised
from shared.kernel.list_columns import known_sectors, meaning_of
from shared.kernel.list_rows import in_one_line, is_no_unit, repeats
from shared.kernel.names import comparable, composed
from shared.kernel.rulebook import Sector

NEEDED = ("legal_name_zh", "identifier", "sectors", "legal_representative", "contact_email")
SIGNS_IN = "representative_email"
READ = (*NEEDED, "legal_name_en", SIGNS_IN)

Mistake = dict[str, object]


def listed_units(
    table: str, sectors: Sequence[Sector], issuer: Issuer, room: int = MOST_UNITS
) -> list[InitiatingUnit]:
    """Parse and validate the initiating units in ``table``, a string of tab- or comma-separated rows.

    At most ``limit`` units are allowed. Raises ``ListNotAcceptable`` with the errors of all rows.
    """
    if not (issuer.names_addresses or issuer.is_for_trials):
        raise _refusal("no_sign_in_by_mail")
    rows = list(_by_column(table))
    if not rows or len(rows) > room:
        raise _refusal("too_many_units" if rows else "no_units")
    known = {comparable(name): s.key for s in sectors for name in (s.key, s.name_zh, s.name_en)}
    units: dict[str, InitiatingUnit] = {}
    mistakes: list[Mistake] = []
    for line, cells in rows:
        if cells is None:  # an error, since no report could list the row as skipped
            mistakes.append(_mistake("no_unit", line=line))
            continue
        unit = _unit(cells, known, issuer)
        errors = _faults(cells, unit)
        if unit.identifier in units:
            errors.setdefault("identifier", "unit_twice")
        units[unit.identifier] = unit
        mistakes += [_mistake(code, line=line, column=name) for name, code in errors.items()]
    if mistakes:
        raise ListNotAcceptable(errors=mistakes)
    return list(units.values())


def _rows(table: str) -> Iterator[tuple[int, list[str]]]:
    """Yield the line number and the cells of each non-blank row. A multi-line row has the number of its first line."""
    between = "\t" if "\t" in table else ","
    reader, line = csv.reader(io.StringIO(table, newline=None), delimiter=between, strict=True), 1
    try:
        for cells in reader:
            # Two stray quotation marks would hide the units between them in one cell.
            if any("\n" in cell and cell.count(between) >= len(NEEDED) for cell in cells):
                raise _refusal("quotation_mark", line=line)
            if any(map(composed, cells)):
                yield line, [composed(cell) for cell in cells]
            line = reader.line_num + 1
    except csv.Error:
        raise _refusal("quotation_mark", line=line) from None


def _by_column(table: str) -> Iterator[tuple[int, dict[str, str] | None]]:
    """Yield the line number and the cells, keyed by column, of each row below the header row.

    The header may be repeated, and a title may precede it. For a row that holds a total or a note instead of a unit,
    None is yielded in place of the cells.
    """
    columns: list[str] = []
    header: list[str] = []
    for line, cells in _rows(table):
        if repeats(cells, header):
            continue
        if columns and is_no_unit(cells, columns):
            yield line, None
        elif columns:
            yield line, dict.fromkeys(READ, "") | dict(zip(columns, cells, strict=False))
        elif len(set(map(meaning_of, cells)) & set(READ)) > 1:
            header, columns = cells, [meaning_of(cell) for cell in cells]
            wrong = [_mistake("missing_column", column=n) for n in NEEDED if n not in columns]
            wrong += [_mistake("column_twice", column=n) for n in READ if columns.count(n) > 1]
            if wrong:
                raise ListNotAcceptable(errors=wrong)
        elif any(identifier_error(normalised(cell)) is None for cell in cells):
            raise _refusal("above_the_columns", line=line)


def _unit(cells: Mapping[str, str], sectors: Mapping[str, str], issuer: Issuer) -> InitiatingUnit:
    contact = address_in(cells["contact_email"])
    return InitiatingUnit(
        normalised(cells["identifier"]),
        {
            "legal_name_zh": in_one_line(cells["legal_name_zh"]),
            "legal_name_en": in_one_line(cells["legal_name_en"] or cells["legal_name_zh"]),
            "sectors": list(known_sectors(cells["sectors"], sectors) or ()),
            "legal_representative": cells["legal_representative"],
            "contact_email": contact,
        },
        issuer.subject(address_in(cells[SIGNS_IN]) or contact),
    )


def _faults(cells: Mapping[str, str], unit: InitiatingUnit) -> dict[str, str]:
    errors = {name: "wrong" for name in faulty_fields(unit) if cells[name]}
    if cells[SIGNS_IN] and not is_mail_address(unit.legal_representative.sub):
        errors[SIGNS_IN] = "wrong"
    if not unit.sectors:
        errors["sectors"] = "unknown_sector"
    return errors | {name: "empty" for name in NEEDED if not cells[name]}


def _mistake(code: str, **place: object) -> Mistake:
    return {"code": code, **place}


def _refusal(code: str, **place: object) -> ListNotAcceptable:
    return ListNotAcceptable(errors=[_mistake(code, **place)])

"""Parsing of initiating units from pasted spreadsheet rows, which have the same columns as a member list."""

import io
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from services.amendments.founding.domain.founding import (
    MAX_INITIATING_UNITS,
    InitiatingUnit,
    invalid_unit_fields,
)
from services.amendments.founding.errors import ListNotAcceptable
from shared.kernel.actor import Issuer
from shared.kernel.addresses import is_mail_address, normalize_email
from shared.kernel.credit_code import normalize_code
from shared.kernel.names import comparison_key, normalize_name
from shared.kernel.problem import Problem
from shared.kernel.rulebook import GENERAL_SECTOR, Sector, has_sectors
from shared.lists.cells import NumberedCells, excerpt, texts_of, unescape_cell
from shared.lists.columns import column_for_header, parse_sectors
from shared.lists.csv_files import text_rows
from shared.lists.doubts import Doubt, membership_doubt
from shared.lists.headers import count_known_columns
from shared.lists.row_kinds import join_name_lines
from shared.lists.table import Table, find_table

REQUIRED_COLUMNS = (
    "legal_name_zh",
    "identifier",
    "sectors",
    "legal_representative",
    "contact_email",
)
SIGN_IN_COLUMN = "representative_email"
KNOWN_COLUMNS = (*REQUIRED_COLUMNS, "legal_name_en", SIGN_IN_COLUMN)

MAX_PASTED_COLUMNS = 1_000
MAX_TITLE_ROWS = 1_000

ListErrorDetail = dict[str, object]


@dataclass(frozen=True, slots=True)
class Listed:
    """An initiating unit and its line in the pasted rows, or 0 if it was given separately."""

    unit: InitiatingUnit
    line: int = 0
    is_name_confirmed: bool = False


@dataclass(frozen=True, slots=True)
class FoundingList:
    entries: list[Listed] = field(default_factory=list)
    doubts: list[Doubt] = field(default_factory=list)


def parse_initiating_units(
    text: str, sectors: Sequence[Sector], issuer: Issuer, limit: int = MAX_INITIATING_UNITS
) -> FoundingList:
    """Parse and validate the initiating units in ``text``, which holds rows copied from a spreadsheet or a CSV file.

    At most ``limit`` units are allowed. Raises ``ListNotAcceptable`` with the errors of all rows.
    """
    if not (issuer.names_addresses or issuer.is_for_trials):
        raise _list_error("no_sign_in_by_mail")
    rows = list(_rows(text))
    table = find_table(rows, search_rows=MAX_TITLE_ROWS)
    # An association without sectors needs no such column, and ignores it.
    fixed = {} if has_sectors(s.key for s in sectors) else {"sectors": GENERAL_SECTOR.key}
    _check_header(table, fixed)
    _check_signatory_column(table, rows)
    if not table.count or table.count > limit:
        raise _list_error("too_many_units" if table.count else "no_units")
    known = {comparison_key(name): s.key for s in sectors for name in (s.key, s.name_zh, s.name_en)}
    found = FoundingList()
    identifiers = set[str]()
    mistakes = list[ListErrorDetail]()
    for line, row in table.rows:
        texts = [normalize_name(unescape_cell(cell)) for cell in texts_of(row)]
        cells = dict.fromkeys(KNOWN_COLUMNS, "") | dict(zip(table.meanings, texts, strict=False))
        unit = _unit(cells | fixed, known, issuer)
        errors = _cell_errors(cells | fixed, unit)
        if unit.identifier in identifiers:
            errors.setdefault("identifier", "unit_twice")
        identifiers.add(unit.identifier)
        mistakes += [_error_detail(code, line=line, column=name) for name, code in errors.items()]
        names = (
            comparison_key(cells[name])
            for name in ("legal_name_zh", "legal_name_en")
            if cells[name]
        )
        found.entries.append(
            Listed(unit, line, comparison_key(cells.get("name_confirmed", "")) in names)
        )
        if not isinstance(row, Problem) and (doubt := membership_doubt(table, line, row)):
            found.doubts.append(replace(doubt, default="include"))
    if mistakes:
        raise ListNotAcceptable(errors=mistakes)
    for note in table.notes:
        number, _, words = note.partition(": ")
        if int(number) > table.line and count_known_columns(words.split()) < 2:
            found.doubts.append(
                Doubt("not_a_unit", "not_a_unit", int(number), value=words, default="leave_out")
            )
    return found


def namesake_doubts(entries: Sequence[Listed]) -> Iterator[Doubt]:
    """Yield a doubt for each of the units that share a name, unless all but the first have confirmed it.

    They are most likely one company with two identifiers, which would get two votes.
    """
    groups: dict[str, list[Listed]] = {}
    for entry in entries:
        name = comparison_key(str(entry.unit.particulars["legal_name_zh"]))
        groups.setdefault(name, []).append(entry)
    for group in groups.values():
        if all(entry.is_name_confirmed for entry in group[1:]):
            continue
        for entry in group:
            other = group[1] if entry is group[0] else group[0]
            yield Doubt(
                "namesake",
                "same name as a row" if other.line else "same name as a founder",
                entry.line,
                excerpt(str(entry.unit.particulars["legal_name_zh"])),
                value=entry.unit.identifier,
                detail=str(other.line),
            )


def _rows(text: str) -> Iterator[NumberedCells]:
    """Yield the rows that are not blank."""
    delimiter = "\t" if "\t" in text else ","
    for line, cells in text_rows(io.StringIO(text, newline=None), MAX_PASTED_COLUMNS):
        texts = texts_of(cells)
        # Two stray quotation marks would hide the units between them in one cell.
        if isinstance(cells, Problem) or any(
            "\n" in cell and cell.count(delimiter) >= len(REQUIRED_COLUMNS) for cell in texts
        ):
            raise _list_error("quotation_mark", line=line)
        if any(map(normalize_name, texts)):
            yield line, cells


def _check_header(table: Table, fixed: Mapping[str, str]) -> None:
    columns = [*(name for name in table.meanings if name not in fixed), *fixed]
    if table.first_unit_above:
        raise _list_error("above_the_columns", line=table.first_unit_above)
    if len(set(columns) & set(KNOWN_COLUMNS)) < 2:
        raise _list_error("no_units")
    wrong = [
        _error_detail("missing_column", column=n) for n in REQUIRED_COLUMNS if n not in columns
    ]
    wrong += [
        _error_detail("column_twice", column=n) for n in KNOWN_COLUMNS if columns.count(n) > 1
    ]
    if wrong:
        raise ListNotAcceptable(errors=wrong)


def _check_signatory_column(table: Table, rows: Sequence[NumberedCells]) -> None:
    """Reject a header with two plain e-mail columns, as in 法定代表人, 邮箱, 联系人, 邮箱.

    The contact person would otherwise get the right to sign, although the list has the legal representative's address.
    """
    first_unit = next((line for line, _ in table.rows), 0)
    for line, cells in rows if SIGN_IN_COLUMN not in table.meanings else ():
        is_header = table.line <= line < first_unit
        if is_header and [*map(column_for_header, texts_of(cells))].count("contact_email") > 1:
            raise _list_error("column_twice", column="contact_email")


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

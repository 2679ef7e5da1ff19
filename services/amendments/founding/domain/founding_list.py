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
from shared.kernel.problem import FieldProblem
from shared.kernel.rulebook import GENERAL_SECTOR, Sector, has_sectors
from shared.lists.cells import NumberedCells, excerpt, texts_of, unescape_cell
from shared.lists.columns import column_for_header, parse_sectors
from shared.lists.csv_files import text_rows
from shared.lists.doubts import Doubt, membership_doubt
from shared.lists.headers import count_known_columns
from shared.lists.row_kinds import join_name_lines
from shared.lists.table import ListTable, find_table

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
class ListedFounder:
    """An initiating unit and its line in the pasted rows, or 0 if it was given separately."""

    unit: InitiatingUnit
    line: int = 0
    is_name_confirmed: bool = False


@dataclass(frozen=True, slots=True)
class FoundingList:
    entries: list[ListedFounder] = field(default_factory=list)
    doubts: list[Doubt] = field(default_factory=list)


def parse_initiating_units(
    text: str, sectors: Sequence[Sector], issuer: Issuer, limit: int = MAX_INITIATING_UNITS
) -> FoundingList:
    """Parse and validate the convention's founding members in ``text``: rows from a spreadsheet or a CSV file.

    At most ``limit`` units are allowed. Raises ``ListNotAcceptable`` with the errors of all rows.
    """
    # The list identifies signatories by e-mail address, so the sign-in provider must accept addresses as user ids.
    if not (issuer.names_addresses or issuer.is_for_trials):
        raise _list_error("no_sign_in_by_mail")

    rows = list(_rows(text))
    table = find_table(rows, search_rows=MAX_TITLE_ROWS)
    # An association without sectors needs no such column, and ignores it.
    fixed_cells = (
        {} if has_sectors(sector.key for sector in sectors) else {"sectors": GENERAL_SECTOR.key}
    )
    _check_header(table, fixed_cells)
    _check_signatory_column(table, rows)
    if not table.count or table.count > limit:
        raise _list_error("too_many_units" if table.count else "no_units")

    sector_keys = {
        comparison_key(name): sector.key
        for sector in sectors
        for name in (sector.key, sector.name_zh, sector.name_en)
    }
    founding_list = FoundingList()
    seen_identifiers = set[str]()
    all_errors = list[ListErrorDetail]()
    for line, row in table.rows:
        texts = [normalize_name(unescape_cell(cell)) for cell in texts_of(row)]
        cells = dict.fromkeys(KNOWN_COLUMNS, "") | dict(zip(table.meanings, texts, strict=False))
        unit = _unit_from_cells(cells | fixed_cells, sector_keys, issuer)

        errors = _cell_errors(cells | fixed_cells, unit)
        if unit.identifier in seen_identifiers:
            errors.setdefault("identifier", "unit_twice")
        seen_identifiers.add(unit.identifier)
        all_errors += [_error_detail(code, line=line, column=name) for name, code in errors.items()]

        founding_list.entries.append(ListedFounder(unit, line, _is_name_confirmed(cells)))
        if not isinstance(row, FieldProblem) and (doubt := membership_doubt(table, line, row)):
            # A row that suggests that the unit has left is still included, with a warning.
            founding_list.doubts.append(replace(doubt, default="include"))

    if all_errors:
        raise ListNotAcceptable(errors=all_errors)
    founding_list.doubts.extend(_skipped_row_doubts(table))
    return founding_list


def _is_name_confirmed(cells: Mapping[str, str]) -> bool:
    """Check whether the column ``name_confirmed`` repeats the unit's Chinese or English name."""
    names = (
        comparison_key(cells[column])
        for column in ("legal_name_zh", "legal_name_en")
        if cells[column]
    )
    return comparison_key(cells.get("name_confirmed", "")) in names


def _skipped_row_doubts(table: ListTable) -> Iterator[Doubt]:
    """Yield a doubt for each skipped row below the header, such as a total, unless it repeats the header."""
    for note in table.notes:
        line, _, row_text = note.partition(": ")
        if int(line) > table.line and count_known_columns(row_text.split()) < 2:
            yield Doubt("not_a_unit", "not_a_unit", int(line), value=row_text, default="leave_out")


def namesake_doubts(entries: Sequence[ListedFounder]) -> Iterator[Doubt]:
    """Yield a doubt for each of the units that share a name, unless all but the first have confirmed it.

    They are most likely one company with two identifiers, which would get two votes.
    """
    groups: dict[str, list[ListedFounder]] = {}
    for entry in entries:
        name = comparison_key(str(entry.unit.particulars["legal_name_zh"]))
        groups.setdefault(name, []).append(entry)

    for group in groups.values():
        if all(entry.is_name_confirmed for entry in group[1:]):
            continue
        for entry in group:
            other = group[1] if entry is group[0] else group[0]
            yield Doubt(
                kind="namesake",
                # A founder that was entered separately from the pasted rows has line 0.
                reason="same name as a row" if other.line else "same name as a founder",
                place=entry.line,
                name=excerpt(str(entry.unit.particulars["legal_name_zh"])),
                value=entry.unit.identifier,
                detail=str(other.line),
            )


def _rows(text: str) -> Iterator[NumberedCells]:
    """Yield the rows that are not blank."""
    delimiter = "\t" if "\t" in text else ","
    for line, cells in text_rows(io.StringIO(text, newline=None), MAX_PASTED_COLUMNS):
        texts = texts_of(cells)
        # Two stray quotation marks would hide the units between them in one cell.
        if isinstance(cells, FieldProblem) or any(
            "\n" in cell and cell.count(delimiter) >= len(REQUIRED_COLUMNS) for cell in texts
        ):
            raise _list_error("quotation_mark", line=line)

        if any(map(normalize_name, texts)):
            yield line, cells


def _check_header(table: ListTable, fixed_cells: Mapping[str, str]) -> None:
    """Reject a table whose header is misplaced, or lacks or repeats a column. ``fixed_cells`` need no column."""
    columns = [*(name for name in table.meanings if name not in fixed_cells), *fixed_cells]
    if table.first_unit_above:
        raise _list_error("above_the_columns", line=table.first_unit_above)
    if len(set(columns) & set(KNOWN_COLUMNS)) < 2:
        raise _list_error("no_units")

    errors = [
        _error_detail("missing_column", column=name)
        for name in REQUIRED_COLUMNS
        if name not in columns
    ]
    errors += [
        _error_detail("column_twice", column=name)
        for name in KNOWN_COLUMNS
        if columns.count(name) > 1
    ]
    if errors:
        raise ListNotAcceptable(errors=errors)


def _check_signatory_column(table: ListTable, rows: Sequence[NumberedCells]) -> None:
    """Reject a header with two plain e-mail columns, as in 法定代表人, 邮箱, 联系人, 邮箱.

    The contact person would otherwise get the right to sign, although the list has the legal representative's address.
    """
    first_unit_line = next((line for line, _ in table.rows), 0)
    if SIGN_IN_COLUMN in table.meanings:
        return

    for line, cells in rows:
        is_header = table.line <= line < first_unit_line
        if is_header:
            columns = [column_for_header(text) for text in texts_of(cells)]
            if columns.count("contact_email") > 1:
                raise _list_error("column_twice", column="contact_email")


def _unit_from_cells(
    cells: Mapping[str, str], sector_keys: Mapping[str, str], issuer: Issuer
) -> InitiatingUnit:
    contact = normalize_email(cells["contact_email"])
    return InitiatingUnit(
        identifier=normalize_code(cells["identifier"]),
        particulars={
            "legal_name_zh": join_name_lines(cells["legal_name_zh"]),
            "legal_name_en": join_name_lines(cells["legal_name_en"] or cells["legal_name_zh"]),
            "sectors": list(parse_sectors(cells["sectors"], sector_keys) or ()),
            "legal_representative": cells["legal_representative"],
            "contact_email": contact,
        },
        legal_representative=issuer.subject(normalize_email(cells[SIGN_IN_COLUMN]) or contact),
    )


def _cell_errors(cells: Mapping[str, str], unit: InitiatingUnit) -> dict[str, str]:
    """Return the error code of each invalid cell of a row, by column."""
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

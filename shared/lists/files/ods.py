"""The parser of OpenDocument spreadsheets (.ods). It runs in a subprocess."""

import io
import re
from collections.abc import Iterator
from datetime import date

from lxml import etree
from odfdo import Document, Element

from shared.lists.cells import Cell, Cells, Formatted, NotText, displayed, formatted, number_value
from shared.lists.files.grid import HEADER_LINES, CellBudget, Grid, MergedRange, truth_cell
from shared.lists.files.limited_archive import LAST_COLUMN, LimitedArchive
from shared.lists.limits import (
    DAMAGED,
    MAX_CELL_LENGTH,
    MAX_COLUMNS,
    MAX_SHEETS,
    MIN_ROW_HEIGHT,
    PROTECTED,
    TOO_LARGE,
    TOO_LARGE_FOR_FORMAT,
    ListUnreadable,
    check_line_limit,
)

_GROUPS = re.compile(r"table:table-(header-)?(rows|columns|row-group|column-group)")
_OUT_OF_MEMORY = {etree.ErrorTypes.ERR_NO_MEMORY, etree.ErrorTypes.XPATH_MEMORY_ERROR}
_POINTS = {"pt": 1, "in": 72, "cm": 28.35, "mm": 2.835}
_LENGTH = re.compile(r"(\d*\.?\d+)(pt|in|cm|mm)")


def parse_ods(data: bytes) -> list[Grid] | str:
    """Return the sheets of a spreadsheet, or the reason why it cannot be read."""
    try:
        with LimitedArchive(data) as archive:
            if b"encryption-data" in archive.read("META-INF/manifest.xml"):
                return PROTECTED
            for part in {"content.xml", "styles.xml"} & set(archive.namelist()):
                archive.open(part).close()  # checks the limits

        document = Document(io.BytesIO(data))
        styles = _Styles(document)
        budget = CellBudget()
        tables = document.body.get_elements("table:table")
        if len(tables) > MAX_SHEETS:
            return TOO_LARGE
        return [_SheetReader(table, styles, budget).read() for table in tables] or DAMAGED
    except ListUnreadable as error:
        # The archive reader is shared with XLSX, and some of its messages name that format.
        return DAMAGED if "XLSX" in error.reason else error.reason
    except Exception as error:  # A damaged file can make the parser raise any exception.
        return TOO_LARGE_FOR_FORMAT if _is_out_of_memory(error) else DAMAGED


def _is_out_of_memory(error: Exception) -> bool:
    if isinstance(error, etree.LxmlError):  # reported as a syntax error
        return any(entry.type in _OUT_OF_MEMORY for entry in error.error_log)
    return isinstance(error, MemoryError)


class _Styles:
    """The names of the styles that cross out text (``crossing``), may do so (``conditional``) or hide a sheet or a row."""

    def __init__(self, document: Document) -> None:
        has_styles_part = "styles.xml" in document.parts
        parts = [document.content, document.styles] if has_styles_part else [document.content]
        styles = {
            style.attributes.get("style:name", ""): style
            for part in parts
            for style in part.get_elements("/*/*/style:style")
        }
        self._styles = styles

        self.crossing = {name for name in styles if self._crosses(name)}
        self.conditional = {
            name
            for name, style in styles.items()
            for rule in style.get_elements("style:map")
            if rule.attributes.get("style:apply-style-name") in self.crossing
        }
        self.hiding = {
            name
            for name, style in styles.items()
            if style.get_elements("style:table-properties[@table:display='false']")
            or any(map(_is_flat, style.get_elements("style:table-row-properties")))
        }

    def _crosses(self, name: str) -> bool:
        """Check whether a style crosses out text, itself or by inheritance from its parents."""
        for _ in range(10):  # The parents of a damaged style can form a cycle.
            if (style := self._styles.get(name)) is None:
                break
            for properties in style.get_elements("style:text-properties"):
                line_through = {
                    properties.attributes.get(f"style:text-line-through-{suffix}")
                    for suffix in ("style", "type")
                }
                if line_through - {None}:
                    return "none" not in line_through
            name = style.attributes.get("style:parent-style-name", "")
        return False


class _SheetReader:
    def __init__(self, table: Element, styles: _Styles, budget: CellBudget) -> None:
        self._table = table
        self._styles = styles
        self._budget = budget
        attributes = table.attributes
        is_hidden = attributes.get("table:style-name") in styles.hiding
        self._grid = Grid(attributes.get("table:name", ""), is_hidden)
        self._column_styles: list[str] = []

    def read(self) -> Grid:
        """Read the sheet into a grid, expanding repeated rows and columns. Empty rows are left out."""
        line = 1
        for element in _rows_and_columns(self._table):
            attributes = element.attributes
            is_hidden = attributes.get("table:visibility", "visible") != "visible"

            if element.tag == "table:table-column":
                first = len(self._column_styles)
                count = min(_count(attributes, "columns-repeated"), MAX_COLUMNS - first)
                self._column_styles += [attributes.get("table:default-cell-style-name", "")] * count
                if is_hidden:
                    self._grid.hidden_columns.update(range(first, first + count))
            elif element.tag == "table:table-row":
                count = _count(attributes, "rows-repeated")
                style = attributes.get("table:default-cell-style-name", "")
                if cells := self._cells(element, line, style):
                    check_line_limit(line + count - 1)
                    self._budget.spend(cells, count)
                    cells.is_hidden = (
                        is_hidden or attributes.get("table:style-name") in self._styles.hiding
                    )
                    self._grid.rows += [(number, cells) for number in range(line, line + count)]
                line += count
        return self._grid

    def _cells(self, row: Element, line: int, row_style: str) -> Cells:
        """Return the cells of a row. Record its merged cells and its columns past ``MAX_COLUMNS`` in the grid."""
        cells = Cells()
        beyond = dict[int, str]()
        end = 0
        for element in row.children:
            attributes = element.attributes
            start = end
            end = min(end + _count(attributes, "columns-repeated"), LAST_COLUMN)

            # A covered cell can still hold the value that it had before it was merged.
            children = element.children if element.tag == "table:table-cell" else []
            paragraphs = [child for child in children if child.tag in ("text:p", "text:h")]
            has_value = "office:value-type" in attributes and "covered" not in element.tag
            if not paragraphs and not has_value:
                continue

            text_styles: set[str] = set()
            cell = _cell(
                attributes, "\n".join(_text(paragraph, text_styles) for paragraph in paragraphs)
            )
            if cell == "":
                continue

            beyond.update(dict.fromkeys(range(max(start, MAX_COLUMNS), end), displayed(cell)))
            for column in range(start, min(end, MAX_COLUMNS)):
                padding = [""] * (column - len(cells))
                cells += [*padding, cell]
                default_style = row_style or "".join(self._column_styles[column : column + 1])
                style = attributes.get("table:style-name", default_style)
                # Note struck-through cells. Conditional formatting may strike a cell through too, but is not evaluated.
                if self._styles.crossing & {style, *text_styles}:
                    cells.crossed |= {column}
                self._grid.may_hide_crossed |= style in self._styles.conditional

            height = _count(attributes, "rows-spanned")
            width = _count(attributes, "columns-spanned")
            if height > 1 or width > 1:
                self._grid.merges.append(MergedRange(line, line + height - 1, start, width))

        self._grid.far_columns.update(beyond)
        if beyond and line <= HEADER_LINES:
            cells.beyond = beyond
        return cells


def _is_flat(row_properties: Element) -> bool:
    """Check whether a row is too low to be seen."""
    height = _LENGTH.fullmatch(row_properties.attributes.get("style:row-height", ""))
    return height is not None and float(height[1]) * _POINTS[height[2]] < MIN_ROW_HEIGHT


def _rows_and_columns(parent: Element) -> Iterator[Element]:
    for element in parent.children:
        if _GROUPS.fullmatch(element.tag):
            yield from _rows_and_columns(element)
        else:
            yield element


def _count(attributes: dict[str, str], name: str) -> int:
    return max(1, int(attributes.get(f"table:number-{name}", 1)))


def _text(element: Element, styles: set[str]) -> str:
    """Return the text of a paragraph, and add the names of the styles of its parts to ``styles``."""
    parts = [element.text]
    for child in element.children:
        if child.tag == "text:s":
            parts.append(" " * min(int(child.attributes.get("text:c", 1)), MAX_CELL_LENGTH))
        elif child.tag in ("text:tab", "text:line-break"):
            parts.append("\t" if child.tag == "text:tab" else "\n")
        elif child.tag != "office:annotation":
            styles.add(child.attributes.get("text:style-name", ""))
            parts.append(_text(child, styles))
        parts.append(child.tail or "")
    return "".join(parts)


def _cell(attributes: dict[str, str], text: str) -> Cell:
    """Return a cell. Unlike Excel's formats, OpenDocument stores the displayed ``text`` beside the value."""
    if attributes.get("calcext:value-type") == "error":
        return Formatted(NotText.FAULT, text)

    # A column that is too narrow displays ### instead of the value.
    shown = "" if set(text) == {"#"} else text.strip()
    match attributes.get("office:value-type"):
        case "float" | "percentage" | "currency":
            return formatted(number_value(float(attributes["office:value"])), shown)
        case "date":
            return _date_cell(attributes["office:date-value"], shown)
        case "boolean":
            return truth_cell(attributes.get("office:boolean-value") == "true")
        case "time":
            return Formatted(NotText.NUMBER, shown)
    return text or attributes.get("office:string-value", "")


def _date_cell(value: str, text: str) -> Cell:
    """Return a date cell. It is displayed as an ISO date if ``text`` shows a day without the full year."""
    try:
        day = date.fromisoformat(value[:10])
    except ValueError:  # a year after 9999, as when 20140821 is typed into a date column
        return Formatted(NotText.NUMBER, text or value)

    has_short_year = str(day.year) not in text and len(re.findall(r"\d+|[a-zA-Z]+", text)) > 2
    return formatted(day, "" if has_short_year or re.fullmatch(r"\d+月\d+日", text) else text)

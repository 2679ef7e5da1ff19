"""The size limits of a list, and the reasons why a file cannot be read."""

MAX_LINES = 100_000
MAX_COLUMNS = 100
MAX_CELL_LENGTH = 32_767
MAX_SHEETS = 1_000
MAX_IMPORTED_CHARACTERS = 50_000_000
"""Maximum total number of characters in the imported columns of a list.

The file size does not limit this, because a workbook can repeat a long text in thousands of cells without growing.
"""

PARSER_MEGABYTES = 1024
"""The default memory limit of the parsers of .ods and .xls files, which hold the whole file in memory."""

MIN_ROW_HEIGHT = 3
"""The height in points below which a row counts as hidden."""

TOO_LARGE = "larger than a member list can be"
TOO_LARGE_FOR_FORMAT = "too large in this format: save it as .xlsx or CSV"
BUSY = "the server was busy: try again"
NO_WORKBOOK = "not an XLSX workbook"
STRICT = "a workbook in Strict Open XML: save it as an ordinary XLSX workbook"
DAMAGED = "a damaged workbook, or not a workbook"
PROTECTED = "a protected workbook: save it without a password"


class ListUnreadable(Exception):
    """The file cannot be read as a list. ``reason`` is a short English phrase, which import reports store."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


def check_line_limit(line: int) -> None:
    """Raise ``ListUnreadable`` if the number of a non-empty line exceeds the row limit."""
    if line > MAX_LINES:
        raise ListUnreadable(f"more than {MAX_LINES} rows")

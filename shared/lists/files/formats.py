"""Recognizes the format of a list file by its content, because names and media types are often wrong."""

from collections.abc import Callable

from shared.isolation import Busy, LimitExceeded, ParserFailed, ParserLimits, run_isolated
from shared.kernel import file_types
from shared.lists.cells import Sheet
from shared.lists.csv_files import csv_sheet
from shared.lists.files.grid import Grid
from shared.lists.limits import (
    BUSY,
    DAMAGED,
    PARSER_MEGABYTES,
    TOO_LARGE_FOR_FORMAT,
    ListUnreadable,
)

CSV = "text/csv"
XLSX = file_types.XLSX.media_type
XLS = file_types.XLS.media_type
ODS = "application/vnd.oasis.opendocument.spreadsheet"

PARSER_SECONDS = 120


def media_type_of(file: bytes) -> str:
    """Return the media type of a list file. Any file that is not a workbook counts as CSV."""
    if file_types.OLD_OFFICE.matches(file):
        return XLS
    if not file_types.ZIP.matches(file):
        return CSV

    # OpenDocument puts its media type first, but not every program follows that rule.
    is_ods = b"mimetype" in file[:100] or (
        b"META-INF/manifest.xml" in file and b"[Content_Types].xml" not in file
    )
    return ODS if is_ods else XLSX


# The parsers are imported on demand, so that only a process that reads a workbook loads their libraries.


def _xlsx(file: bytes) -> list[Sheet]:
    from shared.lists.files.xlsx import xlsx_sheets  # noqa: PLC0415 - slow to import

    return xlsx_sheets(file)


def _parse_xls(file: bytes) -> list[Grid] | str:
    from shared.lists.files.xls import parse_xls  # noqa: PLC0415 - slow to import

    return parse_xls(file)


def _parse_ods(file: bytes) -> list[Grid] | str:
    from shared.lists.files.ods import parse_ods  # noqa: PLC0415 - slow to import

    return parse_ods(file)


def _parse_in_subprocess(
    parse: Callable[[bytes], list[Grid] | str], file: bytes, megabytes: int
) -> list[Sheet]:
    """Return the sheets that ``parse`` finds. It returns a string as the reason why the file is unreadable."""
    try:
        grids = run_isolated(parse, file, ParserLimits(PARSER_SECONDS, megabytes))
    except Busy:
        grids = BUSY
    except LimitExceeded:
        grids = TOO_LARGE_FOR_FORMAT
    except ParserFailed:
        grids = DAMAGED

    if isinstance(grids, str):
        raise ListUnreadable(grids)
    return [grid.sheet() for grid in grids]


def open_sheets(file: bytes, media_type: str, megabytes: int = PARSER_MEGABYTES) -> list[Sheet]:
    """Return the sheets of a file. This blocks. It, or the iteration of the rows, can raise ``ListUnreadable``.

    ``megabytes`` limits the memory for an .xls or .ods file.
    """
    if media_type == CSV:
        return [csv_sheet(file)]
    if media_type == XLSX:
        return _xlsx(file)
    parsers = {XLS: _parse_xls, ODS: _parse_ods}
    return _parse_in_subprocess(parsers[media_type], file, megabytes)

"""Reading the text of the convention from an uploaded Word or PDF file."""

from typing import IO

from services.amendments.text_import.domain.extraction import (
    Extraction,
    ExtractionFailure,
    format_of,
)
from services.amendments.text_import.errors import TextFileUnreadable
from shared.isolation import PARSERS, LimitExceeded, ParserFailed, ParserLimits, run_isolated

MAX_FILE_BYTES = 20 * 1024 * 1024
LIMITS = ParserLimits(seconds=20)
"""With the wait in the queue, a request takes less than the 60 seconds that the gateway allows."""


async def extract_text(file: IO[bytes]) -> Extraction:
    """Read a file in a subprocess. Raises ``TextFileUnreadable`` or ``Busy``."""
    outcome: Extraction | ExtractionFailure
    try:
        outcome = await PARSERS.run(lambda: run_isolated(parse_file, file.read(), LIMITS))
    except LimitExceeded:
        outcome = "too_large"
    except ParserFailed:
        outcome = "damaged"

    if not isinstance(outcome, Extraction):
        raise TextFileUnreadable(reason=outcome)
    return outcome


def parse_file(data: bytes) -> Extraction | ExtractionFailure:
    """Return the text of a file, or the reason why it cannot be read."""
    # Imported here, so that only the subprocess loads pypdf.
    from services.amendments.text_import.usecases import pdf_files, word_files  # noqa: PLC0415 - slow to import

    file_format = format_of(data)
    try:
        if file_format == "zip":
            return word_files.read_word(data)
        if file_format == "pdf":
            return pdf_files.read_pdf(data)
    except MemoryError:
        return "too_large"
    except Exception:  # damaged files make the libraries raise almost any exception
        return "damaged"
    return file_format  # any other value is the reason why the file cannot be read

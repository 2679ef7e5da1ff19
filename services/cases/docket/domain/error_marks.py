"""Rules for marking a recorded letter as entered in error, for example because it belongs to another case."""

from services.cases.docket.domain.acts import ErrorMark, Statement
from services.cases.docket.domain.matter import Matter
from services.cases.docket.errors import DoneBefore, NotARecordedLetter


def letters_in_error(matter: Matter) -> set[int]:
    """Return the entry numbers of the marked letters."""
    return {mark.payload.letter_in_error for mark in matter.all(ErrorMark)}


def mark_for(matter: Matter, number: int) -> ErrorMark:
    """Return the mark for the letter with this entry number. Raises ``NotARecordedLetter`` or ``DoneBefore``."""
    letter = next((entry for entry in matter.all(Statement) if entry.number == number), None)
    if letter is None or letter.payload.received_on is None:
        raise NotARecordedLetter
    if number in letters_in_error(matter):
        raise DoneBefore

    return ErrorMark(
        letter_in_error=number,
        letter_action=letter.action,
        letter_received_on=letter.payload.received_on,
        letter_recorded_at=letter.entered_at,
    )

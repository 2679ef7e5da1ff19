"""Rules for marking a recorded letter as entered in error, for example because it belongs to another case."""

from services.cases.docket.domain.acts import ErrorMark, RecordedAnswer, Statement
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.matter import Matter
from services.cases.docket.errors import DoneBefore, NotARecordedLetter

ANSWERS = (Action.FILING, Action.ANSWER)
"""The actions with which a member answers an inspection."""


def letters_in_error(matter: Matter) -> set[int]:
    """Return the entry numbers of the marked letters."""
    return {mark.payload.letter_in_error for mark in matter.all(ErrorMark)}


def answers_in(assessment: Matter) -> set[int]:
    """Return the entry numbers of the answers in a self-assessment that were not entered in error."""
    answers = {entry.number for entry in assessment.entries if entry.action in ANSWERS}
    return answers - letters_in_error(assessment)


def mark_for(matter: Matter, number: int) -> ErrorMark:
    """Return the mark for the letter with this entry number. Raises ``NotARecordedLetter`` or ``DoneBefore``."""
    letter = next((entry for entry in matter.entries if entry.number == number), None)
    if letter is None or not isinstance(letter.payload, Statement | RecordedAnswer):
        raise NotARecordedLetter
    if letter.payload.received_on is None:
        raise NotARecordedLetter
    if number in letters_in_error(matter):
        raise DoneBefore

    return ErrorMark(
        letter_in_error=number,
        letter_action=letter.action,
        letter_received_on=letter.payload.received_on,
        letter_recorded_at=letter.entered_at,
    )

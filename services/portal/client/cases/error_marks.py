"""Applies the marks in a docket to the letters that were entered in error."""

from collections.abc import Sequence

from services.portal.client.cases.matters import IncomingLetterDetails, MatterEntry
from services.portal.client.cases.violation_cases import MergedStatement


def with_marked_letters[D: IncomingLetterDetails](
    docket: Sequence[MatterEntry[D]],
) -> list[MatterEntry[D]]:
    """Return the docket with ``marked_at`` set on each marked letter.

    The member cannot read such a letter, and gets an entry without text or files in its place. Its pages and decisions
    thus show the same course of events as the officers'.
    """
    entries = {entry.number: entry for entry in docket}
    for mark in docket:
        if number := mark.details.letter_in_error:
            letter = entries.get(number) or _placeholder_for(mark)
            details = letter.details.model_copy(update={"marked_at": mark.entered_at})
            entries[number] = letter.model_copy(update={"details": details})
    return [entries[number] for number in sorted(entries)]


def with_marked_statements(statements: Sequence[MergedStatement]) -> list[MergedStatement]:
    """Apply the marks among the statements of merged cases, and leave out the marks themselves."""
    applied = []
    for case_id in dict.fromkeys(statement.case_id for statement in statements):
        entries = [statement.entry for statement in statements if statement.case_id == case_id]
        applied += [
            MergedStatement(case_id=case_id, entry=entry)
            for entry in with_marked_letters(entries)
            if not entry.details.letter_in_error
        ]
    return sorted(applied, key=lambda statement: statement.entry.entered_at)


def _placeholder_for[D: IncomingLetterDetails](mark: MatterEntry[D]) -> MatterEntry[D]:
    letter = {
        "number": mark.details.letter_in_error,
        "action": mark.details.letter_action,
        "entered_at": mark.details.letter_recorded_at,
        "details": type(mark.details)(received_on=mark.details.letter_received_on),
    }
    return mark.model_copy(update=letter)

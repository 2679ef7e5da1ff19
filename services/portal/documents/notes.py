"""The dated notes that several kinds of paper share, and how notes are worded."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from services.portal.client.cases.matters import Exhibit
from services.portal.client.lookups import RecordedMember
from services.portal.documents.model import Annotations
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, current_language


@dataclass(frozen=True)
class Note:
    """A fact from after a paper's issue. ``day`` is None only if it was never recorded.

    A note that ``is_correction`` marks that text of the paper has been replaced.
    """

    day: date | None
    text: str
    is_correction: bool = False


def annotate(
    formats: Formats, notes: Iterable[Note], *, remark: str = "", are_above_body: bool = False
) -> Annotations:
    """Word the notes of a paper, oldest first."""

    def day_of(note: Note) -> date:
        return formats.local_date(note.day) if note.day else date.min

    lines = []
    for note in sorted(notes, key=day_of):
        text = _("Correction: %(text)s", text=note.text) if note.is_correction else note.text
        if note.day:
            text = _("[%(date)s] %(text)s", date=formats.day(note.day), text=text)
        lines.append(text)

    heading = _("Notes added later (not part of the text as issued)")
    return Annotations(remark, heading, list(dict.fromkeys(lines)), are_above_body)


def erasure_notes(files: Iterable[Exhibit]) -> Iterator[Note]:
    """Mark each attachment that has been erased. Its title may be confidential too."""
    for file in files:
        if file.erased_at:
            text = _("An attachment has been erased, and is not listed any more.")
            yield Note(file.erased_at, text, is_correction=True)


def party_notes(
    members: Iterable[RecordedMember], issued_at: datetime, *, has_credit_codes: bool = False
) -> Iterator[Note]:
    """Mark the rejected names and the corrected credit codes that a paper had when it was issued."""
    texts = {
        f"legal_name_{current_language.get()}": _(
            "A name that the association did not accept has been replaced by the registered one."
        )
    }
    if has_credit_codes:
        texts["identifier"] = _("A wrong unified social credit code has been replaced.")

    for member in members:
        for detail in member.corrections:
            if detail.field in texts and detail.was_printed_at(issued_at):
                yield Note(detail.corrected_at, texts[detail.field], is_correction=True)


def holiday_notes(formats: Formats, stated_on: date | None, due_on: date | None) -> Sequence[Note]:
    """Return the note that a deadline has moved from ``stated_on``, which has become a day off, if it has moved."""
    if not (stated_on and due_on and due_on > stated_on):
        return []

    text = _(
        "This day has been declared a day off, so the deadline has moved to %(date)s.",
        date=formats.day(due_on),
    )
    return [Note(stated_on, text)]


def moved_deadline_remark(formats: Formats, due_on: date) -> str:
    return _("New deadline: %(date)s", date=formats.day(due_on))

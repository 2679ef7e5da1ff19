"""A circular and its reply slip, with the notes on what has happened since it was issued."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime

from services.portal.client.notifications.circulars import Circular
from services.portal.client.notifications.notices import MemberWithoutEmail
from services.portal.documents.circular import CircularLetter
from services.portal.documents.model import Annotations, Paper
from services.portal.documents.notes import Note, annotate, holiday_notes, moved_deadline_remark
from services.portal.web.i18n import _, localized, pgettext


@dataclass(frozen=True)
class CircularPapers:
    """``circular`` and ``due_on`` are as of today. ``replaced_at`` is when its correction was issued, if that is known."""

    issued: CircularLetter
    circular: Circular
    due_on: date | None
    replaced_at: datetime | None

    @property
    def has_slip(self) -> bool:
        return bool(self.issued.questions)

    @property
    def asks_for_reply(self) -> bool:
        return self.has_slip and not self.circular.corrected_by

    def all(self, member: MemberWithoutEmail | None = None) -> list[Paper]:
        """Return the letter and its reply slip, addressed to ``member`` if they go to one by post."""
        annotations = self._annotations(goes_by_post=member is not None)

        documents = [self.issued.letter(member)]
        if self.has_slip:
            documents.append(self.issued.slip(localized(member.name) if member else ""))
        return [Paper(document, annotations) for document in documents]

    def slip(self, member_name: str) -> Paper:
        return Paper(self.issued.slip(member_name), self._annotations(goes_by_post=False))

    def _annotations(self, *, goes_by_post: bool) -> Annotations:
        formats = self.issued.office.formats
        if self.circular.status != "issued":
            return Annotations(remark=pgettext("circular", "Draft"))

        notes = list(self._withdrawals())
        if self.circular.corrected_by:
            text = _("A correction has replaced this circular, which needs no answer any more.")
            notes.append(Note(self.replaced_at, text))
            remark = pgettext("circular", "Replaced by a correction")
            return annotate(formats, notes, remark=remark, are_above_body=goes_by_post)

        moved = holiday_notes(formats, self.issued.due_on, self.due_on)
        remark = moved_deadline_remark(formats, self.due_on) if moved and self.due_on else ""
        is_urgent = goes_by_post and bool(moved)
        return annotate(formats, [*notes, *moved], remark=remark, are_above_body=is_urgent)

    def _withdrawals(self) -> Iterator[Note]:
        for block in self.circular.blocked:
            text = _("The text was sent by mistake, and has been withdrawn.")
            if block.file_name is not None:
                text = _("An attachment was sent by mistake, and has been withdrawn.")
            yield Note(block.blocked_at, text, is_correction=True)

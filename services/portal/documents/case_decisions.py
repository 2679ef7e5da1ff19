"""The text of a decision on a case, or on its review (决定书)."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime

from services.portal.client.cases.violation_cases import CaseEntry
from services.portal.documents.case_record import CaseAtIssue
from services.portal.documents.office import sections, text_paragraphs
from services.portal.documents.postal_service import posting_record
from services.portal.web.i18n import _, localized, pgettext
from shared.kernel.ids import short_id
from shared.kernel.letter_text import DocumentBlock, Paragraph


@dataclass(frozen=True)
class CaseDecision:
    case: CaseAtIssue

    def body(self) -> Iterator[DocumentBlock]:
        """Yield the text of a decision on the case or on its review."""
        review = self.case.review_request()
        ruling_heading = _("Appeal decision") if review else pgettext("document", "Decision")
        yield Paragraph(_("Respondent: %(name)s", name=localized(self.case.respondent.name)))
        yield Paragraph(
            _("Unified social credit code: %(code)s", code=self.case.respondent.identifier)
        )
        yield from self.case.merger_note()
        yield from self._background(review)

        yield from sections(
            (pgettext("document", "Facts and findings"), list(self.case.facts())),
            (pgettext("document", "The respondent’s statement"), self._statements()),
            (pgettext("document", "Reasons"), text_paragraphs(self.case.entry.text)),
            (pgettext("document", "Provisions applied"), self.case.provisions()),
            (ruling_heading, list(self._ruling())),
            (pgettext("document", "Appeal"), list(self._how_to_appeal())),
        )

    def _posting_records(self) -> Iterator[Paragraph]:
        for paper in self.case.docket[:-1]:
            if paper.number in self.case.by_post and (record := posting_record(self.case, paper)):
                yield record

    def _introduction(self) -> Paragraph:
        """Return the opening of a decision. It dates the service of the allegations, unless they went by post."""
        service = self.case.last_earlier_entry("service") or self.case.entry
        if service.number in self.case.by_post:
            return Paragraph(
                _(
                    "The association has investigated whether the respondent breached the %(convention)s "
                    "(case %(reference)s).",
                    convention=self.case.convention_title,
                    reference=self.case.reference,
                )
            )
        return Paragraph(
            _(
                "The association has investigated whether the respondent breached the %(convention)s "
                "(case %(reference)s). The allegations were served on %(date)s.",
                convention=self.case.convention_title,
                reference=self.case.reference,
                date=self.case.office.day(service.entered_at),
            )
        )

    def _background(self, review: CaseEntry | None) -> Iterator[Paragraph]:
        """Yield the history of the case. In a review, it includes the earlier ruling and how the review began."""
        yield self._introduction()
        yield from self._posting_records()

        ruling = self.case.last_earlier_entry("decision", "discontinuance", "reconsideration")
        if review and ruling:
            decided_on = self.case.office.day(ruling.entered_at)
            day = self.case.office.day(review.entered_at)
            if number := ruling.details.document_number:
                line = _(
                    "The case was decided on %(date)s (%(number)s).", date=decided_on, number=number
                )
            else:
                line = _("The case was decided on %(date)s.", date=decided_on)
            yield Paragraph(line)

            if review.details.reopens:
                yield Paragraph(
                    _("The association reopened it on %(date)s, for these reasons:", date=day)
                )
                yield from text_paragraphs(review.text)
            # The letter that began the appeal was later marked as entered in error.
            elif review.details.marked_at:
                yield Paragraph(
                    _(
                        "The review began on %(date)s, when a letter was recorded as an appeal.",
                        date=day,
                    )
                )
            else:
                day = self.case.office.day(review.details.received_on or review.entered_at)
                yield Paragraph(_("The respondent appealed on %(date)s.", date=day))

    def _statements(self) -> list[Paragraph]:
        """Quote all that the respondent has submitted, and mention the hearings."""
        paragraphs = []
        for entry in self.case.docket:
            day = self.case.office.day(entry.entered_at)
            is_statement = entry.member_id and entry.action in (
                "response",
                "reconsideration-request",
            )
            # A letter marked as entered in error gets a note in place of its quotation.
            if is_statement or entry.details.marked_at:
                paragraphs += text_paragraphs(self._quotation(entry))
            elif entry.action == "session":
                paragraphs.append(
                    Paragraph(
                        _("The minutes of a hearing or interview were filed on %(date)s.", date=day)
                    )
                )

        paragraphs += self._merged_quotations()
        return paragraphs or [
            Paragraph(_("The respondent submitted no written statement in this case."))
        ]

    def _merged_quotations(self) -> Iterator[Paragraph]:
        for case_id in self.case.entry.details.merged_cases:
            yield Paragraph(
                _(
                    "The following was submitted in case %(reference)s, which has been merged into this case:",
                    reference=short_id(case_id).removeprefix("#"),
                )
            )
            for statement in self.case.merged_statements:
                if statement.case_id == case_id:
                    yield from text_paragraphs(self._quotation(statement.entry))

    def _error_notice(self, letter: CaseEntry, marked_at: datetime) -> str:
        """Return the sentence that replaces the quotation of a letter that was entered in error.

        Only a decision made after the mark can say that the letter was set aside.
        """
        received_on = self.case.office.day(letter.details.received_on or letter.entered_at)
        marked_on = self.case.office.day(marked_at)

        if marked_at > self.case.entry.entered_at:
            return _(
                "The letter received on %(received)s was marked as entered in error on %(date)s, after this decision. "
                "Its quotation has been removed.",
                received=received_on,
                date=marked_on,
            )
        return _(
            "A letter received on %(received)s was marked as entered in error on %(date)s, and was set aside.",
            received=received_on,
            date=marked_on,
        )

    def _quotation(self, entry: CaseEntry) -> str:
        """Quote a statement with its author and date, unless it was entered in error."""
        if entry.details.marked_at:
            return self._error_notice(entry, entry.details.marked_at)

        name = pgettext("in a sentence", "the respondent")
        if self.case.successor and entry.member_id:
            name = self.case.names.get(entry.member_id) or name

        day = self.case.office.day(entry.details.received_on or entry.entered_at)
        if entry.details.is_in_time:
            return _(
                "In a letter received on %(date)s, within the deadline, %(name)s stated: “%(text)s”",
                date=day,
                name=name,
                text=entry.text,
            )
        if entry.details.received_on:
            return _(
                "In a letter received on %(date)s, %(name)s stated: “%(text)s”",
                date=day,
                name=name,
                text=entry.text,
            )
        return _("On %(date)s, %(name)s stated: “%(text)s”", date=day, name=name, text=entry.text)

    @property
    def _is_moot(self) -> bool:
        """Whether the register had reported that the membership ended before it could be cancelled."""
        effects = [entry for entry in self.case.docket if entry.action == "effect"]
        return bool(effects) and effects[-1].details.outcome == "moot"

    def _ruling(self) -> Iterator[Paragraph]:
        """Yield the outcome of any review, the sanction, and what becomes of a cancellation of the membership."""
        details = self.case.entry.details
        outcomes = {
            "confirmed": _("The earlier decision is upheld."),
            "replaced": _("The earlier decision is changed."),
            "annulled": _("The earlier decision is set aside."),
        }
        if details.outcome in outcomes:
            yield Paragraph(outcomes[details.outcome])
        yield Paragraph(self._sanction_sentence())

        if self._is_moot:
            if self.case.measure == "cancellation":
                yield Paragraph(
                    _("The cancellation has no effect, because the membership had already ended.")
                )
        elif details.lifted_before_effect:
            yield Paragraph(_("The cancellation is lifted, and has not ended the membership."))
        elif details.readmitted_from:
            day = self.case.office.day(details.readmitted_from)
            yield Paragraph(_("The organization is readmitted from %(date)s.", date=day))
        elif details.cancellation:
            yield Paragraph(
                _("The cancellation is lifted, and the membership counts as uninterrupted.")
            )

    def _sanction_sentence(self) -> str:
        """State the sanction, or that there is none. A cancellation is dated unless it precedes this letter."""
        measure = self.case.measure
        effective_on = self.case.effective_on
        if measure == "circular":
            return _("The respondent is reprimanded in an internal circular to all members.")

        if effective_on and effective_on >= self.case.office.formats.local_date(
            self.case.entry.entered_at
        ):
            day = self.case.office.day(effective_on)
            return _(
                "The respondent’s membership is cancelled with effect from %(date)s.", date=day
            )
        if measure == "cancellation":
            return _("The respondent’s membership is cancelled.")

        if any(finding.breach and finding.verified for finding in self.case.findings):
            return _("The respondent breached the convention. No sanction is imposed.")
        return _("No breach of the convention was found. No sanction is imposed.")

    def _how_to_appeal(self) -> Iterator[Paragraph]:
        """Yield by when and how the respondent can appeal, and whether an appeal suspends the sanction."""
        if self.case.due_on is None:
            yield Paragraph(_("There is no further appeal against this decision."))
            return

        if self.case.goes_by_post:
            yield Paragraph(
                _(
                    "The respondent can appeal against this decision in writing. Its letter must arrive by %(date)s. "
                    "An officer who has had no part in the case decides the appeal.",
                    date=self.case.office.day(self.case.due_on),
                )
            )
        else:
            yield self.case.office.with_site(
                _(
                    "The respondent can appeal against this decision until %(date)s. To do so, sign in at %(site)s, open "
                    "the case and choose “Appeal against the decision”. An officer who has had no part in the case "
                    "decides the appeal.",
                    date=self.case.office.day(self.case.due_on),
                    site=self.case.office.site,
                )
            )
        yield from self.case.how_to_write_to_us()

        if self.case.measure == "cancellation":
            yield Paragraph(
                _(
                    "If the cancellation has not yet taken effect, it is put on hold during an appeal."
                )
            )
        elif self.case.measure:
            yield Paragraph(_("An appeal does not suspend this decision."))

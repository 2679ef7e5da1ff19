"""The notice (通报) in which the result of a case is published to all members."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from services.portal.client.cases.results import IssuedResult, PublishedOutcome
from services.portal.documents.model import Document
from services.portal.documents.office import (
    IssuingOffice,
    closing_formula,
    sections,
    text_paragraphs,
)
from services.portal.web.citations import Citation, Quotation
from services.portal.web.i18n import _, localized, pgettext
from shared.kernel.letter_text import DocumentBlock, Paragraph


def notice_title(result: IssuedResult, company: str) -> str:
    """Return the title of an edition. ``company`` is the name of the member that it names, or empty."""
    if result.withdrawn_measure and company:
        return _("Notice that the decision against %(company)s is set aside", company=company)
    if result.withdrawn_measure:
        return _("Notice that the decision in a case is set aside")
    if company:
        return _("Notice of a breach of the convention by %(company)s", company=company)
    return _("Notice of the outcome of a case")


@dataclass(frozen=True)
class SanctionNotice:
    """One edition of a result. ``company`` is empty if it names none, and ``cleared`` are provisions not breached."""

    office: IssuingOffice
    convention_title: str
    result: IssuedResult
    outcome: PublishedOutcome
    previous: IssuedResult | None
    company: str
    applied: Sequence[Quotation]
    cleared: Sequence[Citation]

    def document(self) -> Document:
        """Build the notice to all members: the facts, the provisions and the decision."""
        result = self.result
        is_breach = result.verdict == "breach"
        body: list[DocumentBlock] = [
            Paragraph(_("To all members:"), "flush"),
            *self._replacement_note(),
            Paragraph(self._opening()),
        ]
        body += sections(
            (pgettext("document", "Facts"), self._facts()),
            (
                _("Provisions breached") if is_breach else _("Provisions examined"),
                self._provisions(),
            ),
            (pgettext("document", "Decision"), [Paragraph(line) for line in self._decision()]),
        )
        body += closing_formula("特此通报。")

        note = _("(For members only)")
        if result.document_number:
            note = _("(For members only. Reference: %(number)s)", number=result.reference)
        number = result.document_number or result.reference
        title = notice_title(result, self.company)
        notice = self.office.official(title, result.published_at, body, number)
        return replace(notice, unbroken=[self.company], note=note)

    def _opening(self) -> str:
        names = {"company": self.company, "title": self.convention_title}
        if not self.company:
            return _("The association has concluded a case under the %(title)s.", **names)
        if self.result.withdrawn_measure:
            return _(
                "The association has reviewed its decision against %(company)s under the %(title)s.",
                **names,
            )
        return _("The association has found that %(company)s breached the %(title)s.", **names)

    def _replacement_note(self) -> list[Paragraph]:
        """Return the paragraph that names the previous edition, if there is one."""
        if self.previous is None:
            return []

        day = self.office.day(self.previous.published_at)
        number = self.previous.document_number
        if number and number != self.result.document_number:
            return [
                Paragraph(
                    _(
                        "This notice replaces %(number)s, issued on %(date)s.",
                        number=number,
                        date=day,
                    )
                )
            ]
        return [Paragraph(_("This notice replaces the one issued on %(date)s.", date=day))]

    def _facts(self) -> list[Paragraph]:
        omissions = (
            Paragraph(
                _(
                    "Omitted: %(what)s. Reason: %(why)s",
                    what=redaction["what"],
                    why=redaction["why"],
                )
            )
            for redaction in self.result.redactions
        )
        return [*text_paragraphs(self.result.text), *omissions]

    def _provisions(self) -> list[Paragraph]:
        """Quote the provisions that were applied, and name those that were not breached."""
        paragraphs = self.office.quotations(self.applied)
        if self.cleared:
            articles = _(", ").join(localized(citation.label) for citation in self.cleared)
            paragraphs.append(
                Paragraph(_("No breach of %(articles)s was found.", articles=articles))
            )
        return paragraphs

    def _decision(self) -> Iterator[str]:
        if self.result.verdict == "discontinued":
            yield _(
                "The case was discontinued without a decision on whether the convention was breached."
            )
        elif self.result.verdict != "breach":
            yield _("No breach of the convention was found.")
        else:
            yield _sanction(self.outcome)

        withdrawals = {
            "circular": _("The reprimand that was published earlier is withdrawn."),
            "cancellation": _(
                "The cancellation of membership that was published earlier is withdrawn."
            ),
            "none": _("The finding of a breach that was published earlier is withdrawn."),
        }
        if self.result.withdrawn_measure in withdrawals:
            yield withdrawals[self.result.withdrawn_measure]


def _sanction(outcome: PublishedOutcome) -> str:
    if outcome.measure == "circular":
        return _("The member is reprimanded by this internal circular.")
    if outcome.measure == "cancellation":
        return _("The organization’s membership is cancelled.")
    if outcome.left_before_cancellation:
        return _(
            "No sanction is imposed, because the member had left before its membership could be cancelled."
        )
    if outcome.already_expelled:
        return _("No sanction is imposed, because the member was already expelled in another case.")
    return _("No sanction is imposed.")

"""The notice (通报) in which the result of a case is published to all members."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from services.portal.client.cases.results import Result
from services.portal.client.lookups import Convention
from services.portal.documents.model import Document, DocumentBlock, Paragraph
from services.portal.documents.office import (
    IssuingOffice,
    closing_formula,
    sections,
    text_paragraphs,
    title_of,
)
from services.portal.web.citations import AppliedCitation, Citation
from services.portal.web.i18n import _, localized, pgettext


@dataclass(frozen=True)
class SanctionNotice:
    """One edition of a result. ``company`` is empty if it names none, and ``cleared`` are provisions not breached."""

    office: IssuingOffice
    convention: Convention | None
    result: Result
    previous: Result | None
    is_current: bool
    company: str
    applied: Sequence[AppliedCitation]
    cleared: Sequence[Citation]

    def document(self) -> Document:
        """Build the notice to all members: the facts, the provisions and the decision."""
        result = self.result
        convention = title_of(self.convention)
        if self.company:
            title = _("Notice of a breach of the convention by %(company)s", company=self.company)
            opening = _(
                "The association has found that %(company)s breached the %(title)s.",
                company=self.company,
                title=convention,
            )
        else:
            title = _("Notice of the outcome of a case")
            opening = _(
                "The association has concluded a case under the %(title)s.", title=convention
            )

        is_breach = result.verdict == "breach"
        body: list[DocumentBlock] = [
            Paragraph(_("To all members:"), "flush"),
            *self._replacement_note(),
            Paragraph(opening),
        ]
        body += sections(
            (pgettext("document", "Facts"), self._facts()),
            (
                _("Provisions breached") if is_breach else _("Provisions examined"),
                self._provisions(),
            ),
            (pgettext("document", "Decision"), [Paragraph(_decision(result))]),
        )
        body += closing_formula("特此通报。")

        note = _("(For members only)")
        if result.document_number:
            note = _("(For members only. Reference: %(number)s)", number=result.reference)
        number = result.document_number or result.reference
        notice = self.office.official(title, result.published_at, body, number)
        remark = "" if self.is_current else _("Replaced by a later edition")
        return replace(notice, unbroken=[self.company], note=note, remark=remark)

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
        paragraphs = []
        for provision in self.applied:
            paragraphs += self.office.quotation(provision.citation, is_amended=provision.is_amended)

        if self.cleared:
            articles = _(", ").join(localized(citation.label) for citation in self.cleared)
            paragraphs.append(
                Paragraph(_("No breach of %(articles)s was found.", articles=articles))
            )
        return paragraphs


def _decision(result: Result) -> str:
    if result.verdict == "discontinued":
        return _(
            "The case was discontinued without a decision on whether the convention was breached."
        )
    if result.verdict != "breach":
        return _("No breach of the convention was found.")
    return _sanction(result)


def _sanction(result: Result) -> str:
    if result.measure == "circular":
        return _("The member is reprimanded by this internal circular.")
    if result.measure == "cancellation":
        return _("The organization’s membership is cancelled.")
    if result.left_before_cancellation:
        return _(
            "No sanction is imposed, because the member had left before its membership could be cancelled."
        )
    if result.already_expelled:
        return _("No sanction is imposed, because the member was already expelled in another case.")
    return _("No sanction is imposed.")

"""The settlement of a dispute: 调解协议书 with a mediator, and 和解协议书 without one."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from services.portal.client.cases.disputes import DisputeEntry
from services.portal.client.lookups import Party
from services.portal.documents.model import Document
from services.portal.documents.notes import Note
from services.portal.documents.office import (
    IssuingOffice,
    enclosed_files,
    sections,
    text_paragraphs,
)
from services.portal.web.i18n import _, localized, pgettext
from shared.kernel.dated_lines import mentioned_dates, parse_dated_lines
from shared.kernel.letter_text import DocumentBlock, Paragraph, Table


@dataclass(frozen=True)
class Settlement:
    """An accepted offer.

    ``consents`` holds the entry with which each party agreed: the offer itself, or an acceptance. ``mediator`` is None
    if the parties settled by themselves, and empty if the reader cannot see the name.
    """

    office: IssuingOffice
    reference: str
    claim: DisputeEntry
    offer: DisputeEntry
    conclusion: DisputeEntry
    consents: Mapping[str, DisputeEntry]
    parties: Sequence[Party]
    mediator: str | None
    labels: Mapping[str, str]

    def document(self) -> Document:
        """Build the agreement, with signature lines for each party and any mediator."""
        is_mediated = self.mediator is not None
        title = _("Mediation agreement") if is_mediated else _("Settlement agreement")

        signers = [
            [
                _("%(party)s (stamp):", party=label),
                _("Signature of its representative:"),
                _("Date:"),
            ]
            for label, _party in self._labelled_parties()
        ]
        if is_mediated:
            signers.append([_("Signature of the mediator:"), _("Date:")])

        return replace(
            self.office.document(title, self.conclusion.entered_at, self._body()),
            heading=self.office.name if is_mediated else "",
            number=_("Dispute %(reference)s", reference=self.reference),
            enclosures=enclosed_files(self.offer.documents),
            signers=signers,
        )

    def commitment_notes(self) -> Iterator[Note]:
        """Note each commitment of the offer that its text does not state with the same date."""
        offered_on = self.office.formats.local_date(self.offer.entered_at)
        terms = self.offer.text or ""
        lines = [*parse_dated_lines(terms, offered_on), *mentioned_dates(terms, offered_on)]

        for commitment in self.offer.details.commitments:
            is_stated = any(
                line.due_on == commitment.due_on and commitment.text in line.words for line in lines
            )
            if not is_stated:
                text = _(
                    "The accepted offer also includes this commitment, due on %(date)s: %(text)s",
                    date=self.office.day(commitment.due_on),
                    text=commitment.text,
                )
                yield Note(self.conclusion.entered_at, text)

    def _labelled_parties(self) -> list[tuple[str, Party]]:
        by_id = {party.id: party for party in self.parties}
        return [(label, by_id[id]) for id, label in self.labels.items() if id in by_id]

    def _body(self) -> Iterator[DocumentBlock]:
        """Yield the parties, any mediator, the claim, the agreed terms and their acceptance."""
        for label, party in self._labelled_parties():
            yield Paragraph(
                _("%(label)s: %(value)s", label=label, value=localized(party.name)), "flush"
            )
            yield Paragraph(
                _("Unified social credit code: %(code)s", code=party.identifier), "flush"
            )
        if self.mediator:
            yield Paragraph(_("Mediator: %(name)s", name=self.mediator), "flush")

        filed_on = self.office.day(self.claim.entered_at)
        if self.mediator is None:
            opening = _(
                "In the dispute filed on %(date)s, the parties have consulted and freely agreed as follows.",
                date=filed_on,
            )
        else:
            opening = _(
                "In the dispute filed on %(date)s, the parties have freely agreed as follows, with the help of the "
                "association’s mediator.",
                date=filed_on,
            )
        yield Paragraph(opening)

        yield from sections(
            (
                pgettext("document", "The dispute"),
                text_paragraphs(
                    _("It was filed with this claim: “%(text)s”", text=self.claim.text)
                ),
            ),
            (pgettext("document", "Agreed terms"), text_paragraphs(self.offer.text)),
            (pgettext("document", "Acceptance"), list(self._acceptance())),
            are_numbered=False,  # the clauses have their own numbers
        )

    def _acceptance(self) -> Iterator[DocumentBlock]:
        """Yield a table of how and when each party agreed, their remarks, and how much of the dispute is settled."""
        rows = []
        remarks = []
        for label, party in self._labelled_parties():
            entry = self.consents[party.id]
            consent = (
                _("Proposed these terms") if entry is self.offer else _("Accepted these terms")
            )
            rows.append(
                (localized(party.name), consent, self.office.formats.moment(entry.entered_at))
            )
            if entry is not self.offer and entry.text:
                remarks += text_paragraphs(
                    _("%(party)s added: %(text)s", party=label, text=entry.text)
                )

        yield Table(
            rows,
            (
                pgettext("settlement", "Party"),
                pgettext("settlement", "Consent"),
                pgettext("settlement", "Time"),
            ),
        )
        yield from remarks

        day = self.office.day(self.conclusion.entered_at)
        if self.conclusion.action == "settlement":
            yield Paragraph(
                _(
                    "This agreement was concluded on %(date)s, and settles the whole dispute.",
                    date=day,
                )
            )
        else:
            yield Paragraph(
                _(
                    "This agreement was concluded on %(date)s. It settles only the matters above, between the parties "
                    "above.",
                    date=day,
                )
            )

"""A violation case as it was when a letter was issued, and the passages that all its letters share."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from services.portal.client.cases.violation_cases import (
    Allegation,
    CaseEntry,
    CaseFinding,
    MergedStatement,
)
from services.portal.client.lookups import Party
from services.portal.documents.office import IssuingOffice, sub_numbered, text_paragraphs
from services.portal.web.citations import Quotation
from services.portal.web.i18n import _, localized
from shared.kernel.letter_text import Paragraph


@dataclass(frozen=True)
class QuotedCharge:
    """An allegation with its provision, and its finding if there was one."""

    allegation: Allegation
    provision: Quotation
    finding: CaseFinding | None


@dataclass(frozen=True)
class PostedPaper:
    """A paper that goes by post. ``posted_on`` is None if no posting had been recorded when the letter was issued."""

    kind: str
    posted_on: date | None
    by_hand: bool = False
    was_issued_online: bool = False


@dataclass(frozen=True)
class CaseAtIssue:
    """All that the body of a letter to the respondent may use.

    Attributes:
        kind: The kind of the letter, which is a key of ``postal_service.POSTAL_TITLES``.
        respondent: The organization whose conduct the case is about.
        successor: The member that responds for it, if it had been merged into one at the time.
        names: The names of all organizations that have responded, by id.
        docket: The entries up to and including the letter's own.
        due_on: The respondent's deadline that the letter set.
        effective_on: The day of a cancellation of membership, unless that takes effect at once.
        basis: The provision that allows sanctions, if there is a sanction and the convention has such a provision.
        by_post: The papers that go by post, by the number of their entry.
        merged_statements: The statements from merged cases that a decision quotes.
    """

    office: IssuingOffice
    convention_title: str
    reference: str
    kind: str
    respondent: Party
    successor: Party | None
    names: Mapping[str, str]
    docket: Sequence[CaseEntry]
    charges: Sequence[QuotedCharge]
    measure: str | None
    due_on: date | None
    effective_on: date | None
    basis: Quotation | None
    by_post: Mapping[int, PostedPaper]
    merged_statements: Sequence[MergedStatement]

    @property
    def entry(self) -> CaseEntry:
        return self.docket[-1]

    @property
    def addressee(self) -> str:
        return localized((self.successor or self.respondent).name)

    @property
    def goes_by_post(self) -> bool:
        """Whether the letter was issued by post. One that was issued online keeps its wording if it is posted later."""
        posting = self.by_post.get(self.entry.number)
        return posting is not None and not posting.was_issued_online

    @property
    def findings(self) -> list[CaseFinding]:
        return [charge.finding for charge in self.charges if charge.finding]

    @property
    def quotations(self) -> list[Quotation]:
        """Each provision of the charges once, and the basis of the sanction."""
        applied = [*(charge.provision for charge in self.charges), *filter(None, [self.basis])]
        distinct = {
            (provision.citation.id, provision.citation.version): provision for provision in applied
        }
        return list(distinct.values())

    def provisions(self) -> list[Paragraph]:
        return self.office.quotations(self.quotations)

    def merger_note(self) -> Iterator[Paragraph]:
        if self.successor:
            yield Paragraph(
                _(
                    "The case concerns the conduct of %(name)s, which has been merged into %(successor)s and is "
                    "represented by it.",
                    name=localized(self.respondent.name),
                    successor=localized(self.successor.name),
                )
            )

    def last_earlier_entry(self, *actions: str) -> CaseEntry | None:
        return next(
            (entry for entry in reversed(self.docket[:-1]) if entry.action in actions), None
        )

    def review_request(self) -> CaseEntry | None:
        """Return the appeal or the reopening that began this review."""
        ruling = self.last_earlier_entry("decision", "discontinuance", "reconsideration")
        since_ruling = self.docket[self.docket.index(ruling) :] if ruling else []
        return next(
            (entry for entry in since_ruling if entry.action == "reconsideration-request"), None
        )

    def how_to_write_to_us(self) -> Iterator[Paragraph]:
        if self.due_on and self.office.association.office_address and not self.goes_by_post:
            yield Paragraph(_("You can also write to us. Your letter must arrive by that date."))
        yield from self.office.contact_details()

    def facts(self, *, are_preliminary: bool = False) -> Iterator[Paragraph]:
        """Yield the period, provision and facts of each allegation, and its finding if there is one.

        Findings that ``are_preliminary`` are worded as the investigator's.
        """
        sentence_for = _preliminary_verdict if are_preliminary else _verdict
        for number, charge in enumerate(self.charges, start=1):
            article = localized(charge.provision.citation.label)
            line = _(
                "Period: %(period)s. Provision: %(article)s.",
                period=self._period(charge.allegation),
                article=article,
            )
            yield Paragraph(sub_numbered(number, line) if len(self.charges) > 1 else line)
            yield from text_paragraphs(charge.allegation.facts)
            if finding := charge.finding:
                yield Paragraph(sentence_for(finding, article))
                yield from text_paragraphs("" if self._is_set_aside(finding) else finding.reasons)

    def _is_set_aside(self, finding: CaseFinding) -> bool:
        """Check whether an annulment has followed the latest finding on this allegation.

        An annulment clears the member, but a finding keeps its old reasons until it is rewritten.
        """
        for entry in reversed(self.docket):
            if any(
                recorded.allegation == finding.allegation for recorded in entry.details.findings
            ):
                return False
            if entry.details.outcome == "annulled":
                return True
        return False

    def _period(self, allegation: Allegation) -> str:
        first = self.office.day(allegation.from_on)
        last = self.office.day(allegation.to_on)
        return first if first == last else _("%(first)s to %(last)s", first=first, last=last)


def _verdict(finding: CaseFinding, article: str) -> str:
    sentences = {
        "harmful": _(
            "The association finds a breach of %(article)s, with adverse effects.", article=article
        ),
        "harmless": _(
            "The association finds a breach of %(article)s, without adverse effects.",
            article=article,
        ),
        "unproven": _(
            "The association finds that a breach of %(article)s has not been proven.",
            article=article,
        ),
        "no_breach": _("The association finds no breach of %(article)s.", article=article),
    }
    return sentences[finding.verdict]


def _preliminary_verdict(finding: CaseFinding, article: str) -> str:
    sentences = {
        "harmful": _(
            "The investigator finds a breach of %(article)s, with adverse effects.", article=article
        ),
        "harmless": _(
            "The investigator finds a breach of %(article)s, without adverse effects.",
            article=article,
        ),
        "unproven": _(
            "The investigator finds that a breach of %(article)s has not been proven.",
            article=article,
        ),
        "no_breach": _("The investigator finds no breach of %(article)s.", article=article),
    }
    return sentences[finding.verdict]
